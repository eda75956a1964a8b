package pace

import (
	"math/bits"
	"time"
)

// Pace decides which state frames a connection is sent. A connection that misses many frames, for longer than a hiccup of the network, falls
// to the next divisor of the rate. The rate rises again as soon as acknowledgements show that the line has room for it; where they cannot,
// because the round trip varies, it is tried, ever more rarely if that fails. The zero value is ready for use. Numbers without a unit are ticks.
type Pace struct {
	step   int    // index into Divisors
	misses int    // missWeight for every frame missed, less one for every frame sent
	behind uint32 // since when it is behind; 0: it is not
	faster uint32 // when the rate may rise, if there is room
	try    uint32 // when it rises in any case
	pause  uint32 // from a fall to the next try
	trial  uint32 // until when a rise is on trial: one miss, and it is taken back

	frame  uint32 // last state frame decided about
	sent   uint64 // bit n: frame - n was sent
	first  uint32 // first tick sent, 0: none yet
	last   uint32 // last tick sent
	before uint32 // the one sent before it
	seen   uint32 // last tick acknowledged, of those; 0: none yet
	took   uint32 // from a frame to its acknowledgement, as of the last one
	smooth uint32 // the same, smoothed, in eighths

	trips  [8]time.Duration // of the last pings, there and back
	ntrips uint
	rtt    time.Duration // smoothed
	trip   time.Duration // of the last ping, whatever it had to wait for
	ask    bool          // ping before the frame just decided about: nothing is on its way that the ping would have to wait for
	asked  uint32        // when that was last so
	clean  bool          // the ping on its way is such a one
	drain  uint32        // until when nothing is sent before all has arrived, so that such a ping can leave
	longer time.Duration // that the last such ping took, if it took longer than any before; 0: it did not

	copyMisses float64 // like misses, but only since redundant connections have opened
	crowded    bool    // see Crowded

	loss  loss
	probe probe // of clients that cannot be judged by their acknowledgements

	budget *Budget // nil unless rows are left out, too
	width  float64 // bytes of a frame when they were last; 0: never
}

// Bounds on how long a frame may wait on top of a round trip. Jitter, and acknowledgements that wait for the client's next sample,
// must be within the slack of a healthy connection.
const (
	slackTicks  = 3 // and at least slackTime
	slackTime   = 100 * time.Millisecond
	tightTicks  = 2 // of a connection that has missed frames; and at least tightTime
	tightTime   = 66 * time.Millisecond
	jitterLimit = 50 * time.Millisecond  // by what jitter may make a round trip longer than the shortest
	startTime   = 300 * time.Millisecond // for which a connection that has acknowledged nothing gets every frame
)

// What makes the rate fall and rise.
const (
	missWeight  = 4   // one miss in five frames keeps the balance
	hiccup      = 0.2 // seconds of misses that leave the rate as it is
	behindLimit = 10  // seconds behind after which a connection is closed
	shortPause  = 2   // seconds until a rise is tried, doubled each time that it fails
	longPause   = 30
	askEvery    = 2  // seconds
	checkEvery  = 10 // seconds after which a slow connection is emptied for a ping
)

// ackEvery is how many ticks after the last one acknowledged a frame is acknowledged at the latest.
const ackEvery = 2

// Divisors of the rate of state frames. They are aligned to the frame's number, so that slow clients share what is encoded.
var Divisors = [...]uint32{1, 2, 3, 6}

const slowest = len(Divisors) - 1

// Lag is what is known about a connection at a state frame.
type Lag struct {
	Tick      uint32        // now
	Every     uint32        // ticks per state frame
	Hz        uint32        // ticks per second
	Seen      uint32        // last tick acknowledged; 0: none yet
	Trip      time.Duration // of a ping that was answered since the last state frame; 0: none
	Pinging   bool          // a ping is not answered yet
	Busy      bool          // the kernel refused bytes
	Redundant bool          // copies go over other connections, which hides the retransmissions
	Queue     Queue         // if Probe has asked for it
	Bytes     uint64        // that the connection was sent so far
	Took      time.Duration // from the frame of seen to its acknowledgement, if rows are left out
}

// ticks of a duration, rounded up.
func (l *Lag) ticks(d time.Duration) uint32 {
	return uint32((d*time.Duration(l.Hz) + time.Second - 1) / time.Second)
}

// Decision says what to do with a state frame.
type Decision uint8

const (
	Send    Decision = iota // it
	Skip                    // behind, or not this frame's turn
	TooSlow                 // behind for too long: close the connection
)

