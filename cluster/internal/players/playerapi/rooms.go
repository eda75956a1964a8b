package playerapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// codeDelay is how long a record that has been sent may take to reach this node, even if only gossip carries it.
const codeDelay = 300 * time.Millisecond

// MaxRoomSettings bounds the JSON that a player may send as a room's settings, in bytes. Def.Room may double it.
const MaxRoomSettings = journal.MaxSettings / 2

var errRoomSettings = httpapi.TooLarge("the room's settings are", MaxRoomSettings)

var errNoRooms = httpapi.NewProblem(http.StatusForbidden, "forbidden", "players cannot create rooms here")

type roomRequest struct {
	location
	brought
	Game     string          `json:"game,omitempty" doc:"default: the node's first game"`
	Name     string          `json:"name,omitempty" doc:"display name; default: the one in the bearer token"`
	Public   bool            `json:"public,omitempty" doc:"show the room in the list"`
	Seats    int             `json:"seats,omitempty" doc:"default and maximum: the game's seats"`
	Settings json.RawMessage `json:"settings,omitempty" doc:"any JSON that the game's Def.Room accepts, up to 32 KiB"`
}

func (a *API) createRoom(r *http.Request, in roomRequest) (Place, error) {
	if len(in.Settings) > MaxRoomSettings { // before they wait in line
		return Place{}, errRoomSettings
	}
	g, err := a.identify(r, in.Name)
	if err != nil {
		return Place{}, err
	}
	def, err := a.host.Games().Find(in.Game)
	if err != nil {
		return Place{}, err
	}
	if a.cfg.MaxRooms == 0 || def.Unattended { // such a match would never end
		return Place{}, errNoRooms
	}
	if def.Worlds {
		return Place{}, errUnnamed(def.Name)
	}
	regions, err := a.regionsFor(in.location)
	if err != nil {
		return Place{}, err
	}
	v := Visit{Action: "room", Game: def.Name}
	if err := a.takeOptions(&v, in.brought); err != nil {
		return Place{}, err
	}
	seat, need := a.seating(r, g, v), lobby.NewNeed("room", def.Name, regions)
	return a.inLine(r, g, need, func(access lobby.Access, _ bool) (Place, error) {
		return seat(func(who applicant) (id string, rec directory.Record, err error) {
			spec, err := roomSpec(def, in)
			if err != nil {
				return "", rec, err
			}
			if len(access.Create) == 0 {
				return "", rec, controller.Behind(need.Regions[0])
			}
			done, err := a.limits.createRoom(a.caller(r), a.freeRooms())
			if err != nil {
				return "", rec, err
			}
			defer func() { done(id) }()
			if _, known := bearerToken(r); known { // first, so that nobody waits for their own last room
				a.host.ReleaseRooms(r.Context(), who.id)
			}
			id = a.router.NewRoomID(r.Context())
			if err = a.cfg.Create(r.Context(), id, spec, regionsOf(access)); outcomeOf(err).Refused() {
				a.limits.refund(a.caller(r), false)
				return "", rec, err
			}
			if err == nil {
				rec, err = a.reserveSeat(r.Context(), id, who)
			}
			return id, rec, err
		})
	})
}

// freeRooms returns how many more rooms fit. Sleeping rooms do not count.
func (a *API) freeRooms() int {
	if !a.peers.Alone() {
		return a.cfg.MaxRooms*(1+len(a.peers.Others())) - a.router.Directory().Rooms()
	}
	free := a.cfg.MaxRooms
	for _, m := range a.host.All() {
		if m.Labels[host.RoomLabel] != "" && rooms.Code(m.ID()) != "" {
			free--
		}
	}
	return free
}

func roomSpec(def game.Def, in roomRequest) (spec vocab.MatchSpec, err error) {
	if most := def.WithDefaults().Seats; in.Seats < 0 || in.Seats > most {
		return spec, httpapi.Invalid("seats must be 1 to %d", most)
	}
	spec = vocab.MatchSpec{Game: def.Name, Seats: in.Seats, Labels: map[string]string{host.RoomLabel: "private"}}
	if in.Public {
		spec.Labels[host.RoomLabel] = "public"
	}
	spec.Settings, err = askRoom(def.Name, func() ([]byte, error) { return loop.RoomSettings(&def, in.Settings) })
	return spec, err
}

// askRoom returns the settings of a function that calls a game's Def.Room, or the problem.
func askRoom(game string, ask func() ([]byte, error)) (settings []byte, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("game %s: Def.Room panicked: %v", game, p)
		}
	}()
	settings, err = ask()
	switch {
	case err != nil:
		return nil, httpapi.Invalid("%v", err)
	case len(settings) > journal.MaxSettings:
		return nil, httpapi.TooLarge("the settings that the game makes of this request are", journal.MaxSettings)
	}
	return settings, nil
}

// findRoom returns the match that has a code.
func (a *API) findRoom(r *http.Request, text string) (string, error) {
	code := rooms.Parse(text)
	if code == "" {
		const detail = "no such room: a code has six letters and digits, and no vowels, 0 or 1"
		return "", httpapi.NewProblem(http.StatusNotFound, "not-found", detail)
	}
	refund, err := a.limits.guess(a.caller(r), code)
	if err != nil {
		return "", err
	}
	deadline := time.Now().Add(a.router.BatchDelay() + a.peers.Limit(codeDelay))
	id := a.router.Room(r.Context(), rooms.Prefix(code))
	for id == "" && !a.peers.Alone() && time.Now().Before(deadline) {
		time.Sleep(10 * time.Millisecond)
		id = a.router.Directory().Room(rooms.Prefix(code))
	}
	if id != "" {
		refund()
		return id, nil
	}
	rec, err := a.router.Named(r.Context(), rooms.Prefix(code), false)
	if err == nil {
		refund()
		return rec.Match, nil
	}
	if errors.Is(err, vocab.ErrNotFound) { // Find knows whether this node is cut off or has just started
		_, err = a.router.Find(r.Context(), rooms.Prefix(code))
	}
	if errors.Is(err, vocab.ErrUnreachable) {
		return "", peers.Unavailable("rooms cannot be looked up right now")
	}
	return "", httpapi.NewProblem(http.StatusNotFound, "not-found", "no room has this code")
}
