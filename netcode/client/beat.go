package client

import "time"

// ticker is a Handler that is also called once a tick by the client's own clock, so that its input keeps flowing while
// state frames are held up.
type ticker interface {
	tick(c *Client)
}

// beat is the timer of that clock on one connection. It is guarded by Client.turn.
type beat struct {
	timer   *time.Timer
	due     time.Duration // since the client began
	stopped bool
}

// next moves on to the next beat, and returns the time until then.
func (b *beat) next(c *clock, now time.Duration) time.Duration {
	interval := time.Second / time.Duration(c.hz)
	b.due += interval
	if b.due < now { // the program stood still: those ticks are over
		b.due = now + interval
	}
	c.stalls.running(now, b.due)
	return b.due - now
}

// startBeat starts the timer if the handler wants it. Called with turn held.
func (l *link) startBeat() {
	c, b := l.c, &l.beat
	h, ok := c.cfg.Handler.(ticker)
	if !ok {
		return
	}
	b.due = c.now()
	b.timer = time.AfterFunc(b.next(&c.clock, b.due), func() {
		c.turn.Lock()
		defer c.turn.Unlock()
		if b.stopped {
			return
		}
		h.tick(c)
		l.sampled()
		c.sendDue(l)
		now := c.now()
		if now-b.due > lateAfter {
			l.redundancy.policy.excuse(now) // the program stood still, not the network
		}
		l.tendRedundancy()
		b.timer.Reset(b.next(&c.clock, now))
	})
}

// stopBeat returns when neither the timer nor redundant connections use the client.
func (l *link) stopBeat() {
	l.c.turn.Lock()
	defer l.c.turn.Unlock()
	l.endQuiet()
	if l.welcomed {
		l.c.redundantUntil = l.redundancy.policy.inheritance(l.c.now())
	}
	if l.beat.stopped = true; l.beat.timer != nil {
		l.beat.timer.Stop()
	}
}
