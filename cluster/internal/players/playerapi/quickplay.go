package playerapi

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
)

// quickplayRequest is the body of POST /v1/quickplay. All of it is optional.
type quickplayRequest struct {
	location
	brought
	Game string `json:"game,omitempty" doc:"default: the node's first game"`
	Name string `json:"name,omitempty" doc:"display name; default: the one in the bearer token"`
	Bot  bool   `json:"bot,omitempty" doc:"shown as a bot"`

	Settings json.RawMessage `json:"settings,omitempty" doc:"as for a room, if the game has Def.QuickplaySettings"`
}

func (a *API) quickplay(r *http.Request, asked quickplayRequest) (Place, error) {
	g, err := a.identify(r, asked.Name)
	if err != nil {
		return Place{}, err
	}
	def, err := a.host.Games().Find(asked.Game)
	if err != nil {
		return Place{}, err
	}
	regions, err := a.regionsFor(asked.location)
	if err != nil {
		return Place{}, err
	}
	v := Visit{Action: "quickplay", Game: def.Name, Player: token.Player{Bot: asked.Bot}, typedName: asked.Name}
	if err := a.takeOptions(&v, asked.brought); err != nil {
		return Place{}, err
	}
	request := sync.OnceValues(func() (controller.SeatRequest, error) { return a.seatRequest(&def, asked.Settings) })
	seat, where := a.seating(r, g, v), a.whereabouts(r, host.PlayerQuery{Player: g.ID, Seats: true})
	need := controller.SeatNeed(def.Name, regions)
	place, err := a.inLine(r, g, need, func(access lobby.Access, called bool) (Place, error) {
		return seat(func(who applicant) (string, directory.Record, error) {
			in, err := request() // the game's code runs only for an authorized player
			if err != nil {
				return "", directory.Record{}, err
			}
			in.Regions = regions
			if called {
				in.Turn = &access
			}
			return a.openSeat(r, where, in)(who)
		})
	})
	if asked.Bot && lockout.Of(err) == lockout.ServerFull { // such as those of bots.Reside, which ask again and again
		err = lockout.Mark("", err)
	}
	return place, err
}

// Def.Room is pure, and costs a game in TypeScript a call of its engine. So its results for quickplay are cached.
const (
	wishLife  = time.Minute
	maxWishes = 256
)

// wish is what a player has asked quickplay for, and choice what the game has made of that.
type (
	wish   struct{ game, settings string }
	choice struct {
		settings []byte
		key      string // see loop.ChooseSettings
		err      error
	}
)

// seatRequest begins the request of a player who may have asked for settings.
func (a *API) seatRequest(def *game.Def, asked []byte) (in controller.SeatRequest, err error) {
	in = controller.SeatRequest{Game: def.Name, Seats: def.WithDefaults().Seats, Existing: def.Worlds}
	if len(asked) == 0 {
		return in, nil
	}
	choose := func(wish) (c choice) {
		c.settings, c.err = askRoom(def.Name, func() (settings []byte, err error) {
			settings, c.key, err = loop.ChooseSettings(def, asked)
			return settings, err
		})
		return c
	}
	c, cached := a.wishes.Get(wish{def.Name, string(asked)}, wishLife, maxWishes, choose)
	if !cached || c.err != nil { // an engine may have failed only once
		c = choose(wish{})
	}
	in.Settings, in.SettingsKey = c.settings, c.key
	err = c.err
	switch {
	case in.SettingsKey == "":
	case a.cfg.MaxRooms == 0:
		err = errNoRooms
	case a.cfg.Format() < loop.OptionsFormat:
		err = errUnconfirmed
	}
	return in, err
}

// errUnnamed refuses a match that would be a copy of a world: Def.Named is not asked about it, and what players earn in
// it reaches their saves.
func errUnnamed(game string) error {
	return httpapi.Invalid("game %s has worlds, so players cannot open a match without a name: enter one by its name", game)
}

