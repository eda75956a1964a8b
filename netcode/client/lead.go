package client

import (
	"math"
	"time"

	"github.com/overtime-server/overtime/game"
)

// lead works out how far ahead of the server's tick a client must live so that what it sends arrives in time: half a round trip, jitter, and
// one tick. It keeps the clock that the client lives by, which follows at no more than 5 % above or below its pace: a game that runs on it does
// not stutter. Only what is further off than 10 ticks is set at once. Numbers without a unit are ticks. Pure.
type lead struct {
	hz     float64
	low    float64 // the shortest way that a frame took of late
	jitter float64 // by which all but 1 % of the frames took longer
	sure   float64 // the jitter when the server's clock was last what it was thought to be
	bias   float64 // by which the way up is longer than half a round trip
	heard  bool    // low is known
	screen float64 // by which the screen is behind the newest state

	// slower is by how much the upstream latency has risen since the fastest ping. The round trip shows that only once
	// this ping is forgotten, and the jitter only if the downstream latency has risen as much.
	slower float64

	lived bool // the next two are set
	local time.Duration
	tick  float64 // at that time

	late float64 // what the last report said about the newest sample
}

const (
	maxSpeed  = 0.05                   // by which the clock runs faster or slower
	maxError  = 10                     // that is corrected so
	maxJitter = 160 * time.Millisecond // longer stalls are better endured than answered with a lag for all the time
	minJitter = 3 * time.Millisecond   // a server takes samples in just before its tick begins
	quantile  = 0.99
	gain      = 4 * time.Millisecond // by which one frame may change the jitter
	forget    = 0.001                // seconds a second by which the shortest way is forgotten
	biasGain  = 0.5

	// Lag compensation looks back over the round trip, the lead and the screen's delay. Packet loss must not stretch their
	// sum beyond game.MaxRewind, so the lead covers less jitter then, but always that of an ordinary network.
	maxLag      = game.MaxRewind * time.Millisecond
	plainJitter = 20 * time.Millisecond
)

// seconds of a duration as ticks.
func (l *lead) of(d time.Duration) float64 { return d.Seconds() * l.hz }

// start begins anew on another connection. What is known about the network stays.
func (l *lead) start(hz int) {
	scale := float64(hz) / max(1, l.hz)
	*l = lead{hz: float64(hz), jitter: l.jitter * scale, bias: l.bias * scale}
	l.jitter = max(l.jitter, l.of(minJitter))
	l.sure = l.jitter
}

// frame takes in what a frame took to come, and how much of that may be the program's; a constant error does no harm.
// The jitter is the quantile that a step up for each longer one and smaller steps down for the others lead to
// (H. Robbins and S. Monro, "A Stochastic Approximation Method", 1951).
func (l *lead) frame(took, waited float64) {
	if l.low += forget; !l.heard || took < l.low {
		l.low, l.heard = took, true
	}
	step := -(1 - quantile)
	if excess := took - l.low - l.jitter; excess > waited {
		step = quantile
	} else if excess > 0 {
		return // it may have been in time
	}
	l.jitter = max(l.of(minJitter), min(l.of(maxJitter), l.jitter+step*l.of(gain)))
}

// clocked notes a pong. If the server's clock has jumped, as after a stall, the frames since the last only seemed late.
func (l *lead) clocked(jumped bool) {
	if jumped {
		l.jitter, l.heard = l.sure, false
	} else {
		l.sure = l.jitter
	}
}

// report takes in how late the newest sample was. Two in a row that were late are no stall: the way up is the longer half.
func (l *lead) report(late, rtt float64) {
	switch worst := min(late, l.late); {
	case worst > 0:
		l.bias += biasGain * worst
	case late < -l.covered(rtt)-2:
		l.bias -= biasGain / 4
	}
	l.bias = max(0, min(l.bias, rtt/2))
	l.late = late
}

// covered returns the jitter that the lead covers.
func (l *lead) covered(rtt float64) float64 {
	return min(l.jitter, max(l.of(plainJitter), l.of(maxLag)-rtt-l.screen-l.bias-1))
}

// least returns the margin that a sample needs even without jitter.
func (l *lead) least() float64 { return min(max(0, l.slower), l.of(maxJitter)) + l.of(minJitter) }

// at returns the tick that the client lives in, given the server's when a ping that is sent now arrives.
func (l *lead) at(local time.Duration, arrival, rtt float64) float64 {
	goal := arrival + max(l.covered(rtt)+l.bias, l.least()) + 1
	passed := max(0, l.of(local-l.local))
	l.tick += passed
	off := goal - l.tick
	switch {
	case !l.lived:
		l.tick, l.lived = goal, true
	case math.Abs(off) > maxError:
		l.tick = goal
	default:
		l.tick += max(-maxSpeed*passed, min(maxSpeed*passed, off))
	}
	l.local = local
	return l.tick
}
