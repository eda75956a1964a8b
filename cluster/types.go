package cluster

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/web"
)

// Types writes the TypeScript types of a game for the browser client: those of its structs (game.Def.TypeScript), or
// else those of its rows, the server's own kinds included. GET /v1/types/{game} of the player
// listener answers with the same.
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
