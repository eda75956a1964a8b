package playerapi

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/players/worlds"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/token"
)

// enterRequest is the body of POST /v1/enter.
type enterRequest struct {
	location
	brought
	Game      string `json:"game,omitempty" doc:"default: the node's first game"`
	MatchName string `json:"match_name" doc:"name of the match, which the game's Def.Named must accept"`
	Name      string `json:"name,omitempty" doc:"display name; default: the one in the bearer token"`
	Bot       bool   `json:"bot,omitempty" doc:"shown as a bot"`
	Existing  bool   `json:"existing,omitempty" doc:"answer not-found instead of creating the match"`
}

func (a *API) enter(r *http.Request, in enterRequest) (Place, error) {
	g, err := a.identify(r, in.Name)
	if err != nil {
		return Place{}, err
	}
	def, err := a.host.Games().Find(in.Game)
	if err != nil {
		return Place{}, err
	}
	spec, err := worlds.Spec(def, in.MatchName)
	if err != nil {
		return Place{}, err
	}
	regions, err := a.regionsFor(in.location)
	if err != nil {
		return Place{}, err
	}
	v := Visit{Action: "enter", Game: def.Name, MatchName: spec.Name, Player: token.Player{Bot: in.Bot}}
	v.typedName = in.Name
	if err := a.takeOptions(&v, in.brought); err != nil {
		return Place{}, err
	}
	v.Creates = !in.Existing && (a.cfg.OnAuth == nil || !a.cfg.Worlds.MayExist(r.Context(), def, spec.Name))
	place, err := a.enterNamed(r, g, v, def, spec, regions)
	if errors.Is(err, worlds.ErrMissing) && !in.Existing { // it has ended just now, and OnAuth has to know
		v.Creates = true
		return a.enterNamed(r, g, v, def, spec, regions)
	}
	return place, err
}

// enterNamed creates a match only if the visit says so.
func (a *API) enterNamed(r *http.Request, g token.Guest, v Visit, def game.Def, spec vocab.MatchSpec,
	regions []string) (Place, error) {
	seat, where := a.seating(r, g, v), a.whereabouts(r, host.PlayerQuery{Player: g.ID})
	need, key := lobby.NewNeed("named", def.Name, regions), names.Prefix(def, spec.Name)
	if rec, ok := a.cfg.Worlds.Awake(def, spec.Name); ok { // then only a seat on its node will do
		need = lobby.NeedSeatIn(lineKey(rec.Match), a.peers.RegionOf(rec.Owner), def.Worlds)
	} else if def.WorldLine { // its line outlasts its sleep
		need = lobby.NeedWake(key, regions)
	}
	try := func(access lobby.Access, called bool) (Place, error) {
		var charged, founds bool
		permit := func(creates bool) (func(string), error) {
			// Other matches than worlds sleep only with their players' seats.
			if len(access.Create) == 0 && (creates || def.Worlds && !a.heldIn(r, g.ID, key)) {
				return nil, controller.Behind(need.Regions[0])
			}
			done, err := a.limits.createNamed(a.caller(r), a.cfg.Worlds.Free(), creates && def.Worlds)
			charged, founds = err == nil, creates && def.Worlds
			return done, err
		}
		at := attempt{host.Standing{Waits: mayWait(r), Called: called}, (need.Fills || def.WorldLine) && access.None()}
		enter := func(ctx context.Context) (rec directory.Record, err error) {
			switch {
			case !v.Creates:
				rec, err = a.cfg.Worlds.EnterExisting(ctx, def, spec, permit)
			case def.Worlds: // which stays in its first region, however full that is today
				rec, err = a.cfg.Worlds.Enter(ctx, def, spec, permit, regions)
			default:
				rec, err = a.cfg.Worlds.Enter(ctx, def, spec, permit, regionsOf(access))
			}
			if charged && outcomeOf(err).Refused() {
				a.limits.refund(a.caller(r), founds && errors.Is(err, vocab.ErrFull)) // else it is stored, and sleeps
			}
			return rec, err
		}
		place, err := seat(a.namedSeat(r, where, at, def.WorldLine, enter))
		if called && def.WorldLine {
			err = throughOutage(err)
		}
		return place, err
	}
	return a.inLine(r, g, need, try)
}

// namedSeat reserves a seat in the match that enter finds. hasLine is Def.WorldLine.
func (a *API) namedSeat(r *http.Request, where whereabouts, at attempt, hasLine bool,
	enter func(context.Context) (directory.Record, error)) reservation {
	return func(who applicant) (match string, rec directory.Record, err error) {
		who.attempt = at
		ctx, cancel := context.WithTimeout(r.Context(), seatTime)
		defer cancel()
		for ; ; time.Sleep(seatAgain) { // a match that is just ending gives its name up in a moment
			if rec, err = enter(ctx); err == nil {
				if onward, ok := a.onward(ctx, where, from(rec.Match)); ok {
					return onward.Match, onward, a.rename(ctx, onward.Match, who)
				}
				rec, err = a.reserveSeat(ctx, rec.Match, who)
				err = forOneMatch(err)
			}
			// Clients wait longer for a connection than for a place. But that would not go by the order of a line,
			// and would bring no options.
			match, revives := errors.AsType[routing.RevivingError](err)
			if revives && !who.hasOptions && !(hasLine && (at.behind || at.Called)) {
				return string(match), directory.Record{Match: string(match), Owner: a.peers.ID()}, nil
			}
			ending := errors.Is(err, vocab.ErrOver) || errors.Is(err, vocab.ErrNotFound)
			if !ending && !errors.Is(err, vocab.ErrMoved) {
				return rec.Match, rec, err
			}
			if ctx.Err() != nil {
				return "", rec, ctx.Err()
			}
		}
	}
}
