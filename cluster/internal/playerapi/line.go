package playerapi

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/lobby"
	"github.com/overtime-server/overtime/cluster/internal/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/lockout"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/netcode/token"
)

// errShare marks the refusal of a room or a named match because those have their whole share of the nodes.
var errShare = errors.New("the limit of --rooms is reached")

// nodeFull is the refusal of a seat in one running match. It says nothing about the other nodes.
type nodeFull struct{ error }

func (e nodeFull) Unwrap() error { return e.error }

func outcomeOf(err error) lobby.Outcome {
	if _, ok := errors.AsType[nodeFull](err); ok || errors.Is(err, errShare) {
		return lobby.Limited
	}
	return controller.OutcomeOf(err)
}

// regionsOf returns where a match may be created, in the form of regionsFor.
func regionsOf(access lobby.Access) []string {
	if slices.Equal(access.Create, []string{""}) {
		return nil
	}
	return access.Create
}

// inLine returns the place that try finds, without passing those who wait for room. If the request asks for that, it
// waits among them. The arguments of try are those of controller.Attempt.
func (a *API) inLine(r *http.Request, g token.Guest, need lobby.Need,
	try func(lobby.Access, bool) (Place, error)) (place Place, err error) {
	query := r.URL.Query()
	proof := query.Get("line")
	if proof == "" {
		return try(a.cfg.Lobby.Access(need), false)
	}
	limit, err := parseWait(query.Get("wait"))
	if err = cmp.Or(err, a.checkBan(g.ID)); err != nil {
		return place, err
	}
	in := lobby.Waiter{Need: need, Player: g.ID}
	// After a sign-in, the place stays under the id that has it, so that it cannot be used twice.
	player, since, invalid := a.keys.VerifyLine(proof, time.Now())
	if invalid == nil && slices.Contains(a.cfg.Players.IDs(g.ID), player) {
		in.Player, in.Since = player, since
	} else {
		in.Aliases = a.cfg.Players.IDs(g.ID)[1:]
	}
	placed := in.Since != 0
	spot := a.cfg.Lobby.Wait(r.Context(), in, limit, func(access lobby.Access, called bool) lobby.Outcome {
		place, err = try(access, called)
		placed = placed || called
		return outcomeOf(err)
	})
	if placed && err == nil && place.Match != "" {
		a.cfg.Lobby.Seated(in.Player, place.Match)
	}
	if reason := lockout.Of(err); reason == lockout.WorldLimit || errors.Is(err, peers.ErrNeverFits) {
		// This client would repeat a 503 for ever.
		p := httpapi.NewProblem(http.StatusConflict, "limit-reached", forPlayer(err).Error())
		err = lockout.Mark(reason, hinted{p, lockout.Advice[reason]})
	}
	if spot == nil {
		return place, cmp.Or(r.Context().Err(), err)
	}
	return Place{}, a.stillWaiting(r, g, in.Player, spot)
}
