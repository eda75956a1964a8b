package playerapi

import (
	"net/http"

	"github.com/overtime-server/overtime/cluster/internal/players/reports"
)

type reportRequest struct {
	Match  string `json:"match_id"`
	Number uint32 `json:"player_number" doc:"of the reported player, as in the match's roster"`
	Reason string `json:"reason" doc:"a code of the game's choice: 1 to 32 letters, digits and _ . -"`
	Text   string `json:"text,omitempty" doc:"the reporter's own words, up to 500 characters"`
}

// report answers POST /v1/reports.
func (a *API) report(r *http.Request, in reportRequest) (none, error) {
	player, err := a.anyPlayer(r)
	if err == nil {
		err = a.checkBan(player)
	}
	if err == nil {
		err = reports.Request(in).Check()
	}
	if err != nil {
		return none{}, err
	}
	c := a.caller(r)
	c.player = a.cfg.Players.Owner(player)
	// Every request counts, also one that fails: looking for its match asks all nodes, or wakes it.
	if err := a.limits.report(c); err != nil {
		return none{}, err
	}
	return none{}, a.cfg.Reports.Add(r.Context(), player, reports.Request(in))
}
