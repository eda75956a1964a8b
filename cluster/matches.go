package cluster

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/players/playerapi"
	"github.com/overtime-server/overtime/netcode/token"
)

// Match holds the options for [Node.Create]. The zero value of a field selects the game's default.
type Match struct {
	Game     string            // the name of one of Config.Games; the default is the first
	Seats    int               // the number of players, up to the game's Def.SeatLimit
	Rounds   int               // the number of rounds; 255 means until all players have left
	Pause    time.Duration     // the time between rounds: whole seconds, up to an hour
	SeatHold time.Duration     // how long a disconnected player keeps their seat; rounded up to seconds
	Settings []byte            // the game's settings, as JSON
	Labels   map[string]string // up to 16 labels of your own; "open": "true" admits quickplay players
	Key      string            // an optional idempotency key: calls with the same key return the same match
	Replay   bool              // record the match, even without game.Def.Replays

	// Name selects the game's one match with this name; see game.Def.Named. The other options apply only if that match
	// has to be created.
	Name string
}

// Player describes a player who is being admitted to a match.
type Player struct {
	// ID identifies the player, with 1 to 64 printable ASCII characters and no spaces. If it is empty, Node.Place uses
	// the guest whose token is in the request, or creates a new guest.
	ID string

	Name      string // the display name
	Team      uint32 // starting at 1; 0 means no team
	Bot       bool
	Spectator bool   // takes no seat, and receives no player's private state
	Claims    string // passed to the game as game.Player.Claims: JSON of at most 256 bytes
}

// A Place tells a client where and how to join a match. Its JSON encoding is what the clients expect, as from POST
// /v1/quickplay.
type Place struct {
	Match  string `json:"match_id"`
	URL    string `json:"url"`   // the WebSocket URL
	Token  string `json:"token"` // the player token, valid for 10 minutes
	Player string `json:"player_id"`
	Guest  string `json:"guest_token,omitempty"` // the renewed guest token, if the request had one
	Code   string `json:"code,omitempty"`        // if the match is a room

	StableID string `json:"stable_id,omitempty"` // of the guest or account whose token the request had; see [Caller]
}

// ErrGuestToken is returned by [Node.Place] when the request's guest token is invalid or has expired. Respond with
// status 401, which makes clients create a new guest. Requests to Config.Handler are checked before they reach it.
var ErrGuestToken = playerapi.ErrGuestToken

// Create creates a match on the most suitable node of the cluster, and returns its id. If nobody joins within a minute,
// the match ends, unless it is unattended, can sleep or is a world. Create returns an error if m is invalid or no
// node has capacity.
func (n *Node) Create(ctx context.Context, m Match) (id string, err error) {
	spec := vocab.MatchSpec{
		Game: m.Game, Seats: m.Seats, Rounds: m.Rounds, PauseSeconds: int(m.Pause / time.Second), Labels: map[string]string{},
		SeatHoldSeconds: int((m.SeatHold + time.Second - 1) / time.Second), Name: m.Name, Replay: m.Replay,
	}
	maps.Copy(spec.Labels, m.Labels)
	if len(m.Settings) > 0 {
		spec.Settings = m.Settings
	}
	if m.Pause%time.Second != 0 {
		return "", fmt.Errorf("%w: the pause must be whole seconds, got %v", vocab.ErrInvalid, m.Pause)
	}
	if err := spec.Check(); err != nil {
		return "", err
	}
	made, err := operator{n, n.host}.CreateMatch(ctx, spec, m.Key)
	if err != nil {
		return "", err
	}
	return made.ID, nil
}

// startError is a host.ErrStart that the admin API answers with the game's own text.
type startError struct{ error }

func (e startError) Unwrap() []error {
	return []error{e.error, httpapi.NewProblem(http.StatusInternalServerError, "start-failed", e.Error())}
}

// Place signs a token with which p can join a running match, and returns it with the URL to connect to. It does not
// reserve a seat. r is the player's request, from which Place derives the address at which the player reaches the
// server.
//
// Place returns an error if the match is not running or p is invalid, and [ErrGuestToken] if p has no ID and the
// request has an invalid guest token.
func (n *Node) Place(r *http.Request, match string, p Player) (Place, error) {
	place, err := n.players.Place(r, match, token.Player{
		ID: p.ID, Name: p.Name, Team: p.Team, Bot: p.Bot, Spectator: p.Spectator, Claims: p.Claims,
	})
	return Place{
		Match: place.Match, URL: place.URL, Token: place.Token,
		Player: place.Player, Guest: place.Guest, Code: place.Code, StableID: place.StableID,
	}, err
}
