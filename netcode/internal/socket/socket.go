package socket

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/game/rawio"
)

// ErrWriteTimeout says that bytes waited for longer than the timeout of Start.
var ErrWriteTimeout = errors.New("netcode: write timed out")

// Conn is the lowest layer of a player connection. It starts as an ordinary connection, for net/http and the TLS
// handshake. After Start its writes never block: what the kernel does not take at once waits in pend and is written by a
// goroutine that lives as long as bytes wait. Where there are no raw writes (not Linux, or no socket) that goroutine does
// all the writing. The bound on what may wait is its owner's duty, see Queued.
// Methods may be called from any goroutine, unless they say otherwise.
type Conn struct {
	net.Conn // as it was accepted: its addresses

	direct io.ReadWriter // Conn with raw system calls; nil: none

	started atomic.Bool   // the next two are set before
	raw     *rawSocket    // nil: write through the drain goroutine only; used under mu
	timeout time.Duration // for bytes that wait

	reading *ReadBuffer // while a TLS connection over it is read without waiting; of whoever has the turn to read
	via     net.Conn    // what it is now; written under mu, by the reading goroutine only, which alone may read it without
	Handoff Handoff     // says who reads

	waiting atomic.Int64 // bytes in pend and in the drain goroutine's hands

	mu       sync.Mutex // the rest
	sent     uint64     // bytes accepted since start
	pend     []byte     // not yet in the drain goroutine's hands
	draining bool
	extended time.Time // before which no write times out; see ExtendWrites
	fin      bool      // half-close once all is written
	err      error     // why it is dead; sticky
}

// New wraps a connection that was accepted.
func New(c net.Conn) *Conn { return &Conn{Conn: c, via: c} }

// NewDirect is New for a busy connection that stays with the runtime's poller. Where the system allows it, its reads
// and writes do not wake the runtime's monitor thread.
func NewDirect(c net.Conn) *Conn { return &Conn{Conn: c, via: c, direct: rawio.Wrap(c)} }

// blocking returns what does the reads and writes that may block.
func (c *Conn) blocking() io.ReadWriter {
	if c.direct != nil && c.via == c.Conn {
		return c.direct
	}
	return c.via
}

// Read reads what has come, or waits for it. It is the reading goroutine's, and not to be called between TakeFromPoller and
// ReturnToPoller.
func (c *Conn) Read(p []byte) (int, error) {
	if b := c.reading; b != nil {
		return b.tls.next(c, b, p)
	}
	return c.blocking().Read(p)
}

// Start switches to writes that do not block. No write may be under way.
func (c *Conn) Start(timeout time.Duration) {
	c.timeout = timeout
	c.raw = newRawSocket(c.Conn)
	c.started.Store(true)
}

// Started reports whether writes do not block.
func (c *Conn) Started() bool { return c.started.Load() }

// Block switches back to writes that block, as soon as nothing waits. It returns false if that takes too long, or the
// connection is dead. Nobody may write meanwhile.
func (c *Conn) Block(timeout time.Duration) bool {
	for end := time.Now().Add(timeout); ; time.Sleep(blockPoll) {
		c.mu.Lock()
		dead, busy := c.err != nil || c.fin, c.draining
		if !dead && !busy {
			c.started.Store(false)
		}
		c.mu.Unlock()
		if dead || !busy {
			return !dead
		}
		if time.Now().After(end) {
			return false
		}
	}
}

// blockPoll is how often Block looks: a ping may wait for a moment, more is rare.
const blockPoll = 2 * time.Millisecond

// Queued returns how many bytes wait for the kernel.
func (c *Conn) Queued() int { return int(c.waiting.Load()) }

// Write hands p to the kernel or keeps a copy of what it refuses. After Start it never blocks.
func (c *Conn) Write(p []byte) (int, error) {
	if !c.started.Load() {
		return c.blocking().Write(p)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		return 0, c.err
	}
	if c.fin {
		return 0, net.ErrClosed
	}
	n := 0
	c.sent += uint64(len(p))
	if !c.draining && c.raw != nil {
		var err error
		if n, err = c.raw.write(p); err != nil {
			c.fail(err)
			return 0, err
		}
	}
	if n < len(p) {
		c.pend = append(c.pend, p[n:]...)
		c.waiting.Add(int64(len(p) - n))
		if !c.draining {
			c.draining = true
			c.drainLocked()
		}
	}
	return len(p), nil
}

// Traffic is what the kernel knows about a connection's bytes.
type Traffic struct {
	Known  bool
	Sent   uint64 // so far
	Queued uint64 // of those, not acknowledged by the peer's kernel
}

