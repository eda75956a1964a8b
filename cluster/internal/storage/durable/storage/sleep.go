package storage

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	// MaxSleeping bounds the matches besides worlds that sleep, for each node. Further ones stay awake.
	MaxSleeping = 100_000
	// WakeAgain is about how long a deadline waits when the match cannot be woken.
	WakeAgain = 5 * time.Second
	// failurePause is how long a world is not woken after its game logic has failed. The same state may fail again.
	failurePause = 10 * time.Second
)

// Sleep is what a node remembers between the waking of a match and its next sleep. Its methods may be called from any
// goroutine.
type Sleep struct {
	after time.Duration // static

	mu      sync.Mutex           // guards the following
	unasked map[string]bool      // matches that were woken for a deadline
	failed  map[string]time.Time // when worlds failed, for failurePause
}

// NewSleep returns the Sleep of a node whose matches fall asleep after some time without a connected player.
func NewSleep(after time.Duration) *Sleep {
	return &Sleep{after: after, unasked: map[string]bool{}, failed: map[string]time.Time{}}
}

// MarkUnasked notes that a match is being woken for its deadline, so that nobody is about to come.
func (s *Sleep) MarkUnasked(match string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unasked[match] = true
}

// ClearUnasked undoes MarkUnasked, and reports whether the match was marked. Call it when the match has left, or has
// not started.
func (s *Sleep) ClearUnasked(match string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	was := s.unasked[match]
	delete(s.unasked, match)
	return was
}

// Fail notes that the game logic of a world has failed.
func (s *Sleep) Fail(match string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.failed, func(_ string, at time.Time) bool { return time.Since(at) >= failurePause })
	s.failed[match] = time.Now()
}

// Pardon undoes Fail, for a world that has another state now.
func (s *Sleep) Pardon(match string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.failed, match)
}

// MayWake returns host.ErrFailed for a world that has just failed.
func (s *Sleep) MayWake(match string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.failed[match]) < failurePause {
		return host.ErrFailed
	}
	return nil
}

// IdleTimer decides when one match falls asleep. The zero value is ready. It belongs to the match's goroutine.
type IdleTimer struct {
	idle    uint32 // ticks for which the match could have slept
	until   uint32 // loop.Core.IdleUntil after the last tick
	holding bool   // operators' commands are held back
	decided bool
}

// Tick puts a match to sleep that has been idle for long enough, and awaits nobody. It is called after each tick of a
// match that can sleep. saved says that its store has kept up. admit has the last word.
func (t *IdleTimer) Tick(s *Sleep, m *host.Match, c *loop.Core, rec *journal.Record, saved bool, admit func() bool) {
	if t.decided {
		return
	}
	hz := uint32(c.Header().Hz)
	timeout := uint32(s.after.Seconds() * float64(hz))
	t.until = idleUntil(c)
	t.idle++
	switch {
	case t.until == 0 || slices.ContainsFunc(rec.Events, isActivity):
		t.idle = 0
	case t.idle == 1 && s.ClearUnasked(m.ID()):
		t.idle = timeout - min(timeout, hz)
	}
	ready := saved && t.idle > timeout && t.until > rec.Tick+timeout && m.Awaited() == 0
	switch {
	case ready && !t.holding: // the next tick takes what is in the inbox
		m.HoldOrders()
		m.FlushDiagnostics()
		t.holding = true
	case ready && m.SleepUnlessAwaited(admit):
		t.decided = true
	case t.holding:
		m.TakeOrders()
		t.holding, t.idle = false, 0
	}
}

// idleUntil keeps a match awake whose NextDeadline panics.
func idleUntil(c *loop.Core) (tick uint32) {
	defer func() { _ = recover() }()
	return c.IdleUntil()
}

// Deadline returns when a match must wake that has fallen asleep now, after a tick. It is zero if it need not.
func (t *IdleTimer) Deadline(now time.Time, tick uint32, hz int) time.Time {
	return matchfile.Deadline(now, tick, t.until, hz)
}

// TurnBased reports whether players must not see what they did before it is stored.
func TurnBased(c *loop.Core) bool { return c.CanSleep() && !c.Header().World }

// Acted reports whether a tick has events that a player or operator will see confirmed.
func Acted(rec *journal.Record) bool {
	return slices.ContainsFunc(rec.Events, func(e journal.Event) bool {
		return e.Kind != journal.EventSpend && isActivity(e)
	})
}

// isActivity is false for the events of topics. A busy topic must not keep matches awake, nor make them write.
func isActivity(e journal.Event) bool {
	return e.Kind != journal.EventDelivery && e.Kind != journal.EventThrottle && !e.Postpones()
}
