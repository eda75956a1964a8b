package cluster_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"log/slog"
	"net/http"
	"os"

	_ "modernc.org/sqlite"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

type Hero struct{ Gold, Potions int32 }

type Mine struct {
	Dug int32 `show:"all"`
}

func (m *Mine) dig(t *structs.Tick, player uint32, _ struct{}) error {
	hero, err := structs.Saved[Hero](t, player)
	if err != nil {
		return err
	}
	m.Dug++
	hero.Gold += 10
	return structs.SetSaved(t, player, hero)
}

func mine() game.Def {
	return structs.Rules[Mine]{
		Def:      game.Def{Name: "mine", Version: 1, Saves: true, SaveName: "hero"},
		Step:     func(*Mine, *structs.Tick) {},
		Commands: []structs.Handler[Mine]{structs.Command("dig", (*Mine).dig)},
	}.Game()
}

func shopRoutes(node *cluster.Node) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /shop/potion", func(w http.ResponseWriter, r *http.Request) {
		who, err := node.Who(r)
		if err != nil {
			node.Fail(w, err)
			return
		}
		var after Hero
		err = cluster.UpdateSave(r.Context(), node, who.ID, "hero", func(hero *Hero) error {
			if hero.Gold < 30 {
				return cluster.Refuse("a potion costs 30 gold")
			}
			hero.Gold, hero.Potions = hero.Gold-30, hero.Potions+1
			after = *hero
			return nil
		})
		if err != nil {
			node.Fail(w, err)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(after)
	})
	return mux
}

// A shop outside any match spends the gold of a game's saves.
func ExampleUpdateSave() {
	must := func(err error) {
		if err != nil {
			log.Fatal(err)
		}
	}
	ctx := context.Background()
	data, err := os.MkdirTemp("", "overtime")
	must(err)
	defer os.RemoveAll(data)
	node, err := cluster.Start(cluster.Config{
		Games: []game.Def{mine()}, Handler: shopRoutes, Data: data,
		Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler),
	})
	must(err)
	defer func() { must(node.Stop(ctx)) }()

	ada := client.Server{URL: node.URL()}
	profile, err := ada.Profile(ctx)
	must(err)
	fmt.Println(ada.Fetch(ctx, "shop/potion", struct{}{}, new(Hero)))
	must(node.UpdateSave(ctx, profile.Player, "hero", func([]byte) ([]byte, error) { // as if she had played
		return json.Marshal(Hero{Gold: 50})
	}))
	for range 2 {
		var hero Hero
		err := ada.Fetch(ctx, "shop/potion", struct{}{}, &hero)
		fmt.Println(hero, err)
	}
	fmt.Println(cluster.ReadSave[Hero](ctx, node, profile.Player, "hero"))
	// Output:
	// server: this is not possible before your first match (HTTP status 409)
	// {20 1} <nil>
	// {0 0} server: a potion costs 30 gold (HTTP status 403)
	// {20 1} <nil>
}
