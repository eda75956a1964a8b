package pace

import "time"

// Budget is how many bytes a connection is sent whose line has no room for every row: frames as large as pass in about the time of
// partialWait, and so often that some of the line stays free, since a queue is what makes states old. How large that is follows
// from the time that frames take until they are acknowledged. Everything that the connection is sent counts, messages and answers to the
// client's clock too. Numbers without a unit are ticks.
type Budget struct {
	size  float64 // bytes that a frame may take
	room  float64 // of them now; below 0 if more was sent than a frame
	bytes uint64  // that the connection had been sent at the last look
	from  uint32  // since when
	tick  uint32  // of the last look; 0: none yet
	full  uint64  // bit n: frame - n took most of size
	calm  uint32  // since when no row has been left out
}

// Bounds of a Budget.
const (
	partialWait  = 90 * time.Millisecond  // that a frame may take to be acknowledged, on top of a round trip
	partialPause = 250 * time.Millisecond // between two frames, at most, if the one before has arrived
	partialRate  = 9                      // frames of full size a second
	PartialGap   = 2                      // state frames from one to the next, at least; fewer do not tell how fast a row moves
	firstSize    = 40                     // bytes
	leastSize    = 26                     // bytes
	mostSize     = 2048                   // bytes
	partialDecay = 0.25                   // of copyMisses per prompt frame; one late frame in five must add up
	partialFill  = 0.875                  // of a frame's size, that there must be room for: smaller frames that take partialWait each would fill the line
)

// look takes in what the connection has been sent since the last state frame.
func (b *Budget) look(l *Lag) {
	if b.tick == 0 {
		b.from, b.tick, b.bytes, b.calm, b.room = l.Tick, l.Tick, l.Bytes, l.Tick, b.size
	}
	b.room += b.size*partialRate*float64(l.Tick-b.tick)/float64(l.Hz) - float64(l.Bytes-b.bytes)
	b.room = max(-8*b.size, min(b.room, b.size))
	b.tick, b.bytes = l.Tick, l.Bytes
}

// ready reports whether there is room for a frame. Whatever else is sent, there is when nothing has been on its way for a while: only frames
// tell what the line can carry.
func (b *Budget) ready(l *Lag, wait, last uint32) bool {
	if wait == 0 && l.Tick-last >= l.ticks(partialPause) {
		b.room = max(b.room, partialFill*b.size)
	}
	return b.room >= partialFill*b.size
}

// Sent takes in the bytes of a frame, and how many rows it left out.
func (b *Budget) Sent(bytes, left int) {
	if float64(bytes) >= 0.75*b.size {
		b.full |= 1
	}
	if left > 0 {
		b.calm = b.tick
	}
}

// acknowledged takes in how long a frame took, there and back. Frames that do not fill their size are no reason for a larger one.
// It reports whether the frame was late.
func (b *Budget) acknowledged(took, rtt time.Duration, full bool) (late bool) {
	switch took -= rtt; {
	case took > partialWait:
		b.size -= b.size / 8
	case full && took < partialWait/3:
		b.size += b.size / 2 // the line is faster by far
	case full:
		b.size += b.size / 32
	}
	b.size = max(leastSize, min(b.size, mostSize))
	return took > partialWait
}

// StartPartial has the connection sent some rows only, within the budget that it returns.
func (p *Pace) StartPartial() *Budget {
	if p.width == 0 {
		p.width = firstSize
	}
	p.step, p.budget = 1, &Budget{size: p.width}
	p.rtt = p.shortest() // the last ones may have waited behind what was sent
	return p.budget
}

// sendPartial decides about a state frame of such a connection, as next does. Once no row has been left out for a while, and the line shows
// that it has room, or from time to time if it cannot, every row is sent again.
func (p *Pace) sendPartial(l *Lag, wait uint32) Decision {
	b := p.budget
	b.look(l)
	switch {
	case l.Busy, wait >= l.ticks(p.rtt+partialWait), p.probe.verdict == stuck, p.empties(l, wait):
		return p.hold(l)
	case l.Tick < p.drain:
		p.measure(l)
		return Skip
	case l.Tick-p.last < PartialGap*l.Every || !b.ready(l, wait, p.last):
		return Skip
	case wait == 0 && !l.Pinging && l.Tick-p.asked >= askEvery*l.Hz && p.last >= p.asked: // at a low rate pings would take every turn
		p.measure(l) // by itself: behind a frame it would take as long as that
		return Skip
	}
	p.behind = 0
	p.left(l)
	calm, two := l.Tick-b.calm, 2*PartialGap*l.Every // at a low rate, two frames at least
	if calm >= max(l.Hz, two) && l.Tick >= p.try || calm >= max(l.Hz/2, two) && p.room(l) {
		p.step, p.misses, p.width, p.budget = 0, 0, b.size, nil
		p.trial, p.faster, p.try = l.Tick+l.Hz, l.Tick+l.Hz/2, l.Tick+max(p.pause, l.Hz)
	}
	return Send
}

// StopPartial has the connection sent every row again.
func (p *Pace) StopPartial() { p.budget = nil }

// Partial reports whether the connection is sent some rows only.
func (p *Pace) Partial() bool { return p.budget != nil }

// MayBePartial reports whether it could be: it is slow, and its acknowledgements tell how old a frame is when it arrives.
func (p *Pace) MayBePartial() bool {
	return p.step != 0 && p.seen != 0 && p.probe.hasty < hastyLimit
}

// Room returns how many bytes the next frame may take.
func (b *Budget) Room() float64 { return b.room }
