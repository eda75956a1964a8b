// Package screen decides which moment of a match was on a player's screen, for lag compensation.
//
// Every sample claims such a moment. A client that could choose it for each shot would choose the one at which the
// target crossed its aim, and a few milliseconds of choice already pay. So the server keeps a clock for each screen.
// The clock runs with the samples, and a sample gets the clock's time. Its claim only steers the clock for the samples
// after it, by a limited slew, and no further back than the measured age of the client's acknowledgements explains.
//
// The package is pure. Its results are journaled, so a clock is no part of a match's state.
package screen

import "math"

// What the clients of all releases do. Numbers are seconds unless their comment says otherwise.
const (
	leastDelay    = 2     // state frames by which a screen is behind the newest one, on a steady connection
	mostDelay     = 8     // and on an unsteady one,
	mostSeconds   = 0.2   // or this, if it is more
	steadyJitter  = 3     // state frames of jitter that make no screen change its speed by much
	jitterWindow  = 2.5   // for which a late frame keeps the delay up
	recovery      = 0.025 // seconds a second by which it shrinks at least after that
	extrapolation = 3     // state frames beyond the newest, from which on a screen may stand still
	longestFrame  = 0.06  // that a running program takes to draw
)

// What a client may choose, in seconds.
const (
	rounding    = 0.001    // by which a claim may differ from the clock, and stand
	longTick    = 1.0 / 30 // a press can be a tick old; of that, what exceeds this is too much to estimate
	frozenShare = 0.08     // seconds a second for which a screen may stand still, at up to 60 state frames a second
	frozenBurst = 1.0      // the same at once
)

// Sample is what one sample of input says about time.
type Sample struct {
	Seen    uint32 // the claim, as in game.Input
	Frac    uint8
	Buttons uint16
	Tick    uint32 // that it is meant for, above 0
	Ack     uint32 // the newest tick that the client had; 0: it does not say
}

// Clock is the clock of one player's screen. It outlasts their connections, and has one owner. Its numbers are ticks.
type Clock struct {
	hz, every float64

	unset    bool   // it waits for a claim to set it
	settling uint32 // for how long the claims after that one set it too
	settled  uint32 // from which on it runs by itself

	last    Sample  // with the highest Tick and Ack so far
	arrived uint32  // the match's last tick when that came
	at      float64 // the clock's time at the last sample
	shown   float64 // the moment that this was given

	spare    float64 // time that has passed at the server, and that no sample has used
	stride   float64 // by which the last sample moved the clock
	regular  int     // samples in a row that used just the time since the one before
	stepping bool    // the last claim was of the newest state frame, and one after the claim before

	idle   bool    // the screen stands still
	drawn  uint32  // the Tick of the first sample with the last claim
	unfed  float64 // for how long Ack has stood still
	frozen float64 // what the screen has used of frozenBurst

	reach reach
	servo servo
}

// New returns a clock for a match with hz ticks a second, and a state frame at every so many. The first claim sets it.
func New(hz, every int) Clock {
	return Clock{hz: float64(hz), every: float64(max(1, every)), unset: true}
}

// Reset lets the next claims set the clock, for as long as clients take to set their own. It is for a break in the
// match's time that no client can cause: a change of its node, or dropped ticks.
func (c *Clock) Reset() { c.unset, c.settling = true, uint32(math.Ceil(jitterWindow*c.hz)) }

// RoundTrip takes in the seconds that a ping took. It counts only for a client that acknowledges no ticks.
func (c *Clock) RoundTrip(seconds float64) { c.reach.trip = seconds * c.hz }

