// The server of the games, with the routes of server.ts. It runs in the folder of the test.
package main

import (
	"encoding/json"
	"net/http"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/testdata/leaks"
	"github.com/overtime-server/overtime/game"
)

func main() {
	server.Main(cluster.Config{
		Games: []game.Def{leaks.Game(), leaks.Hall()}, Handler: routes, Page: os.DirFS("testdata/leaks/page"),
	})
}

func routes(n *cluster.Node) http.Handler {
	mux := http.NewServeMux()
	respond := func(w http.ResponseWriter, list cluster.OnlineList, err error) {
		if err != nil {
			n.Fail(w, err)
		} else {
			_ = json.NewEncoder(w).Encode(list) // the caller notices
		}
	}
	mux.HandleFunc("GET /online", func(w http.ResponseWriter, r *http.Request) {
		list, err := n.Online(r.Context(), cluster.OnlineQuery{After: r.FormValue("after")})
		respond(w, list, err)
	})
	mux.HandleFunc("GET /presence", func(w http.ResponseWriter, r *http.Request) {
		list, err := n.Presence(r.Context(), r.URL.Query()["id"]...)
		respond(w, list, err)
	})
	mux.HandleFunc("GET /private/online", func(w http.ResponseWriter, r *http.Request) { // no viewer calls these
		list, err := n.Online(r.Context(), cluster.OnlineQuery{PrivateRooms: true})
		respond(w, list, err)
	})
	mux.HandleFunc("GET /private/presence", func(w http.ResponseWriter, r *http.Request) {
		list, err := n.PresenceWithPrivateRooms(r.Context(), r.FormValue("id"))
		respond(w, list, err)
	})
	return mux
}
