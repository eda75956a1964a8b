//go:build !wasip1

package structs

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// isolation is how a match tells its host which handler runs, so that a fault costs only that handler's event.
type isolation struct {
	causes     *cause.Tracker // of the tick in progress; nil if the host never runs a tick again
	running    cause.ID
	subject    uint32 // the player for whom that handler runs, or 0
	backlog    backlog
	census     census         // outlasts the Step
	hostFormat journal.Format // likewise; 0 until a host has told it
	told       []uint32       // see tellUnsaved
	ending     bool           // the end of the round waited when this Step began
	delivering bool           // the handler of a publication runs

	overflows map[uint32]overflow // by player
	requests  requests
}

// recorder returns the tracker that records the decisions and notices of the running Step, or nil. It must not be
// kept. Unlike m.causes, which skips events and runs ticks again, it is there under overtime dev too.
func (m *match) recorder() *cause.Tracker {
	if m.causes != nil || m.saves.blameless == nil || m.tick.Predicting { // the second is a migration
		return m.causes
	}
	return cause.Hidden(m.tick.Tick)
}

// amended is cause.Tracker.Amended.
func (m *match) amended(a behavior.Amendment) bool { return m.recorder().Amended(a) }

// handleEvents runs Join, Leave and the commands. It reports false if the rest of the tick must not run, because the
// game has failed or the tick is abandoned.
func (m *match) handleEvents(t *game.Tick) bool {
	m.isolation = isolation{causes: cause.Of(t), census: m.census, hostFormat: m.hostFormat}
	if m.causes == nil && m.rules.Def.Saves {
		if r := cause.Hidden(t); r != nil && len(r.Yielded) > 0 { // under overtime dev too, a command is then refused
			m.causes = r
		}
	}
	if m.causes != nil {
		m.causes.Replies = true
	}
	m.ending = m.rules.Def.Saves && m.countWaiting().ends
	m.beginSaves()
	m.sendQueuedGrants()
	for i := range t.Events {
		e := &t.Events[i]
		why := m.run(m.causes.At(cause.Events, i), cause.Detail{}, func() {
			m.subject = e.Player
			m.event(e)
		})
		if m.abandoned() {
			return false
		}
		if why != 0 && e.Kind == game.EventCommand {
			_, id, _, awaited := splitCommand(e.Data)
			m.reply(e.Player, string(id), awaited, nil, why)
		}
		m.settleEvent(e)
	}
	t.Events = withoutDeclined(m.causes, cause.Events, t.Events)
	if m.causes.Halted() {
		m.closeLedger()
		return false
	}
	return true
}

// run calls the handler of an event, unless the event is skipped or declined. It returns why it is declined, or 0.
func (m *match) run(id cause.ID, d cause.Detail, handler func()) cause.Reason {
	if id.Kind != cause.Command && id.Kind != cause.Method {
		m.judgeRefusals()
		m.noteChange()
	}
	if m.abandoned() {
		return 0
	}
	m.causes.Run(id, d, func() {
		m.running = id
		handler()
		if !m.abandoned() {
			m.endHandler()
		}
	})
	why := m.causes.Declined(id)
	if why != 0 && id.Kind != cause.Command && !m.waitsForSave(why) { // which has a reply
		m.tellUnsaved(m.causes.DeclinedFor(id), why)
	}
	return why
}

// tellUnsaved sends a player the error for an event that their save has held up, once in a Step.
func (m *match) tellUnsaved(player uint32, why error) {
	if player != 0 && !slices.Contains(m.told, player) {
		m.told = append(m.told, player)
		m.reply(player, "", false, nil, why)
	}
}

// endHandler follows each handler, and Rules.Step.
func (m *match) endHandler() {
	if m.rules.Def.Saves && !m.tick.Predicting {
		m.closePayments()
		m.followSaves()
		m.checkSaves(m.running)
	}
	m.running, m.subject, m.saves.sent = cause.ID{}, 0, nil
}

func (m *match) input(player uint32, in game.Input) {
	_ = m.run(cause.ID{Kind: cause.Input, Player: player}, cause.Detail{}, func() {
		m.subject = player
		m.rules.Input.apply(m.state, &m.tick, player, in)
	})
}

// runStep runs Rules.Step, unless it has failed in this tick. The next one then gets other random numbers.
func (m *match) runStep() {
	if id := (cause.ID{Kind: cause.Step}); m.causes.Skips(id) {
		m.causes.Skipped[id] = cause.Detail{}
		*m.tick.Rand = *game.NewRand(m.tick.Rand.Uint64()) // Reseed does nothing in a match without a key
		m.tick.Host.Reseed()
		return
	}
	if m.rules.Input.apply != nil {
		m.findRemoved()
	}
	if m.causes != nil && m.causes.BeforeStep != nil {
		m.causes.BeforeStep(m.script.sync)
	}
	m.rules.Step(m.state, &m.tick)
	m.endHandler()
	if m.causes != nil {
		m.causes.Stepped = true
	}
}

// During implements dynamic.Host.
func (m *match) During(player uint32) (restore func()) {
	var id, current cause.ID
	if player != 0 {
		id = cause.ID{Kind: cause.Input, Player: player}
	}
	running, subject := m.running, m.subject
	m.running, m.subject = id, player
	if m.causes != nil {
		current, m.causes.Current = m.causes.Current, id
	}
	return func() {
		m.running, m.subject = running, subject
		if m.causes != nil {
			m.causes.Current = current
		}
	}
}

// recovers reports whether the host continues the tick after a handler's panic.
func (m *match) recovers() bool { return m.causes != nil && m.causes.Recover != nil }

// withoutDeclined returns one of the tick's lists as Rules.Step may read it.
func withoutDeclined[E any](causes *cause.Tracker, list cause.List, all []E) (rest []E) {
	if !causes.DeclinesAny() {
		return all
	}
	for i, e := range all {
		if causes.Declined(causes.At(list, i)) == 0 {
			rest = append(rest, e)
		}
	}
	return rest
}

// unjoined returns those who came after the last round of a match that ends before the next. The state has no save of
// theirs, so none may be written.
func (m *match) unjoined(t *game.Tick) (players []uint32) {
	if !t.Intermission || !m.has(behavior.FinalAnswers) {
		return nil
	}
	for i := range t.Players {
		if p := &t.Players[i]; !p.Spectator && !m.seated(p.Number) {
			players = append(players, p.Number)
		}
	}
	return players
}

// endStep follows the last handler of a Step.
func (m *match) endStep() {
	if len(m.saves.moved) > 0 { // by queued input, without a Rules.Step after it
		m.endHandler()
	}
	m.closeLedger()
	m.writeLiveSaves()
	m.dropUnsaved()
	if r := m.recorder(); r != nil {
		r.Waiting = m.countWaiting().faults()
		if m.backlog.needsRoom {
			r.RetryIn(m.tick.ticks(float64(max(retrySeconds, r.Waiting/retriesPerSecond))))
		}
	}
}
