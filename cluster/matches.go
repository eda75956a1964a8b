package cluster

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/playerapi"
	"github.com/overtime-server/overtime/netcode/token"
)

// Match says what match to make. The zero value of a field means the game's default.
type Match struct {
	Game     string            // one of Config.Games; default: the first
	Seats    int               // players that fit, up to 255, or more if the game takes more
	Rounds   int               // after which the match is over; 255: it goes on for as long as somebody is there
	Pause    time.Duration     // between two rounds, whole seconds
	SeatHold time.Duration     // for which the seat of a player without a connection is kept, whole seconds
	Settings []byte            // the game's own, JSON
	Labels   map[string]string // the caller's own; open: true lets quickplay send players here
	Key      string            // a call with the key of an earlier one returns that one's match; default: none

	// Name asks for the one match of the game that has this name; see game.Def.Named. The other fields count only if
	// it has to be created.
	Name string
}

// Player is somebody to let into a match.
type Player struct {
	ID        string // the caller's own name for the player, 1 to 64 printable ASCII characters without spaces; default: that of the guest whose token the request has, or a new guest's
	Name      string // that others see
	Team      uint32 // from 1; 0: none
	Bot       bool
	Spectator bool   // takes no seat, and receives no player's private state
	Claims    string // what the rules are to know of the player: JSON of at most 256 bytes
}

// Place is where a player plays. As JSON it is what the clients take, and what POST /v1/quickplay answers.
type Place struct {
	Match  string `json:"match_id"`
	URL    string `json:"url"`
	Token  string `json:"token"` // lets the player in for 10 minutes
	Player string `json:"player_id"`
	Guest  string `json:"guest_token,omitempty"` // the renewed guest token, if the request had one
	Code   string `json:"code,omitempty"`        // if the match is a room
}

// ErrGuestToken is returned by [Node.Place] when the request's guest token is invalid or has expired. Answer it with
// status 401, and the clients get a new guest. Requests to Config.Handler are checked before they reach it.
var ErrGuestToken = playerapi.ErrGuestToken

// Create makes a match, on the node of the cluster that suits it best, and returns its id. It ends when nobody has come for a minute. Errors say
// what is wrong with m, or that no node has room.
func (n *Node) Create(ctx context.Context, m Match) (id string, err error) {
	spec := admin.MatchSpec{
		Game: m.Game, Seats: m.Seats, Rounds: m.Rounds, PauseSeconds: int(m.Pause / time.Second), Labels: map[string]string{},
		SeatHoldSeconds: int((m.SeatHold + time.Second - 1) / time.Second), Name: m.Name,
	}
	maps.Copy(spec.Labels, m.Labels)
	if len(m.Settings) > 0 {
		spec.Settings = m.Settings
	}
	if m.Pause%time.Second != 0 {
		return "", fmt.Errorf("%w: the pause must be whole seconds, got %v", admin.ErrInvalid, m.Pause)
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

// Place signs a token for a player to join a running match, and says where to connect. It reserves no seat. r is the player's request that is being
// answered: from it follows under which address the player reaches this server.
func (n *Node) Place(r *http.Request, match string, p Player) (Place, error) {
	place, err := n.players.Place(r, match, token.Player{
		ID: p.ID, Name: p.Name, Team: p.Team, Bot: p.Bot, Spectator: p.Spectator, Claims: p.Claims,
	})
	return Place(place), err
}
