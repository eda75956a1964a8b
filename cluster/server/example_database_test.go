package server_test

import (
	"context"
	"database/sql"
	"os"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/game/tag"
)

var Prices = structs.Service[string, int]{Name: "prices", Timeout: 5, ReadOnly: true}

func shopService(db *sql.DB) cluster.Service {
	return cluster.Serve(Prices, func(ctx context.Context, _ cluster.Call, item string) (price int, err error) {
		err = db.QueryRowContext(ctx, `SELECT price FROM items WHERE name = $1`, item).Scan(&price)
		return price, err
	})
}

// A server whose service has a database of its own. Replace tag by your game, and import the driver
// github.com/jackc/pgx/v5/stdlib.
func ExampleProgram_database() {
	config := cluster.Config{Games: []game.Def{tag.Game()}}
	(&server.Program{Config: config, Setup: func(_ context.Context, c *cluster.Config) error {
		db, err := sql.Open("pgx", os.Getenv("SHOP_DATABASE"))
		c.Services = append(c.Services, shopService(db))
		return err
	}}).Main()
}
