package cluster

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/web"
)

// Types returns a TypeScript module with a game's version and types for the browser client. The types come from
// def.TypeScript or, if that is nil, describe the game's rows and the built-in ones. The player listener serves the
// same module at GET /v1/types/{game}.
func Types(def game.Def) []byte {
	var types []byte
	if def.TypeScript != nil {
		types = def.TypeScript()
	} else {
		types = web.Types(def.Name, loop.Kinds(def))
	}
	const version = "\n/** The game's Def.Version, for the option clientVersion. */\nexport const version = %d;\n"
	return fmt.Appendf(slices.Clip(types), version, def.ClientVersion())
}
