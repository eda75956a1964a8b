package consensus

import (
	"context"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Network connects a Group with membership and with the other nodes. Its methods are called by Group.Run, except for
// SendSnapshot.
type Network interface {
	View() View
	// Send delivers a message to the other node's Group.Receive, or drops it. It must not block.
	Send(to string, body []byte)
	// SendSnapshot does so for a message of any size, on a goroutine of its own.
	SendSnapshot(ctx context.Context, to string, body []byte) error
	// Watch health-checks the link to a node until release is called.
	Watch(node string) (release func())
}

// inboxSize bounds the messages and requests that wait for Run. Beyond it messages are dropped and requests block.
const inboxSize = 4096

// Group drives a Node. Its methods may be called from any goroutine.
type Group struct {
	net     Network
	inbox   chan func(*Node)
	changed chan struct{} // room for one: the view has changed
	stopped chan struct{} // closed when Run returns
	status  atomic.Pointer[published]
	dropped atomic.Uint64

	// owned by Run
	node    *Node
	watched map[string]func()
	senders sync.WaitGroup
}

// published is a status, with a channel that is closed when there is a newer one.
type published struct {
	Status
	outdated chan struct{}
	tenure   context.Context // ends when Leader changes
	end      context.CancelFunc
}

// NewGroup returns a Group that does nothing until Run is called.
func NewGroup(cfg Config, net Network) *Group {
	g := &Group{
		net: net, node: newNode(cfg), watched: map[string]func(){},
		inbox: make(chan func(*Node), inboxSize), changed: make(chan struct{}, 1), stopped: make(chan struct{}),
	}
	g.publish(g.node.Status(), nil)
	return g
}

// Run takes part in the group until ctx ends. It makes all calls of the Machine.
func (g *Group) Run(ctx context.Context) {
	ticker := time.NewTicker(tickInterval)
	defer ticker.Stop()
	defer g.stop()
	g.node.SetView(g.net.View())
	for {
		for range len(g.inbox) { // whatever has queued up shares one round of replication
			(<-g.inbox)(g.node)
		}
		g.flush(ctx)
		select {
		case <-ctx.Done():
			return
		case f := <-g.inbox:
			f(g.node)
		case <-g.changed:
			g.node.SetView(g.net.View())
		case <-ticker.C:
			if g.node.Tick(); g.node.raft == nil || g.node.now%reportEvery == 0 {
				g.node.SetView(g.net.View())
			}
		}
	}
}

func (g *Group) stop() {
	g.node.setLeading(false)
	close(g.stopped)
	for _, release := range g.watched {
		release()
	}
	g.senders.Wait()
}

func (g *Group) flush(ctx context.Context) {
	for _, m := range g.node.Flush() {
		if !m.Snapshot {
			g.net.Send(m.To, m.Body)
			continue
		}
		g.senders.Go(func() { // Raft has one snapshot under way for each follower
			err := g.net.SendSnapshot(ctx, m.To, m.Body)
			_ = g.post(ctx, func(n *Node) { n.SnapshotSent(m.To, err == nil) }) // fails only at the end
		})
	}
	s, old := g.node.Status(), g.status.Load()
	if reflect.DeepEqual(&s, &old.Status) {
		return
	}
	g.publish(s, old)
	for id, release := range g.watched {
		if !slices.Contains(s.Watched, id) {
			release()
			delete(g.watched, id)
		}
	}
	for _, id := range s.Watched {
		if g.watched[id] == nil {
			g.watched[id] = g.net.Watch(id)
		}
	}
}

func (g *Group) publish(s Status, old *published) {
	p := &published{Status: s, outdated: make(chan struct{})}
	if old != nil && old.Leader == s.Leader {
		p.tenure, p.end = old.tenure, old.end
	} else {
		p.tenure, p.end = context.WithCancel(context.Background())
	}
	if g.status.Store(p); old == nil {
		return
	}
	if close(old.outdated); old.Leader != s.Leader {
		old.end()
	}
}

// Leader returns Status.Leader, and a context that ends when it changes.
func (g *Group) Leader() (string, context.Context) {
	p := g.status.Load()
	return p.Leader, p.tenure
}

// Status returns the current status, and a channel that is closed when it changes.
func (g *Group) Status() (Status, <-chan struct{}) {
	p := g.status.Load()
	return p.Status, p.outdated
}

// Dropped counts the messages that were dropped because the inbox was full.
func (g *Group) Dropped() uint64 { return g.dropped.Load() }

// ViewChanged has Run ask for the view at once. It does not block.
func (g *Group) ViewChanged() {
	select {
	case g.changed <- struct{}{}:
	default:
	}
}

// Receive takes a message of another node, and keeps body. It does not block.
func (g *Group) Receive(from string, body []byte) { g.offer(func(n *Node) { n.Receive(from, body) }) }

// LinkUp reports a new link to a node. It does not block.
func (g *Group) LinkUp(node string) { g.offer(func(n *Node) { n.Greet(node) }) }

func (g *Group) offer(f func(*Node)) {
	select {
	case g.inbox <- f:
	default:
		g.dropped.Add(1)
	}
}

func (g *Group) post(ctx context.Context, f func(*Node)) error {
	select {
	case g.inbox <- f:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-g.stopped:
		return ErrNotLeader
	}
}

// call has Run call f, and waits until f has called done.
func call[T any](ctx context.Context, g *Group, f func(n *Node, done func(T, error))) (zero T, _ error) {
	type outcome struct {
		value T
		err   error
	}
	out := make(chan outcome, 1)
	err := g.post(ctx, func(n *Node) {
		if ctx.Err() == nil {
			f(n, func(v T, err error) { out <- outcome{v, err} })
		}
	})
	if err != nil {
		return zero, err
	}
	select {
	case o := <-out:
		return o.value, o.err
	case <-ctx.Done():
		return zero, ctx.Err()
	case <-g.stopped:
		return zero, ErrNotLeader
	}
}

// Propose commits a command and returns the result of Machine.Apply. After an error, which is ErrNotLeader or that of
// ctx, the command may still be committed. It is not proposed once ctx has ended.
func (g *Group) Propose(ctx context.Context, command []byte) (any, error) {
	return call(ctx, g, func(n *Node, done func(any, error)) { n.Propose(command, done) })
}

// Read waits until the machine reflects every command that was committed before the call. Errors are those of Propose.
func (g *Group) Read(ctx context.Context) error {
	_, err := call(ctx, g, func(n *Node, done func(any, error)) { n.Read(func(err error) { done(nil, err) }) })
	return err
}

// RemoveDead is Node.RemoveDead.
func (g *Group) RemoveDead(ctx context.Context) ([]string, error) {
	return call(ctx, g, func(n *Node, done func([]string, error)) { done(n.RemoveDead(), nil) })
}

// Import is Node.Import. Like SetTag and Leave it may be called before Run, and does nothing after it.
func (g *Group) Import(commands [][]byte) {
	_ = g.post(context.Background(), func(n *Node) { n.Import(commands) })
}

// SetTag is Node.SetTag.
func (g *Group) SetTag(tag string) { _ = g.post(context.Background(), func(n *Node) { n.SetTag(tag) }) }

// Leave is Node.Leave.
func (g *Group) Leave() { _ = g.post(context.Background(), (*Node).Leave) }

// Retire is Node.Retire.
func (g *Group) Retire() { _ = g.post(context.Background(), (*Node).Retire) }
