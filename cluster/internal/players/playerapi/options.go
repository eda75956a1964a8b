package playerapi

import (
	"encoding/json"
	"errors"
	"net/http"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// brought is the part of a request for a place that has the player's options.
type brought struct {
	Options json.RawMessage `json:"options,omitempty" doc:"an object of the game's type for options, up to 256 bytes"`
}

// errUnconfirmed refuses what a node of the previous release would ignore.
var errUnconfirmed = hinted{
	httpapi.NewProblem(http.StatusForbidden, "forbidden", "the server takes no options or settings yet"),
	"options, and settings for quickplay, need match format 13: confirm the upgrade with --confirm-format 13",
}

// takeOptions checks a player's options against the game of a visit, and adds them to it.
func (a *API) takeOptions(v *Visit, in brought) error {
	def, err := a.host.Games().Find(v.Game)
	if err != nil && len(in.Options) > 0 { // without any, the match itself sees to a game that this node lacks
		return err
	}
	if v.options, err = loop.CheckOptions(&def, in.Options); err != nil {
		return httpapi.Invalid("%v", err)
	}
	if v.hasOptions() && a.cfg.Format() < loop.OptionsFormat {
		return errUnconfirmed
	}
	return nil
}

func (v *Visit) hasOptions() bool { return v.options != "" && v.options != loop.NoOptions }

// completeOptions returns a visit's options with their defaults, or "" in a game without any.
func (a *API) completeOptions(v *Visit) string {
	def, _ := a.host.Games().Find(v.Game)
	if def.Options == nil || v.Game == "" {
		return ""
	}
	request := loop.NoOptions
	if v.hasOptions() {
		request = v.options
	}
	complete, _ := def.Options([]byte(request)) // takeOptions has checked them
	return string(complete)
}

// chargeGuess charges for options that the door may take for a password, as for a room's code. settle takes the
// outcome of the request, and gives the charge back unless the door has refused them.
func (a *API) chargeGuess(r *http.Request, v *Visit) (settle func(error), err error) {
	if def, _ := a.host.Games().Find(v.Game); def.Door == nil || !v.hasOptions() || v.Action == "room" {
		return func(error) {}, nil
	}
	refund, err := a.limits.guess(a.caller(r), "")
	return func(outcome error) {
		full := errors.Is(outcome, game.ErrWorldFull) || errors.Is(outcome, peers.ErrWorldLine)
		if full || !errors.Is(outcome, peers.ErrRefused) {
			refund()
		}
	}, err
}
