package script

import (
	"context"
	"encoding/json"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/script/internal/bundle"
)

// A Compiler builds one game again and again. It is for one goroutine at a time, and must be closed.
type Compiler = bundle.Compiler

// Build compiles the module entry, whose default export is a game or a list of games, into the folder out, and so a
// server.ts beside it. The error has the compiler's messages, or says that esbuild or Node.js is missing.
func Build(ctx context.Context, entry, out string) error {
	c := Compiler{Entry: entry, Node: FindNode}
	defer c.Close()
	_, err := c.Write(ctx, out)
	return err
}

// Predicts reports whether a game has a field that is tagged predict. It needs no engine, and no valid settings.
func Predicts(def game.Def) bool {
	var info struct{ Prediction *struct{} }
	return json.Unmarshal([]byte(def.TypeInfo), &info) == nil && info.Prediction != nil
}

// BuildPrediction compiles the module entry into the script that a browser loads beside the prediction module of
// internal/predictor, for the game of a name. It has all of that module but the files of package private. The error
// says that a tool is missing, or that prediction would need one of those files.
func BuildPrediction(ctx context.Context, entry, game string) ([]byte, error) {
	c := Compiler{Entry: entry, Node: FindNode}
	defer c.Close()
	return c.ForBrowsers(ctx, game)
}