// openSeat returns a player to their seat, or else completes a request for one. in.Existing is for a game with worlds.
func (a *API) openSeat(r *http.Request, where whereabouts, in controller.SeatRequest) reservation {
	return func(who applicant) (match string, rec directory.Record, err error) {
		ofGame := func(to host.Arrival) bool { return to.Game == in.Game || to.From.Game == in.Game }
		if rec, ok := a.onward(r.Context(), where, ofGame); ok {
			return rec.Match, rec, a.rename(r.Context(), rec.Match, who)
		}
		for _, kept := range where().OpenSeats(in.Game, in.SettingsKey) { // a player who reloads goes back there
			if rec, err := a.router.Running(r.Context(), kept); err == nil {
				return kept, rec, a.rename(r.Context(), kept, who)
			}
		}
		in.Player, in.Visitor = who.id, who.door
		if in.Existing {
			if match, rec, err = a.runningSeat(r.Context(), in); errors.Is(err, vocab.ErrFull) {
				err = errUnnamed(in.Game)
			}
			return match, rec, err
		}
		if in.SettingsKey != "" {
			return a.chosenSeat(r, in)
		}
		mayStart, done := a.limits.start(a.caller(r))
		defer func() { done(match) }()
		limited := in
		limited.Existing = !mayStart
		match, rec, err = a.runningSeat(r.Context(), limited)
		if !mayStart && errors.Is(err, vocab.ErrFull) {
			err = a.limits.tooManyMatches()
		}
		return match, rec, err
	}
}

// chosenSeat is runningSeat for a player who has chosen settings. A new match has the limits of a room.
// Whoever has reached those could still try which settings have a match, so that counts as guessing a code.
func (a *API) chosenSeat(r *http.Request, in controller.SeatRequest) (match string, rec directory.Record, err error) {
	refund, err := a.limits.guess(a.caller(r), "")
	if err != nil {
		return "", rec, err
	}
	defer func() {
		if p, _ := errors.AsType[*httpapi.Problem](err); p == nil || p.Status != http.StatusTooManyRequests {
			refund()
		}
	}()
	existing := in
	existing.Existing = true
	match, rec, err = a.runningSeat(r.Context(), existing)
	if !errors.Is(err, vocab.ErrFull) && !errors.Is(err, peers.ErrRefused) {
		return match, rec, err
	}
	done, err := a.limits.createRoom(a.caller(r), a.freeRooms())
	if err != nil {
		return "", rec, err
	}
	defer func() { done(match) }()
	if match, rec, err = a.runningSeat(r.Context(), in); outcomeOf(err).Refused() {
		a.limits.refund(a.caller(r), false)
	}
	return match, rec, err
}

// runningSeat finds a seat in a match that runs. One that has just ended the lobby forgets in a moment.
func (a *API) runningSeat(ctx context.Context, in controller.SeatRequest) (
	match string, rec directory.Record, err error) {
	for end := time.Now().Add(seatTime); ; {
		if match, err = a.findSeat(ctx, in); err != nil {
			return match, rec, err
		}
		if rec, err = a.router.Running(ctx, match); !errors.Is(err, vocab.ErrNotFound) || time.Now().After(end) {
			return match, rec, err
		}
		select {
		case <-ctx.Done():
			return match, rec, ctx.Err()
		case <-time.After(seatAgain):
		}
	}
}

// seatAgain is the time between such attempts.
const seatAgain = 100 * time.Millisecond

// seatTime bounds how long a player waits for a seat: a match may have to be made.
const seatTime = 10 * time.Second

// Seat finds a seat for a player, in the fullest open match that has one. The lobby decides for all of them, so that players meet.
func (a *API) Seat(ctx context.Context, def game.Def, player string) (match string, err error) {
	return a.findSeat(ctx, controller.SeatRequest{Game: def.Name, Seats: def.WithDefaults().Seats, Player: player})
}

func (a *API) findSeat(ctx context.Context, in controller.SeatRequest) (match string, err error) {
	ctx, cancel := context.WithTimeout(ctx, seatTime)
	defer cancel()
	return a.cfg.Lobby.Seat(ctx, in)
}
