package cluster_test

import (
	"context"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
)

// Private rooms are for players who have signed in, and the game learns who has.
func ExampleVisit() {
	cfg := cluster.Config{Games: []game.Def{arena.Game()}, Players: "players.json"}
	cfg.OnAuth = func(ctx context.Context, v *cluster.Visit) error {
		if v.Action == "room" && !v.Account {
			return cluster.Refuse("sign in to create a room")
		}
		if v.Account {
			v.Player.Claims = `{"member":true}`
		}
		return nil
	}
	_ = cfg // for server.Main
}

// Each month has a board of its own.
func ExampleWrites() {
	cfg := cluster.Config{Games: []game.Def{arena.Game()}, Data: "data"}
	cfg.OnResult = func(r cluster.Result, w *cluster.Writes) {
		w.Default()
		for _, p := range r.Players {
			if !p.Bot && !r.Room {
				w.Add("points-"+r.Ended.Format("2006-01"), p.ID, p.Points)
			}
		}
	}
	_ = cfg // for server.Main
}
