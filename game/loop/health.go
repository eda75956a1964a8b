package loop

import "time"

// linkHealth is what the server has measured about a player's connection since the match's record last took it.
type linkHealth struct {
	trip      time.Duration // the longest round trip; 0 if none was measured
	stall     time.Duration // the longest time for which the player's connection delivered nothing that was due
	corrected uint32        // samples whose claimed screen was corrected
	refused   uint32        // samples and commands that broke a limit
}

// maxMeasured bounds a duration in an item, which has it in microseconds.
const maxMeasured = time.Hour

// RoundTrip reports how long a ping on a link took. Any goroutine.
func (m *Match) RoundTrip(l Link, d time.Duration) { m.measured(itemTrip, l, d) }

// Stalled reports for how long a link has not answered what it was sent. Any goroutine.
func (m *Match) Stalled(l Link, d time.Duration) { m.measured(itemStall, l, d) }

// OverLimit reports that a link is closed for breaking a rate limit. Call it before Detach. Any goroutine.
func (m *Match) OverLimit(l Link) { m.measured(itemOverLimit, l, 0) }

// measured drops the measurement if the inbox is full, which Stats.InboxFull counts.
func (m *Match) measured(kind itemKind, l Link, d time.Duration) {
	_ = m.put(item{kind: kind, link: l, number: uint32(min(max(d, time.Microsecond), maxMeasured).Microseconds())})
}

// measure takes in a measurement. That of a link which carries nobody is nobody's.
func (p *planner) measure(it *item) {
	s := p.links[it.link]
	if s == nil {
		return
	}
	switch h, d := &s.health, time.Duration(it.number)*time.Microsecond; it.kind {
	case itemTrip:
		h.trip = max(h.trip, d)
		s.screen.RoundTrip(d.Seconds())
	case itemStall:
		h.stall = max(h.stall, d)
	case itemOverLimit:
		h.refused++
	}
}
