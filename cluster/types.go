package cluster

import (
	"github.com/overtime-server/overtime/cluster/internal/tools/rowtypes"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/literals"
)

// Types returns a TypeScript module with a game's version and types for the browser client. The types come from
// def.TypeScript or, if that is nil, describe the game's rows and the built-in ones. The player listener serves the
// same module at GET /v1/types/{game}.
func Types(def game.Def) []byte {
	return rowtypes.TypeScript(def, literals.Set{})
}
