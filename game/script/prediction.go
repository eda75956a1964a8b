package script

import (
	"context"

	"github.com/overtime-server/overtime/game/script/internal/bundle"
)

// BuildPrediction compiles the module entry into the script that a browser loads beside the prediction module of
// internal/predictor, for the game of a name. It has all of that module but the files of package private. The error
// says that a tool is missing, or that prediction would need one of those files.
func BuildPrediction(ctx context.Context, entry, game string) ([]byte, error) {
	node, err := FindNode()
	if err != nil {
		return nil, err
	}
	return bundle.ForBrowsers(ctx, node, entry, game)
}
