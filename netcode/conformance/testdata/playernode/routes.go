package main

import (
	"encoding/json"
	"net/http"
	"strings"

	"github.com/overtime-server/overtime/cluster"
)

// routes has every kind of answer that a route of a game's own can give.
func routes(node *cluster.Node) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/own/who", func(w http.ResponseWriter, r *http.Request) {
		who, err := node.Who(r)
		if err != nil {
			node.Fail(w, err)
			return
		}
		var body any
		_ = json.NewDecoder(r.Body).Decode(&body) // GET has none
		_ = json.NewEncoder(w).Encode([]any{who.ID, r.Method, body})
	})
	mux.HandleFunc("/own/empty", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("/own/refuse", func(w http.ResponseWriter, _ *http.Request) { node.Fail(w, cluster.Refuse("no")) })
	mux.HandleFunc("/own/plain", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "wrong password", http.StatusUnauthorized)
	})
	mux.HandleFunc("/own/away", func(w http.ResponseWriter, r *http.Request) { // to this node, as another origin
		http.Redirect(w, r, "http://"+strings.Replace(r.Host, "127.0.0.1", "localhost", 1)+"/own/who", http.StatusFound)
	})
	return mux
}
