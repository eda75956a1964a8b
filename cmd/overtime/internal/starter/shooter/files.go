//go:build !wasip1

package main

import (
	"embed"

	"github.com/overtime-server/overtime/game/level"
)

//go:embed level/*.txt
var levelFiles embed.FS

// inClient is true in the prediction module.
const inClient = false

// static gives a match the levels that its settings name, or else all.
var static = level.Static(levelFiles, "level")
