package screen

import "cmp"

// reach is what the server measures about how old a player's screen can be. A screen is behind the newest tick that the
// client has acknowledged by a delay that covers the jitter, and the jitter shows in the age of the acknowledgements.
// Unlike a ping, they include proxies and the wait for a standby. To delay them is to be that far away.
// Numbers are ticks.
type reach struct {
	trip        float64    // of the last ping
	least, peak float64    // of the ages; they are forgotten as slowly as clients forget them
	windows     [2]float64 // the greatest ages in this jitterWindow and the one before
	window      uint32     // the number of this one
}

func (r *reach) jitter() float64 { return r.peak - r.least }

// oldest returns the oldest moment that can be on the screen of a sample that arrives now.
func (c *Clock) oldest(ack, now uint32) float64 {
	r, waited := &c.reach, float64(now-c.arrived)
	age, before := r.trip+1, r.trip+waited // with this acknowledgement, and just before it
	if ack != 0 {
		age, before = float64(now-ack), float64(now-cmp.Or(c.last.Ack, ack))
	}
	most := max(mostDelay*c.every, mostSeconds*c.hz)
	r.least, r.peak = min(r.least+recovery*waited, age), r.peak-recovery*waited
	if c.last.Tick == 0 {
		r.least, r.peak = age, age+most // the client may have met any jitter
	}
	if n := uint32(float64(now) / (jitterWindow * c.hz)); n == r.window+1 {
		r.window, r.windows = n, [2]float64{0, r.windows[0]}
	} else if n != r.window {
		r.window, r.windows = n, [2]float64{}
	}
	r.windows[0] = max(r.windows[0], before)
	r.peak = min(max(r.peak, r.windows[0], r.windows[1]), r.least+most)
	// Counting from the acknowledgement before this one keeps a sample from pushing its own screen ahead.
	return float64(now) - before - r.jitter() - leastDelay*c.every - longestFrame*c.hz
}
