package memory

import "time"

const (
	// What a match and its copy on a standby take, in multiples of the saved state. Both keep several encodings of it.
	matchFactor = 8
	copyFactor  = 3

	matchOverhead  = 64 << 10 // bytes of a match with an empty state
	playerOverhead = 32 << 10 // bytes of a connection

	// settleTime is how long a match or copy takes to allocate its buffers: a few ticks, and a checkpoint.
	settleTime = 3 * time.Second
)

// copyCost estimates the bytes of a copy from those of the saved state.
func copyCost(state int) int64 { return copyFactor * int64(state) }

// growthCost estimates the bytes that a loaded state adds once it runs as a match.
func growthCost(state int) int64 { return (matchFactor-copyFactor)*int64(state) + matchOverhead }

// claim is memory that a match or copy is about to allocate.
type claim struct {
	bytes   int64
	at      time.Time
	settled bool  // settleTime is over
	cycles  int64 // Reading.Cycles at that time
}

// ledger adds to a reading what the collector has not seen yet. It has no clock and no lock.
type ledger struct {
	Reading
	claims   map[string]claim // by match
	claimed  int64            // their sum
	reserves map[string]int64 // by match: what its copy adds in a failover
	reserved int64            // their sum
	players  int              // who come with those copies
	growth   int64            // that matches and copies are expected to add; it counts only against new matches

	// unmeasured was allocated since the last collection while a match was starting. It may be garbage, or data that
	// the game keeps beside its saved state.
	unmeasured int64
}

func (l *ledger) used() int64 {
	return l.Live + l.claimed + l.reserved + int64(l.players)*playerOverhead
}

// room returns the bytes that are left below a share of the limit.
func (l *ledger) room(share float64) int64 { return int64(share*float64(l.Limit)) - l.used() }

// observe takes a new reading. starting says that a match has been starting since the last one.
func (l *ledger) observe(r Reading, starting bool) {
	if r.Cycles != l.Cycles {
		l.unmeasured = 0
	}
	if starting {
		l.unmeasured += r.Allocated - l.Allocated
	}
	l.Reading = r
}

// claim replaces the claim of a match.
func (l *ledger) claim(now time.Time, match string, bytes int64) {
	l.claimed += bytes - l.claims[match].bytes
	l.claims[match] = claim{bytes: bytes, at: now}
}

// reserve replaces the reserve for a copy; 0 removes it.
func (l *ledger) reserve(match string, bytes int64) {
	l.reserved += bytes - l.reserves[match]
	if l.reserves[match] = bytes; bytes == 0 {
		delete(l.reserves, match)
	}
}

// settle drops the claims that a collection has measured, and returns the bytes that only wait for the next one.
func (l *ledger) settle(now time.Time) (waiting int64) {
	for match, c := range l.claims {
		if !c.settled && now.Sub(c.at) >= settleTime {
			c.settled, c.cycles = true, l.Cycles
			l.claims[match] = c
		}
		switch {
		case !c.settled:
		case c.cycles == l.Cycles:
			waiting += c.bytes
		default:
			l.claimed -= c.bytes
			delete(l.claims, match)
		}
	}
	return waiting
}
