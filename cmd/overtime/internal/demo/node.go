package demo

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Node is one node of the demonstration: a process of this very program.
type Node struct {
	// static after start
	Name    string // for people: A, B, C
	Dir     string // its recordings
	proxied bool   // cut: others reach its gossip and link through a proxy, whose addresses they have
	Cmd     *exec.Cmd
	serves  chan struct{} // closed when the addresses are known: the process listens
	Exited  chan struct{} // closed when the process is gone
	process atomic.Int64  // its id; any goroutine may read it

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
	n := &Node{Name: name, Dir: filepath.Join(l.dir, name), serves: make(chan struct{}), Exited: make(chan struct{})}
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
	n.Cmd = exec.CommandContext(ctx, l.Exe, args...)
	for _, v := range os.Environ() {
		if !strings.HasPrefix(v, "OVERTIME_") || strings.HasPrefix(v, "OVERTIME_TEST_") { // flags of other commands are not meant for it
			n.Cmd.Env = append(n.Cmd.Env, v)
		}
	}
	tieToParent(n.Cmd)
	logs, err := n.Cmd.StderrPipe()
	if err != nil {
		return err
	}
	file, err := os.Create(filepath.Join(l.dir, n.Name+".log"))
	if err != nil {
		return err
	}
	started := make(chan error)
	go func() { // ends with the process
		runtime.LockOSThread() // the process is tied to the thread that started it
		defer runtime.UnlockOSThread()
		err := n.Cmd.Start()
		if err == nil {
			n.process.Store(int64(n.Cmd.Process.Pid))
		}
		started <- err
		if err != nil {
			file.Close()
			close(n.Exited)
			return
		}
		l.follow(n, logs, file)
		_ = n.Cmd.Wait()
		file.Close()
		close(n.Exited)
	}()
	return <-started
}

// follow copies a node's log until its end and picks out what is worth telling.
func (l *Launch) follow(n *Node, logs io.Reader, file io.Writer) {
	lines := bufio.NewScanner(logs)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		fmt.Fprintf(file, "%s\n", lines.Bytes())
		msg := logValue(lines.Text(), "msg")
		if msg == logServing {
			n.learn(lines.Text())
		}
		if msg != logTaken && msg != logOther && msg != logResumed {
			continue
		}
		at, err := time.Parse(time.RFC3339, logValue(lines.Text(), "time"))
		if err != nil {
			at = time.Now()
		}
		e := Event{at, n, msg, logValue(lines.Text(), "match"), logValue(lines.Text(), "epoch"), logValue(lines.Text(), "tick")}
		select {
		case l.events <- e:
		default: // it is in the file
		}
	}
	_, _ = io.Copy(file, logs) // after a line that is too long
}

// learn takes the addresses from the line that says that a node serves. Called by follow alone. Addresses that were known before are read by
// others all the time.
func (n *Node) learn(line string) {
	if n.serving() {
		return // it says so once
	}
	n.inner.gossip, n.inner.link = logValue(line, "gossip"), logValue(line, "link")
	for addr, is := range map[*string]string{
		&n.Player: strings.TrimPrefix(logValue(line, "players"), "http://"), &n.Admin: strings.TrimPrefix(logValue(line, "admin"), "http://"),
		&n.Gossip: n.inner.gossip, &n.Link: n.inner.link,
	} {
		if *addr == "" {
			*addr = is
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

// Messages of a node's log that say where it is, and that are told about.
const (
	logServing = "serving"
	logTaken   = "match taken over"
	logResumed = "match resumed"
	logOther   = "match is now owned by another node: stepping down"
)

// logValue returns the value of a key in a line of slog's text handler.
func logValue(line, key string) string {
	_, rest, ok := strings.Cut(" "+line, " "+key+"=")
	if !ok {
		return ""
	}
	if strings.HasPrefix(rest, `"`) {
		if q, err := strconv.QuotedPrefix(rest); err == nil {
			s, _ := strconv.Unquote(q)
			return s
		}
	}
	v, _, _ := strings.Cut(rest, " ")
	return v
}

// gone reports whether the process has ended.
func (n *Node) gone() bool {
	select {
	case <-n.Exited:
		return true
	default:
		return false
	}
}

// Quit ends processes: politely, then not. It returns when they are gone.
func Quit(nodes []*Node, patience time.Duration) {
	var all sync.WaitGroup
	for _, n := range nodes {
		if n.Cmd == nil || n.Cmd.Process == nil {
			continue
		}
		all.Go(func() {
			if patience > 0 && Terminate(n.Cmd.Process) == nil {
				t := time.NewTimer(patience)
				defer t.Stop()
				select {
				case <-n.Exited:
					return
				case <-t.C:
				}
			}
			_ = n.Cmd.Process.Kill()
			<-n.Exited
		})
	}
	all.Wait()
}

// errGone says that a node ended by itself.
var errGone = errors.New("a node exited unexpectedly")

// addressed waits until a node that was started listens, and its addresses are known.
func (n *Node) addressed(ctx context.Context) error {
	select {
	case <-n.serves:
		return nil
	case <-n.Exited:
		return fmt.Errorf("%w: %s", errGone, n.Name)
	case <-ctx.Done():
		return fmt.Errorf("node %s did not start serving: %w", n.Name, ctx.Err())
	}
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
			return fmt.Errorf("%w: %s", errGone, n.Name)
		case <-time.After(20 * time.Millisecond): // asks another process; there is nothing to wait for
		}
	}
}
