// Package hosted runs a game in TypeScript on an engine that its caller provides, such as a Web Worker's own
// JavaScript. Unlike package script it needs neither Node.js nor a compiler.
package hosted

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
	"github.com/overtime-server/overtime/game/script/internal/logic"
)

// A Session is one tick's exchange with the engine.
type Session = logic.Session

// Game returns the game that its script has described. Its matches call open, on their own goroutines, for each
// session. The error names a mistake in the description.
func Game(description []byte, open func() Session) (game.Def, error) {
	declared, err := declaration.Parse(description)
	if err != nil {
		return game.Def{}, err
	}
	return logic.Game(declared, func() logic.Tenant {
		return func(logic.Party) Session { return open() }
	}), nil
}
