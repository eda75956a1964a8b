//go:build !wasip1

package main

import (
	"embed"

	"github.com/overtime-server/overtime/game/level"
)

//go:embed level/*.txt
var levelFiles embed.FS

// static gives a match the levels that its settings name, or else all.
var static = level.Static(levelFiles, "level")
