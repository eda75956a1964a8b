package playerapi

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/netcode/token"
)

const actionWatch = "watch"

var errUnwatchable = hinted{httpapi.NewProblem(http.StatusForbidden, "forbidden", "this game cannot be watched"),
	"spectators need Def.Watchable"}

// watch answers POST /v1/watch: a spectator's place in a match that the caller knows by its code or its id.
func (a *API) watch(r *http.Request, in joinRequest) (Place, error) {
	if in.Match == "" && in.Code == "" {
		return Place{}, errNoCode
	}
	ctx, match := r.Context(), in.Match
	g, err := a.identify(r, in.Name)
	if err == nil && match == "" {
		match, err = a.findRoom(r, in.Code)
	}
	if err == nil {
		err = a.cfg.Worlds.MayWake(ctx, match)
	}
	if err != nil {
		return Place{}, err
	}
	got, err := a.mayWatch(ctx, match, applicant{id: g.ID})
	if err == nil {
		err = checkClient(r, got.MinClient)
	}
	if err != nil {
		return Place{}, err
	}
	v := Visit{Action: actionWatch, Game: got.Game, Match: match, MatchName: got.Name}
	v.Player = token.Player{Spectator: true, Watch: token.Watch{Anonymous: got.KeepsWatch}}
	if err := a.takeOptions(&v, in.brought); err != nil {
		return Place{}, err
	}
	return a.seat(r, g, v, func(who applicant) (string, directory.Record, error) {
		if who.door != nil {
			if _, err := a.mayWatch(ctx, match, who); err != nil {
				return "", directory.Record{}, err
			}
		}
		rec, err := a.router.Running(ctx, match)
		return match, rec, err
	})
}

// mayWatch asks the owner of a match.
func (a *API) mayWatch(ctx context.Context, match string, who applicant) (gotAdmit, error) {
	in := askAdmit{Match: match, Player: who.id, Visitor: who.door, Watch: true}
	got, err := routing.CallOwner(ctx, a.router, match, admitMethod, in)
	switch {
	case err != nil:
	case !got.Watchable:
		err = errUnwatchable
	case got.Seated:
		err = httpapi.NewProblem(http.StatusConflict, "player-busy", "you have a seat in this match; join it instead")
	}
	return got, err
}

// admitSpectator is handleAdmit for somebody who wants no seat.
func admitSpectator(ctx context.Context, m *host.Match, in askAdmit) (got gotAdmit, err error) {
	i, cfg, id := m.Info(), m.Config(), m.SeatID(in.Player)
	_, assigned := m.Assigned(in.Player)
	got = gotAdmit{Game: i.Game, MinClient: cfg.Game.MinClient, Name: cfg.Name, KeepsWatch: m.KeepsWatch()}
	got.Watchable, got.Seated = cfg.Game.Watchable, assigned || i.Seated(id)
	switch err = m.Admits(in.Player); {
	case err != nil && !errors.Is(err, vocab.ErrLocked) && !errors.Is(err, vocab.ErrMatchFull):
		return got, err
	case !got.Watchable || got.Seated:
		return got, nil
	case !i.RoomToWatch() && !slices.Contains(i.Present, id):
		return got, vocab.ErrMatchFull
	}
	return got, m.AskDoor(ctx, id, in.Visitor)
}
