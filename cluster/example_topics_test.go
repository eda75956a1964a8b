package cluster_test

import (
	"context"
	"log"
	"net/http"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
	"github.com/overtime-server/overtime/game/structs"
)

var News = structs.Topic[string]{Name: "news"}

func ringBell(node *cluster.Node) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /bell", func(w http.ResponseWriter, r *http.Request) {
		who, err := node.Who(r)
		if err == nil {
			err = cluster.Publish(r.Context(), node, News, "all", who.Name+" has rung the bell")
		}
		if err != nil {
			node.Fail(w, err)
		}
	})
	return mux
}

func ExamplePublish() {
	err := cluster.Run(context.Background(), cluster.Config{Games: []game.Def{cards.Game()}, Handler: ringBell})
	if err != nil {
		log.Fatal(err)
	}
}
