package playerapi

import (
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/netcode/token"
)

// Visit is a player's request as Config.OnAuth sees it; see cluster.Visit.
type Visit struct {
	Request            *http.Request
	Action             string
	Player             token.Player
	Account            bool
	Game, Match, Queue string
	Skill              float64
	MatchName          string
	Creates            bool
	StableID           string
	Options            string

	inGame    string // the id under which the player takes a seat
	typedName string // that the request has, if it may rename a player who has a seat
	options   string // see takeOptions
	nameStays bool   // a backend has chosen the name
}

// applicant is an authorized player as a match is told of them.
type applicant struct {
	id         string        // under which they take a seat
	door       *host.Visitor // nil if the game has neither a door nor options
	hasOptions bool
	spectator  bool
	renames    bool   // they may change the name under which they take a seat
	newName    string // for a seat that they have already; "" keeps the name
	attempt

	// newNameIn returns newName as Config.OnAuth decides it for a match that the request has not named.
	newNameIn func(match string, there gotAdmit) (string, error)
}

// Refusal is an error of Config.OnAuth or of a sign-in provider whose text the player is shown.
type Refusal string

func (r Refusal) Error() string { return string(r) }

// reservation finds or creates the match for a seat.
type reservation func(applicant) (match string, rec directory.Record, err error)

// seat hands out every place that a player gets without the game's backend. reserve, if any, runs only for an
// authorized player. Without it the match is v.Match.
func (a *API) seat(r *http.Request, g token.Guest, v Visit, reserve reservation) (Place, error) {
	return a.seating(r, g, v)(reserve)
}

// seating is seat for a request that may try several times, or never. Its player is authorized at the first attempt.
func (a *API) seating(r *http.Request, g token.Guest, v Visit) func(reservation) (Place, error) {
	authorize := sync.OnceValue(func() error {
		if _, err := a.playURL(r); err != nil {
			return httpapi.Invalid("%v", err)
		}
		return a.authorize(r, g, &v)
	})
	return func(reserve reservation) (Place, error) {
		if err := authorize(); err != nil {
			return Place{}, err
		}
		settle, err := a.chargeGuess(r, &v)
		if err != nil {
			return Place{}, err
		}
		place, err := a.seatAuthorized(r, g, v, reserve)
		settle(err)
		return place, err
	}
}

func (a *API) seatAuthorized(r *http.Request, g token.Guest, v Visit, reserve reservation) (_ Place, err error) {
	p, who := v.Player, a.applicant(&v)
	p.ID, p.Match = who.id, v.Match
	p.Renames = who.renames
	who.newNameIn = func(match string, there gotAdmit) (string, error) {
		again := Visit{Action: v.Action, Game: there.Game, Match: match, MatchName: there.Name, typedName: v.typedName}
		again.Player.Team, again.Player.Bot = there.Team, p.Bot
		again.options = v.options
		if err := a.authorize(r, g, &again); err != nil {
			return "", err
		}
		p.Name = again.Player.Name // the token is for that match too
		return a.applicant(&again).newName, nil
	}
	var rec directory.Record
	if reserve != nil {
		p.Match, rec, err = reserve(who)
	} else if err = a.askDoor(r.Context(), p.Match, who); err == nil {
		rec, err = a.router.Running(r.Context(), p.Match)
	}
	if errors.Is(err, peers.ErrRefused) {
		err = peers.Because(httpapi.NewProblem(http.StatusForbidden, "refused", err.Error()), err)
	}
	if err != nil {
		return Place{}, err
	}
	owner, _ := a.router.PlayedOn(rec)
	place := Place{Match: p.Match, Game: v.Game, Player: v.Player.ID, StableID: v.StableID, Code: rooms.Code(p.Match)}
	place.URL, _ = a.playersURL(owner, r) // the request's host has been checked
	place.Spectator, place.Region = p.Spectator, a.regionOf(owner)
	place.Renames = p.Renames
	p.Expiry = time.Now().Add(TokenLife)
	if place.Token, err = a.keys.SignPlayer(p); err == nil {
		place.Guest, err = a.signGuest(g)
	}
	return place, err
}

