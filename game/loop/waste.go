package loop

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/internal/running"
)

// The CPU time of a player's commands, input and knocks, which only a game in TypeScript reports, is a debt of that
// player in all matches of the process. Only the owner of a match keeps it. What follows from it is in the records: a
// command comes later or is dropped, or a player is removed or does not join.
//
// The time for undoing refusals, in any language, is a separate debt of their player. It only delays.

const (
	// A handler may take so long without adding to a debt. Input runs in every tick, whatever its player does.
	freeCommandTime = 2 * time.Millisecond
	freeInputTime   = 50 * time.Millisecond

	runawayTime = time.Second // what a handler counts for that was stopped

	pacedDebt = 100 * time.Millisecond // from here on, a tick takes one command of the player,
	heldDebt  = time.Second            // then none, and doors refuse them unasked,
	maxDebt   = 2 * time.Second        // and a match in which the debt still grows removes them
	cappedAt  = 5 * time.Second

	repayFactor = 10 // a debt takes so many times its length to be repaid
)

// A debtor is an account in debts.
type debtor struct {
	player   string
	match    string // empty if the account is the same in all matches
	refusals bool
}

// debts has the players who have wasted time of late. Safe for concurrent use.
type debts struct {
	some atomic.Bool // repaid is not empty

	mu     sync.Mutex           // guards the following
	repaid map[debtor]time.Time // when
	sweep  time.Time            // when those that have passed are deleted next
}

// of returns the debt of a player.
func (d *debts) of(id debtor, now time.Time) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.ofLocked(id, now)
}

func (d *debts) ofLocked(id debtor, now time.Time) time.Duration {
	if now.After(d.sweep) {
		maps.DeleteFunc(d.repaid, func(_ debtor, at time.Time) bool { return now.After(at) })
		d.sweep = now.Add(faultWindow)
		d.some.Store(len(d.repaid) > 0)
	}
	return max(0, d.repaid[id].Sub(now)/repayFactor)
}

func (d *debts) add(id debtor, wasted time.Duration, now time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	debt := min(d.ofLocked(id, now)+wasted, cappedAt)
	if d.repaid == nil {
		d.repaid = map[debtor]time.Time{}
	}
	d.repaid[id] = now.Add(repayFactor * debt)
	d.some.Store(true)
}

// waste is a match's side of the debts. Owned by the match's goroutine.
type waste struct {
	debts *debts
	match string // its id
	now   func() time.Time
	began time.Time
	tick  map[cause.ID]time.Duration // the most that an event has wasted in any run of this tick

	refusals refusals
}

func (w *waste) nanoseconds() int64 { return int64(w.now().Sub(w.began)) }

// trackWaste is called before the first tick. A match without a Governor may be stepped at any speed.
func (m *Match) trackWaste() {
	if g := m.cfg.Governor; g != nil {
		m.waste = waste{debts: g.sharedDebts(), match: m.cfg.ID, now: time.Now}
	} else {
		now := func() time.Time { return m.began.Add(time.Duration(m.core.tick) * m.interval()) }
		m.waste = waste{debts: new(debts), now: now}
	}
	m.waste.began = m.began
	m.plan.waste, m.core.causes.Spend = &m.waste, m.spend
}

// debtor returns who owes the time of a player. The ids of bots repeat from match to match.
func (w *waste) debtor(id string) debtor {
	if IsStandIn(id) {
		return debtor{player: id, match: w.match}
	}
	return debtor{player: id}
}

// refuser returns who owes the time of a player's refusals.
func (w *waste) refuser(id string) debtor {
	d := w.debtor(id)
	d.refusals = true
	return d
}

func (w *waste) debt(id string) time.Duration { return w.debts.of(w.debtor(id), w.now()) }

func (w *waste) hasDebtors() bool { return w != nil && w.debts.some.Load() }

// holds is delays for the time of the player's handlers alone.
func (w *waste) holds(id string, taken int) bool {
	return w.hasDebtors() && w.waits(w.debtor(id), taken)
}

