package statetest

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/token"
)

const (
	matchID = "m"
	playURL = "ws://server/v1/play"
)

// node is a server with the match, and its standby: a journal that arrives after a delay.
type node struct {
	server *netcode.Server
	http   *http.Server
	accept chan net.Conn
	dead   chan struct{}
	delay  time.Duration

	mu       sync.Mutex // guards the following
	match    *netcode.Match
	released [][]byte // the records that the standby has, from the first tick of the match
}

// startNode starts the match, or continues it from the standby of a node that has failed.
func startNode(t *testing.T, keys *token.Keyring, sc *scenario, s *subject, failed *node) *node {
	n := &node{accept: make(chan net.Conn), dead: make(chan struct{}), delay: sc.standbyDelay}
	var err error
	n.server, err = netcode.New(netcode.Config{Keys: keys, Log: slog.New(slog.DiscardHandler)})
	must(t, err)
	log := slog.New(slog.NewTextHandler(failWriter{t}, &slog.HandlerOptions{Level: slog.LevelWarn}))
	cfg := loop.Config{ID: matchID, Game: s.def, Seed: sc.seed, Replica: n, Log: log}
	if sc.configure != nil {
		sc.configure(&cfg)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if failed == nil {
		n.match, err = n.server.Create(cfg)
	} else {
		cfg.Epoch, n.released = failed.match.Config().Epoch+1, failed.released
		n.match, err = n.server.Continue(cfg, replay(t, s, failed))
	}
	must(t, err)
	limits := netcode.DefaultConnConfig()
	n.http = &http.Server{Handler: n.server, ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)}
	go n.http.Serve(netcode.WrapListener(n, &limits, nil))
	return n
}

type failWriter struct{ t *testing.T }

func (w failWriter) Write(line []byte) (int, error) {
	w.t.Errorf("the match logged: %s", line)
	return len(line), nil
}

func replay(t *testing.T, s *subject, failed *node) *loop.Core {
	replaying := func(on bool) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.replays = on
	}
	replaying(true)
	defer replaying(false)
	core, err := loop.NewCore(s.def, failed.match.Header())
	must(t, err)
	for _, encoded := range failed.released {
		var record journal.Record
		must(t, journal.DecodeRecord(encoded, &record))
		must(t, core.Replay([]journal.Record{record}))
	}
	return core
}

// Record implements loop.Replica.
func (n *node) Record(r *journal.Record) {
	tick, encoded := r.Tick, journal.AppendRecord(nil, r)
	time.AfterFunc(n.delay+time.Duration(tick), func() { // the nanoseconds keep the records in order
		n.mu.Lock()
		defer n.mu.Unlock()
		select {
		case <-n.dead:
		default:
			n.released = append(n.released, encoded)
			n.match.Release(tick)
		}
	})
}

func (n *node) Checkpoint(uint32, []byte) {}

// kill stops the node without a word to its players.
func (n *node) kill() {
	n.mu.Lock()
	close(n.dead)
	n.mu.Unlock()
	time.Sleep(time.Millisecond) // the links break
	n.match.Retire(loop.OverMoved, "killed")
	<-n.match.Done()
	n.http.Close()
	go n.server.Shutdown(context.Background())
}

// Accept implements net.Listener.
func (n *node) Accept() (net.Conn, error) {
	select {
	case c := <-n.accept:
		return c, nil
	case <-n.dead:
		return nil, net.ErrClosed
	}
}

func (n *node) Close() error   { return nil }
func (n *node) Addr() net.Addr { return &net.TCPAddr{} }

// line is the constant part of a player's link.
type line struct {
	rate    int // bytes a second towards the player; 0: unlimited
	latency time.Duration
	packets int // that a buffer on the way holds
}

// link connects a player with the node that has the match.
type link struct {
	line
	node func() *node

	mu      sync.Mutex // guards the following
	stalled time.Time  // until when nothing passes
	broken  chan struct{}
}

func (l *link) stall(d time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stalled = time.Now().Add(d)
}

// cut breaks the connections that are open.
func (l *link) cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	close(l.broken)
	l.broken = make(chan struct{})
}

func (l *link) stalledUntil() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.stalled
}

func (l *link) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	n := l.node()
	client, near := net.Pipe()
	far, server := net.Pipe()
	select {
	case n.accept <- server:
	case <-n.dead:
		return nil, net.ErrClosed
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	l.mu.Lock()
	broken := l.broken
	l.mu.Unlock()
	go l.carry(near, far, line{latency: l.latency, packets: 1 << 12}) // a writer that blocks would stop virtual time
	go l.carry(far, near, l.line)
	go func() {
		select {
		case <-broken:
		case <-n.dead:
		}
		near.Close()
		far.Close()
	}()
	return client, nil
}

// carry is one direction of a connection.
func (l *link) carry(from, to net.Conn, way line) {
	type packet struct {
		data []byte
		due  time.Time
	}
	queue := make(chan packet, way.packets)
	go func() {
		defer close(queue)
		for buffer := make([]byte, 1400); ; {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			queue <- packet{append([]byte(nil), buffer[:n]...), time.Now().Add(way.latency)}
		}
	}()
	for p := range queue {
		time.Sleep(time.Until(p.due))
		time.Sleep(time.Until(l.stalledUntil()))
		if way.rate > 0 {
			time.Sleep(time.Duration(len(p.data)) * time.Second / time.Duration(way.rate))
		}
		if _, err := to.Write(p.data); err != nil {
			break
		}
	}
	to.Close()
	from.Close()
	for range queue {
	}
}
