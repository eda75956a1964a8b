package client

import (
	"context"
	"net/http"
)

// A Report tells the game's operators about another player of a match.
type Report struct {
	Match  string `json:"match_id"`
	Player uint32 `json:"player_number"`  // as in the match's roster
	Reason string `json:"reason"`         // a code of the game's choice: 1 to 32 letters, digits and _ . -
	Text   string `json:"text,omitempty"` // the reporter's own words, up to 500 characters

	// Token is a player token from the game's backend. If it is set, the report is that player's.
	Token string `json:"-"`
}

// Report sends a report, during the match or after it. It is safe to repeat: a player's first report of another in a
// match is the one that counts. At the rate limit it does not wait, but returns a ServerError of the type rate-limited.
func (s *Server) Report(ctx context.Context, r Report) error {
	ctx = once(about(ctx, r.Match))
	if r.Token != "" {
		as := Server{URL: s.URL, HTTP: s.HTTP, Token: r.Token, visits: s.visits}
		return as.call(ctx, http.MethodPost, "v1/reports", r, nil)
	}
	return s.asPlayer(ctx, http.MethodPost, "v1/reports", r, nil)
}
