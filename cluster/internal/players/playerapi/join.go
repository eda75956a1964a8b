package playerapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/players/worlds"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
)

// joinRequest is the body of POST /v1/join and /v1/watch.
type joinRequest struct {
	brought
	Match string `json:"match_id,omitempty"`
	Code  string `json:"code,omitempty" doc:"room code as typed or pasted; replaces match_id"`
	Name  string `json:"name,omitempty" doc:"display name; default: the one in the bearer token"`
}

// errNoCode is what a player reads who has left the field for the code empty.
var errNoCode = httpapi.Invalid("enter the code of a room, or the id of a match")

// joinQuery is a waitable with one more parameter.
type joinQuery struct {
	Line string `query:"line" doc:"new, to wait in line if the node or the world is full; then line.token"`
	Wait string `query:"wait" doc:"with line: how long to wait for room, such as 3s; at most 10s"`

	Ended string      `query:"ended" doc:"true: also for a seat in a match that is over, to be sent its result"`
	Body  joinRequest `body:"optional"`

	ClientVersion int `query:"client_version" min:"0" max:"4294967295" doc:"game version of the client"`
}

// joinMatch answers POST /v1/join: a place in a match that the player knows by its code or its id.
func (a *API) joinMatch(r *http.Request, in joinQuery) (Place, error) {
	if in.Body.Match == "" && in.Body.Code == "" {
		return Place{}, errNoCode
	}
	g, err := a.identify(r, in.Body.Name)
	if err != nil {
		return Place{}, err
	}
	j := &joining{API: a, r: r, guest: g, in: in, match: in.Body.Match}
	if j.match == "" {
		j.match, err = a.findRoom(r, in.Body.Code)
	}
	if isOver(err) {
		return j.ended(err)
	}
	if err != nil {
		return Place{}, err
	}
	need := a.needIn(j.match)
	if mayWait(r) && !need.Fills && !j.worldSleeps() { // nobody waits for a turn to hear that their match is gone
		if place, err := j.try(lobby.Access{}, false); !outcomeOf(err).Refused() {
			return place, err
		}
		need = a.needIn(j.match)
	}
	return a.inLine(r, g, need, j.try)
}

// joining is a request to join, which may be tried several times.
type joining struct {
	*API
	r     *http.Request
	guest token.Guest
	in    joinQuery
	match string

	seat   func(reservation) (Place, error) // see seating
	seatIn string                           // the match for which that has authorized the player
}

func (j *joining) worldSleeps() bool {
	return worlds.Is(j.match) && j.router.Sleeps(j.r.Context(), j.match)
}

// mayReturn reports whether the player may have a seat in the match, which sleeps. Only worlds do so without any.
func (j *joining) mayReturn() bool {
	return !worlds.Is(j.match) || j.heldIn(j.r, j.guest.ID, lineKey(j.match))
}

// try is an attempt for inLine.
func (j *joining) try(access lobby.Access, called bool) (Place, error) {
	waits := mayWait(j.r)
	if waits && len(access.Create) == 0 && j.worldSleeps() && !j.mayReturn() {
		return Place{}, controller.Behind(j.needIn(j.match).Regions[0])
	}
	place, err := j.join(attempt{host.Standing{Waits: waits, Called: called}, access.None()})
	switch {
	case waits && errors.Is(err, peers.ErrNoRoom) && j.mayReturn():
		// The line would put them last, whereas the node keeps its next free room for a repeat.
		err = peers.Unavailable("%s", err.Error())
	case waits && worlds.Is(j.match) && (called || j.in.Wait != ""):
		err = throughOutage(err)
	}
	return place, forOneMatch(err)
}

func (j *joining) join(at attempt) (Place, error) {
	r := j.r
	player, match := j.guest.ID, j.match
	got, err := j.admits(r, match, player)
	where := j.whereabouts(r, endingsAfter(err, player, j.in.Body))
	if onward, ok := j.onward(r.Context(), where, from(match)); ok {
		match = onward.Match
		got, err = j.admits(r, match, player)
	}
	if isOver(err) {
		return j.joinEnded(r, j.guest, j.in, where().Endings, err)
	}
	if err != nil {
		return Place{}, err
	}
	// A caller who cannot wait is refused only if the node is really full, unless the game has asked for a line.
	at.behind = at.behind && (at.Waits || got.WorldLine)
	if j.seatIn != match {
		v := Visit{Action: "join", Game: got.Game, Match: match, MatchName: got.Name, typedName: j.in.Body.Name}
		v.Player.Team = got.Team
		if match == j.match { // those for the match that has sent the player on are not for this one
			if err := j.takeOptions(&v, j.in.Body.brought); err != nil {
				return Place{}, err
			}
		}
		j.seat, j.seatIn = j.seating(r, j.guest, v), match
	}
	place, err := j.seat(func(who applicant) (string, directory.Record, error) {
		who.attempt = at
		rec, err := j.reserveSeat(r.Context(), match, who)
		return match, rec, err
	})
	if isOver(err) { // it has ended just now
		return j.ended(err)
	}
	return place, err
}

