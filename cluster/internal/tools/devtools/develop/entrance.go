package develop

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// entrance does for the playground's seats, which have the admin API's tokens, what the player API does for others: it
// takes their options, and reads what the room list would show.
type entrance struct{ host *host.Host }

func (e entrance) routes() []admin.Route {
	return []admin.Route{
		admin.Op("askDevDoor", "POST /_dev/matches/{id}/door", http.StatusNoContent, "Bring options", e.knock),
		admin.Op("getDevListing", "GET /_dev/matches/{id}/listing", http.StatusOK, "Read the listing", e.listing),
	}
}

type knockRequest struct {
	ID   string    `path:"id" min:"1" max:"64"`
	Body knockBody `body:"required"`
}

type knockBody struct {
	ID        string `json:"id"`
	Name      string `json:"name"`
	Team      uint32 `json:"team"`
	Spectator bool   `json:"spectator"`
	Options   string `json:"options"` // JSON, or empty
}

// knock asks the door, after which the match keeps the options for the player's connection.
func (e entrance) knock(c *admin.Call, in knockRequest) (admin.Nothing, error) {
	m, err := e.host.Find(in.ID)
	if err != nil {
		return admin.Nothing{}, err
	}
	def, p := m.Config().Game, in.Body
	options, err := loop.CheckOptions(&def, []byte(p.Options))
	if err != nil {
		return admin.Nothing{}, fmt.Errorf("%w: %v", vocab.ErrInvalid, err)
	}
	err = m.AskDoor(c, p.ID, &host.Visitor{Name: p.Name, Team: p.Team, Spectator: p.Spectator, Options: options})
	if errors.Is(err, peers.ErrRefused) {
		err = fmt.Errorf("%w: the door refuses: %v", vocab.ErrInvalid, err)
	}
	return admin.Nothing{}, err
}

type listingAnswer struct {
	Listing json.RawMessage `json:"listing,omitempty"`
	Failure string          `json:"listing_failure,omitempty"` // why a room would be listed without one
}

func (e entrance) listing(c *admin.Call, in matchRequest) (listingAnswer, error) {
	m, err := e.host.Find(in.ID)
	if err != nil {
		return listingAnswer{}, err
	}
	def := m.Config().Game
	var answer listingAnswer
	if err := e.host.Look(c, in.ID, func(_ uint32, world game.Match) { answer = readListing(&def, world) }); err != nil {
		return listingAnswer{}, err // the function may still run
	}
	return answer, nil
}

func readListing(def *game.Def, world game.Match) (answer listingAnswer) {
	if def.Listing == nil {
		return answer
	}
	defer func() {
		if p := recover(); p != nil {
			answer.Failure = fmt.Sprint("panic: ", p)
		}
	}()
	listing, err := loop.ReadListing(def, world)
	if err != nil {
		return listingAnswer{Failure: err.Error()}
	}
	return listingAnswer{Listing: listing}
}