// Traffic returns how much was sent, and how much of that the peer's kernel has not acknowledged. It makes a system call.
func (c *Conn) Traffic() Traffic {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.raw == nil || c.err != nil {
		return Traffic{}
	}
	queued, ok := c.raw.queued()
	return Traffic{Known: ok, Sent: c.sent, Queued: queued + uint64(c.waiting.Load())}
}

// Delivered reports whether nothing is known to be on its way to the peer. It makes a system call.
func (c *Conn) Delivered() bool { return c.Queued() == 0 && c.Traffic().Queued == 0 }

// drainLocked starts the drain goroutine, which needs the runtime's poller: a connection that was taken from it is returned first.
func (c *Conn) drainLocked() {
	if c.raw != nil && c.raw.detached() {
		c.Handoff.Recall()
	} else {
		go c.drain()
	}
}

// drainSize is how many bytes are written within one timeout, at most.
const drainSize = 16 << 10

// drain writes what waits until nothing does. A part that is not written within the timeout ends the connection.
func (c *Conn) drain() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.pend) > 0 && c.err == nil {
		n := min(len(c.pend), drainSize) // a client that takes much slowly makes progress
		p, via := c.pend[:n:n], c.via
		if c.pend = c.pend[n:]; len(c.pend) == 0 {
			c.pend = nil
		}
		_ = via.SetWriteDeadline(c.writeDeadline())
		c.mu.Unlock()
		_, err := via.Write(p)
		c.mu.Lock()
		c.waiting.Add(-int64(len(p)))
		if err != nil {
			if ne, ok := errors.AsType[net.Error](err); ok && ne.Timeout() {
				err = ErrWriteTimeout
			}
			c.fail(err)
		}
	}
	c.draining = false
	if c.err != nil {
		return
	}
	_ = c.via.SetWriteDeadline(time.Time{}) // a past deadline would fail raw writes too
	if c.fin {
		c.halfClose()
	}
}

// writeDeadline is called with mu held.
func (c *Conn) writeDeadline() time.Time {
	if regular := time.Now().Add(c.timeout); regular.After(c.extended) {
		return regular
	}
	return c.extended
}

// RenewWriteDeadline gives the next write after Block the time that waiting bytes had before it.
func (c *Conn) RenewWriteDeadline() {
	c.mu.Lock()
	defer c.mu.Unlock()
	_ = c.via.SetWriteDeadline(c.writeDeadline()) // fails only where the connection is gone
}

// ExtendWrites lets bytes wait for d from now, if that is longer than the timeout of Start. A slow reader opens its
// TCP window in steps of many kilobytes, so it can take nothing for a long time and still make progress.
func (c *Conn) ExtendWrites(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if d <= c.timeout || c.err != nil {
		return
	}
	if c.extended.IsZero() && c.raw != nil {
		c.raw.clearUserTimeout() // it also ends a connection whose window stays closed
	}
	if c.extended = time.Now().Add(d); c.draining || !c.started.Load() {
		_ = c.via.SetWriteDeadline(c.extended)
	}
}

// Finish half-closes the connection as soon as nothing waits: the peer reads everything, then the end.
func (c *Conn) Finish() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.fin || c.err != nil {
		return
	}
	c.fin = true
	if !c.draining {
		c.halfClose()
	}
}

// CloseWriteNow half-closes a connection whose writes block. It returns false if it cannot.
func (c *Conn) CloseWriteNow() bool {
	h, ok := c.via.(interface{ CloseWrite() error })
	return ok && h.CloseWrite() == nil
}

// halfClose is called with mu held.
func (c *Conn) halfClose() {
	if c.raw != nil && c.raw.detached() {
		c.raw.halfClose()
		c.Handoff.Recall() // to see the other end's
	} else if h, ok := c.via.(interface{ CloseWrite() error }); ok {
		_ = h.CloseWrite()
	}
}

// fail makes the connection dead, with mu held. The reading side sees the end at once.
func (c *Conn) fail(err error) {
	if c.err != nil {
		return
	}
	c.err = err
	c.pend = nil
	if c.raw != nil && c.raw.detached() {
		c.raw.close()
		c.Handoff.Recall()
	} else {
		_ = c.via.Close()
	}
}

// Err returns why the connection is dead, or nil.
func (c *Conn) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// Close ends the connection at once; what waits is lost.
func (c *Conn) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err == nil {
		c.fail(net.ErrClosed)
	}
	return nil
}

// SetDeadline is SetReadDeadline once writes do not block: those have their own timeout.
func (c *Conn) SetDeadline(t time.Time) error {
	if c.started.Load() {
		return c.via.SetReadDeadline(t)
	}
	return c.via.SetDeadline(t)
}

// SetWriteDeadline does nothing once writes do not block.
func (c *Conn) SetWriteDeadline(t time.Time) error {
	if c.started.Load() {
		return nil
	}
	return c.via.SetWriteDeadline(t)
}
