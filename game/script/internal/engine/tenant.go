package engine

import (
	"slices"
	"time"
)

const (
	// A tenant is heavy for heavyFor, once its sessions have together taken heavyAbove more than allowance each.
	allowance  = 4 * time.Millisecond
	heavyAbove = 50 * time.Millisecond
	heavyFor   = 10 * time.Second

	// stallAfter is the work after which a session has stalled its engine. js/node/watchdog.ts has it too.
	stallAfter = 100 * time.Millisecond

	// stallingFor is how many sessions of a tenant are expected to stall after one has. A tick may have several.
	stallingFor = 4
)

// A Tenant is a match, or whatever else opens sessions one after another. What they have cost decides the lane of the
// next one. It belongs to one goroutine, and needs no closing.
type Tenant struct {
	pool   *Pool
	open   []*Session // a handler that only reads the state has its own, within that of the tick
	engine *process   // that it has to itself until those are closed, or nil

	excess     time.Duration // of recent sessions over their allowance
	heavyUntil time.Duration // by Pool.now
	eventful   int           // cheap sessions that have had events
	stalling   int           // sessions for which it stays in that lane
}

// A Party says for whom a session runs. It is asked on the session's goroutine.
type Party interface {
	// PlayerIDs is asked only around a stall.
	PlayerIDs() []string
	// Settings is not empty for a session that sets up a match. Sessions with equal bytes are expected to cost the same.
	Settings() []byte
	// Withdrawn reports whether the event of the request has had to be stopped elsewhere. The request then fails.
	Withdrawn() bool
}

// NewTenant returns a tenant that counts as cheap.
func (pool *Pool) NewTenant() *Tenant { return &Tenant{pool: pool} }

// Open begins a session, which must be closed.
func (t *Tenant) Open(party Party) *Session {
	s := sessions.Get().(*Session)
	s.pool, s.tenant = t.pool, t
	s.party, s.settings = party, keyOf(party.Settings())
	t.open = append(t.open, s)
	return s
}

// closed takes the work of a session that has ended.
func (t *Tenant) closed(s *Session) {
	t.excess = min(max(0, t.excess+s.worked-allowance), 2*heavyAbove)
	if t.excess > heavyAbove || s.stalls || s.ranAway {
		t.heavyUntil = s.replied + heavyFor
	}
	switch {
	case s.ranAway: // the tick runs again without an event, and need not wait for the loops of others
		t.stalling = 0
	case s.stalls:
		t.stalling = stallingFor
	case t.stalling > 0:
		t.stalling--
	case s.worked < allowance && s.hasEvents():
		t.eventful++
	}
	t.pool.settings.note(s.settings, s.worked <= heavyAbove && !s.stalls && !s.ranAway, s.replied)
	t.open = slices.DeleteFunc(t.open, func(other *Session) bool { return other == s })
	if len(t.open) == 0 {
		t.release()
	}
}

// vacate takes all sessions off their engines, before one of them waits for an idle engine. The others cannot end
// until that one has, so theirs would never be idle. They begin again with their next request.
func (t *Tenant) vacate() {
	for _, s := range t.open {
		if s.engine != nil {
			s.rewind()
		}
	}
}

// release gives back the engine that the tenant has to itself.
func (t *Tenant) release() {
	if t.engine != nil {
		t.engine.assign(nil, shared)
		t.engine = nil
		t.pool.changed()
	}
}
