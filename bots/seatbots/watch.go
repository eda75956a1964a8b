package seatbots

import (
	"context"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// watch is play, and has the node report a brain that does not return, as it does for the match's own calls. The match
// then goes on without that bot.
func (c *crew) watch(ctx context.Context, who loop.Participant) {
	def, contain := c.match.Config().Game, c.match.Config().Contain
	newBrain := def.Brain
	if contain == nil || newBrain == nil {
		c.play(ctx, who, def)
		return
	}
	_ = contain("bot "+who.ID, func(w *loop.Watch) {
		def.Brain = func(s game.BrainSetup) game.Brain {
			defer w.Enter().Leave()
			return watchedBrain{newBrain(s), w}
		}
		c.play(ctx, who, def)
	})
}

type watchedBrain struct {
	brain game.Brain
	watch *loop.Watch
}

// Think implements game.Brain.
func (b watchedBrain) Think(v game.View, me uint32) game.Input {
	defer b.watch.Enter().Leave()
	return b.brain.Think(v, me)
}

// Commands implements game.Commander.
func (b watchedBrain) Commands(v game.View, me uint32) [][]byte {
	defer b.watch.Enter().Leave()
	if commander, ok := b.brain.(game.Commander); ok {
		return commander.Commands(v, me)
	}
	return nil
}
