package playerapi

import (
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
)

var errNoStore = hinted{httpapi.NewProblem(http.StatusNotFound, "no-store", "this server stores no progress"),
	"progress needs a store; see --store"}

// board is progress.BoardPage under its released name in the OpenAPI document.
type board progress.BoardPage

type boardQuery struct {
	Board  string `path:"board"`
	After  string `query:"after" doc:"cursor: next of the previous page"`
	Around string `query:"around" enum:"me" doc:"put the caller in the middle of the page, if they have an entry"`
	Limit  int    `query:"limit" min:"1" max:"100" default:"20"`
}

func (a *API) board(r *http.Request, in boardQuery) (board, error) {
	if in.Around != "" && in.Around != "me" {
		return board{}, httpapi.Invalid("around must be me")
	}
	q := progress.BoardQuery{Board: in.Board, After: in.After, Limit: in.Limit, Around: in.Around != ""}
	_, given := bearerToken(r)
	if id := a.tokenPlayer(r); id != "" {
		q.Player = id
	} else if g, err := a.identify(r, ""); err != nil {
		return board{}, err
	} else if given {
		q.Player = g.ID
	}
	if a.cfg.Progress == nil {
		return board{}, errNoStore
	}
	q.Stranger = q.Player == "" || store.IsPublicID(q.Player)
	page, err := a.cfg.Progress.Board(r.Context(), q)
	return board(page), err
}

// tokenPlayer returns the id in a request's player token, which is all that a backend hands out, or "".
func (a *API) tokenPlayer(r *http.Request) string {
	bearer, _ := bearerToken(r)
	if p, err := a.keys.VerifyPlayer(bearer, time.Now()); err == nil && !p.Spectator {
		return p.ID
	}
	return ""
}

// anyPlayer returns the id in a request's bearer token, which may also be a player token.
func (a *API) anyPlayer(r *http.Request) (string, error) {
	if id := a.tokenPlayer(r); id != "" {
		return id, nil
	}
	g, err := a.known(r, "")
	return g.ID, err
}

type profile struct {
	Player  string             `json:"player_id"`
	Name    string             `json:"name"`
	Account bool               `json:"account" doc:"false for a guest"`
	Scores  map[string]int64   `json:"scores" doc:"by leaderboard"`
	Ratings map[string]float64 `json:"ratings" doc:"by queue"`
	Saves   map[string][]byte  `json:"saves" doc:"by game, without hidden fields"`

	StableID string `json:"stable_id,omitempty" doc:"the same as player_id, except for an account of an earlier release"`
}

func (a *API) profile(r *http.Request, _ none) (profile, error) {
	g, err := a.known(r, "")
	if err != nil {
		return profile{}, err
	}
	if a.cfg.Progress == nil {
		return profile{}, errNoStore
	}
	who, err := a.cfg.Players.Identify(r.Context(), "", a.cfg.Players.Owner(g.ID))
	if err != nil {
		return profile{}, err
	}
	p, err := a.cfg.Progress.Profile(r.Context(), g.ID)
	return profile{who.ID, g.Name, a.isAccount(g.ID), p.Scores, p.Ratings, a.shownSaves(p.Saves), who.Stable}, err
}

// shownSaves returns what a player may read of their saves. It leaves out JSON whose game this server lacks,
// because nothing says which of its fields are hidden.
func (a *API) shownSaves(stored map[string][]byte) map[string][]byte {
	shown := map[string][]byte{}
	for name, save := range stored {
		other := func(def game.Def) bool { return !def.Saves || host.SaveName(def) != name }
		games := slices.DeleteFunc(slices.Clone(a.host.Games()), other)
		if len(games) > 0 || !json.Valid(save) {
			shown[name] = a.cfg.ShownSave(games, save)
		}
	}
	return shown
}

func (a *API) deleteProfile(r *http.Request, _ none) (none, error) {
	g, found, _ := a.bearerGuest(r) // also a guest who may no longer play here
	switch {
	case !found || g.ID == "":
		return none{}, errUnauthorized
	case a.cfg.Progress == nil:
		return none{}, errNoStore
	}
	if err := a.cfg.Players.Load(r.Context(), g.ID); err != nil { // only the store may know of a link
		return none{}, err
	}
	if a.cfg.Players.Owner(g.ID) != g.ID {
		return none{}, httpapi.NewProblem(http.StatusForbidden, "account-required",
			"this guest's progress belongs to an account: sign in to delete it")
	}
	return none{}, a.cfg.Progress.Delete(r.Context(), g.ID)
}
