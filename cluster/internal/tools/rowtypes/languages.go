package rowtypes

import (
	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/tools/contract"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/literals"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/web"
)

// Generators write the types of a valid game, by the language of "overtime types --lang".
var Generators = map[string]func(game.Def, literals.Set) []byte{
	"typescript": TypeScript, "csharp": CSharp, "gdscript": GDScript, "json": contract.JSON,
}

// unionWriter is a match of package structs.
type unionWriter interface {
	TypeScript(unions map[string][]string) []byte
}

// TypeScript returns a module with a game's types, its version and its constants.
func TypeScript(def game.Def, set literals.Set) []byte {
	var s source
	s.Write(typeScriptTypes(def, set.Unions()))
	s.line("\n/** The game's Def.Version, for the option clientVersion. */")
	s.line("export const version = %d;", def.ClientVersion())
	typeScriptConstants(&s, set)
	return []byte(s.String())
}

func typeScriptTypes(def game.Def, unions map[string][]string) []byte {
	if def.TypeScript == nil {
		return web.Types(def.Name, loop.Kinds(def))
	}
	if len(unions) > 0 && def.Unstarted != nil {
		m, _ := def.Unstarted(game.Setup{})
		if w, ok := sandbox.Own(m).(unionWriter); ok {
			return w.TypeScript(unions)
		}
	}
	return def.TypeScript()
}
