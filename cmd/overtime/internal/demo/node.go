package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/launch"
)

// Node is one node of the demonstration: a process of this very program.
type Node struct {
	// static after start
	Name         string        // for people: A, B, C
	Dir          string        // its recordings
	Env          []string      // further variables of its process, as NAME=value
	proxied      bool          // cut: others reach its gossip and link through a proxy, whose addresses they have
	*launch.Node               // nil until it has started
	serves       chan struct{} // closed when the addresses are known: the process listens
	process      atomic.Int64  // its id; any goroutine may read it

	// HOST:PORT at which others reach it. One that is "" at the start is of the system's choice, and known when serves is closed.
	Player, Admin, Gossip, Link string
	inner                       struct{ gossip, link string } // where it really listens; known when serves is closed

	ID string // of the node in the cluster; owned by the demonstration
}

// Event is a line of a node's log that the demonstration tells about.
type Event struct {
	at    time.Time
	node  *Node
	msg   string
	match string
	epoch string
	tick  string
}

// Launch is what all nodes of a demonstration have in common.
type Launch struct {
	Exe    string
	dir    string
	data   string     // of the only node, which is durable; "" in a cluster
	events chan Event // what is not taken in time is dropped
}

// NewNode makes a node that has not started.
func (l *Launch) NewNode(name string) (*Node, error) {
	n := &Node{Name: name, Dir: filepath.Join(l.dir, name), serves: make(chan struct{})}
	return n, os.MkdirAll(n.Dir, 0o700)
}

// anyPort is an address to listen on. Only the system can give a port that nobody else takes before it is listened on.
const anyPort = "127.0.0.1:0"

// listenOn returns the flags that say where a node listens.
func (n *Node) listenOn() []string {
	list := []string{"--listen", cmp.Or(n.Player, anyPort), "--admin", cmp.Or(n.Admin, anyPort)}
	if n.proxied {
		return append(list, "--gossip", anyPort, "--advertise", n.Gossip, "--link", anyPort, "--advertise-link", n.Link)
	}
	return append(list, "--gossip", cmp.Or(n.Gossip, anyPort), "--link", cmp.Or(n.Link, anyPort))
}

// Start starts the process. It is killed when ctx ends, and dies with this one where the system can see to that.
func (l *Launch) Start(ctx context.Context, n *Node, join []string) error {
	args := append([]string{"serve"}, n.listenOn()...)
	if l.data == "" {
		args = append(args, "--secret-file", filepath.Join(l.dir, "secret"), "--join", strings.Join(join, ","))
	} else {
		args = []string{"serve", "--listen", cmp.Or(n.Player, anyPort), "--admin", cmp.Or(n.Admin, anyPort)}
		args = append(args, "--data", l.data, "--durable")
	}
	args = append(args, "--record", n.Dir, "--empty-after", "30s", "--log-format", "text")
	cmd := exec.CommandContext(ctx, l.Exe, args...)
	for _, v := range os.Environ() {
		if !strings.HasPrefix(v, "OVERTIME_") || strings.HasPrefix(v, "OVERTIME_TEST_") { // flags of other commands are not meant for it
			cmd.Env = append(cmd.Env, v)
		}
	}
	cmd.Env = append(cmd.Env, n.Env...)
	file, err := os.Create(filepath.Join(l.dir, n.Name+".log"))
	if err != nil {
		return err
	}
	n.Node, err = launch.StartNode(cmd, func(line string) {
		fmt.Fprintln(file, line)
		l.follow(n, line)
	})
	if err != nil {
		file.Close()
		return err
	}
	n.process.Store(int64(n.Pid()))
	go func() { // ends with the process
		<-n.Exited
		file.Close()
	}()
	return nil
}

// follow picks out of a node's log what is worth telling.
func (l *Launch) follow(n *Node, line string) {
	if a, ok := launch.Serving(line); ok && !n.serving() {
		n.learn(a)
	}
	value := func(key string) string { return launch.LogValue(line, key) }
	msg := value("msg")
	if msg != logTaken && msg != logOther && msg != logResumed {
		return
	}
	at, err := time.Parse(time.RFC3339, value("time"))
	if err != nil {
		at = time.Now()
	}
	select {
	case l.events <- Event{at, n, msg, value("match"), value("epoch"), value("tick")}:
	default: // it is in the file
	}
}

// learn fills in the addresses that the system has chosen. The others are not written, since they are being read.
func (n *Node) learn(a launch.Addresses) {
	n.inner.gossip, n.inner.link = a.Gossip, a.Link
	for addr, is := range map[*string]string{
		&n.Player: a.Players, &n.Admin: a.Admin, &n.Gossip: a.Gossip, &n.Link: a.Link,
	} {
		if *addr == "" {
			*addr = strings.TrimPrefix(is, "http://")
		}
	}
	close(n.serves)
}

// serving reports whether a node's addresses are known.
func (n *Node) serving() bool {
	select {
	case <-n.serves:
		return true
	default:
		return false
	}
}

// Messages of a node's log that are told about.
const (
	logTaken   = "match taken over"
	logResumed = "match resumed"
	logOther   = "match is now owned by another node: stepping down"
)

// Quit ends processes: politely, then not. It returns when they are gone.
func Quit(nodes []*Node, patience time.Duration) {
	var all sync.WaitGroup
	for _, n := range nodes {
		if n.Node != nil {
			all.Go(func() { n.Stop(patience) })
		}
	}
	all.Wait()
}

// addressed waits until a node that was started listens, and its addresses are known.
func (n *Node) addressed(ctx context.Context) error {
	_, err := n.Await(ctx)
	if errors.Is(err, launch.ErrExited) {
		err = launch.ErrExited // Explain adds the last line of the log
	}
	if err != nil {
		return fmt.Errorf("%w: %s", err, n.Name)
	}
	return nil
}

// Ready waits until a node takes players.
func (n *Node) Ready(ctx context.Context, api *API) error {
	if err := n.addressed(ctx); err != nil {
		return err
	}
	for {
		if api.Get(ctx, "http://"+n.Player+"/readyz", nil) == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("node %s did not become ready: %w", n.Name, ctx.Err())
		case <-n.Exited:
			return fmt.Errorf("%w: %s", launch.ErrExited, n.Name)
		case <-time.After(20 * time.Millisecond): // asks another process; there is nothing to wait for
		}
	}
}