// Next decides about one state frame. It is asked about every one, in order.
func (p *Pace) Next(l Lag, frame uint32) Decision {
	p.note(&l, frame)
	wait, step := p.wait(&l), Divisors[p.step]
	if wait > 0 {
		p.loss.waiting(&l)
	}
	silent := p.seen == 0 && p.first != 0 && p.ntrips > 0 && l.Tick-p.first > l.ticks(p.rtt+startTime)
	p.probe.next(&l, p.rtt, silent)
	if silent && p.probe.verdict != flows {
		step = Divisors[slowest] // the first acknowledgement will tell; until then not much may pile up
	}
	p.ask = false
	if p.step > 0 && l.Tick-p.asked >= checkEvery*l.Hz {
		p.drain, p.asked = l.Tick+l.Hz, l.Tick
	}
	if p.budget != nil {
		return p.sendPartial(&l, wait)
	}
	if frame%step != 0 {
		return Skip
	}
	if l.Busy || p.late(&l, wait) || p.probe.verdict == stuck {
		if p.step == 0 && p.loss.outage(&l) {
			return p.hold(&l)
		}
		return p.miss(&l)
	}
	if p.empties(&l, wait) {
		return p.hold(&l)
	}
	p.hit(&l)
	if p.step > 0 && wait == 0 && !l.Pinging && (l.Tick < p.drain || l.Tick-p.asked >= askEvery*l.Hz) {
		p.measure(&l)
	}
	return Send
}

// empties reports whether a frame has to wait until all before it have arrived, and the answer to a ping that may have waited behind them.
func (p *Pace) empties(l *Lag, wait uint32) bool { return l.Tick < p.drain && (wait > 0 || l.Pinging) }

// measure has a ping leave that has nothing to wait for.
func (p *Pace) measure(l *Lag) { p.ask, p.clean, p.asked, p.drain = true, true, l.Tick, 0 }

// Step returns the rate at which state frames are sent, as an index into Divisors.
func (p *Pace) Step() int { return p.step }

// Slow reports whether the rate is lowered, or three frames were missed in a short time.
func (p *Pace) Slow() bool { return p.step > 0 || p.misses > 2*missWeight }

// Crowded reports whether the link has no room for its redundant connections: since they have opened, three frames were
// missed, or late in a partial view, within a short time, or the rate has failed to rise. The frames that were
// missed in the stalls that made the client open them do not count.
func (p *Pace) Crowded() bool { return p.crowded }

// countAgainstCopies records a missed or late frame for Crowded.
func (p *Pace) countAgainstCopies(l *Lag, failedTrial bool) {
	if l.Redundant {
		p.copyMisses += missWeight
		p.crowded = p.crowded || failedTrial || p.copyMisses > 2*missWeight
	}
}

// Ping reports whether a ping is to leave before the frame just decided about.
func (p *Pace) Ping() bool { return p.ask }

// Probe reports whether the next decision needs to know what is in the kernel's queue.
func (p *Pace) Probe() bool { return p.probe.due }

// note takes in what has come since the last frame.
func (p *Pace) note(l *Lag, frame uint32) {
	p.sent <<= min(frame-p.frame, 64)
	if p.budget != nil {
		p.budget.full <<= min(frame-p.frame, 64)
	}
	p.frame = frame
	if !l.Redundant {
		p.copyMisses, p.crowded = 0, false
	}
	if l.Trip != 0 {
		p.trip = l.Trip
		if p.loss.seen(l) && p.ntrips > 0 {
			p.trip = min(l.Trip, p.shortest()) // a retransmitted ping must not make acknowledgements look too quick
		}
		if p.clean {
			p.measured(l)
		} else if p.step == 0 {
			p.ping(l.Trip) // else it may have waited behind state frames
		}
		p.clean = false
	}
	seen := min(l.Seen, l.Tick)
	if p.first == 0 || seen < p.first || seen <= p.seen {
		return // of an earlier connection, or old
	}
	p.took = l.Tick - seen
	if p.seen == 0 {
		p.smooth = 8 * p.took
	} else {
		p.loss.acknowledged(l, p.sentAfter(l, p.seen)-p.sentAfter(l, seen), p.took, p.shortest())
	}
	p.smooth += 2*p.took - p.smooth/4
	p.seen = seen
	p.probe.acknowledged(l, p.took, p.trip)
	if p.budget != nil && seen >= p.budget.from {
		n := p.frame - seen/l.Every
		if late := p.budget.acknowledged(l.Took, p.rtt, n < 64 && p.budget.full>>n&1 != 0); !late {
			p.copyMisses = max(0, p.copyMisses-partialDecay)
		} else { // frames are too far apart here to tell an outage from a queue
			p.countAgainstCopies(l, false)
		}
	}
}

// sentAfter counts the frames after a tick that were sent, among the last 64.
func (p *Pace) sentAfter(l *Lag, tick uint32) int {
	return bits.OnesCount64(p.sent & (1<<(p.frame-tick/l.Every) - 1))
}

// ping takes in a round trip.
func (p *Pace) ping(d time.Duration) {
	if p.trips[p.ntrips%uint(len(p.trips))] = d; p.ntrips == 0 {
		p.rtt = d
	}
	p.ntrips++
	p.rtt = min(p.rtt+(d-p.rtt)/4, p.shortest()+jitterLimit)
}

