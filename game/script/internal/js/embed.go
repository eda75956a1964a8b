// Package js has the TypeScript half of package script: the author's library, its compiler, and what runs a game.
package js

import "embed"

// Source has the folders game, server, test, runtime, node, browser and build.
//
//go:embed game server test runtime node browser build
var Source embed.FS
