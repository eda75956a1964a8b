package netcode

import (
	"slices"

	"github.com/overtime-server/overtime/netcode/internal/cohort"
	"github.com/overtime-server/overtime/netcode/internal/fanout"
)

// Compressing the keyframe of a large match can take longer than a tick, so another goroutine does it. The frame is
// added to the connection uncompressed, and the connection stays corked until the compressed one has replaced it. What
// is written meanwhile keeps its order. A connection that closes before then sends the frame as it is.

// maxDeferred is how many frames of one connection may wait for compression: those of one state. Further ones are
// sent uncompressed, which the counters of raw and deflated bytes show.
const maxDeferred = 3

// deferredFrame is a large frame that is yet to be compressed, and the connections that wait for it.
type deferredFrame struct {
	plain []byte // the fan-out's memory until the goroutine starts, then a copy
	to    []*Conn
}

// placeholder is where a deferred frame is in Conn.out.
type placeholder struct {
	frame    *deferredFrame
	from, to int
}

// sendDeferred adds an uncompressed frame to a member's corked connection, to be compressed by startDeferred.
func (m *Match) sendDeferred(x *session, plain []byte) {
	i := slices.IndexFunc(m.deferred, func(d *deferredFrame) bool { return &d.plain[0] == &plain[0] })
	if i < 0 {
		i, m.deferred = len(m.deferred), append(m.deferred, &deferredFrame{plain: plain})
	}
	if d := m.deferred[i]; x.reserve(d) {
		d.to = append(d.to, x.Conn)
	} else {
		m.traffic.deflated.Add(uint64(len(plain)))
	}
}

// startDeferred starts to compress the deferred frames of this tick.
func (m *Match) startDeferred() {
	for _, d := range m.deferred {
		if len(d.to) > 0 {
			d.plain = slices.Clone(d.plain)
			go m.srv.compress(d)
		}
	}
	m.deferred = nil
}

// compress sends a deferred frame. No more goroutines than there are processors compress at a time. A frame whose
// connections have closed is skipped, so that players who give up and return do not lengthen the wait.
func (s *Server) compress(d *deferredFrame) {
	frame := d.plain
	select {
	case s.compressing <- struct{}{}:
		if slices.ContainsFunc(d.to, func(c *Conn) bool { return !c.closing.Load() }) {
			msg, _ := fanout.CutFrame(d.plain)
			if out, ok := cohort.AppendInBackground(nil, msg); ok {
				frame = AppendFrame(nil, true, out)
			}
		}
		<-s.compressing
	case <-s.ctx.Done():
	}
	s.stats.DeflatedBytes.Add(uint64(len(frame) * len(d.to)))
	for _, c := range d.to {
		c.replace(d, frame)
		_ = c.Flush() // fails only where the connection is gone, which its reader reports
	}
}

// reserve is sendState for a deferred frame. If it returns true, it has added a cork. What was gathered before the
// frame leaves now, so that the client knows what it is waiting for.
func (c *Conn) reserve(d *deferredFrame) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.exempt = true; len(c.deferred) == 0 {
		_ = c.flushLocked() // if the connection is gone, send fails too
	}
	p := placeholder{frame: d}
	if c.exempt = true; c.out != nil {
		p.from = len(*c.out)
	}
	if c.send(d.plain, nil) != nil || len(c.deferred) == maxDeferred {
		return false
	}
	p.to = len(*c.out)
	c.deferred = append(c.deferred, p)
	c.corked++
	return true
}

// replace puts a frame in the place of a deferred one, unless that has left already.
func (c *Conn) replace(d *deferredFrame, frame []byte) {
	if c.marked {
		frame = appendMarked(nil, frame)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.deferred, func(p placeholder) bool { return p.frame == d })
	if i < 0 {
		return
	}
	p := c.deferred[i]
	*c.out = slices.Replace(*c.out, p.from, p.to, frame...)
	c.deferred = slices.Delete(c.deferred, i, i+1)
	for shift := len(frame) - (p.to - p.from); i < len(c.deferred); i++ {
		c.deferred[i].from += shift
		c.deferred[i].to += shift
	}
}
