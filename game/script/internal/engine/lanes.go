package engine

import (
	"slices"
	"time"
)

// This file decides which engine a session gets. That never changes what a game computes, only when.

// A lane is a way to get an engine. The sessions of the private ones have theirs to themselves, wait while their lane
// is full, and leave one engine to the shared lane.
type lane uint8

const (
	shared   lane = iota // for tenants that have been cheap
	trial                // for heavy ones, and for sessions that may be about to stall
	stalling             // for those that have; apart, so that no trial waits for a loop
	laneCount
)

const (
	// fill is the work that is given to one shared engine before another is used. The fewer are in use, the more
	// matches share a system call, and the fewer have to compile the game's code.
	fill = 500 * time.Microsecond

	// suspectFor is how long the other matches of a stalled session's players are on trial.
	suspectFor = 10 * time.Second

	// giveWay is for how long a session lets later ones go first, for each reason to doubt it.
	giveWay = time.Second
)

// A waiter is a session that waits for an engine of its own.
type waiter struct {
	tenant *Tenant
	lane   lane
	rank   time.Duration // by Pool.now; the earliest goes first
	engine chan *process // of size 1
}

// laneWidth returns how many engines each private lane may have.
func (pool *Pool) laneWidth() int { return max(2, pool.cfg.Cores) }

// census counts the engines.
type census struct {
	usable int
	parked int            // private, but not in use: their tenants may wait for a session that they have begun since
	lanes  [laneCount]int // the other private ones
}

func (pool *Pool) censusLocked() (c census) {
	for _, p := range pool.engines {
		switch s := p.status(); {
		case s.usable:
			c.usable++
		case s.lane != shared && s.idle >= stuckAfter:
			c.parked++
		default:
			c.lanes[s.lane]++
		}
	}
	return c
}

// pickShared returns the oldest engine that has little to do, or else the one that has least. It waits while none is
// usable, and returns nil once the pool is closed.
func (pool *Pool) pickShared() *process {
	pool.mu.Lock()
	defer pool.mu.Unlock()
	for ; !pool.closed; pool.change.Wait() {
		var best *process
		usable, spare := 0, false
		for _, p := range pool.engines {
			if !p.status().usable {
				continue
			}
			usable++
			if spare = best != nil && (usable > pool.cfg.Cores || pool.hasRoom(best)); spare {
				break
			}
			if best == nil || p.open.Load() < best.open.Load() {
				best = p
			}
		}
		switch {
		case pool.cfg.Single:
			pool.growLocked(1)
		case !spare:
			pool.growLocked(max(2, usable+1))
		}
		if best != nil {
			best.open.Add(1)
			return best
		}
	}
	return nil
}

func (pool *Pool) hasRoom(p *process) bool {
	return int64(p.open.Load())*pool.cost.Load() < int64(fill)
}

// noteCost takes the time that a shared engine has worked on a request.
func (pool *Pool) noteCost(took time.Duration) {
	was := pool.cost.Load()
	pool.cost.Store(was + (int64(min(took, 4*fill))-was)/16) // a lost update does no harm
}

// pickPrivate waits for an engine that is assigned to the tenant. It returns nil once the pool is closed.
func (pool *Pool) pickPrivate(w waiter) *process {
	w.engine = make(chan *process, 1)
	pool.mu.Lock()
	at := len(pool.queue)
	for at > 0 && pool.queue[at-1].rank > w.rank {
		at--
	}
	pool.queue = slices.Insert(pool.queue, at, w)
	pool.Stats.Waiting.Add(1)
	pool.dispatchLocked()
	pool.mu.Unlock()
	select {
	case p := <-w.engine:
		return p
	case <-pool.done:
		return nil
	}
}

// dispatchLocked gives engines to the waiters whose turn it is.
func (pool *Pool) dispatchLocked() {
	if len(pool.queue) == 0 {
		return
	}
	c := pool.censusLocked()
	for i := 0; i < len(pool.queue); {
		w := pool.queue[i]
		if c.lanes[w.lane] >= pool.laneWidth() {
			i++
			continue
		}
		idle := slices.IndexFunc(pool.engines, func(p *process) bool { return p.open.Load() == 0 && p.status().usable })
		if idle < 0 || c.usable < 2 && !pool.cannotGrowLocked() {
			pool.growLocked(max(2, c.usable+1))
			return
		}
		p := pool.engines[idle]
		p.assign(w.tenant, w.lane)
		p.open.Add(1)
		w.engine <- p
		pool.queue = slices.Delete(pool.queue, i, i+1)
		pool.Stats.Waiting.Add(-1)
		c.usable--
		c.lanes[w.lane]++
	}
}

// stall gives an engine to the tenant that has stalled it, and sends the other sessions away. If the lane for that is
// full, it ends the engine instead, and the session waits for its turn. It reports whether the tenant has the engine.
func (pool *Pool) stall(p *process, t *Tenant, session uint32, players []string) bool {
	pool.Stats.Stalls.Add(1)
	until := pool.now() + suspectFor
	pool.mu.Lock()
	defer pool.mu.Unlock()
	for _, id := range players {
		pool.suspects[id] = until
	}
	pool.suspectsUntil.Store(int64(until))
	was := p.status()
	if was.owner != nil && was.owner != t {
		return false
	}
	full := was.lane != stalling && pool.censusLocked().lanes[stalling] >= pool.laneWidth()
	if full {
		p.dismiss()
	} else {
		p.assign(t, stalling)
	}
	p.displace(session)
	pool.growLocked(2)
	pool.dispatchLocked()
	return !full
}

// isSuspect reports whether one of a party is in a match that has stalled an engine of late.
func (pool *Pool) isSuspect(party Party, now time.Duration) bool {
	if int64(now) >= pool.suspectsUntil.Load() {
		return false
	}
	players := party.PlayerIDs()
	pool.mu.Lock()
	defer pool.mu.Unlock()
	return slices.ContainsFunc(players, func(id string) bool { return now < pool.suspects[id] })
}
