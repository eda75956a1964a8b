package client

import (
	"cmp"
	"context"
	"net/http"
)

// An Account describes a player who has signed in.
type Account struct {
	Player string `json:"player_id"`
	Name   string
	Kept   bool // the account has taken over the progress of the guest in Server.Token

	StableID string `json:"stable_id"` // see Profile.StableID
}

// SignIn exchanges an identity provider's token for an account token, which it stores in s.Token, and sets s.SignedIn.
// If s.Token was a guest's, the account takes over the guest's seats, and also the guest's progress unless it has its
// own. Clear s.Token first to prevent that.
func (s *Server) SignIn(ctx context.Context, provider, token string) (Account, error) {
	return s.SignInWithNonce(ctx, provider, token, "")
}

// SignInWithNonce is like [Server.SignIn], for an ID token that was requested with the SHA-256 hash of nonce.
func (s *Server) SignInWithNonce(ctx context.Context, provider, token, nonce string) (Account, error) {
	var answer struct {
		Account
		Token string
	}
	body := map[string]string{"provider": provider, "token": token, "name": s.Name}
	if nonce != "" {
		body["nonce"] = nonce
	}
	if err := s.call(ctx, http.MethodPost, "v1/signin", body, &answer); err != nil {
		return Account{}, err
	}
	s.Token, s.SignedIn = answer.Token, true
	answer.StableID = cmp.Or(answer.StableID, answer.Player)
	return answer.Account, nil
}

// Features describes what a server offers to players.
type Features struct {
	Guests, Rooms bool
	Progress      bool     // the server stores leaderboards, ratings and saves
	Queues        []string // the queues for Server.Queue
	Providers     []string // the providers for Server.SignIn
}

// Features returns the server's features. It does not need a token.
func (s *Server) Features(ctx context.Context) (f Features, err error) {
	err = s.call(ctx, http.MethodGet, "v1/features", nil, &f)
	return f, err
}
