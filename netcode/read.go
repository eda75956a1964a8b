package netcode

import (
	"crypto/tls"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/overtime-server/overtime/netcode/internal/inflate"
	"github.com/overtime-server/overtime/netcode/internal/socket"
	"github.com/overtime-server/overtime/schema"
)

// Input is used at ticks, so the match's goroutine reads all its players' sockets right before each tick. Waking a goroutine for every message
// would cost several times what the read does. Messages in simple frames are handled at once, also compressed ones and those over TLS. Everything
// else is left to gws in the connection's own goroutine, which waits in Conn.Read, and counts for the next tick. That goroutine gets the connection
// back when reading fails, when bytes wait for the kernel, when we close, and when the match does not tick.
const (
	tickReadHz  = 16                     // ticks a second from which on matches pull: a pong can say that its ping waited for 65 ms
	offerAgain  = int64(2 * time.Second) // for which a connection that was given back is left alone
	returnAgain = 50 * time.Millisecond  // until it is tried again to give a connection back for which there was no descriptor
	maxSlew     = time.Millisecond       // of the wall clock against the monotonic one from tick to tick; more is a clock that was set
)

// offerToMatch takes the connection from the poller if the match wants to read it, and reports whether it did. Called by the reading goroutine.
func (c *Conn) offerToMatch() bool {
	if c.atTick || !c.offered.Load() || c.closing.Load() || c.Now() < c.again || !c.sock.TakeFromPoller() {
		return false
	}
	c.atTick = true
	c.looked.Store(c.Now())
	return true
}

// waitForMatch has the reading goroutine wait while the match reads. It returns when there is something for it to do.
func (c *Conn) waitForMatch() {
	c.offerToMatch()
	if !c.atTick {
		return
	}
	p, pulled := &c.sock.Handoff, c.offered.Load()
	if pulled {
		p.Wait()
	}
	if !pulled || p.Recalled() {
		for !c.sock.ReturnToPoller() {
			time.Sleep(returnAgain)
		}
		c.atTick, c.again = false, c.Now()+offerAgain
	}
}

// reclaim gives a connection back to its goroutine that the match should read and does not. Called by the sweeper.
func (c *Conn) reclaim() {
	if c.sock.Handoff.Waiting() && c.Now()-c.looked.Load() >= int64(unreadFor) {
		c.sock.Handoff.Recall()
	}
}

// expectTick gives the match's connections back to their goroutines unless it ticks again in time. They stay there
// until it does.
func (m *Match) expectTick() {
	if m.stalled.Swap(false) {
		for _, x := range m.members {
			m.chooseReader(x)
		}
	}
	if m.overdue != nil {
		m.overdue.Reset(unreadFor)
		return
	}
	m.overdue = time.AfterFunc(unreadFor, func() {
		m.mains.mu.Lock()
		defer m.mains.mu.Unlock()
		for _, main := range m.mains.byID {
			main.x.offered.Store(false)
			main.x.sock.Handoff.Recall()
		}
		m.stalled.Store(true)
	})
}

// clockCheck watches the wall clock, which the kernel's time stamps are of.
type clockCheck struct {
	since time.Time // when the watch began
	ahead int64     // ns that the wall clock is ahead of the monotonic one
}

// steady reports whether the wall clock was not set since the last call. Both times are now, in ns from any start. The first call is
// not steady.
func (w *clockCheck) steady(clock, monotonic int64) bool {
	slew := clock - monotonic - w.ahead
	w.ahead += slew
	return -int64(maxSlew) <= slew && slew <= int64(maxSlew)
}

// readTick reads once and handles what came, in the match's turn. stamped says that the kernel's time stamps can be compared with now.
func (x *session) readTick(in *socket.ReadBuffer, now time.Time, stamped bool) {
	defer func() {
		if p := recover(); p != nil {
			x.failed(p)
			x.sock.Handoff.Release()
		}
	}()
	x.now = int64(now.Sub(x.begin))
	x.looked.Store(x.now)
	var p []byte
	var at int64
	var err error
	if t, ok := x.top.(*tls.Conn); hasTLS && ok {
		p, at, err = x.sock.TryReadTLS(t, in)
	} else {
		p, at, err = x.sock.TryRead(in)
	}
	if err != nil { // the reading goroutine shall see it
		x.sock.Handoff.Recall()
		p = nil
	}
	x.arrived = x.now
	if at != 0 && stamped {
		x.arrived -= max(0, now.UnixNano()-at)
	}
	if len(p) == 0 || x.take(p) {
		x.sock.Handoff.Release()
	} else {
		x.sock.Handoff.Wake()
	}
}

