package script

import (
	"io/fs"

	"github.com/overtime-server/overtime/game/script/internal/js"
)

// Library returns the source of the modules that a game imports: overtime/NAME is NAME/index.ts.
func Library() fs.FS { return js.Source }

// Enums returns the values of the game's enums by their paths in "types --lang json", such as state.players[].role.
// Reflection sees only strings there. The result includes paths that no client sees.
func (p *Program) Enums() map[string][]string { return p.declared.Enums() }
