package replica

import "slices"

// Mode says whether ticks go to the receivers as records or as state differences, and why. It is sent between nodes.
type Mode string

// The modes. A match goes from Replayed to Switched or Nearby and on to Returned, and from the first or the last to
// Forced or Mixed. From Mixed it goes back. A node that takes a match over in that mode, or in one that it does not
// know, begins with Replayed.
const (
	Replayed Mode = ""         // records
	Switched Mode = "switched" // differences, because a replay costs too much
	Nearby   Mode = "nearby"   // likewise, by the limits that apply only on a disk or within a zone
	Returned Mode = "returned" // records for good, because the match has outgrown differences
	Forced   Mode = "forced"   // differences for good: the game is not exact, or a replay has diverged
	Mixed    Mode = "mixed"    // differences for as long as a receiver has another version of the game
)

// Differs reports whether ticks go as state differences.
func (m Mode) Differs() bool { return m.chosen() || m == Forced || m == Mixed }

// chosen reports whether ticks go as state differences although records would do.
func (m Mode) chosen() bool { return m == Switched || m == Nearby }

// Mode returns how the match is replicated, from the next checkpoint on at the latest.
func (s *Source) Mode() Mode {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.mode
}

// Inexact reports whether the match is carried as state differences.
func (s *Source) Inexact() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.inexact
}

// TakeDiffBytes returns the bytes of the differences that have been made since the last call.
func (s *Source) TakeDiffBytes() int { return int(s.diffBytes.Swap(0)) }

// UseDifferences changes from Replayed to Switched or Nearby, and does nothing in another mode. Unlike after a
// divergence, receivers keep their state: the records lead to the next checkpoint, where the differences begin.
func (s *Source) UseDifferences(mode Mode) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mode == Replayed {
		s.mode, s.inexact = mode, true
		s.cfg.Stats.Switched.Add(1)
		s.ask()
	}
}

// UseRecords changes from Switched or Nearby to Returned, and does nothing in another mode. The differences lead to the
// next checkpoint, where the records begin. A receiver loads the state that it holds when the first of them comes.
func (s *Source) UseRecords() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mode.chosen() {
		s.mode = Returned
		s.cfg.Stats.Returned.Add(1)
		s.ask()
	}
}

// force changes to differences for a receiver that cannot follow records, and reports whether that is a change.
func (s *Source) force(mode Mode) bool {
	if s.inexact {
		return false
	}
	s.unforced = s.mode
	s.mode, s.inexact = mode, true
	return true
}

// unmix returns to records once the receivers with another version are gone, as after a deploy. One that has not said
// so, because it held a state already, asks for Mixed again.
func (s *Source) unmix() {
	if s.mode == Mixed && !slices.ContainsFunc(s.receivers, func(r *receiver) bool { return r.upgrades }) {
		s.mode = s.unforced
		s.ask()
	}
}

// ResumeMode says in which mode the last owner said that the match was, for an owner that takes it over. Differences
// for which it has given no reason end, so that they are decided on again: it has died too early.
func (h *Handover) ResumeMode(last Mode) {
	h.mode = Replayed
	if last == Returned || last.Differs() && last != Mixed && h.Inexact {
		h.mode = last
	}
	h.Inexact = h.mode.Differs()
}