// ended is joinEnded for the error of a match that is over.
func (j *joining) ended(err error) (Place, error) {
	where := j.whereabouts(j.r, endingsAfter(err, j.guest.ID, j.in.Body))
	return j.joinEnded(j.r, j.guest, j.in, where().Endings, err)
}

// isOver reports whether a join has failed because its match has ended, or may have.
func isOver(err error) bool {
	p, _ := errors.AsType[*httpapi.Problem](err)
	return errors.Is(err, vocab.ErrNotFound) || errors.Is(err, vocab.ErrOver) || p != nil && p.Kind == "not-found"
}

// endingsAfter returns the question that follows an attempt to join. It asks for the result if the match is over.
func endingsAfter(err error, player string, asked joinRequest) host.PlayerQuery {
	q := host.EndingsQuery{Match: asked.Match, Offer: true}
	if q.Match == "" {
		q.Code = rooms.Parse(asked.Code)
	}
	if !isOver(err) || q.Match == "" && q.Code == "" {
		return host.PlayerQuery{Player: player}
	}
	return host.PlayerQuery{Player: player, Endings: &q}
}

// admits asks the owner of a match whether a player may join it.
func (a *API) admits(r *http.Request, match, player string) (gotAdmit, error) {
	if err := a.cfg.Worlds.MayWake(r.Context(), match); err != nil {
		return gotAdmit{}, peers.Because(err, errShare)
	}
	in := askAdmit{Match: match, Player: player}
	got, err := routing.CallOwner(r.Context(), a.router, match, admitMethod, in)
	if err == nil {
		err = checkClient(r, got.MinClient)
	}
	return got, err
}

// reserveSeat keeps a seat for a player until they connect, and returns where the match is.
func (a *API) reserveSeat(ctx context.Context, match string, who applicant) (directory.Record, error) {
	in := askAdmit{Match: match, Player: who.id, Reserve: true, Visitor: who.door, Spectator: who.spectator}
	in.Behind, in.Standing = who.behind, who.Standing
	in.Rename = who.newName
	if _, err := routing.CallOwner(ctx, a.router, match, admitMethod, in); err != nil {
		return directory.Record{}, err
	}
	return a.router.Running(ctx, match)
}

// rename passes on the new name of a player who returns to a seat without reserveSeat. It fails only if the player is
// not authorized for that match, or if a repeat may do better. Whatever else is wrong, they learn when they connect.
func (a *API) rename(ctx context.Context, match string, who applicant) error {
	if who.newName == "" {
		return nil
	}
	in := askAdmit{Match: match, Player: who.id}
	there, err := routing.CallOwner(ctx, a.router, match, admitMethod, in)
	if err == nil {
		if in.Rename, err = who.newNameIn(match, there); err != nil {
			return err
		}
		_, err = routing.CallOwner(ctx, a.router, match, admitMethod, in)
	}
	if errors.Is(err, vocab.ErrUnreachable) || errors.Is(err, vocab.ErrBusy) {
		return err
	}
	return nil
}

// askDoor returns the refusal of a match's door, if any. Whatever else is wrong, the player learns when they connect.
func (a *API) askDoor(ctx context.Context, match string, who applicant) error {
	if who.door == nil {
		return nil
	}
	in := askAdmit{Match: match, Player: who.id, Visitor: who.door}
	if _, err := routing.CallOwner(ctx, a.router, match, admitMethod, in); errors.Is(err, peers.ErrRefused) {
		return err
	}
	return nil
}

type gotAdmit struct {
	Game string `json:"game,omitempty"`
	Team uint32 `json:"team,omitempty"` // to which a queue has assigned the player, as in token.Player

	MinClient uint32 `json:"min_client,omitempty"`
	Name      string `json:"name,omitempty"`
	WorldLine bool   `json:"world_line,omitempty"`

	// These answer askAdmit.Watch.
	Watchable  bool `json:"watchable,omitempty"`
	Seated     bool `json:"seated,omitempty"`
	KeepsWatch bool `json:"keeps_watch,omitempty"`
}

