package cluster

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/web"
)

// Types writes the TypeScript types of a game for the browser client: those of its structs (game.Def.TypeScript), or
// else those of its rows, the server's own kinds included. GET /v1/types/{game} of the player
// listener answers with the same.
func Types(def game.Def) []byte {
	if def.TypeScript != nil {
		return def.TypeScript()
	}
	return web.Types(def.Name, loop.Kinds(def))
}
