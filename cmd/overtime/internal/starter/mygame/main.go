// Mygame is a game and its server. Run it with --help to list its commands and flags.
package main

import (
	"embed"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game"
)

// page is the web client. The prefix all: includes names that begin with _ or a dot, which bundlers write.
//
//go:embed all:page
var page embed.FS

func main() {
	server.Main(cluster.Config{
		Games: []game.Def{Game()},
		Page:  page,
		Bots:  3, // the default of --bots
	})
}
