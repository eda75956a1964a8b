package loop

import (
	"cmp"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/journal"
)

// This file chooses the format of a match. What follows from that is asked by name; see package behavior.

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

// MinFormat returns the format that the matches of a game have at least, whatever Config.Format says, or 0.
func MinFormat(def game.Def) journal.Format { return neededFormat(&def) }

// chooseFormat returns the format of a new match. Before Format5, that was also a choice of features.
func (c *Config) chooseFormat() journal.Format {
	f := max(cmp.Or(c.Format, journal.Default()), neededFormat(&c.Game), contest.NeededFormat(c.Terms))
	if c.Format == 0 && c.Game.LargePayloads { // a node names its format, and the limit waits for that
		f = max(f, behavior.LargePayloads.Format())
	}
	if f == journal.Format4 && !c.Progress {
		f = journal.Format3
	}
	if f == journal.Format3 && !c.Game.Remembers() {
		f = journal.Format2 // it adds nothing for this game
	}
	return f
}

// formatInHeader returns 0 for Format1, whose headers do not name it.
func formatInHeader(f journal.Format) journal.Format {
	if f == journal.Format1 {
		return 0
	}
	return f
}

// formatOf undoes formatInHeader.
func formatOf(h *journal.Header) journal.Format { return max(h.Format, journal.Format1) }

// leaveFormat5 is for a match that continues with some Config.Format. v0.5.0 started matches in Format5, and gave them
// the events of Format6, with which they survive panics.
func (c *Core) leaveFormat5(known journal.Format) {
	if c.head.Format == journal.Format5 && cmp.Or(known, journal.Default()) > journal.Format5 {
		c.head.Format, c.savedFor = journal.Format6, 0
	}
}
