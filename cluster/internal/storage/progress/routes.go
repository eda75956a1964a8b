package progress

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
)

var errNoStore = httpapi.NewProblem(http.StatusNotFound, "no-store",
	"this request needs a store, and the node has none (see --store)")

// Routes are the operations of the admin API about players. Without a store, they only say that they need one.
func (s *Service) Routes() []admin.Route {
	const ok, empty = http.StatusOK, http.StatusNoContent
	routes := []admin.Route{
		admin.Op("findPlayers", "GET /v1/players", ok, "Find players by their name or id", s.findPlayers),
		admin.Op("getPlayer", "GET /v1/players/{id}", ok, "Get a player's progress, matches and ban", s.getPlayer),
		admin.Op("deletePlayer", "DELETE /v1/players/{id}", empty, "Delete a player's progress", s.deletePlayer),
		admin.Op("banPlayer", "POST /v1/players/{id}/ban", empty, "Ban a player and end their sessions", s.banPlayer),
		admin.Op("unbanPlayer", "DELETE /v1/players/{id}/ban", empty, "Lift a player's ban", s.unbanPlayer),
		admin.Op("listBans", "GET /v1/bans", ok, "List the bans that hold, sorted by player id", s.listBans),
		admin.Op("getBoard", "GET /v1/boards/{board}", ok, "Read a leaderboard, with all ids and names", s.getBoard),
	}
	routes = slices.Concat(routes, s.supportRoutes(), s.annulRoutes())
	for i := range routes {
		routes[i] = routes[i].Fails(vocab.ErrUnreachable)
	}
	routes = append(routes,
		admin.Op("getStore", "GET /v1/store", ok, "Get the store's status, as seen by this node", s.getStatus))
	if s == nil {
		for i := range routes {
			routes[i] = routes[i].Disabled(errNoStore)
		}
	}
	return routes
}

type playerPath struct {
	ID string `path:"id" min:"1" max:"64" pattern:"^[!-~]+$" doc:"player id"`
}

type playerRecord struct {
	ID      string             `json:"player_id"`
	Name    string             `json:"name" doc:"the stored one, or else that in a running match; may be empty"`
	Seen    time.Time          `json:"seen,omitzero" doc:"when their progress was last used"`
	Scores  map[string]int64   `json:"scores" doc:"by leaderboard"`
	Ratings map[string]float64 `json:"ratings" doc:"by queue"`
	Saves   map[string]string  `json:"saves" doc:"by game, in base64"`
	Matches []string           `json:"matches" doc:"matches in which the player has a seat"`
	Ban     *store.Ban         `json:"ban,omitempty"`

	Records map[string]saveRecord `json:"save_records" doc:"by the same names as saves"`
	Grants  []grantRecord         `json:"grants,omitempty" doc:"up to 1,000 that wait, oldest first; not in a search"`
	Places  []place               `json:"places" doc:"the same matches, described"`

	StableID  string        `json:"stable_id" doc:"the same as player_id, except for an account of an earlier release"`
	Delivered []grantRecord `json:"delivered_grants,omitempty" doc:"the latest 100 within 30 days; not in a search"`
}

// getPlayer includes what running matches have not written yet.
func (s *Service) getPlayer(c *admin.Call, in playerPath) (out playerRecord, err error) {
	if out, err = s.playerRecord(c, in.ID, true); err == nil {
		out.Grants, err = s.waitingGrants(c, s.players.Owner(in.ID))
	}
	if err == nil {
		out.Delivered, err = s.listGrants(c, s.players.Owner(in.ID), s.DB.Store.DeliveredTo)
	}
	return out, err
}

func (s *Service) playerRecord(ctx context.Context, player string, flush bool) (playerRecord, error) {
	if err := s.players.Load(ctx, player); err != nil {
		return playerRecord{}, err
	}
	player = s.players.Owner(player)
	who, err := s.players.Identify(ctx, "", player)
	if err != nil {
		return playerRecord{}, err
	}
	places := s.places(ctx, player)
	if flush {
		s.flushSeats(ctx, player, places)
	}
	p, err := s.Profile(ctx, player)
	out := playerRecord{ID: who.ID, StableID: who.Stable, Name: p.Name, Seen: p.Seen, Scores: p.Scores,
		Ratings: p.Ratings, Saves: map[string]string{}, Matches: []string{}, Records: map[string]saveRecord{},
		Places: places}
	if err != nil {
		return out, err
	}
	if out.Name == "" {
		out.Name = s.seatName(ctx, player, places)
	}
	for game, data := range p.Saves {
		out.Saves[game], out.Records[game] = base64.StdEncoding.EncodeToString(data), recordOf(data)
	}
	for _, x := range places {
		out.Matches = append(out.Matches, x.Match)
	}
	if ban, ok := s.ban(player); ok {
		out.Ban = &ban
	}
	return out, nil
}

func (s *Service) deletePlayer(c *admin.Call, in playerPath) (admin.Nothing, error) {
	return admin.Nothing{}, s.Delete(c, in.ID)
}

type banSpec struct {
	Reason  string `json:"reason" max:"200" doc:"shown to the player"`
	Seconds int    `json:"seconds" min:"0" max:"2000000000" doc:"how long the ban lasts; 0: until it is lifted"`
}

type banPlayerIn struct {
	ID   string  `path:"id" min:"1" max:"64" pattern:"^[!-~]+$" doc:"player id"`
	Body banSpec `body:"optional"`
}

func (s *Service) banPlayer(c *admin.Call, in banPlayerIn) (out admin.Nothing, err error) {
	if !isText(in.Body.Reason) {
		return out, fmt.Errorf("%w: the reason must be one line of text", vocab.ErrInvalid)
	}
	if loop.IsStandIn(in.ID) { // every match would lack it
		return out, fmt.Errorf("%w: this is one of the server's own bots, which cannot be banned", vocab.ErrInvalid)
	}
	ban := &store.Ban{Reason: in.Body.Reason}
	if in.Body.Seconds > 0 {
		ban.Expires = time.Now().Add(time.Duration(in.Body.Seconds) * time.Second)
	}
	return out, s.setBan(c, in.ID, ban)
}

func (s *Service) unbanPlayer(c *admin.Call, in playerPath) (admin.Nothing, error) {
	return admin.Nothing{}, s.setBan(c, in.ID, nil)
}

type boardIn struct {
	Board  string `path:"board" doc:"name of the leaderboard"`
	After  string `query:"after" doc:"cursor: next of the previous page"`
	Around string `query:"around" max:"64" doc:"id of the player in the middle of the page; without an entry: the top"`
	Limit  int    `query:"limit" min:"1" max:"100" default:"20" doc:"maximum number of entries"`
}

func (s *Service) getBoard(c *admin.Call, in boardIn) (BoardPage, error) {
	if in.Around != "" {
		if !token.ValidID(in.Around) {
			return BoardPage{}, fmt.Errorf("%w: around must be a player id", vocab.ErrInvalid)
		}
		if err := s.players.Load(c, in.Around); err != nil {
			return BoardPage{}, err
		}
	}
	return s.Board(c, BoardQuery{
		Board: in.Board, After: in.After, Limit: cmp.Or(in.Limit, 20), Player: in.Around, Around: in.Around != "",
	})
}