// take handles simple frames. It returns false if something is left for gws, or for Read to report.
func (x *session) take(p []byte) bool {
	x.heard.Store(x.arrived)
	var f *inflate.Inflater
	defer func() {
		if f != nil {
			f.Put()
		}
	}()
	for len(p) > 0 && !x.closing.Load() {
		size, ok := x.checker.simpleFrame(p)
		if !ok {
			x.leave(p)
			return false
		}
		frame, msg := p[:size], []byte(nil)
		if p[0]&rsv1 != 0 {
			if f == nil {
				f = inflate.Get()
			}
			if msg, ok = f.Message(unmask(frame)); !ok {
				unmask(frame) // masks it again
				x.leave(p)
				return false
			}
		}
		x.bytesIn.Add(uint64(size))
		if _, x.bad = x.checker.scan(p[:size], x.now); x.bad != nil {
			return false
		}
		x.framesIn.Store(x.checker.count)
		switch {
		case p[0]&15 == opPong:
			x.ponged(unmask(frame))
		case msg != nil:
			x.receive(msg)
		default:
			x.receive(unmask(frame))
		}
		p = p[size:]
	}
	return true
}

// leave has gws handle p.
func (c *Conn) leave(p []byte) {
	c.early = append(c.left[:0], p...)
	if c.left = nil; cap(c.early) <= readBuffer {
		c.left = c.early
	}
}

// failed ends a connection whose handling panicked.
func (x *session) failed(p any) {
	x.srv.stats.Panics.Add(1)
	x.srv.cfg.Log.Error("connection handler panicked", "err", fmt.Sprint(p), "stack", string(debug.Stack()))
	x.CloseWith(schema.CloseInternal, "")
}

// next says how a connection is read from now on.
type next uint8

const (
	complex next = iota // by gws, to its end
	fresh               // by a new goroutine
	gone                // not at all: it has ended
)

// readLoop reads a connection as long as simple frames come, as the match does (take), and with as little as that needs: no buffer while
// nothing comes, and a stack of the smallest size. What makes a stack grow is the hello and the leave from the poller, and a stack that has
// grown a little never shrinks, so a new goroutine goes on then. Everything else is left to gws, whose calls are too deep for that.
// Without a plain socket all is. Called by the reading goroutine.
func (x *session) readLoop() next {
	if _, encrypted := x.top.(*tls.Conn); hasTLS && encrypted || !x.sock.CanAwait() {
		return complex
	}
	w := socket.NewWaiter()
	for x.isSimple() {
		if x.offerToMatch() {
			return fresh
		}
		if x.waitForMatch(); !x.isSimple() {
			break
		}
		p, err := x.sock.Await(w)
		if err != nil {
			x.lost()
			return gone
		}
		met := x.hello
		x.received(p, w)
		w.Done()
		if !met && x.hello && x.isSimple() {
			return fresh
		}
	}
	return complex
}

// isSimple reports whether the connection is open and nothing is left for gws, or for Read to report.
func (x *session) isSimple() bool { return len(x.early) == 0 && x.bad == nil && !x.closing.Load() }

// received handles what was just read, or leaves it to gws. The hello comes alone, or gws handles that and whatever follows too.
func (x *session) received(p []byte, w *socket.Waiter) {
	x.now = x.Now()
	x.arrived = x.now
	if !x.hello {
		size, ok := x.checker.simpleFrame(p)
		if !ok || size != len(p) {
			x.leave(p)
			return
		}
		if x.recording {
			x.record(p)
		}
		p = append([]byte(nil), p...) // a hello may wait for a match that is elsewhere, or be proxied: not with a read buffer
		w.Done()
	}
	x.take(p)
}