// applicant must follow authorize.
func (a *API) applicant(v *Visit) applicant {
	def, _ := a.host.Games().Find(v.Game) // the match itself sees to a game that this node lacks
	p, who := &v.Player, applicant{id: v.inGame, spectator: v.Player.Spectator, hasOptions: v.hasOptions()}
	who.renames = def.Renames && !v.nameStays && !p.Spectator
	if who.renames && token.CleanName(v.typedName) != "" {
		who.newName = p.Name // as OnAuth has left it
	}
	if def.Door != nil || v.options != "" {
		who.door = &host.Visitor{Name: p.Name, Team: p.Team, Bot: p.Bot, Spectator: p.Spectator, Claims: p.Claims}
		who.door.Options = v.options
	}
	return who
}

// setIDs fills in the ids of a visit.
func (a *API) setIDs(r *http.Request, g token.Guest, v *Visit) error {
	if _, known := bearerToken(r); !known { // a new guest
		v.Player.ID, v.StableID = g.ID, g.ID
		v.inGame = g.ID
		return nil
	}
	who, err := a.cfg.Players.Identify(r.Context(), v.Game, g.ID)
	v.Player.ID, v.StableID = who.ID, who.Stable
	v.inGame = who.InGame
	return err
}

// authorize completes a visit, and applies bans and Config.OnAuth to it. That of a sign-in already has the id.
func (a *API) authorize(r *http.Request, g token.Guest, v *Visit) (err error) {
	v.Request, v.Account = r, a.isAccount(g.ID)
	v.Player.Name = g.Name
	if a.isFarBack(r, g.ID) { // so identify has not loaded them
		a.cfg.Players.Recall(r.Context(), g.ID, g.KnownAs)
	}
	if err := a.checkBan(g.ID); err != nil {
		return err
	}
	if v.Match == "" { // a match that exists may run another version than this node
		if err := checkClient(r, a.minClient(v.Game)); err != nil {
			return err
		}
	}
	if err := a.checkInstance(r, g.ID, v); err != nil {
		return err
	}
	if v.Action != "ticket" { // which may be from before the sign-in
		a.cfg.Players.Release(r.Context(), g.ID)
	}
	if v.Action != "signin" && v.Action != "ticket" {
		if err := a.cfg.Progress.Deleting(r.Context(), g.ID); err != nil {
			return lockout.Mark(lockout.Deleting, httpapi.NewProblem(http.StatusServiceUnavailable, "unreachable",
				err.Error()).RetryAfter(10*time.Second))
		}
	}
	if v.Action != "signin" {
		if err := a.setIDs(r, g, v); err != nil {
			return err
		}
	}
	if a.cfg.OnAuth == nil {
		return nil
	}
	asked := *v
	asked.Options = a.completeOptions(v)
	err = a.cfg.OnAuth(r.Context(), &asked)
	if refusal, ok := errors.AsType[Refusal](err); ok {
		return httpapi.NewProblem(http.StatusForbidden, "refused", string(refusal))
	}
	if err != nil {
		a.log.Error("OnAuth failed", "player", g.ID, "err", err)
		return httpapi.NewProblem(http.StatusServiceUnavailable, "unreachable",
			"the player cannot be checked right now").
			RetryAfter(time.Second)
	}
	if asked.Player.ID != v.Player.ID {
		return errors.New("OnAuth must not change the player's id")
	}
	if err := host.CheckClaims(g.ID, admin.AnyJSON(asked.Player.Claims)); err != nil {
		return fmt.Errorf("OnAuth: %v", err) // not the player's mistake
	}
	asked.Player.Watch = v.Player.Watch
	v.Player, v.Skill = asked.Player, asked.Skill
	v.Player.Spectator = v.Player.Spectator || v.Action == actionWatch // nobody has checked that they may play
	v.Player.Name = a.guestName(v.Player.Name)
	return nil
}

func (a *API) checkBan(player string) error {
	if err := a.cfg.Progress.Banned(player); err != nil {
		return httpapi.NewProblem(http.StatusForbidden, "banned", err.Error())
	}
	return nil
}
