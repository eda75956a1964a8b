package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// Confirms reports whether somebody will rely on the outcome of the last tick, whose record is given: it has taken or
// run a command, or its like from an operator, a service or another match, or it has changed a save. Another version of
// the game must not compute such a tick again.
func (c *Core) Confirms(rec *journal.Record) bool {
	for i := range rec.Events {
		switch rec.Events[i].Kind {
		case game.EventCommand, game.EventAdmin, journal.EventInvoke, journal.EventAnswer, journal.EventOffer:
			return true
		}
	}
	return slices.ContainsFunc(c.cur.events, fromOutside) || c.pending.QueuedSaveIn(c.tick)
}
