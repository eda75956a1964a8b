package playerapi

import (
	"cmp"
	"fmt"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/netcode/token"
)

// Place is the response that sends a player to a match.
type Place struct {
	Match  string `json:"match_id"`
	Game   string `json:"game,omitempty" doc:"name of the game, in a response to a player"`
	URL    string `json:"url"`
	Token  string `json:"token"`
	Player string `json:"player_id"`
	Guest  string `json:"guest_token,omitempty" doc:"replaces the bearer token of the request"`
	Code   string `json:"code,omitempty" doc:"if the match is a room"`

	StableID string `json:"stable_id,omitempty" doc:"the same as player_id, except for an account of an earlier release"`

	Spectator bool `json:"spectator,omitempty" doc:"the token is for watching"`

	Region string `json:"region,omitempty" doc:"where the match runs, in a response to a player"`

	Renames bool `json:"renames,omitempty" doc:"the player can change the name of a seat that this token takes"`
}

// Place signs a token that lets a player into a running match, and says where they connect, for whoever made a request
// to this node. Match and Expiry of p are filled in. Without an ID, the player is the guest whose token the request
// carries, or else a new one; a guest token that does not verify is ErrGuestToken.
func (a *API) Place(r *http.Request, match string, p token.Player) (place Place, err error) {
	rec, err := a.router.Running(r.Context(), match)
	if err != nil {
		return Place{}, err
	}
	owner, _ := a.router.PlayedOn(rec)
	if place.URL, err = a.playersURL(owner, r); err != nil {
		return Place{}, err
	}
	if p.ID == "" {
		g, found, err := a.bearerGuest(r)
		if found {
			p.ID, place.StableID = a.idsIfKnown(r, g)
			p.Name = cmp.Or(p.Name, g.Name)
			place.Guest, err = a.signGuest(g)
		}
		if err != nil {
			return Place{}, err
		}
	}
	p.ID, p.Name = cmp.Or(p.ID, peers.NewID("g")), a.guestName(p.Name)
	p.Match, p.Expiry = match, time.Now().Add(TokenLife)
	if place.Token, err = a.keys.SignPlayer(p); err != nil {
		return Place{}, fmt.Errorf("%w: player %.64q: invalid id, or claims that are not JSON of at most 256 bytes",
			vocab.ErrInvalid, p.ID)
	}
	place.Match, place.Player, place.Code = match, p.ID, rooms.Code(match)
	return place, nil
}
