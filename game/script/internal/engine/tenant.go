package engine

import "time"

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
	open   int      // sessions; a handler that only reads the state has its own, within that of the tick
	engine *process // that it has to itself until those are closed, or nil

	excess     time.Duration // of recent sessions over their allowance
	heavyUntil time.Duration // by Pool.now
	eventful   int           // cheap sessions that have had events
	stalling   int           // sessions for which it stays in that lane
}

// A Party names the people for whom a session runs. It is asked on the session's goroutine, and only around a stall.
type Party interface{ PlayerIDs() []string }

// NewTenant returns a tenant that counts as cheap.
func (pool *Pool) NewTenant() *Tenant { return &Tenant{pool: pool} }

// Open begins a session, which must be closed.
func (t *Tenant) Open(party Party) *Session {
	s := sessions.Get().(*Session)
	s.pool, s.tenant = t.pool, t
	s.party = party
	t.open++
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
	if t.open--; t.open == 0 {
		t.release()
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
