package client

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"
)

// EnterOptions holds the options for [Server.EnterWith].
type EnterOptions struct {
	Game      string // "" means the server's first game
	MatchName string // as in Server.Enter; "" means any match, as in Server.Quickplay
	Existing  bool   // fail with status 404 if no match has that name, instead of creating one

	// Settings are those of the match to which quickplay leads, in a game with Def.QuickplaySettings. They are sent as
	// JSON, and the game's Def.Room must accept them. A match with a name has its own.
	Settings any

	// Rejoin names games. If the player still has a seat in one, such as after a crash or on another device, the place
	// is that seat; an earlier name wins. Set it when the program starts, and not when the player chooses where to go.
	Rejoin []string
}

// How often the player's seats are listed while a node does not respond, and the pause in between.
const (
	listings     = 4
	listingPause = time.Second
)

// EnterWith is like [Server.Enter] or [Server.Quickplay], with options.
func (s *Server) EnterWith(ctx context.Context, o EnterOptions) (Place, error) {
	place, err := s.heldSeat(ctx, o)
	switch {
	case err != nil || place.Match != "":
		return place, err
	case o.MatchName == "":
		body := map[string]any{"game": o.Game}
		if err := addJSON(body, "settings", o.Settings); err != nil {
			return Place{}, err
		}
		return s.place(ctx, "v1/quickplay", body)
	case o.Existing:
		return s.place(ctx, "v1/enter", map[string]any{"game": o.Game, "match_name": o.MatchName, "existing": true})
	}
	return s.Enter(ctx, o.Game, o.MatchName)
}

// heldSeat returns the zero Place if the player has no seat in a game to rejoin. It fails rather than miss one.
func (s *Server) heldSeat(ctx context.Context, o EnterOptions) (Place, error) {
	if len(o.Rejoin) == 0 || s.Token == "" {
		return Place{}, nil
	}
	for left := listings - 1; ; left-- {
		var seats struct {
			Matches []OwnMatch
			Partial bool
		}
		if err := s.asPlayer(ctx, http.MethodGet, "v1/me/matches", nil, &seats); err != nil {
			return Place{}, err
		}
		for _, game := range o.Rejoin {
			for _, m := range seats.Matches {
				if m.Game != game {
					continue
				}
				if place, err := s.rejoin(ctx, m.Match, game == o.Game); !isGone(err) {
					return place, err
				}
			}
		}
		if !seats.Partial || left == 0 {
			return Place{}, nil
		}
		select {
		case <-ctx.Done():
			return Place{}, ctx.Err()
		case <-time.After(listingPause):
		}
	}
}

// rejoin asks for a seat that the player has. That needs no line, and one that is gone is not worth waiting for. The
// options are left out for a game that declares other ones.
func (s *Server) rejoin(ctx context.Context, match string, withOptions bool) (Place, error) {
	if !withOptions {
		options := s.Options
		s.Options = nil
		defer func() { s.Options = options }()
	}
	return s.Join(WithQueueStatus(ctx, nil), match)
}

// isGone reports whether a match is over, or no longer has a seat for the player.
func isGone(err error) bool {
	e, ok := errors.AsType[*ServerError](err)
	gone := []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict}
	return ok && !e.Outdated() && slices.Contains(gone, e.Status)
}