// measured takes in the round trip of a ping that had nothing to wait for. Where a second one confirms that it takes longer than any did, the way has
// become longer, as for a phone that changes its cell: the line is not slow at all.
func (p *Pace) measured(l *Lag) {
	switch {
	case p.ntrips == 0 || l.Trip <= p.shortest()+jitterLimit:
		p.longer = 0
		p.ping(l.Trip)
	case p.longer == 0:
		p.longer, p.drain = l.Trip, l.Tick+l.Hz
	default:
		p.ntrips = 0
		p.ping(min(l.Trip, p.longer))
		p.longer, p.pause, p.try = 0, 0, l.Tick
		if p.budget != nil {
			p.budget.calm = 0
		}
	}
}

// shortest returns the shortest of the last round trips, which had the least queue in it; 0: none is known.
func (p *Pace) shortest() time.Duration {
	best := p.trips[0]
	for _, d := range p.trips[:min(p.ntrips, uint(len(p.trips)))] {
		best = min(best, d)
	}
	return best
}

// wait returns how long the oldest frame without acknowledgement has been on its way; 0: there is none. Clients acknowledge every second tick
// at least. So the last frame before the match stood still, or waited for its standby, may be one that is never acknowledged unless
// another follows.
func (p *Pace) wait(l *Lag) uint32 {
	if p.last < p.seen+ackEvery {
		return 0
	}
	open := p.sent
	if n := p.frame - p.seen/l.Every; n < 64 {
		open &= 1<<n - 1 // frames after the one acknowledged
	}
	switch {
	case open != 0:
		return uint32(bits.Len64(open)-1) * l.Every
	case p.last > p.seen:
		return l.Tick - p.last
	}
	return 0
}

// late reports whether the connection is behind. One that acknowledges nothing, or answers no ping, is not judged by that.
func (p *Pace) late(l *Lag, wait uint32) bool {
	if wait == 0 || p.seen == 0 || p.ntrips == 0 || p.step == 0 && p.loss.explains(l, p.shortest()) {
		return false
	}
	if p.step == 0 && l.Tick >= p.trial && p.misses < 2*missWeight {
		return wait >= l.ticks(p.rtt)+max(slackTicks, l.ticks(slackTime))
	}
	limit := l.ticks(p.shortest()) + max(tightTicks, l.ticks(tightTime), Divisors[p.step]*l.Every)
	return wait >= limit || p.took > limit
}

// hold leaves a frame out. Who has been behind for too long is given up.
func (p *Pace) hold(l *Lag) Decision {
	if p.behind == 0 {
		p.behind = l.Tick
	}
	if l.Tick-p.behind > behindLimit*l.Hz {
		return TooSlow
	}
	return Skip
}

// miss leaves a frame out, and lowers the rate if that has happened too often.
func (p *Pace) miss(l *Lag) Decision {
	p.misses += missWeight
	failed := l.Tick < p.trial
	p.countAgainstCopies(l, failed)
	if failed {
		p.pause = min(2*p.pause, longPause*l.Hz)
	}
	if failed || p.misses > int(missWeight*hiccup*float64(l.Hz/l.Every)) {
		p.step, p.misses, p.trial = min(p.step+1, slowest), 0, 0
		p.pause = max(p.pause, shortPause*l.Hz)
		p.try = l.Tick + p.pause
		p.drain = l.Tick + l.Hz // is it the line that is slow, or the way longer?
	}
	p.faster = l.Tick + l.Hz
	return p.hold(l)
}

// hit sends a frame, and raises the rate where it can.
func (p *Pace) hit(l *Lag) {
	p.behind, p.misses, p.copyMisses = 0, max(0, p.misses-1), max(0, p.copyMisses-1)
	p.left(l)
	switch {
	case p.step == 0 && l.Tick >= p.trial:
		p.pause = 0
	case p.step > 0 && (l.Tick >= p.try || l.Tick >= p.faster && p.room(l)):
		p.step--
		p.trial, p.faster, p.try = l.Tick+l.Hz, l.Tick+l.Hz/2, l.Tick+max(p.pause, l.Hz)
	}
}

// left notes that a frame is on its way.
func (p *Pace) left(l *Lag) {
	if p.first == 0 {
		p.first = l.Tick
	}
	p.before, p.last = p.last, l.Tick
	p.sent |= 1
}

// room reports whether frames pass through the line in the time that there is for each at the next rate.
func (p *Pace) room(l *Lag) bool {
	return p.smooth/8 <= l.ticks(p.shortest())+Divisors[p.step-1]*l.Every
}

// Steady reports whether the connection is sent every frame, and acknowledges frames.
func (p *Pace) Steady() bool { return p.step == 0 && p.budget == nil && p.behind == 0 && p.seen != 0 }

// Pause is called instead of Next for a frame that is left out because nothing has changed. It takes in what has come,
// so that the silence does not count as a delay of the connection.
func (p *Pace) Pause(l Lag, frame uint32) {
	p.note(&l, frame)
	if l.Seen >= p.before { // a client need only acknowledge every second frame
		p.seen, p.loss.prompt = max(p.seen, p.last), l.Tick
	}
}
