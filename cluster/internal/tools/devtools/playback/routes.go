package playback

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/netcode/token"
)

// pageless stands in for the page of a game that has none.
func pageless(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path != "/" {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	fmt.Fprint(w, "<!doctype html><meta charset=utf-8><title>Replay</title><body>This game has no web client here. "+
		"The bar below shows its rows.")
}

func (s *server) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /v1/play", s.edge)
	mux.HandleFunc("GET /v1/route", func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("match") != s.match.ID() {
			admin.Problem(w, http.StatusNotFound, "this server only plays back a recording")
			return
		}
		url, err := address.OfRequest(r)
		if err != nil {
			admin.Problem(w, http.StatusBadRequest, err.Error())
			return
		}
		admin.JSON(w, http.StatusOK, map[string]any{"url": url, "epoch": 1})
	})
	mux.HandleFunc("GET /v1/maps/{hash}", func(w http.ResponseWriter, r *http.Request) {
		if r.PathValue("hash") != s.match.MapHash() {
			http.NotFound(w, r)
			return
		}
		if json.Valid(s.match.Static()) {
			w.Header().Set("Content-Type", "application/json")
		} else {
			w.Header().Set("Content-Type", "application/octet-stream")
		}
		_, _ = w.Write(s.match.Static())
	})
	mux.HandleFunc("GET /v1/features", func(w http.ResponseWriter, _ *http.Request) {
		admin.JSON(w, http.StatusOK, map[string]any{"guests": true, "queues": []string{}, "providers": []string{}})
	})
	mux.HandleFunc("POST /v1/guest", func(w http.ResponseWriter, _ *http.Request) {
		signed, err := s.keys.SignGuest(token.Guest{ID: "watcher", Name: "Watcher", Expiry: time.Now().Add(time.Hour)})
		if err != nil {
			admin.Problem(w, http.StatusInternalServerError, err.Error())
			return
		}
		admin.JSON(w, http.StatusOK, map[string]string{"player_id": "watcher", "token": signed})
	})
	mux.HandleFunc("POST /", s.seat) // quickplay, join, and whatever handler the game has for that
	mux.HandleFunc("GET /_replay/look", s.look)
	mux.HandleFunc("POST /_replay/go", s.steer)
	mux.Handle("GET /", withBar(s.page))
	return mux
}

// seat answers whoever wants to play: the seat of the player through whose eyes they look, or one to watch from where somebody has that.
func (s *server) seat(w http.ResponseWriter, r *http.Request) {
	url, err := address.OfRequest(r)
	if err != nil {
		admin.Problem(w, http.StatusBadRequest, err.Error())
		return
	}
	p := token.Player{Match: s.match.ID(), ID: seatID(s.eyes.Load()), Expiry: time.Now().Add(24 * time.Hour)}
	if s.eyes.Load() == 0 || slices.Contains(s.match.Info().Playing, p.ID) {
		p.ID, p.Name, p.Spectator = "watcher-"+strconv.FormatInt(time.Now().UnixNano(), 36), "Watcher", true
	}
	signed, err := s.keys.SignPlayer(p)
	if err != nil {
		admin.Problem(w, http.StatusInternalServerError, err.Error())
		return
	}
	admin.JSON(w, http.StatusOK, map[string]string{"match_id": p.Match, "url": url, "token": signed, "player_id": p.ID})
}
