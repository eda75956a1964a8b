package client

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"time"
)

// A BoardEntry is one player's entry on a leaderboard.
type BoardEntry struct {
	// Rank starts at 1. It is 0 for the player's own entry, and those around it, beyond rank 10,000.
	Rank int

	// Player and Name are empty for a player of the game's backend, unless the leaderboard is public.
	Player string `json:"player_id"`
	Name   string
	Points int64
	Rounds int64 // the number of rounds that have counted towards the entry

	// StableID is the player's Profile.StableID, unless Player is empty.
	StableID string `json:"stable_id"`
}

// Board is a page of a leaderboard.
type Board struct {
	Entries []BoardEntry
	Me      *BoardEntry // the player's own entry, or nil
	Next    string      // the Page.After of the next page, or "" on the last page
}

// Board returns a page of a leaderboard.
func (s *Server) Board(ctx context.Context, name string, page Page) (b Board, err error) {
	err = s.asPlayer(ctx, http.MethodGet, "v1/boards/"+url.PathEscape(name)+"?"+page.query().Encode(), nil, &b)
	return b, err
}

// BoardAround returns up to limit entries of a leaderboard, centered on the player's entry, or the first page if the
// player has none. A limit of 0 means 20.
func (s *Server) BoardAround(ctx context.Context, name string, limit int) (b Board, err error) {
	query := Page{Limit: limit}.query()
	query.Set("around", "me")
	err = s.asPlayer(ctx, http.MethodGet, "v1/boards/"+url.PathEscape(name)+"?"+query.Encode(), nil, &b)
	return b, err
}

// Profile is a player's progress.
type Profile struct {
	Player  string `json:"player_id"`
	Name    string
	Account bool               // false for a guest
	Scores  map[string]int64   // by leaderboard
	Ratings map[string]float64 // by queue
	Saves   map[string][]byte  // by the game's Def.SaveName, or else by its name

	// StableID equals Player, except for an account of an earlier release.
	StableID string `json:"stable_id"`
}

// Profile returns the player's progress.
func (s *Server) Profile(ctx context.Context) (p Profile, err error) {
	err = s.asPlayer(ctx, http.MethodGet, "v1/me", nil, &p)
	p.StableID = cmp.Or(p.StableID, p.Player)
	return p, err
}

// DeleteProfile deletes the player's progress on the server, and clears Token.
func (s *Server) DeleteProfile(ctx context.Context) error {
	err := s.call(ctx, http.MethodDelete, "v1/me", nil, nil)
	if err == nil {
		s.Token, s.SignedIn = "", false
		s.LineToken = ""
	}
	return err
}

// A RatingChange says what a match from a queue has done to the player's rating.
type RatingChange struct {
	Queue         string
	State         string // rated or unrated
	Round         uint32
	Before, After float64
	Reason        string // a stable code for why the rating has not changed, such as "no_show"
	Text          string // a description that can be shown to the player
}

// Rating returns how a match has changed the player's rating. It blocks until that is known, or until ctx is done.
func (s *Server) Rating(ctx context.Context, match string) (RatingChange, error) {
	ctx = about(ctx, match)
	for {
		var r RatingChange
		began := time.Now()
		err := s.asPlayer(ctx, http.MethodGet, "v1/me/ratings/"+url.PathEscape(match)+"?wait=5s", nil, &r)
		if err != nil || r.State != "pending" {
			return r, err
		}
		if time.Since(began) < queuePause {
			pauseFor(ctx, queuePause)
		}
	}
}
