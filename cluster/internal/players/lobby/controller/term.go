package controller

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// term is the time for which this node leads. What it holds is derived from the state and from the other nodes, and is
// dropped at its end. A commit fails only if the term has ended, so nothing in it is ever rolled back.
type term struct {
	adding sync.Map // of channels by ticket; see alone

	// static
	c      *Controller
	id     string
	ctx    context.Context // ends with the term
	end    context.CancelFunc
	began  time.Time
	offset time.Duration // of the lobby's clock, which must not go back when a leader's clock is behind
	slots  chan struct{} // has a token for each further match that may be created now

	tokens int // in slots or in use; owned by cycle

	rules atomic.Pointer[rulesInForce] // nil until the term is ready

	// guarded by Controller.mu
	changes []*lobby.Ticket // that the matcher has not observed yet
	finals  finals
	flights map[string]*flight // by key

	matchMu sync.Mutex // guards matcher; taken before Controller.mu
	matcher *lobby.Matcher

	quickplay quickplay // locks itself
	shortages shortages // locks itself

	lineChanged signal      // static; wakes announceLine
	moved       atomic.Bool // a pass has served somebody since serveLine last looked
	missed      atomic.Bool // see lineNews.Hurry
}

type rulesInForce struct {
	matchmaker.Rules
	file *lobby.Rules
}

// newTermLocked starts a term from the current state. The caller holds c.mu.
func newTermLocked(c *Controller) *term {
	t := &term{
		c: c, id: peers.NewID("p"), began: time.Now(), slots: make(chan struct{}, maxCreating),
		changes: c.state.Waiting(), flights: map[string]*flight{}, lineChanged: make(signal, 1),
	}
	t.ctx, t.end = context.WithCancel(c.peers.Life())
	t.offset = max(0, time.Duration(c.state.Now()-t.began.UnixNano()))
	t.matcher = lobby.NewMatcher(t.id)
	news := c.lineNews()
	t.matcher.Inherit(t.now(), news.LineStatus, news.restored)
	t.finals = finals{watchers: map[string][]string{}, byNode: map[string]*finalLog{}}
	t.quickplay.seats, t.quickplay.creating = lobby.NewSeats(c.state.Reservations()), map[string]*creation{}
	t.quickplay.surveys = map[string]*survey{}
	return t
}

// changedLocked is the state's Changed. The caller holds mu.
func (c *Controller) changedLocked(x *lobby.Ticket) {
	t := c.term
	if t == nil {
		return
	}
	t.changes = append(t.changes, x)
	switch x.State {
	case matchmaker.Waiting:
		c.counts.Added++
		return
	case matchmaker.Assigned:
		c.counts.Assigned++
	case matchmaker.Expired:
		c.counts.Expired++
	default:
		c.counts.Removed++
	}
	t.finals.add(x.ID)
}

// now is the lobby's time. It follows the monotonic clock within a term.
func (t *term) now() time.Time {
	return time.Unix(0, t.began.UnixNano()+int64(t.offset+time.Since(t.began)))
}

// commit replicates and applies a command, and returns its result.
func (t *term) commit(cmd lobby.Command) (any, error) {
	if cmd.At == 0 {
		cmd.At = t.now().UnixNano()
	}
	result, err := t.c.group.Propose(t.ctx, cmd.Encode())
	if err != nil {
		return nil, errNotLeader
	}
	t.c.commits.Add(1)
	t.c.storage.Sync(t.ctx)
	return result, nil
}

// confirm returns once a quorum has confirmed that the state is current.
func (t *term) confirm() error {
	if t.c.group.Read(t.ctx) != nil {
		return errNotLeader
	}
	t.c.storage.Sync(t.ctx)
	return nil
}

// paused says why the term must not serve or match at the moment, or returns nil.
func (t *term) paused() error {
	switch s := t.c.Status(); {
	case !s.Serving:
		return notNow(s.Cause)
	case t.rules.Load() == nil:
		return notNow("the queue configuration is being loaded")
	}
	return nil
}

// match calls f with the matcher, after that has caught up with the state.
func (t *term) match(f func(*lobby.Matcher)) {
	t.matchMu.Lock()
	defer t.matchMu.Unlock()
	if t.rules.Load() != nil { // tickets must meet the rules in force, not the defaults
		t.c.mu.Lock()
		changes := t.changes
		t.changes = nil
		t.c.mu.Unlock()
		for _, x := range changes {
			t.matcher.Observe(x)
			t.checkLineLocked()
		}
	}
	f(t.matcher)
	t.checkLineLocked()
}

