package script

import (
	"context"
	"errors"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/script/hosted"
)

// BuildLocal compiles the module entry, whose default export is one game, into the script that a worker loads beside
// the module for local matches. The definition is only for reading: it has no engine. The error says that a tool
// is missing, or names a mistake in the game or a file of package private that it imports.
func BuildLocal(ctx context.Context, entry string) (code []byte, def game.Def, err error) {
	c := Compiler{Entry: entry, Node: FindNode}
	defer c.Close()
	code, text, err := c.ForLocalMatches(ctx)
	if err != nil {
		return nil, def, err
	}
	def, err = hosted.Game(text, func() hosted.Session { panic(errors.New("the game has no engine")) })
	if err != nil {
		return nil, def, err
	}
	return code, def, def.WithDefaults().Validate()
}
