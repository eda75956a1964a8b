package loop

import (
	"errors"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// This file runs a tick again without the handlers that have changed something and then refused. cause.Requests says
// which those are. Each run of a search judges them again, because they depend on the events that it skips.

// errDoubted ends a run in which a refusal may have changed something.
var errDoubted = errors.New("a refused request may have changed the match")

// refusals is what the owner of a match remembers of them. Owned by the match's goroutine.
type refusals struct {
	expected uint32        // before this tick, images are taken at once, so that a harmless refusal costs no reload
	reload   time.Duration // what a further run has last taken, without its Step

	tick  uint32         // the last one that was tried
	quota map[uint32]int // of that tick; see cause.Requests.Quota
}

// try is tryOnce for as many runs as the tick's refusals need.
func (m *Match) try(rec *journal.Record) error {
	c := m.core
	if !c.has(behavior.UndoneRefusals) {
		return m.tryOnce(rec)
	}
	q, r := &c.causes.Requests, &m.waste.refusals
	events := rec.Events
	m.openRequests(rec.Tick)
	defer q.Close()
	err := m.tryOnce(rec)
	if len(r.quota) > 0 {
		rec.Events = append(q.Events(c.head.Format), rec.Events...)
	}
	imaging, reruns := time.Duration(q.Imaging), 0
	var rerunning time.Duration
	for ; c.causes.Reconsider(c.isSeated, imaging+rerunning > m.undoTime()); reruns++ {
		q.Now = m.waste.nanoseconds
		began := q.Now()
		if err := m.restore(); err != nil {
			return err
		}
		rec.Events = append(q.Events(c.head.Format), m.plan.withCalls(events, q.Calls)...)
		err = m.tryOnce(rec)
		if q.Ended < began {
			q.End()
		}
		r.reload = min(time.Duration(q.Ended-began), runawayTime) // the node may have been frozen
		rerunning += r.reload
	}
	if expected := rec.Tick < r.expected; reruns > 0 || expected && q.Imaging > 0 {
		m.cfg.Stats.Undoing.Add(int64(imaging + rerunning))
		// Without images, a single refusal is undone although it may have changed nothing.
		examined := expected && !q.Exhausted || reruns > 1
		m.chargeRefusals(min(imaging, runawayTime)+rerunning, examined, events)
	}
	if reruns > 0 || rec.Tick < r.expected && len(q.Acquitted) > 0 {
		r.expected = rec.Tick + ticks(faultWindow, m.cfg.Hz)
	}
	return err
}

// undoTime returns how long a tick may spend on refusals before further requests wait.
func (m *Match) undoTime() time.Duration { return m.interval() / 4 }

// openRequests precedes the runs of a try.
func (m *Match) openRequests(tick uint32) {
	q, r := &m.core.causes.Requests, &m.waste.refusals
	q.Open(&m.before.rope, m.beforeWorld)
	q.NewLine = newLogLine
	first := r.tick != tick // a search may follow, also for a state of which no image could be taken
	if first {
		r.tick, r.quota = tick, m.quotaOfKept()
	}
	q.Quota = r.quota
	switch {
	case m.tested: // a restore would replace what the test's pointers refer to
		q.CheckEach()
	case first && tick < r.expected:
		q.Now = m.waste.nanoseconds
		q.Expect(int64(max(m.undoTime(), r.reload)))
	}
}

// quotaOfKept applies the debts to the commands that wait in the match, as the planner does to new ones.
func (m *Match) quotaOfKept() (quota map[uint32]int) {
	for _, e := range m.core.kept {
		p := m.core.find(e.Player)
		_, known := quota[e.Player]
		if known || e.Kind != game.EventCommand || p == nil || !m.waste.delays(p.who.ID, 1) {
			continue
		}
		if quota == nil {
			quota = map[uint32]int{}
		}
		quota[e.Player] = 1
		if m.waste.delays(p.who.ID, 0) {
			quota[e.Player] = 0
		}
	}
	return quota
}

// chargeRefusals divides a tick's time for refusals among the examined ones that it has undone, and floods of harmless
// ones. If the images have used up their time, any flood of commands among the tick's events counts.
func (m *Match) chargeRefusals(took time.Duration, examined bool, events []journal.Event) {
	q, w := &m.core.causes.Requests, &m.waste
	var payers []uint32
	for _, r := range q.Undone() {
		if examined {
			payers = append(payers, r.Player)
		}
	}
	sent := map[uint32]int{}
	count := func(player uint32) {
		sent[player]++
		if sent[player] > freeCommands {
			payers = append(payers, player)
		}
	}
	for _, id := range q.Acquitted {
		if examined && !q.Exhausted {
			count(id.Player)
		}
	}
	for _, e := range events {
		if q.Exhausted && e.Kind == game.EventCommand {
			count(e.Player)
		}
	}
	for _, number := range payers {
		if p, ok := m.core.presentOrLeaving(number); ok {
			w.debts.add(w.refuser(p.ID), took/time.Duration(len(payers)), w.now())
		}
	}
}

func (c *Core) isSeated(player uint32) bool { return c.find(player) != nil }

// Repeats reports whether the match will go back to before a Step, and run it again. A wrapper of a game may ask that
// after the game's Step, which has then stopped halfway.
func Repeats(t *game.Tick) bool {
	tracker := cause.Of(t)
	return tracker != nil && tracker.Requests.Doubted()
}

// postponeCommands keeps commands for the next tick. Those of players who have been refused in this one come last.
func postponeCommands(c *Core, commands []game.Event) {
	for _, refused := range [...]bool{false, true} {
		for _, e := range commands {
			if c.causes.Requests.Refuses(e.Player) == refused && c.find(e.Player) != nil {
				e.Data = slices.Clone(e.Data)
				c.kept = append(c.kept, e)
			}
		}
	}
}

// hasPostponed reports whether commands of a player wait in the match for its next tick.
func (p *planner) hasPostponed(s *seatOf) bool {
	return len(p.core.kept) > 0 && !p.core.holds() && p.core.awaitingRound(s.number) > 0
}
