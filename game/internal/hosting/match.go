package hosting

import "github.com/overtime-server/overtime/game"

// What a host may ask of a game.Match is declared in four places:
//
//   - package game has the optional interfaces that any game may implement, one by one;
//   - running.Match has what else a host needs to run a match of package structs;
//   - inspect.Match has what tests and tools ask of such a match;
//   - binding.Predictor has what prediction asks of it.
//
// Hosts look for them with Find, so our wrappers pass no method on, and cannot forget one. A user's wrapper is the game
// as far as hosts can tell: it has the methods that it implements, and no others.
//
// These are asked of the outermost match on purpose, so a Wrapper hides them:
//
//   - game.Seer and binding.Predictor: prediction would step the wrapper too. It takes sandbox.Unwrapped.
//     loop.Match.Seer steps nothing, and so uses Find.
//   - rope.Saver: Restore would replace the wrapper by a bare match. Save and Load give the same bytes and hashes.
//   - game.AsSleeper and loop.Sleeps: a match that is being developed or replayed stays awake, unless it is a world.

// A Wrapper is a match of this module that runs the game's own match; see package sandbox.
type Wrapper interface {
	// Sandboxed returns the game's match. A wrapper may replace it in any Step or Load.
	Sandboxed() game.Match
}

// Find returns the outermost of a match and those inside its Wrappers that implements the interface T. Do not keep the
// result beyond the next Step or Load.
func Find[T any](m game.Match) (found T, ok bool) {
	for {
		if found, ok = m.(T); ok {
			return found, true
		}
		w, wraps := m.(Wrapper)
		if !wraps {
			return found, false
		}
		m = w.Sandboxed()
	}
}
