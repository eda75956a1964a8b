package client

import (
	"time"

	"github.com/overtime-server/overtime/game"
)

// While a match is quiet, the server leaves out the state frames in which nothing changes. The client then calls the
// handler for them by its own clock, lets the server repeat unchanged input, and expects only a heartbeat.

const (
	leastSilence  = 5 * time.Second        // with a shorter Config.Silence the client does not accept quiet matches
	leastMargin   = 25 * time.Millisecond  // by which a local frame is later than the server's would be
	quietOverlap  = time.Second            // by which a frame may be behind the local ones; beyond, the match went back
	activeOverlap = 250 * time.Millisecond // the same in an active match, where the handler waits for it to catch up
	repeatAfter   = 3                      // equal samples in a row, after which the server is asked to repeat them
)

// quiet is the state of one connection in a quiet match. Guarded by Client.turn.
type quiet struct {
	heartbeat time.Duration // longest time between two frames; 0: the match is active
	wasQuiet  bool          // at the last frame from the server, so a gap after it is no delay
	resumes   bool          // the frame at hand follows such a gap

	received uint32        // tick of the last frame from the server
	arrived  time.Duration // when it came
	shown    uint32        // last tick that the handler was called for
	owed     bool          // the handler has not seen the last frame from the server
	local    bool          // the handler is being called for a local frame
	timer    *time.Timer   // for the next one

	controls  game.Input // axes and buttons of the last call of Send
	streak    int        // calls of the handler in a row that sent them
	sent      bool       // the handler has called Send since it was called for a frame or tick
	repeating bool       // the server repeats the newest sample
	ask       bool       // it has yet to be asked to
}

// Synthetic reports whether the current call of Handler.Frame is for a frame that the server omitted because the match
// is idle. The view then has the last state that the server sent. Call it only from the Handler.
func (c *Client) Synthetic() bool { return c.link != nil && c.link.quiet.local }

// span returns how long some ticks take.
func (c *Client) span(ticks uint32) time.Duration {
	return time.Duration(ticks) * time.Second / time.Duration(c.welcome.Hz)
}

// noteFrame takes the tick of a frame from the server, and returns for how long the server was silent on purpose.
func (l *link) noteFrame(tick uint32, now time.Duration) (silence time.Duration) {
	q, every := &l.quiet, uint32(l.c.welcome.Every)
	if q.resumes = q.wasQuiet && tick > q.received+every; q.resumes {
		silence = l.c.span(tick - q.received - every)
	}
	q.received, q.arrived, q.wasQuiet = tick, now, q.heartbeat != 0
	return silence
}

// showFrame calls the handler for the last frame from the server. If local frames have overtaken it, the next local
// frame shows its state instead, so that ticks only go up.
func (l *link) showFrame() {
	c, q := l.c, &l.quiet
	overlap := quietOverlap
	if q.heartbeat == 0 {
		overlap = activeOverlap
	}
	if q.owed = q.timer != nil && q.received <= q.shown && c.span(q.shown-q.received) < overlap; q.owed {
		c.state.Pass(q.shown)
		if q.heartbeat != 0 { // else more frames follow
			q.timer.Reset(leastMargin / 2)
		}
	} else {
		l.show(q.received)
		l.scheduleLocal()
	}
	if q.heartbeat != 0 && (c.welcome.Spectator || c.pending.len() == 0 && len(c.commands.items) == 0) {
		l.rest(q.arrived + q.heartbeat)
	} else {
		l.expectFrame()
	}
}

// show calls the handler for a tick.
func (l *link) show(tick uint32) {
	l.quiet.shown, l.quiet.owed = tick, false
	l.c.cfg.Handler.Frame(l.c, tick)
	if _, ok := l.c.cfg.Handler.(ticker); !ok {
		l.sampled()
	}
}

// scheduleLocal sets the timer for the local frame after the last one shown, as far as the next heartbeat.
func (l *link) scheduleLocal() {
	c, q := l.c, &l.quiet
	switch c.cfg.Handler.(type) {
	case ticker, Nop: // one has a clock of its own, and the other does nothing
		return
	}
	if c.cfg.NoQuietFrames || q.heartbeat == 0 && q.timer == nil {
		return
	}
	if q.timer == nil {
		q.timer = time.AfterFunc(time.Hour, l.localFrame)
	}
	if due, ok := l.nextLocal(); ok {
		q.timer.Reset(due - c.now())
	} else {
		q.timer.Stop()
	}
}

// nextLocal returns when the next local frame is due, if there is one.
func (l *link) nextLocal() (due time.Duration, ok bool) {
	c, q := l.c, &l.quiet
	every := uint32(c.welcome.Every)
	ahead := c.span(q.shown + every - q.received)
	return q.arrived + ahead + max(leastMargin, c.span(every)/2), ahead < q.heartbeat-time.Millisecond
}

// localFrame is the timer's function.
func (l *link) localFrame() {
	c, q := l.c, &l.quiet
	c.turn.Lock()
	defer c.turn.Unlock()
	if l.beat.stopped || l.cut {
		return
	}
	every := uint32(c.welcome.Every)
	due, ok := l.nextLocal()
	if q.owed || ok && due <= c.now() { // else a frame from the server was faster
		for late := c.now() - due; late >= c.span(every) && c.span(q.shown+2*every-q.received) < q.heartbeat; {
			q.shown, late = q.shown+every, late-c.span(every) // the program stood still: those frames are over
		}
		l.showLocal()
		c.flush(l)
	}
	l.scheduleLocal()
}

// showLocal calls the handler for the frame after the last one shown.
func (l *link) showLocal() {
	q := &l.quiet
	tick := q.shown + uint32(l.c.welcome.Every)
	l.c.state.Pass(tick)
	q.local = true
	l.show(tick)
	q.local = false
}

// endQuiet ends the local frames with their connection. The handler gets to see the last state. Called with turn held.
func (l *link) endQuiet() {
	if !l.welcomed {
		return
	}
	if q := &l.quiet; q.timer != nil {
		q.timer.Stop()
		if q.owed {
			l.showLocal()
		}
	}
	l.c.count.quiet.Store(false)
	l.c.restUntil.Store(0)
	l.c.transferUntil.Store(0)
}

// rest tells the watchdog that nothing need come before a time.
func (l *link) rest(until time.Duration) {
	l.dog.restUntil.Store(int64(until))
	l.c.restUntil.Store(int64(until))
}

// expectFrame ends the watchdog's rest: the player has acted, and the answer must come as soon as in an active match.
func (l *link) expectFrame() {
	if now := l.c.now(); time.Duration(l.dog.restUntil.Load()) > now {
		l.rest(now)
		l.dog.wake(now)
	}
}

// repeats takes the controls of a call of Send, and reports whether the server repeats them, so that no sample is made.
func (l *link) repeats(in game.Input) bool {
	q := &l.quiet
	controls := game.Input{Axes: in.Axes, Extra: in.Extra, Buttons: in.Buttons}
	if controls != q.controls {
		q.controls, q.streak = controls, 0
	}
	q.sent = true
	again := q.heartbeat != 0 && q.streak >= repeatAfter
	q.ask, q.repeating = again && (q.ask || !q.repeating), again
	return again
}

// sampled is called after the handler has had its turn to send input for a tick. If it has stopped doing so, one more
// sample ends the repetition.
func (l *link) sampled() {
	q := &l.quiet
	if q.streak = min(q.streak+1, repeatAfter); !q.sent {
		if q.streak = 0; q.repeating {
			l.c.Send(q.controls)
		}
	}
	q.sent = false
}
