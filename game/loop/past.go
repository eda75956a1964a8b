package loop

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/past"
)

// startPast begins to remember rows for lag compensation, if the game and the format of the match allow it.
func (c *Core) startPast() {
	if c.past != nil || !c.has(behavior.LagCompensation) {
		return
	}
	if c.past = past.New(c.def, c.head.Hz, c.head.Every); c.past != nil {
		c.shown = game.NewRows(Kinds(c.def))
		c.shown.AcceptBlocks()
	}
}

// rewind is how many ticks the match looks back for Tick.Saw; 0 if it remembers nothing.
func (c *Core) rewind() uint32 {
	if c.past == nil {
		return 0
	}
	return past.Ticks(c.def, c.head.Hz)
}

// remember notes what players see after a tick.
func (c *Core) remember() {
	if c.past == nil || c.tick%uint32(c.head.Every) != 0 {
		return
	}
	c.limitTexts(c.shown)
	c.shown.Collect(c.world)
	c.shown.Sort()
	c.shownAt = c.tick
	c.past.Keep(c.tick, c.shown)
}

// Saw returns a row as a player saw it.
func (h host) Saw(player, row uint32) []int32 {
	c := h.c
	if c.past == nil {
		return nil
	}
	p := c.find(player)
	if p == nil || !p.hasInput {
		return nil
	}
	return h.rewound(p, row, c.seenBy(p), p.last.Frac)
}

func (h host) rewound(p *player, row, tick uint32, frac uint8) []int32 {
	values := h.c.past.Saw(h.c.tick, tick, frac, p.number, p.who.Team, row)
	if values != nil && h.c.past.Teleported() && h.RevisedInput() {
		return nil
	}
	return values
}

// SawAt returns a row of an earlier tick that a player was sent, or nil. Package structs needs it for an input delay.
func (h host) SawAt(player, row, tick uint32) []int32 {
	c := h.c
	p := c.find(player)
	if c.past == nil || p == nil {
		return nil
	}
	return h.rewound(p, row, tick, 0)
}

// SawByKeyOnly tells package structs that the match has a format in which structs.Saw does not compare ids. Its hashes
// must stay those of earlier releases.
func (h host) SawByKeyOnly() bool { return !h.c.has(behavior.DistinctSeenIDs) }

// appendPast writes what is remembered, or nothing.
func (c *Core) appendPast(b []byte) []byte {
	if c.past == nil {
		return codec.AppendBytes(b, nil)
	}
	return codec.AppendBytes(b, c.past.Saved())
}

// loadPast takes up what a match remembered. Other rules than its own forget it: their rows may be others.
func (c *Core) loadPast(b []byte) bool {
	if c.past == nil || c.savedBy != 0 {
		return true
	}
	return c.past.Load(b)
}
