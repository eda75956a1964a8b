package netcode

import (
	"net"

	"github.com/overtime-server/overtime/schema"
)

// Cork makes everything that is written until Flush leave in one write, from whichever goroutine it comes. Corks nest.
func (c *Conn) Cork() {
	c.mu.Lock()
	c.corked++
	c.mu.Unlock()
}

// Flush ends a cork. The last one writes what was gathered.
func (c *Conn) Flush() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.corked > 0 {
		c.corked--
	}
	if c.corked > 0 || c.closing.Load() {
		return nil
	}
	return c.flushLocked()
}

// Busy says that bytes still wait for the kernel: the peer is slow, and a state frame would only grow old in a queue.
func (c *Conn) Busy() bool { return c.sock.Queued() > 0 }

// SendReliable sends a frame that must not be dropped. If the connection is busy the frame waits; if more than PendMax
// bytes wait, the connection is closed with 4011 instead.
func (c *Conn) SendReliable(frame []byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.send(frame, nil)
}

// sendLast sends the last message of the connection, which may hold a token. It returns false if there has been a last
// one.
func (c *Conn) sendLast(frame []byte) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.sealed.Load() {
		return false
	}
	_ = c.sendTokenLocked(frame) // fails only where the connection is gone, which its reader reports
	c.sealed.Store(true)
	return true
}

// sendState adds frames to a corked connection, and exempts all that leaves with them from PendMax: a state, its texts
// and its messages have any size, and are of no use in part. The caller bounds how often it does that while the
// connection is Busy. plain is as for numberLocked.
func (c *Conn) sendState(frames, plain []byte) {
	if len(frames) == 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.exempt = true
	_ = c.send(frames, plain) // fails only where the connection is gone, which its reader reports
}

// send gathers or writes whole frames, with mu held. plain is as for numberLocked.
func (c *Conn) send(frame, plain []byte) error {
	if c.closing.Load() || c.sealed.Load() && frame[0]&15 == opBinary {
		return net.ErrClosed
	}
	c.framesOut.Add(1)
	c.numberLocked(frame, plain)
	if c.corked == 0 {
		if c.marked {
			frame = appendMarked(nil, frame)
		}
		return c.bounded(frame)
	}
	if c.out == nil {
		c.out = outPool.Get().(*[]byte)
	}
	if c.marked {
		*c.out = appendMarked(*c.out, frame)
	} else {
		*c.out = append(*c.out, frame...)
	}
	if c.exempt || len(*c.out) < c.cfg.PendMax/2 {
		return nil
	}
	return c.flushLocked()
}

// flushLocked writes what was gathered, with mu held.
func (c *Conn) flushLocked() error {
	if c.out == nil {
		return nil
	}
	defer c.releaseLocked()
	if len(*c.out) == 0 {
		return nil
	}
	if c.closing.Load() { // the close frame that follows must be the last thing that waits
		return c.put(*c.out)
	}
	return c.bounded(*c.out)
}

// releaseLocked gives the buffer back, unless it has grown out of what is usual.
func (c *Conn) releaseLocked() {
	if c.out != nil && cap(*c.out) <= 16<<10 {
		*c.out = (*c.out)[:0]
		outPool.Put(c.out)
	}
	c.out, c.deferred = nil, nil
}

// bounded writes p unless too much waits already.
func (c *Conn) bounded(p []byte) error {
	q := c.sock.Queued()
	if q == 0 {
		c.large = 0
	}
	if c.exempt || len(p) > c.cfg.PendMax {
		c.large, c.exempt = c.large+len(p), false
	} else if q+len(p) > c.cfg.PendMax+c.large {
		c.closing.Store(true)
		c.setCause(uint32(schema.CloseTooSlow) | causeLocal)
		_ = c.put(appendClose(nil, uint16(schema.CloseTooSlow), schema.CloseTooSlow.String()))
		c.endLocked()
		return net.ErrClosed
	}
	return c.put(p)
}

// put writes p below, with mu held: the one place where bytes leave.
func (c *Conn) put(p []byte) error {
	c.bytesOut.Add(uint64(len(p)))
	_, err := c.top.Write(p)
	return err
}

// ConnStats counts what a connection carried, in bytes and frames of the WebSocket, without TLS. The first frame out
// is not the handshake's answer, but BytesOut includes it.
type ConnStats struct {
	BytesIn, BytesOut, FramesIn, FramesOut uint64
}

// Stats returns the counters so far.
func (c *Conn) Stats() ConnStats {
	return ConnStats{
		BytesIn: c.bytesIn.Load(), BytesOut: c.bytesOut.Load(),
		FramesIn: c.framesIn.Load(), FramesOut: c.framesOut.Load(),
	}
}
