package cluster_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
)

func whoIsOnline(node *cluster.Node) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /online", func(w http.ResponseWriter, r *http.Request) {
		page, err := node.Online(r.Context(), cluster.OnlineQuery{Game: "cards", After: r.FormValue("after")})
		if err != nil {
			node.Fail(w, err)
			return
		}
		_ = json.NewEncoder(w).Encode(page)
	})
	mux.HandleFunc("GET /players/{id}", func(w http.ResponseWriter, r *http.Request) {
		found, err := node.Presence(r.Context(), r.PathValue("id"))
		switch {
		case err != nil:
			node.Fail(w, err)
		case len(found.Players) == 0:
			fmt.Fprint(w, "offline")
		default:
			fmt.Fprint(w, "in ", found.Players[0].Matches[0].Name)
		}
	})
	return mux
}

func ExampleNode_Online() {
	err := cluster.Run(context.Background(), cluster.Config{Games: []game.Def{cards.Game()}, Handler: whoIsOnline})
	if err != nil {
		log.Fatal(err)
	}
}
