package loop

import "time"

// Idler is a world whose ticks may change nothing for a while.
//
// Deprecated: it served the lobby of v0.2.0 and earlier. No node uses it.
type Idler interface {
	// Idle says whether ticks change nothing until something comes in. Most of them are left out then, so the match's time goes slower.
	Idle() bool
}

// idleStep is how often an idle match is stepped all the same.
const idleStep = 10 * time.Second

// idles reports whether the match sleeps until the next idle step, unless something comes in: put wakes it then. Called between two ticks.
func (m *Match) idles() bool {
	w, ok := m.core.world.(Idler)
	if !ok || m.snapshot.Load() || m.freeze.Load() != nil || m.plan.ending != nil || !w.Idle() {
		return false
	}
	m.asleep.Store(true) // first: what comes now wakes the match
	if m.undisturbed() {
		return true
	}
	m.asleep.Store(false)
	return false
}

// undisturbed reports whether nobody waits for the next tick.
func (m *Match) undisturbed() bool { return m.inbox.empty() && !m.owesInfo() }

// leaveOut forgets all ticks that are due but one.
func (s *schedule) leaveOut(now time.Duration) {
	if n, dropped := s.due(now); int64(n)+dropped > 0 {
		s.next--
	}
}
