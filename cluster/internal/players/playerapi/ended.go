package playerapi

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/token"
)

// A player who had a seat when a match ended can learn its result until the seat hold is over: from a list, or by
// joining the match.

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
	Partial bool        `json:"partial,omitempty" doc:"true if a node or the store did not respond, or old results were left out"`
}

// myResults answers GET /v1/me/results.
func (a *API) myResults(r *http.Request, _ none) (ownResults, error) {
	g, err := a.known(r, "")
	if err != nil {
		return ownResults{}, err
	}
	where := a.listOwn(r, host.PlayerQuery{Player: g.ID, Endings: &host.EndingsQuery{}})
	out := ownResults{[]ownResult{}, where.Partial}
	for _, own := range where.Endings {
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
func (a *API) joinEnded(r *http.Request, g token.Guest, in joinQuery, list []results.Own,
	refusal error) (Place, error) {
	if len(list) == 0 {
		return Place{}, refusal
	}
	own, seat := list[0], list[0].Ending.Seats[0]
	if seat.Message == 0 || in.Ended != "true" && (seat.Online || own.Offered) {
		return Place{}, refusal
	}
	return a.seat(r, g, Visit{Action: "join", Game: own.Game, Match: own.Match},
		func(applicant) (string, directory.Record, error) {
			return own.Match, directory.Record{Owner: a.peers.ID()}, nil
		})
}

// Ended is netcode.Config.Ended.
func (a *API) Ended(ctx context.Context, match, player string) (game.Def, *netcode.Ending) {
	list := a.host.Whereabouts(ctx, host.PlayerQuery{Player: player, Endings: &host.EndingsQuery{Match: match}}).Endings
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
