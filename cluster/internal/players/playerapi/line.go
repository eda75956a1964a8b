package playerapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
	"github.com/overtime-server/overtime/netcode/token"
)

// errShare marks the refusal of a room or a named match because those have their whole share of the nodes.
var errShare = errors.New("the limit of --rooms is reached")

// errAddress marks the refusal of a match because the player's address has started its share of them.
var errAddress = errors.New("the limit of --address-matches is reached")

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

// provedPosition returns what a line token says, if it is a player's. After a sign-in, the position stays under the id
// that has it, so that it cannot be used twice.
func (a *API) provedPosition(proof, player string) (holder string, since int64, ok bool) {
	holder, since, err := a.keys.VerifyLine(proof, time.Now())
	return holder, since, err == nil && slices.Contains(a.cfg.Players.IDs(player), holder)
}

// ticketPosition gives a waiting ticket the position that a poll proves. It returns the player's next line token, or ""
// if they are to keep theirs. That never has the time of another member, or a party could copy an early position.
func (a *API) ticketPosition(r *http.Request, t controller.Ticket, player, member string) string {
	if t.Arrived == 0 { // it has ended
		return ""
	}
	holder, since, ok := a.provedPosition(r.URL.Query().Get("line"), player)
	if ok && since < t.Arrived {
		ctx, cancel := context.WithTimeout(r.Context(), time.Second) // the next poll tries again
		defer cancel()
		t.Arrived, _ = a.cfg.Lobby.Prove(ctx, lobby.Proof{Ticket: t.ID, Player: holder, Since: since})
	}
	if t.Spot == nil || t.Arrived == 0 {
		return ""
	}
	if !ok || since < t.Arrived || since > t.Since {
		holder, since = member, t.Since
	}
	proof, _ := a.keys.SignLine(holder, since, lineExpiry(time.Unix(0, since), time.Now())) // "" for an invalid id
	return proof
}

// inLine returns the place that try finds, without passing those who wait for capacity. If the request asks for that,
// it waits among them. The arguments of try are those of controller.Attempt.
func (a *API) inLine(r *http.Request, g token.Guest, need lobby.Need,
	try func(lobby.Access, bool) (Place, error)) (place Place, err error) {
	query := r.URL.Query()
	proof := query.Get("line")
	if proof == "" {
		place, err = try(a.cfg.Lobby.Access(need), false)
		return place, inRegions(err, need)
	}
	limit, err := parseWait(query.Get("wait"))
	if err = cmp.Or(err, a.checkBan(g.ID)); err != nil {
		return place, err
	}
	in := lobby.Waiter{Need: need, Player: g.ID}
	if player, since, ok := a.provedPosition(proof, g.ID); ok {
		in.Player, in.Since = player, since
	} else {
		in.Aliases = a.cfg.Players.IDs(g.ID)[1:]
	}
	hasPosition := in.Since != 0
	// Those who have a position wait for their address's limit in a lane of their own, which holds nobody else up.
	network, atLimit := a.limits.atLimit(a.caller(r))
	own, hasLane := need.Apart(lobby.PlayerKey(network))
	othersWait := !atLimit && a.cfg.Lobby.Access(own).None() && !a.cfg.Lobby.Access(need).None()
	separate := hasLane && (hasPosition && atLimit || othersWait)
	if separate {
		in.Need = own
	}
	spot := a.cfg.Lobby.Wait(r.Context(), in, limit, func(access lobby.Access, called bool) lobby.Outcome {
		place, err = try(access, called)
		hasPosition = hasPosition || called
		if separate && errors.Is(err, errAddress) {
			return lobby.Limited
		}
		return outcomeOf(err)
	})
	if hasPosition && err == nil && place.Match != "" {
		a.cfg.Lobby.Seated(in.Player, place.Match)
	}
	if reason := lockout.Of(err); reason == lockout.WorldLimit || errors.Is(err, peers.ErrNeverFits) {
		// This client would repeat a 503 for ever.
		p := httpapi.NewProblem(http.StatusConflict, "limit-reached", forPlayer(err).Error())
		err = lockout.Mark(reason, hinted{p, lockout.Advice[reason]})
	}
	if spot == nil && hasLane && in.Since != 0 && errors.Is(err, errAddress) { // their next poll waits in that lane
		spot = controller.Unlisted(in)
	}
	if spot == nil {
		return place, cmp.Or(r.Context().Err(), inRegions(err, need))
	}
	return Place{}, a.stillWaiting(r, g, in.Player, spot)
}
