package screen

import "math"

// slew says how fast a clock follows the claims, in seconds a second: by slow at first, and by fastSlew when that has
// been too slow for some seconds of patience.
type slew struct{ slow, patience float64 }

// Screens run up to a quarter faster or slower when the jitter has changed, and hardly drift otherwise. So the clock
// runs 2 to 4% faster or slower while the claims keep differing from it, and 50% if it still does not catch up.
var steadySlew, unsteadySlew = slew{0.02, 0.4}, slew{0.04, 0.09}

const (
	fastSlew  = 0.5
	smoothing = 0.04 // seconds: the time constant of the claims' mean
	outlier   = 0.05 // seconds: a claim that is further off counts as this far, and as corrected
	pressGain = 0.2  // of one press in the estimate of their age
)

// servo is the state of following the claims. Numbers are ticks.
type servo struct {
	mean   float64 // by which recent claims were ahead of the clock
	strain float64 // for how long the slow slew has been too slow, with the sign of mean
	press  float64 // by which samples with a new press are older than others
}

// steer moves the clock towards a claim, whose sample was given a moment.
func (c *Clock) steer(s Sample, claim, given, passed float64) {
	v := &c.servo
	// A press is sent with the frame in which it began, up to a tick ago. A moment of its own would be a choice, so
	// the clock is set for presses.
	off := claim - v.press - c.at
	if s.Buttons&^c.last.Buttons != 0 {
		off = claim - given
		v.press = min(max(v.press-pressGain*off, 0), min(1, longTick*c.hz)/2)
	}
	v.mean += (within(off, max(outlier*c.hz, passed)) - v.mean) * passed / (passed + smoothing*c.hz)

	by := steadySlew
	if c.reach.jitter() > steadyJitter*c.every+1 {
		by = unsteadySlew
	}
	most, patience := by.slow*passed, by.patience*c.hz
	if math.Abs(v.mean) <= most {
		v.strain -= within(v.strain, passed)
	} else {
		strain := max(0, v.strain*math.Copysign(1, v.mean)) // that in the other direction is over
		if strain >= patience {
			most = fastSlew * passed
		}
		v.strain = math.Copysign(min(strain+passed, patience), v.mean)
	}
	step := within(v.mean, most)
	c.at, v.mean = c.at+step, v.mean-step
}

// within limits the magnitude of x.
func within(x, limit float64) float64 { return min(max(x, -limit), limit) }
