package loop

import (
	"time"

	"github.com/overtime-server/overtime/game/internal/running"
)

// Usage is what a core takes on this node. Its times include waiting for a CPU. It is not match state.
type Usage struct {
	Tick  time.Duration // to apply and hash the last tick, as a replay does; 0 unless a Match with a Replica stepped it
	New   time.Duration // of the last call of game.Def.New
	State int           // bytes of the saved state
}

// Usage returns what the core has taken. It saves the state, unless that has been hashed since the last Apply.
func (c *Core) Usage() Usage { return Usage{Tick: c.tickTook, New: c.newTook, State: c.State().Len()} }

// Scripted reports whether the game's handlers run in an engine, as those in TypeScript do. Usage.Tick then includes
// the cost of calling it.
func (c *Core) Scripted() bool {
	world, ok := running.Of(c.world)
	return ok && world.Scripted()
}
