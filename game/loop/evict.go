package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// Evict removes the players from the stored state of a world, as a world that fails does, but runs no game logic. It
// returns the state one tick later, in which the game's part is unchanged, and the saves that the world has to return.
// Those include the saves of later, who joined after that state, as they brought them. The game gets the leaves when
// the world continues, and with revived also game.Tick.Revived. Errors are about a malformed state.
func Evict(def game.Def, head journal.Header, state []byte, later []journal.Join,
	revived bool) (evicted []byte, saves []Save, err error) {
	c := &Core{head: head, def: game.Def{New: newOpaque, Saves: def.Saves}}
	if err := c.Load(state); err != nil {
		return nil, nil, err
	}
	c.revived = c.revived || revived
	err = c.Apply(&journal.Record{Tick: c.tick + 1, Events: c.skipEvents([]cause.ID{{Kind: cause.Halt}}, false)})
	if err != nil {
		return nil, nil, err
	}
	for _, who := range later {
		c.pending.QueueSave(c.facts(), &who)
	}
	return c.Save(), c.pending.ForStore().Saves, nil
}

func newOpaque(game.Setup) (game.Match, error) { return new(opaque), nil }

// opaque is a game that only keeps its saved bytes.
type opaque struct{ saved []byte }

func (*opaque) Step(*game.Tick)        {}
func (*opaque) Rows(*game.Rows)        {}
func (o *opaque) Save(b []byte) []byte { return append(b, o.saved...) }
func (o *opaque) Load(b []byte) error  { o.saved = slices.Clone(b); return nil }
