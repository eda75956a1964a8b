package loop

import (
	"cmp"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/journal"
)

// This file says which format a stored match continues in. What follows from that is asked by name; see package behavior.

// neededFormat returns the lowest format that has all that a game uses.
func neededFormat(def *game.Def) journal.Format {
	var f journal.Format
	need := func(uses bool, b behavior.Behavior) {
		if uses {
			f = max(f, b.Format())
		}
	}
	need(def.Clock, behavior.Clock)
	need(len(def.Grants) > 0, behavior.GrantReceipts)
	need(def.Lineup, behavior.FullLineup)
	need(def.Collections, behavior.Collections)
	need(def.ExtraAxes, behavior.ExtraAxes)
	return f
}

// formatOf returns the format of a match. The headers of Format1 do not name it.
func formatOf(h *journal.Header) journal.Format { return max(h.Format, journal.Format1) }

// leaveFormat5 is for a match that continues with some Config.Format. v0.5.0 started matches in Format5, and gave them
// the events of Format6, with which they survive panics.
func (c *Core) leaveFormat5(known journal.Format) {
	if c.head.Format == journal.Format5 && cmp.Or(known, journal.Latest()) > journal.Format5 {
		c.head.Format, c.savedFor = journal.Format6, 0
	}
}