// askAdmit asks the owner of a match whether a player may join it.
type askAdmit struct {
	Match  string `json:"match"`
	Player string `json:"player"`
	// Reserve also keeps the seat for the player.
	Reserve bool `json:"reserve,omitempty"`
	// Visitor also asks the game's door.
	Visitor *host.Visitor `json:"visitor,omitempty"`
	// Spectator says that Config.OnAuth has made the player one.
	Spectator bool `json:"spectator,omitempty"`
	// Watch asks for a spectator.
	Watch bool `json:"watch,omitempty"`
	// Behind says that others wait in line, so the player gets only a seat that is kept for them.
	Behind bool `json:"behind,omitempty"`
	// Standing matters with Reserve.
	Standing host.Standing `json:"standing,omitzero"`
	// Rename is the new name of a player who has a seat, and whom Config.OnAuth has accepted.
	Rename string `json:"rename,omitempty"`
}

// handleAdmit says whether a player may join a match of this node: one who has a seat there always, others
// if it is a room, has a name, is open to quickplay or waits for them, and has a free seat.
func (a *API) handleAdmit(ctx context.Context, _ string, in askAdmit) (gotAdmit, error) {
	m, err := a.host.Find(in.Match)
	if err != nil {
		return gotAdmit{}, err
	}
	if in.Watch {
		return admitSpectator(ctx, m, in)
	}
	i, id := m.Info(), m.SeatID(in.Player)
	var team uint32
	seat, assigned := m.Assigned(in.Player)
	if !assigned {
		seat.Player = in.Player
	} else if strings.Contains(m.Labels[controller.LayoutLabel], ",") {
		team = uint32(seat.Team + 1)
	}
	seat.Until, err = time.Now().Add(lobby.ReserveFor), m.Admits(seat.Player)
	closed := !assigned && !m.Open() && rooms.Code(in.Match) == "" && m.Config().Name == "" && !i.Seated(id)
	watching := i.Outcome == 0 && i.Failure == "" && slices.Contains(i.Present, id) && !i.Seated(id)
	switch {
	case i.Outcome == 0 && slices.ContainsFunc(i.Inbound, func(x loop.Inbound) bool { return x.ID == id }):
		err = nil
	case watching && (!in.Reserve || in.Spectator): // a spectator who returns as one needs no seat
		err = m.AskDoor(ctx, id, in.Visitor)
	case err != nil && !errors.Is(err, vocab.ErrMatchFull):
	case closed && in.Visitor != nil && !in.Reserve: // a ticket whose reservation has expired
		err = m.AskDoor(ctx, id, in.Visitor)
	case closed:
		err = vocab.ErrClosed
	default:
		err = offerLine(m, a.admitPlayer(ctx, m, seat, in, err))
	}
	if err != nil {
		_ = m.NoteTurnedAway(id) // the match is over, or has counted its full inbox
		if errors.Is(err, peers.ErrRefused) && rooms.Code(in.Match) != "" && m.First == 0 && m.Creator() == "" {
			m.StopUnlessAwaited() // the door has refused the room's creator, so nobody has its code
		}
	} else {
		err = m.Rename(ctx, in.Player, in.Rename)
	}
	cfg := m.Config()
	got := gotAdmit{Game: i.Game, Team: team, MinClient: cfg.Game.MinClient, Name: cfg.Name}
	got.WorldLine = cfg.World && cfg.Game.WorldLine
	return got, err
}

// admitPlayer asks the door, the line and the node, in that order. full is nil if the match has a free seat. The
// friends of a new room pass the line, because its creator has waited for their seats too.
func (a *API) admitPlayer(ctx context.Context, m *host.Match, seat host.Reservation, in askAdmit, full error) error {
	var refusal error
	passes := !in.Behind || m.Promised(seat.Player) || m.KeepsSeatForFriend()
	if passes {
		refusal = m.AskDoor(ctx, in.Player, in.Visitor)
	} else {
		passes, refusal = m.AskDoorBehind(ctx, in.Player, in.Visitor)
	}
	switch {
	case refusal != nil || full != nil:
		return cmp.Or(refusal, full)
	case !passes:
		return controller.Behind(a.peers.RegionOf(a.peers.ID()))
	case in.Reserve:
		return m.AdmitOne(ctx, seat, in.Standing)
	}
	return nil
}
