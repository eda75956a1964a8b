package playerapi

import (
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays"
	"github.com/overtime-server/overtime/netcode/token"
)

type replayRequest struct {
	Match string `json:"match_id"`
}

// replay answers POST /v1/replays.
func (a *API) replay(r *http.Request, in replayRequest) (link replays.ReplayLink, err error) {
	player, err := a.anyPlayer(r)
	if err == nil {
		err = a.checkBan(player)
	}
	if err != nil {
		return link, err
	}
	if !token.ValidID(in.Match) {
		return link, httpapi.Invalid("match_id is missing or malformed")
	}
	bearer, _ := bearerToken(r)
	if p, err := a.keys.VerifyPlayer(bearer, time.Now()); err == nil && p.Match != in.Match { // ids may be per match
		return link, httpapi.NewProblem(http.StatusForbidden, "forbidden", "the player token is for another match")
	}
	url, err := a.playURL(r)
	if err != nil {
		return link, err
	}
	return a.cfg.Replays.PlayerLink(r.Context(), url, in.Match, player)
}

// ReplayLink is cluster.Node.ReplayLink.
func (a *API) ReplayLink(r *http.Request, match string, in replays.ReplayRequest) (replays.ReplayLink, error) {
	url, err := a.playURL(r)
	if err != nil {
		return replays.ReplayLink{}, err
	}
	return a.cfg.Replays.Link(r.Context(), url, match, in)
}
