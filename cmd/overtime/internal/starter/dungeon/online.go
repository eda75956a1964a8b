package main

import (
	"encoding/json"
	"net/http"

	"github.com/overtime-server/overtime/cluster"
)

// onlineList is a page of who is online. It leaves out the ids of matches, which are not for other players.
type onlineList struct {
	Players []onlinePlayer `json:"players"`
	Next    string         `json:"next,omitempty"`
}

type onlinePlayer struct {
	ID   string `json:"id"` // to whisper to
	Name string `json:"name"`
	Game string `json:"game"`
}

// routes tells a player who else is online.
func routes(node *cluster.Node) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /online", func(w http.ResponseWriter, r *http.Request) {
		who, err := node.Who(r)
		if err != nil {
			node.Fail(w, err)
			return
		}
		page, err := node.Online(r.Context(), cluster.OnlineQuery{After: r.FormValue("after")})
		if err != nil {
			node.Fail(w, err)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(others(page, who.ID))
	})
	return mux
}

func others(page cluster.OnlineList, caller string) onlineList {
	list := onlineList{Players: []onlinePlayer{}, Next: page.Next}
	for _, p := range page.Players {
		if p.ID != caller {
			list.Players = append(list.Players, onlinePlayer{ID: p.ID, Name: p.Name, Game: p.Matches[0].Game})
		}
	}
	return list
}
