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

// Unstarted returns a definition whose matches begin with the zero state: they skip Rules.Settings and Rules.Start,
// which may need the settings or the name of a real match. The server's tools ask such a match about the game's types.
// A game on rows starts as usual. A prediction module does not have it.
func Unstarted(def game.Def) game.Def {
	create := def.New
	def.New = func(s game.Setup) (game.Match, error) {
		s.Previous = noStart[:0]
		return create(s)
	}
	return def
}

// noStart marks the Setup of an unstarted match, as the memory of its empty Previous. The request has to pass through
// whatever wraps Def.New, and Setup can get no field for it, because a game may keep one in its state.
var noStart [1]byte

func isUnstarted(s *game.Setup) bool { return cap(s.Previous) > 0 && &s.Previous[:1][0] == &noStart[0] }
