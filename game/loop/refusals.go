package loop

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// This file runs a tick again without the handlers that have changed something and then refused. cause.Requests says
// which those are. Each run of a search judges them again, because they depend on the events that it skips.

// errDoubted ends a run in which a refusal may have changed something.
var errDoubted = errors.New("a refused request may have changed the match")

// try is tryOnce for as many runs as the tick's refusals need.
func (m *Match) try(rec *journal.Record) error {
	c := m.core
	if !c.has(behavior.UndoneRefusals) {
		return m.tryOnce(rec)
	}
	requests, events := &c.causes.Requests, rec.Events
	requests.Open(&m.before.rope, m.beforeWorld)
	requests.NewLine = newLogLine
	defer requests.Close()
	if m.tested { // a restore would replace what the test's pointers refer to
		requests.CheckEach()
	}
	seated := func(player uint32) bool { return c.find(player) != nil }
	for {
		err := m.tryOnce(rec)
		if !c.causes.Reconsider(seated) {
			return err
		}
		if err := m.restore(); err != nil {
			return err
		}
		rec.Events = append(requests.Events(c.head.Format), events...)
	}
}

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
