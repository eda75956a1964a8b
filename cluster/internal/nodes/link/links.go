package link

import (
	"context"
	"maps"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// farewell is how long Close writes out what is queued.
const farewell = 250 * time.Millisecond

// Links are a node's connections to its peers. All methods may be called from any goroutine.
type Links struct {
	// static
	cfg   Config
	start time.Time
	ctx   context.Context // ends with Close
	stop  context.CancelFunc

	count counters
	dials atomic.Uint64             // numbers dials
	from  atomic.Pointer[time.Time] // see TickFrom

	talked atomic.Int64 // now of the last frame that was no heartbeat

	peers atomic.Pointer[map[string]*peer] // replaced by a changed copy, with mu held

	wg sync.WaitGroup // every goroutine

	mu     sync.RWMutex
	closed bool               // nothing is spawned any more
	conns  map[*conn]struct{} // all whose goroutines run, in use or not
}

// New checks the configuration. Nothing is dialled before a caller asks.
func New(cfg Config) (*Links, error) {
	cfg = cfg.withDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	l := &Links{cfg: cfg, start: time.Now(), count: newCounters(), conns: map[*conn]struct{}{}}
	l.peers.Store(&map[string]*peer{})
	l.TickFrom(l.start)
	l.ctx, l.stop = context.WithCancel(context.Background())
	return l, nil
}

// Close tells the peers, writes out what is queued for at most 250 ms, ends everything and waits for all goroutines,
// handlers of calls and streams included (their contexts end, their connections are closed).
func (l *Links) Close() {
	l.mu.Lock()
	first := !l.closed
	l.closed = true
	peers, conns := l.entries(), make([]*conn, 0, len(l.conns))
	for c := range l.conns {
		conns = append(conns, c)
	}
	l.mu.Unlock()
	if first {
		l.stop()
		for _, p := range peers {
			p.shut()
		}
		for _, c := range conns {
			c.leave(ErrClosed, byeClosed)
		}
	}
	l.wg.Wait()
}

// now is the time since New, never 0.
func (l *Links) now() time.Duration { return time.Since(l.start) + 1 }

// chance is a random number in [0,1).
func (l *Links) chance() float64 { return rand.Float64() }

// spawn runs f in a goroutine that Close waits for. False after Close.
func (l *Links) spawn(f func()) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.closed {
		return false
	}
	l.wg.Go(f)
	return true
}

// entries returns the entries of all peers. The map must not be changed.
func (l *Links) entries() map[string]*peer { return *l.peers.Load() }

// known returns the entry of a peer that Config.Peer knows.
func (l *Links) known(id string) (*peer, error) {
	p := l.entries()[id]
	switch {
	case l.ctx.Err() != nil:
		return nil, ErrClosed
	case p != nil && p.cur.Load() != nil:
		return p, nil
	}
	if _, ok := l.cfg.Peer(id); !ok || id == l.cfg.ID {
		return nil, ErrUnknown
	}
	if p == nil {
		p = l.entry(id)
	}
	if p == nil {
		return nil, ErrClosed
	}
	return p, nil
}

// entry returns the entry of a peer, made if need be; nil after Close and for this node itself.
func (l *Links) entry(id string) *peer {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p := l.entries()[id]; p != nil || l.closed || id == l.cfg.ID {
		return p
	}
	p, peers := newPeer(l, id), maps.Clone(l.entries())
	peers[id] = p
	l.peers.Store(&peers)
	l.wg.Go(p.run)
	return p
}

// forget removes the entry of a peer that is gone.
func (l *Links) forget(p *peer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if peers := maps.Clone(l.entries()); peers[p.id] == p {
		delete(peers, p.id)
		l.peers.Store(&peers)
	}
}

// add notes a connection, so that Close finds it. False after Close.
func (l *Links) add(c *conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return false
	}
	l.conns[c] = struct{}{}
	l.wg.Add(2)
	return true
}

func (l *Links) remove(c *conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.conns, c)
}

// rawClose ends a connection at once: closing TLS may wait for a peer that takes nothing.
func rawClose(c net.Conn) {
	if t, ok := c.(interface{ NetConn() net.Conn }); ok {
		c = t.NetConn()
	}
	_ = c.Close() // nothing can be done about it, and the end is noticed by reading
}