// delays reports whether a player's next command has to wait, when the record has taken so many.
func (w *waste) delays(id string, taken int) bool {
	return w.hasDebtors() && (w.waits(w.debtor(id), taken) || w.waits(w.refuser(id), taken))
}

func (w *waste) waits(d debtor, taken int) bool {
	debt := w.debts.of(d, w.now())
	return debt >= heldDebt || debt >= pacedDebt && taken > 0
}

// chargeDoor adds a run of the door to its visitor's debt, with the allowance of a join. failure may be nil.
func (p *planner) chargeDoor(id string, failure error) {
	var wasted time.Duration
	if world, ok := running.Of(p.core.world); ok {
		wasted = time.Duration(world.DoorTime()) - freeInputTime
	}
	if isRunaway(failure) {
		wasted = runawayTime
	}
	if w := p.waste; w != nil && wasted > 0 {
		w.debts.add(w.debtor(id), wasted, w.now())
	}
}

// spend is cause.Tracker.Spend. It fails the tick instead of running further commands of a player who is overdrawn.
func (m *Match) spend(id cause.ID, nanoseconds int64) {
	free := freeCommandTime
	if id.Kind == cause.Input {
		free = freeInputTime
	}
	if time.Duration(nanoseconds) <= free {
		return
	}
	m.charge(id, time.Duration(nanoseconds)-free)
	later := func(other cause.ID) bool { return other.Number > id.Number }
	if id.Kind == cause.Command && m.overdrawn(id.Player) && slices.ContainsFunc(m.commandsOf(id.Player), later) {
		panic(&dynamic.Failure{Text: "the player's commands have taken too much time", Runaway: true})
	}
}

// charge adds to the debt of an event's player, once for all runs of the tick.
func (m *Match) charge(id cause.ID, wasted time.Duration) {
	w := &m.waste
	p, ok := m.core.presentOrLeaving(id.Player)
	if !ok || id.Kind < cause.Command || wasted <= w.tick[id] {
		return
	}
	if w.tick == nil {
		w.tick = map[cause.ID]time.Duration{}
	}
	w.debts.add(w.debtor(p.ID), wasted-w.tick[id], w.now())
	w.tick[id] = wasted
}

// overdrawn reports whether a player has reached maxDebt. Nothing of this tick is repaid, however long it takes.
func (m *Match) overdrawn(number uint32) bool {
	var here time.Duration
	for id, wasted := range m.waste.tick {
		if id.Player == number {
			here += wasted
		}
	}
	p, ok := m.core.presentOrLeaving(number)
	return ok && max(here, m.waste.debt(p.ID)) >= maxDebt
}

// commandsOf returns the commands of a player that the present run of the tick gives to their handlers.
func (m *Match) commandsOf(number uint32) (ids []cause.ID) {
	t := &m.core.causes
	for i := 0; t.At(cause.Events, i).Kind != 0; i++ {
		if id := t.At(cause.Events, i); id.Kind == cause.Command && id.Player == number && t.Declined(id) == 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

// settleWaste follows a tick. It has the players removed whom that has left overdrawn.
func (m *Match) settleWaste() {
	if m.waste.tick == nil {
		return
	}
	for _, p := range m.core.players {
		wasted := false
		for id := range m.waste.tick {
			wasted = wasted || id.Player == p.number
		}
		if !wasted || !m.overdrawn(p.number) || m.faults.players[p.number] >= maxFault { // blame has removed them
			continue
		}
		m.cfg.Log.Warn("player removed: their input or commands have taken too much time in the game logic",
			"match", m.cfg.ID, "game", m.cfg.Game.Name, "tick", m.core.tick, "player", p.number, "player_id", p.who.ID)
		m.expel(p.who.ID, "your input took too much of the server's time")
	}
	m.waste.tick = nil
}

// expel has a player removed who costs the match too much. If the inbox is full, that happens the next time.
func (m *Match) expel(id, why string) {
	remove := m.Kick
	if m.cfg.World { // which would keep them out after a fix
		remove = m.Remove
	}
	_ = remove(id, why)
}
