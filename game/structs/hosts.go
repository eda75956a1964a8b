//go:build !wasip1

package structs

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/binding"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/inspect"
	"github.com/overtime-server/overtime/game/internal/rope"
	"github.com/overtime-server/overtime/game/internal/running"
)

// All that a host may ask of a match, besides the binding.Predictor of a prediction module; see hosting.Find.
var (
	_ binding.Decider = (*seer)(nil)
	_ running.Match   = (*match)(nil)
	_ inspect.Match   = (*match)(nil)
	_ rope.Saver      = (*match)(nil)
)

// Inspect returns what the server's tools ask of a match, also under overtime dev. It reports false for a game on rows,
// and for a match that a type of the game wraps. Games have no use for it, and the methods of the result may change in
// any release. A prediction module does not have it.
func Inspect(m game.Match) (inspect.Match, bool) { return hosting.Find[inspect.Match](m) }

// newUnstarted is game.Def.Unstarted.
func (p *program) newUnstarted(setup game.Setup) (game.Match, error) {
	m := p.blankMatch(p.completeSetup(setup))
	m.unstarted = true
	return m.withPrediction(), nil
}

// newBlank is game.Def.Blank. Loading a state with exactly this game's fields overwrites all that the handler of the
// settings and Start can have set.
func (p *program) newBlank(setup game.Setup, state []byte) game.Match {
	if !p.hasOwnFields(state) {
		return nil
	}
	return p.blankMatch(p.completeSetup(setup)).withPrediction()
}
