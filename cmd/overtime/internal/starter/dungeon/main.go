// Mygame is a game and its server. Run it with --help to list its commands and flags.
package main

import (
	"context"
	"embed"
	"errors"

	_ "github.com/jackc/pgx/v5/stdlib" // the store of a cluster
	_ "modernc.org/sqlite"             // the store of a single node

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/crypt"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/town"
	"github.com/overtime-server/overtime/game"
)

// page is the web client. The prefix all: includes names that begin with _ or a dot, which bundlers write.
//
//go:embed all:page
var page embed.FS

func main() {
	server.Main(cluster.Config{
		Games:    []game.Def{town.Game(), crypt.Game()},
		Page:     page,
		Data:     "data", // the default of --data: a single node keeps the town, the crypts and the saves there
		Handler:  routes,
		OnAuth:   admit,
		OnDelete: forget,
	})
}

// forget removes a deleted player from the town's chat. After an error, it runs again.
func forget(ctx context.Context, node *cluster.Node, ids []string) error {
	match, err := node.Lookup(ctx, "town", town.Name)
	if errors.Is(err, admin.ErrNotFound) {
		return nil
	} else if err == nil {
		_, err = cluster.Invoke(ctx, node, match, town.Forget, ids)
	}
	return err
}

// admit makes the town the only way in. The action join leads back to a seat.
func admit(_ context.Context, v *cluster.Visit) error {
	if v.Action == "signin" || v.Action == "join" || v.Action == "enter" && v.Game == "town" {
		return nil
	}
	return cluster.Refuse("enter the town first")
}