// checkLineLocked does nothing without Config.BrokenLine. The caller holds matchMu.
func (t *term) checkLineLocked() {
	if t.c.broken == nil {
		return
	}
	if err := t.matcher.CheckLine(t.now()); err != nil {
		t.c.broken(err)
	}
}

// run does the leader's periodic work until the term ends.
func (t *term) run() {
	if locked(t.c, (*lobby.State).Rules) == nil || t.loadRules() != nil {
		if _, err := t.setRules(t.ctx, t.c.rules.Load()); err != nil {
			return
		}
	}
	if !t.c.peers.Alone() {
		t.c.log.Info("this node is now the lobby's leader")
	}
	t.c.peers.AlignWithGossip()
	t.c.peers.Go(func() { t.every(lobby.CycleEvery, t.cycle) })
	t.c.peers.Go(func() { t.every(lobby.CycleEvery, t.attend) })
	t.c.peers.Go(func() { t.every(lobby.CycleEvery, t.settleReadyChecks) })
	t.c.peers.Go(func() { t.every(time.Second, t.countArrivals) })
	t.c.peers.Go(t.serveLine)
	t.c.peers.Go(t.announceLine)
	var rules rulesWatch
	t.every(time.Second, func() {
		t.reduceTombstones()
		t.sweep()
		t.forgetFinals()
		rules.check(t)
		t.renewReservations()
		t.dropUnused()
	})
}

// every calls f periodically while the term serves.
func (t *term) every(interval time.Duration, f func()) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		select {
		case <-t.ctx.Done():
			return
		case <-ticker.C:
			if t.paused() == nil {
				f()
			}
		}
	}
}

// sweep has the state forget what is old enough. An idle lobby commits nothing.
func (t *term) sweep() {
	now := t.now().UnixNano()
	t.c.mu.Lock()
	due, matches := t.c.state.Overdue(now)
	t.c.mu.Unlock()
	if due {
		running := slices.DeleteFunc(matches, func(match string) bool {
			r, ok := t.c.router.Record(match)
			return !ok || !r.Live()
		})
		_, _ = t.commit(lobby.Command{At: now, Sweep: &lobby.Sweep{Running: running}}) // else the next leader sweeps
	}
}

// setRules puts a queue configuration into force.
func (t *term) setRules(_ context.Context, rules *lobby.Rules) (out peers.Nothing, err error) {
	if _, err = t.commit(lobby.Command{Rules: rules}); err == nil {
		err = t.loadRules()
	}
	return out, err
}

// loadRules parses the state's queue configuration, if that has changed. It fails for one of a newer version.
func (t *term) loadRules() (err error) {
	t.matchMu.Lock()
	defer t.matchMu.Unlock()
	next := &rulesInForce{file: locked(t.c, (*lobby.State).Rules)}
	if was := t.rules.Load(); was != nil && bytes.Equal(was.file.File, next.file.File) {
		return nil
	}
	if len(next.file.File) > 0 {
		if next.Rules, err = matchmaker.ParseRules(next.file.File); err != nil {
			return err
		}
	}
	t.matcher.SetRules(t.now(), next.Rules)
	t.rules.Store(next)
	return nil
}

// rulesWatch compares the configuration in force with those of the nodes, once a second.
type rulesWatch struct {
	file              *lobby.Rules
	tag               string
	orphaned, differs int // consecutive checks at which no node had it, and at which some node had another
}

// settleChecks is how many checks must agree: nodes report their configuration asynchronously.
const settleChecks = 3

func (w *rulesWatch) check(t *term) {
	if err := t.loadRules(); err != nil {
		w.orphaned = settleChecks
	} else if file := t.rules.Load().file; file != w.file {
		*w = rulesWatch{file: file, tag: tagOf(file)}
	} else if slices.Contains(t.c.Status().Tags, w.tag) {
		w.orphaned = 0
	} else {
		w.orphaned++
	}
	if w.orphaned >= settleChecks {
		t.c.log.Info("no node has the active queue configuration any more: using this node's")
		_, _ = t.setRules(t.ctx, t.c.rules.Load()) // else the next leader does
	}
	if w.differs++; len(t.c.Status().Tags) == 1 {
		w.differs = 0
	}
	if w.differs == settleChecks {
		t.c.log.Warn("nodes have different --queues files: reload the node whose file should be active",
			"this_node_in_force", tagOf(t.c.rules.Load()) == w.tag)
	}
}
