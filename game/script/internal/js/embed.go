// Package js has the TypeScript half of package script: the author's library, and what runs a game in an engine.
package js

import "embed"

// Source has the folders game, server, test, runtime, node and browser.
//
//go:embed game server test runtime node browser
var Source embed.FS
