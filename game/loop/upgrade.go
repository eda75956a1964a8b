package loop

import (
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// Upgrade builds a match from a state that another version of its rules saved. head says how the match began under that
// version; the core's header names def's, and so does the journal that goes on from it. Nothing that the other version journaled
// can be applied to this core. Errors: the definition is of another game, its Loads does not name the version, or Load
// refuses the state. Rules that panic let the panic through.
func Upgrade(def game.Def, head journal.Header, state []byte) (*Core, error) {
	if def.Name != head.Game || !def.CanLoad(head.Version) {
		return nil, fmt.Errorf("the match runs game %s version %d, which game %s version %d cannot load",
			head.Game, head.Version, def.Name, def.Version)
	}
	saved := head.Version
	head.Version = def.Version
	c, err := NewCore(def, head)
	if err != nil {
		return nil, err
	}
	if saved != def.Version {
		c.savedBy = saved
	}
	err = c.Load(state)
	c.savedBy = 0 // what follows is saved by def
	return c, err
}

// Raise changes the match to a later format with an outbox, and with large saves if the game has them by now. It
// reports whether it did. It does nothing for a format before journal.Format5, in which the choice of format also meant
// a choice of features. The saved state and its hash change, so the journal that follows must begin with a checkpoint.
// Call it before Continue with Config.Dispatch, with a format that every node knows.
func (c *Core) Raise(f journal.Format) bool {
	large := c.head.LargeSaves || c.def.LargeSaves && c.head.HasStore()
	if f < journal.Format5 || f > journal.Latest() || c.has(f) && c.head.Outbox && c.head.LargeSaves == large {
		return false
	}
	if !c.has(f) {
		c.head.Format, c.head.Store = f, c.head.HasStore()
		c.startPast()
	}
	c.head.Outbox, c.head.LargeSaves, c.savedFor = true, large, 0
	return true
}
