package playerapi

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/directory"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/internal/results"
	"github.com/overtime-server/overtime/cluster/internal/rooms"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/token"
)

// A player who had a seat when a match ended can learn its result until the seat hold is over: from a list, or by
// joining the match. Any node may have the result, so all are asked.

// maxOwnResultBytes bounds the results in one node's response.
const maxOwnResultBytes = 256 << 10

// askEnded asks a node for a player's results: of one match, of one room, or all.
type askEnded struct {
	Player string `json:"player"`
	Match  string `json:"match,omitempty"`
	Code   string `json:"code,omitempty"`
	Offer  bool   `json:"offer,omitempty"` // see results.Store.Own
}

type gotEnded struct {
	Results []results.Own `json:"results"`
	More    bool          `json:"more,omitempty"`
}

func (a *API) handleEnded(_ context.Context, _ string, in askEnded) (gotEnded, error) {
	wanted := func(id string) bool {
		return (in.Match == "" || id == in.Match) && (in.Code == "" || rooms.Code(id) == in.Code)
	}
	var list []results.Own
	for _, id := range a.cfg.Players.IDs(in.Player) {
		list = append(list, a.cfg.Results.Own(id, wanted, in.Offer)...)
	}
	slices.SortStableFunc(list, results.NewestFirst)
	size := 0
	for i := range list {
		if size += len(list[i].Ending.Result); i == maxOwnMatches || size > maxOwnResultBytes {
			return gotEnded{list[:i], true}, nil
		}
	}
	return gotEnded{Results: list}, nil
}

// ownResults asks all nodes, and returns the newest result first. partial says that some may be missing.
func (a *API) ownResults(ctx context.Context, in askEnded) (list []results.Own, partial bool) {
	parts, silent := peers.CallAll[gotEnded](ctx, a.peers, "ended", in)
	at := map[string]int{}
	for _, part := range parts {
		partial = partial || part.More
		for _, own := range part.Results {
			i, seen := at[own.Match]
			if !seen {
				at[own.Match], list = len(list), append(list, own)
				continue
			}
			offered := own.Offered && !own.Lost() || list[i].Offered && !list[i].Lost()
			if own.Beats(list[i].Rank) {
				list[i] = own
			}
			list[i].Offered = offered
		}
	}
	slices.SortFunc(list, results.NewestFirst)
	return list, partial || len(silent) > 0
}

type ownResult struct {
	Match   string          `json:"match_id"`
	Code    string          `json:"code,omitempty" doc:"room code, if the match was a room"`
	Game    string          `json:"game"`
	Outcome string          `json:"outcome" doc:"finished, or why there is no result: failed, shutdown or lost"`
	Ended   time.Time       `json:"ended"`
	Player  uint32          `json:"player,omitempty" doc:"the caller's number in a finished match"`
	Team    uint32          `json:"team,omitempty"`
	Result  json.RawMessage `json:"result,omitempty" doc:"as players were sent it; in base64 if it is not JSON"`
}

type ownResults struct {
	Results []ownResult `json:"results" doc:"the newest first"`
	Partial bool        `json:"partial,omitempty" doc:"true if some nodes did not respond, or old results were left out"`
}

// myResults answers GET /v1/me/results.
func (a *API) myResults(r *http.Request, _ none) (ownResults, error) {
	g, err := a.known(r, "")
	if err != nil {
		return ownResults{}, err
	}
	list, partial := a.ownResults(r.Context(), askEnded{Player: g.ID})
	out := ownResults{[]ownResult{}, partial}
	for _, own := range list {
		seat, result := own.Ending.Seats[0], own.Ending.Result
		if len(result) > 0 && !json.Valid(result) {
			result, _ = json.Marshal(result) // bytes always encode
		}
		out.Results = append(out.Results,
			ownResult{own.Match, rooms.Code(own.Match), own.Game, own.Outcome, own.Ended, seat.Number, seat.Team,
				result})
	}
	return out, nil
}

// joinEnded returns a place at which a player is sent the result of a match that is over, or else refusal.
//
// Released clients join the match of an invite link whenever a page opens or a player asks for another match, and rely
// on a refusal to move on. So unless the request asks for it, only a player who was absent gets the place, and once.
func (a *API) joinEnded(r *http.Request, g token.Guest, in joinQuery, refusal error) (Place, error) {
	ask := askEnded{Player: g.ID, Match: in.Body.Match, Offer: true}
	if ask.Match == "" {
		ask.Code = rooms.Parse(in.Body.Code)
	}
	if _, known := bearerToken(r); !known || ask.Match == "" && ask.Code == "" {
		return Place{}, refusal
	}
	list, _ := a.ownResults(r.Context(), ask)
	if len(list) == 0 {
		return Place{}, refusal
	}
	own, seat := list[0], list[0].Ending.Seats[0]
	if seat.Message == 0 || in.Ended != "true" && (seat.Online || own.Offered) {
		return Place{}, refusal
	}
	return a.seat(r, g, Visit{Action: "join", Game: own.Game, Match: own.Match},
		func() (string, directory.Record, error) { return own.Match, directory.Record{Owner: a.peers.ID()}, nil })
}

// Ended is netcode.Config.Ended.
func (a *API) Ended(ctx context.Context, match, player string) (game.Def, *netcode.Ending) {
	list, _ := a.ownResults(ctx, askEnded{Player: player, Match: match})
	if len(list) == 0 {
		return game.Def{}, nil
	}
	def, err := a.host.Games().Find(list[0].Game)
	if err != nil {
		return def, nil
	}
	list[0].Ending.Seats[0].ID = player // it may be another of the player's ids
	return def.WithDefaults(), &list[0].Ending
}
