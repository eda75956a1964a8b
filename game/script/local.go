package script

import (
	"context"
	"errors"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
	"github.com/overtime-server/overtime/game/script/internal/logic"
)

// BuildLocal compiles the module entry, whose default export is one game, into the script that a worker loads beside
// the module of internal/localhost. The definition is only for reading: it has no engine. The error says that a tool
// is missing, or names a mistake in the game or a file of package private that it imports.
func BuildLocal(ctx context.Context, entry string) (code []byte, def game.Def, err error) {
	c := Compiler{Entry: entry, Node: FindNode}
	defer c.Close()
	code, text, err := c.ForLocalMatches(ctx)
	if err != nil {
		return nil, def, err
	}
	declared, err := declaration.Parse(text)
	if err != nil {
		return nil, def, err
	}
	def = logic.Game(declared, func() logic.Tenant {
		return func(logic.Party) logic.Session { panic(errors.New("the game has no engine")) }
	})
	return code, def, def.WithDefaults().Validate()
}
