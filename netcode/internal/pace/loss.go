package pace

import "time"

// loss tells packet loss from a slow link. Both delay acknowledgements, but sending less helps only on a slow link.
// After a retransmission many frames are acknowledged at once and the delay is gone. A slow link delivers frames one by
// one, and its delay stays. Numbers are ticks. Pure.
type loss struct {
	until   uint32 // the link counts as lossy before this
	prompt  uint32 // when an acknowledgement last came without having waited in a queue
	trickle int    // acknowledgements since then, in a row, that were late and came one by one

	acked     uint32 // when the last acknowledgement came
	recovered uint32 // by when TCP has recovered from the last outage
}

const (
	burstFrames = 4 // acknowledged at once, which span at least burstTime, are a retransmission
	burstTime   = 100 * time.Millisecond
	lossyFor    = 30 // seconds after one

	// Without a prompt acknowledgement for stallTime and stallTrips round trips, a lossy link has a standing queue too.
	stallTime    = 500 * time.Millisecond
	stallTrips   = 8
	trickleLimit = 8 // and so it has after so many late acknowledgements that came one by one

	outageTime   = 300 * time.Millisecond // without any acknowledgement, after prompt ones
	recoveryTime = 2 * time.Second        // after an outage, in which the connections' retransmission timers fire
)

// acknowledged takes in how many frames were acknowledged at once, and how long the newest of them took.
func (o *loss) acknowledged(l *Lag, frames int, took uint32, rtt time.Duration) {
	o.acked = l.Tick
	if l.Redundant || frames >= burstFrames && uint32(frames)*l.Every >= l.ticks(burstTime) {
		o.until = l.Tick + lossyFor*l.Hz
	}
	if took <= l.ticks(rtt)+max(tightTicks, l.ticks(tightTime)) {
		o.prompt = l.Tick
	}
	if o.trickle++; o.prompt == l.Tick || frames >= burstFrames {
		o.trickle = 0
	}
}

// seen reports whether there was a retransmission recently.
func (o *loss) seen(l *Lag) bool { return l.Redundant || l.Tick < o.until }

// explains reports whether retransmissions are enough to explain that acknowledgements are late.
func (o *loss) explains(l *Lag, rtt time.Duration) bool {
	return o.seen(l) && o.trickle < trickleLimit && l.Tick-o.prompt < l.ticks(stallTime+stallTrips*rtt)
}

// waiting is called at each state frame for which acknowledgements are outstanding.
func (o *loss) waiting(l *Lag) {
	limit := l.ticks(outageTime)
	if o.prompt != 0 && o.acked < o.prompt+limit && l.Tick >= max(o.acked, o.prompt)+limit {
		o.recovered = l.Tick + l.ticks(recoveryTime)
	}
}

// outage reports whether the link has stopped altogether, or has just come back. That says nothing about its
// bandwidth.
func (o *loss) outage(l *Lag) bool { return l.Tick < o.recovered }
