//go:build templates

package main

import (
	_ "modernc.org/sqlite" // the store of a single node

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/crypt"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/physics"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/shooter"
	"github.com/overtime-server/overtime/game"
)

// Two of the templates are programs. The benchmark's overlay turns them into packages; see ../games.go.
func init() {
	named := func(name string, def game.Def) game.Def {
		def.Name = name
		return def
	}
	worlds = append(worlds, named("shooter", shooter.Game()), named("physics", physics.Game()), crypt.Game())
}
