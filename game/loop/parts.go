package loop

import (
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/internal/finale"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/internal/saves"
	"github.com/overtime-server/overtime/game/journal"
)

// A part owns some of a match's state, in a package of its own. Core tells it what happens, and reads it only through
// its methods. Each part implements all that happens to a state as a whole; an export is the saved state.
type part interface {
	// AdoptFormat follows a change of the match's format.
	AdoptFormat(journal.Format)
	// ConvertTicks follows a change of a world's tick rate after a tick.
	ConvertTicks(tick uint32, oldHz, newHz int)
	// Forget drops a player who has been deleted.
	Forget(id string)
}

// storedPart adds the methods that name the part's own types.
type storedPart[State any, Slot ~uint8] interface {
	part
	// Append and Load are for one of the part's places in the saved state; see save.go and sections.go.
	Append(b []byte, slot Slot, l codec.Layout) []byte
	Load(r *codec.Reader, slot Slot, l codec.Layout)
	// Restore makes an earlier state the successor of the present one, which an import lacks; see Core.Replace.
	Restore(present *State, head *journal.Header, tick uint32)
}

func asPart[State any, Slot ~uint8](p storedPart[State, Slot]) part { return p }

func (c *Core) parts() []part {
	return []part{asPart(&c.pending), asPart(&c.contest), asPart(&c.saves), asPart(&c.finale)}
}

// layout returns how the match stores its state.
func (c *Core) layout() codec.Layout {
	if c.head.LargeSaves {
		return codec.Layout{Format: c.head.Format, Table: &c.saveTable}
	}
	return codec.Layout{Format: c.head.Format}
}

// has reports whether the match's format has a behavior.
func (c *Core) has(b behavior.Behavior) bool { return b.In(c.head.Format) }

// facts returns what the pending work is told with a transition.
func (c *Core) facts() pending.Facts { return pending.Facts{Head: &c.head, Tick: c.tick} }

// contestTick returns what the contest is told. Call it for each transition, since the facts change within a tick.
func (c *Core) contestTick() *contest.Tick {
	c.cur.contest.Facts = contest.Facts{
		Head: &c.head, Game: c.world, Kicked: c.later.banned,
		N: c.tick, Phase: contest.Phase(c.phase), Since: c.since, Round: c.round, PreviousEnd: c.previousEnd(),
		Paused: c.paused, Stopped: c.stopped, RoundEnded: c.cur.roundEnded, Intermission: c.cur.step.Intermission,
	}
	if c.finale.On() && !c.cur.closed { // even without a result, nobody is missed any more
		c.cur.contest.Phase = contest.Ended
	}
	return &c.cur.contest
}

// savesTick returns what the saves are told.
func (c *Core) savesTick() *saves.Tick {
	c.cur.saves.Facts = saves.Facts{
		Head: &c.head, Def: &c.def, N: c.tick, Pending: &c.pending, Causes: &c.causes, Log: host{c},
	}
	return &c.cur.saves
}

// finaleFacts returns what the finale is told.
func (c *Core) finaleFacts() finale.Facts {
	return finale.Facts{
		Head: &c.head, Def: &c.def, Game: c.world, Pending: &c.pending, Tick: c.tick, Order: c.cur.order,
		AwaitsSaves: c.awaitsSaves(),
	}
}
