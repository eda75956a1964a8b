// Mygame is a game and its server. Run it with --help to list its commands and flags.
package main

import (
	"embed"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib" // the store of a cluster
	_ "modernc.org/sqlite"             // the store of a single node

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game"
)

var (
	//go:embed queues.json
	queues string
	//go:embed page
	page embed.FS
)

func main() {
	// These are the defaults of --queues and --players, so that the executable needs no files beside it.
	_ = os.Setenv("DEFAULT_QUEUES", queues)
	_ = os.Setenv("DEFAULT_PLAYERS", `{"queues": {"ranked": {}}}`)
	server.Main(cluster.Config{
		Games:   []game.Def{Game()},
		Page:    page,
		Bots:    9,      // in quick play, where people replace them; --bots 0 turns them off
		Data:    "data", // a single node keeps the ratings and its running matches there
		Queues:  "env:DEFAULT_QUEUES",
		Players: "env:DEFAULT_PLAYERS",
	})
}
