package loop

import (
	"bytes"
	"slices"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/shortinput"
)

// A match without behavior.ExtraAxes may be from a release in which a game.Input was shorter; see package shortinput.

// shortState returns the state as such a release would have saved it.
func (c *Core) shortState() []byte {
	state := c.Save()
	if c.has(behavior.ExtraAxes) {
		return state
	}
	return slices.Concat(state[:c.worldAt], shortinput.Shorten(c.world, state[c.worldAt:]))
}

// HasState reports whether a checkpoint is of the core's state, whichever release has saved it.
func (c *Core) HasState(saved []byte) bool {
	return bytes.Equal(c.Save(), saved) || bytes.Equal(c.shortState(), saved)
}

// HasHash is HasState for the hash of a record.
func (c *Core) HasHash(hash uint64) bool {
	return c.Hash() == hash || StateHash(c.shortState()) == hash
}

// loadGame has a new match of the game load its part of a state.
func (c *Core) loadGame(b []byte) error {
	if c.has(behavior.ExtraAxes) || c.def.TypeInfo != "" {
		return c.world.Load(b)
	}
	if c.savedBy == 0 { // the layout of another version is not known
		b = shortinput.Widen(c.world, b)
	}
	if err := c.world.Load(b); err != nil {
		return shortinput.Explain(c.world, err)
	}
	return nil
}
