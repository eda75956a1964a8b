package client

import (
	"math"
	"time"
)

const (
	probeAfter = 100 * time.Millisecond // of silence, on top of one and a half gaps between frames
	probeEvery = 600 * time.Millisecond // between two pings: servers limit control frames
	maxGap     = 500 * time.Millisecond // that counts of a gap between two state frames
	maxStep    = 50 * time.Millisecond  // that counts of a gap between two looks

	earlyAfter  = 100 * time.Millisecond // without the probe's answer: the same address is dialled
	earlyJitter = 50 * time.Millisecond
	earlyBurst  = 3 // such dials are allowed at once, and one more in each earlyEvery
	earlyEvery  = 10 * time.Second

	standbyAfter = 550 * time.Millisecond // without the probe's answer: all addresses are dialled
	aloneAfter   = 850 * time.Millisecond // the same without a standby
	aloneJitter  = 300 * time.Millisecond
	maxCredit    = 300 * time.Millisecond // by which standbyAfter is shorter if rare frames delay the probe
	redialAfter  = 2 * time.Second        // doubles
	maxGrace     = 200 * time.Millisecond

	never = time.Duration(math.MaxInt64)
)

// remedy is what to do about a silent connection. A dial takes the place of those before it.
type remedy int

const (
	keepWaiting remedy = iota
	sendProbe
	dialSame
	dialAll
	dropConnection
)

// silence decides when to probe a silent connection, and when to dial beside it. netcode/conformance/README.md has the
// rule and its reasons. Pure; times are durations since the client began.
type silence struct {
	random   func() float64
	interval time.Duration // between two state frames, as the welcome says
	trip     time.Duration
	standby  bool // there is another node to go to

	heardAt, frameAt, usualGap time.Duration
	nextProbe, lookedAt        time.Duration
	refilledAt                 time.Duration // when the whole burst of early dials is allowed again

	probing                   bool // a probe is unanswered
	redials                   int
	waited                    time.Duration // for which the program has run since the probe
	earlyAt, allAt, dialledAt time.Duration // values of waited
}

// heard notes that anything has come on the main connection.
func (s *silence) heard(now time.Duration) { s.heardAt, s.probing = now, false }

// frame notes that a state frame has come, on any connection. Nothing was due before excusedUntil. It reports whether
// the clock needs a ping, because the server may have lost ticks.
func (s *silence) frame(now, excusedUntil time.Duration) bool {
	gap := max(0, now-max(s.frameAt, excusedUntil))
	s.usualGap += (min(gap, maxGap) - s.usualGap) / 4
	s.frameAt, s.earlyAt = now, never
	return gap > maxGap+s.interval
}

// look says what to do now.
func (s *silence) look(now, excusedUntil time.Duration) remedy {
	if now >= excusedUntil {
		s.waited += min(now-s.lookedAt, maxStep)
	}
	s.lookedAt = now
	switch {
	case !s.probing && now < s.probeDue(excusedUntil):
	case !s.probing:
		s.probing, s.nextProbe, s.waited, s.redials = true, now+probeEvery, 0, 0
		s.earlyAt = max(earlyAfter, 2*s.trip) + s.upTo(earlyJitter)
		credit := min(max(0, s.interval*3/2-maxStep), maxCredit)
		if s.allAt = standbyAfter - credit + 3*s.trip; !s.standby {
			s.allAt = max(s.allAt, aloneAfter) + s.upTo(aloneJitter)
		}
		return sendProbe
	case s.waited >= s.allAt:
		pause := max(redialAfter, 8*s.trip) << s.redials
		s.allAt += pause*3/4 + s.upTo(pause/2)
		s.dialledAt, s.earlyAt, s.redials = s.waited, never, s.redials+1
		return dialAll
	case s.waited >= s.earlyAt:
		if s.earlyAt = never; s.refilledAt-now <= (earlyBurst-1)*earlyEvery {
			s.refilledAt, s.dialledAt = max(s.refilledAt, now)+earlyEvery, s.waited
			return dialSame
		}
	}
	return keepWaiting
}

// nextLook returns the time until the next look.
func (s *silence) nextLook(now, excusedUntil time.Duration) time.Duration {
	if s.probing {
		return max(excusedUntil-now, min(maxStep/2, s.earlyAt-s.waited, s.allAt-s.waited))
	}
	return min(s.probeDue(excusedUntil)-now, max(0, excusedUntil-now)+probeAfter+s.interval*3/2)
}

// grace returns for how long the old connection may still speak, if a new one opens now.
func (s *silence) grace() time.Duration {
	return min(max(0, s.waited-s.dialledAt-4*s.trip-maxStep)/2, maxGrace)
}

func (s *silence) probeDue(excusedUntil time.Duration) time.Duration {
	return max(max(s.heardAt, excusedUntil)+probeAfter+max(s.interval, s.usualGap)*3/2, s.nextProbe)
}

func (s *silence) upTo(d time.Duration) time.Duration { return time.Duration(s.random() * float64(d)) }