// Judge returns the screen of a sample that has arrived after tick now. It must be called once for each sample, in
// order. corrected says that the claim was further from the result than honest ones usually are.
func (c *Clock) Judge(s Sample, now uint32) (seen uint32, frac uint8, corrected bool) {
	if s.Ack < c.last.Ack || s.Ack > now {
		s.Ack = c.last.Ack
	}
	claim := float64(s.Seen) + float64(s.Frac)*c.every/256
	oldest, newest := c.oldest(s.Ack, now), float64(now)+c.every*255/256
	c.noteStandstill(s, claim)
	// Like a claim, oldest only steers a running clock, because a client can move it with an acknowledgement.
	target := min(max(claim, oldest), newest)
	first := c.unset && s.Seen != 0
	if first {
		c.unset, c.settled = false, now+c.settling
	}
	if first || c.last.Tick == 0 || s.Seen != 0 && now < c.settled {
		c.at, c.shown, c.spare = target, target, 0
	} else {
		passed := c.advance(s, now)
		c.at = min(c.at+passed, newest)
		given := min(max(claim, c.at-max(0, 1-longTick*c.hz)-rounding*c.hz), c.at+rounding*c.hz, newest)
		if c.mayStandStill(s, passed) && c.idle && s.Seen != 0 {
			c.shown = min(max(claim, c.shown), given)
		} else {
			c.shown = given
		}
		if !c.idle || target > c.at {
			c.steer(s, max(claim, oldest), given, min(passed, c.frameTime()))
		}
	}
	s.Tick = max(s.Tick, c.last.Tick)
	c.last, c.arrived = s, now
	if c.shown == claim {
		return s.Seen, s.Frac, false
	}
	frames, part := math.Modf(math.Round(max(0, c.shown)/c.every*256) / 256)
	return uint32(frames * c.every), uint8(part * 256), !c.idle && math.Abs(claim-c.shown) > outlier*c.hz
}

// advance returns how far the screen has moved since the last sample. Samples that were held up keep the distances of
// their ticks. But a tick is a claim too, so it moves the clock only as far as time has passed here.
func (c *Clock) advance(s Sample, now uint32) (passed float64) {
	waited, asked := float64(now-c.arrived), float64(s.Tick)-float64(c.last.Tick)
	c.spare += waited
	stepped := c.stepping
	c.stepping = s.Frac == 0 && s.Seen >= s.Ack && float64(s.Seen)-float64(c.last.Seen) == c.every
	switch {
	case stepped && c.stepping: // a program that answers each state frame as it arrives, however late
		passed = min(c.every, c.spare+min(max(asked, 0), 1))
	case asked < 1:
		passed = min(1, c.spare)
	case asked <= max(longestFrame*c.hz, 2) || waited == 0: // of a running program, or held up with the last
		passed = min(asked, max(1, c.spare, min(c.stride, c.spare+1))) // one of a slow program may come a tick early
	case longTick*c.hz < 1 && math.Abs(asked-c.spare) <= 1: // its arrival is too coarse a measure
		passed = asked
	default: // the client has sent nothing for a while
		passed = max(1, c.spare)
	}
	c.stride, c.spare = passed, max(0, c.spare-passed)
	if c.regular++; passed != waited {
		c.regular = 0
	} else if c.regular >= 3 { // it is no stall: the way has become longer
		c.spare = 0
	}
	return passed
}

// noteStandstill notices a screen that has no new state frames, or is not drawn. Its claims say nothing about its
// clock, which runs on.
func (c *Clock) noteStandstill(s Sample, claim float64) {
	if s.Seen != c.last.Seen || s.Frac != c.last.Frac {
		c.idle, c.drawn = false, s.Tick
	}
	c.idle = c.idle || s.Seen == 0 || s.Ack != 0 && c.stopsAt(claim, s.Ack) ||
		float64(s.Tick)-float64(c.drawn) > c.frameTime()
}

// frameTime returns the longest time between two moments that a running program shows.
func (c *Clock) frameTime() float64 { return max(longestFrame*c.hz, c.every) }

// stopsAt reports whether a claim is where clients end their extrapolation, if they have no frame after a tick. That is
// after the whole state frames of 100 ms, but at least three. Up to v0.6.0 it was always three.
func (c *Clock) stopsAt(claim float64, tick uint32) bool {
	frames := (claim - float64(tick)) / c.every
	return frames == extrapolation || frames == max(extrapolation, math.Floor(c.hz/c.every/10))
}

// furthest returns the first moment at which a screen stands still, if it has no frame after a tick.
func (c *Clock) furthest(tick uint32) float64 { return float64(tick) + extrapolation*c.every }

// mayStandStill reports whether the screen can have run out of state frames. A client can pretend that, and then
// choose between two moments, so it holds for only a small share of the time.
func (c *Clock) mayStandStill(s Sample, passed float64) bool {
	share := frozenShare * max(1, c.hz/c.every/60) // more frames lose more packets
	c.frozen, c.unfed = max(0, c.frozen-share*passed), c.unfed+passed
	stood := c.idle && s.Seen == c.last.Seen && c.shown < c.at-passed
	may := stood || c.last.Ack != 0 && c.furthest(c.last.Ack) < c.at && c.unfed >= extrapolation*c.every
	if s.Ack != c.last.Ack {
		c.unfed = 0
	}
	if may = may && c.frozen+passed <= frozenBurst*c.hz; may {
		c.frozen += passed
	}
	return may
}
