package playerapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

type queueRequest struct {
	location
	Queue string `json:"queue" need:"yes"`
	Name  string `json:"name,omitempty" doc:"display name; default: the one in the bearer token"`
	Party string `json:"party,omitempty" doc:"code of a room whose connected players all queue together"`

	Roles     []string            `json:"roles,omitempty" doc:"in order of preference; default: any"`
	Choices   map[string][]string `json:"choices,omitempty" doc:"acceptable values by choice; default: any"`
	CanAccept bool                `json:"can_accept,omitempty" doc:"the client answers ready checks"`
}

// entrant is an authorized player who wants a ticket.
type entrant struct {
	Member  lobby.Member   `json:"member"`
	Skill   float64        `json:"skill"`
	Latency map[string]int `json:"latency,omitempty"`

	Roles   []string            `json:"roles,omitempty"`
	Choices map[string][]string `json:"choices,omitempty"`
}

// repeats reports whether a player asks for the same as they did for a ticket.
func (e *entrant) repeats(was lobby.Member) bool {
	return e.Member.Wishes == was.Wishes && e.Member.CanAccept == was.CanAccept
}

func (a *API) enqueue(r *http.Request, in queueRequest) (ticket, error) {
	e, err := a.entrant(r, in)
	if err != nil {
		return ticket{}, err
	}
	if id := a.awaited(r.Context(), in.Queue, e.Member.ID); id != "" {
		return waiting(id), nil
	}
	mayStart, done := a.limits.start(a.caller(r))
	if done(""); !mayStart { // its match counts once it is assigned
		return ticket{}, a.limits.tooManyMatches()
	}
	var out ticket
	if in.Party != "" {
		out, err = a.gather(r, in.Party, askParty{Queue: in.Queue, Entrant: e})
	} else {
		out = waiting("")
		out.ID, err = a.addTicket(r.Context(), in.Queue, "", []entrant{e})
	}
	if err == nil && out.ID != "" {
		a.excuseScript(r, out.ID)
	}
	return out, err
}

// excuseScript lets a ticket be matched before it is polled, if it may come from a script that drives several players
// in turn. Other tickets must wait for a poll, or a page that creates them in a loop would take all opponents.
func (a *API) excuseScript(r *http.Request, id string) {
	c := a.caller(r)
	script := c.addr.IsLoopback() && r.Header.Get("Origin") == "" // a local proxy passes on pages' requests too
	if !script && !a.cfg.UnpolledTickets {
		return
	}
	if t, err := a.cfg.Lobby.Ticket(r.Context(), id, 0); err == nil {
		a.polls.excuse(id, t.Players(), c.addr, a.limits.since(c))
	}
}

// awaited returns the ticket of a match that waits for a player, who may have reloaded the page as it was assigned.
// Only the ticket's own match counts: a leader may have reserved a seat in another, and died before assigning it.
func (a *API) awaited(ctx context.Context, queue, player string) string {
	ids := a.cfg.Players.IDs(player)
	for _, id := range a.cfg.Lobby.Awaited(ctx, queue, "", ids) {
		t, err := a.ownTicket(ctx, id, player)
		if err == nil && t.State == matchmaker.Assigned &&
			slices.Contains(a.cfg.Lobby.Awaited(ctx, queue, t.Match, ids), id) {
			return id
		}
	}
	return ""
}

func (a *API) entrant(r *http.Request, in queueRequest) (e entrant, err error) {
	g, err := a.known(r, in.Name)
	if err != nil {
		return e, err
	}
	switch q, open := a.cfg.Settings().Queues[in.Queue]; {
	case !open:
		detail := fmt.Sprintf("no queue %.64q is open to players", in.Queue)
		return e, hinted{httpapi.NewProblem(http.StatusNotFound, "no-such-queue", detail),
			"the file of --players opens a queue"}
	case q.Accounts && !a.isAccount(g.ID):
		return e, httpapi.NewProblem(http.StatusForbidden, "account-required", "sign in to play in this queue")
	}
	rules := a.cfg.Queue(in.Queue)
	def, err := a.host.Games().Find(rules.Game)
	if err != nil {
		return e, err
	}
	if e.Latency, err = a.ticketLatencies(in.location, rules); err != nil {
		return e, err
	}
	v := Visit{Action: "queue", Game: def.Name, Queue: in.Queue}
	if a.cfg.Progress != nil {
		v.Skill = a.cfg.Progress.Skill(r.Context(), in.Queue, g.ID)
	}
	err = a.authorize(r, g, &v)
	e.Skill, e.Roles, e.Choices = v.Skill, in.Roles, in.Choices
	e.Member = lobby.Member{
		ID: a.applicant(&v).id, Name: v.Player.Name, Claims: v.Player.Claims,
		CanAccept: in.CanAccept, Wishes: lobby.Wishes(in.Roles, in.Choices),
	}
	return e, err
}

// addTicket returns the ticket of a party. One with exactly these players and wishes in the queue is kept, as after a
// page reload; their other tickets in open queues are cancelled. room is where they have gathered, or "".
func (a *API) addTicket(ctx context.Context, queue, room string, party []entrant) (string, error) {
	add := controller.Add{
		Queue: queue, Ticket: lobby.TicketID(queue, "", peers.NewID("")), DefaultGame: a.host.Games()[0].Name,
		Polled: true, PartyRoom: room, MinClients: a.host.Games().MinClients(),
	}
	for _, e := range party {
		add.Members = append(add.Members, e.Member)
		add.Aliases = append(add.Aliases, a.cfg.Players.IDs(e.Member.ID)[1:]...)
		add.Request.Players = append(add.Request.Players,
			matchmaker.Player{ID: e.Member.ID, Skill: e.Skill, Latency: e.Latency, Roles: e.Roles, Choices: e.Choices})
	}
	for range len(party) + len(add.Aliases) + 1 {
		busy, err := a.cfg.Lobby.Add(ctx, add)
		if busy == nil {
			return add.Ticket, err
		}
		old, err := a.ownTicket(ctx, busy.Ticket, busy.Player)
		if err != nil {
			break
		}
		differs := func(e entrant) bool {
			i := a.member(old, e.Member.ID)
			return i < 0 || !e.repeats(old.Members[i])
		}
		if old.Queue == queue && len(old.Members) == len(party) && !slices.ContainsFunc(party, differs) {
			return old.ID, nil
		}
		if a.cfg.Lobby.Quit(ctx, old.ID, busy.Player) != nil {
			break
		}
	}
	return "", httpapi.NewProblem(http.StatusConflict, "player-busy", "a player is already being matched elsewhere").
		RetryAfter(time.Second)
}

// member returns the position of a player in a ticket, or -1.
func (a *API) member(t controller.Ticket, player string) int {
	for _, id := range a.cfg.Players.SeatIDs(player) {
		if i := slices.Index(t.Players(), id); i >= 0 {
			return i
		}
	}
	return -1
}

// ownTicket returns a ticket of an open queue to one of its players. For everybody else it does not exist.
func (a *API) ownTicket(ctx context.Context, id, player string) (controller.Ticket, error) {
	t, err := a.cfg.Lobby.Ticket(ctx, id, 0)
	return t, cmp.Or(err, a.checkOwner(t, player))
}

func (a *API) checkOwner(t controller.Ticket, player string) error {
	if _, open := a.cfg.Settings().Queues[t.Queue]; !open || a.member(t, player) < 0 {
		return vocab.ErrTicket
	}
	return nil
}

// poll waits for news of a ticket, and keeps the player present meanwhile. If it has no match yet, it says why.
func (a *API) poll(r *http.Request, q pollRequest, player string) (controller.Ticket, error) {
	ctx, id := r.Context(), q.ticket
	t, err := a.cfg.Lobby.Recall(ctx, id, q.wait)
	if err = cmp.Or(err, a.checkOwner(t, player)); err != nil || t.Ended != 0 {
		return t, err
	}
	if t.State == matchmaker.Waiting && !q.accept { // a deploy may have raised the minimum meanwhile
		// If the ticket cannot be removed, it ends because nobody polls it. A match checks the client itself.
		err := checkClient(r, a.minClient(t.Game))
		if err != nil && !errors.Is(a.cfg.Lobby.Remove(ctx, t.ID), vocab.ErrAssigned) {
			return t, err
		}
	}
	member, c := t.Members[max(0, a.member(t, player))], a.caller(r)
	end := a.polls.begin(id, member.ID, c.addr, a.limits.since(c))
	if end == nil {
		return t, vocab.ErrFull
	}
	defer func() { end(ctx.Err() != nil, restOf(r, t)) }()
	if q.accept {
		err = a.cfg.Lobby.Answer(ctx, controller.Answer{Ticket: id, Players: []string{member.ID}, Accept: true})
	}
	if err == nil {
		t, err = a.cfg.Lobby.Poll(ctx, id, q.wait, q.seen, member.ID)
	}
	return t, cmp.Or(err, a.checkOwner(t, player)) // a backend may have used its key again
}

// restOf returns how long a client may pause after a poll. Only those that take pending responses know of that.
func restOf(r *http.Request, t controller.Ticket) time.Duration {
	if t.State != matchmaker.Waiting || t.Why.Reason != lobby.CauseCapacity || t.Spot == nil || !takesPending(r) {
		return 0
	}
	return t.Spot.Rest
}

type pollRequest struct {
	ticket, seen string
	wait         time.Duration
	accept       bool
}

type ticketQuery struct {
	Ticket string `path:"ticket"`
	Wait   string `query:"wait" doc:"how long to wait for a match, such as 5s; at most 10s"`
	Seen   string `query:"seen" doc:"id of the ready check in the previous response"`
	Line   string `query:"line" doc:"the stored token of a place in line, which the ticket takes if that is earlier"`

	ClientVersion int `query:"client_version" min:"0" max:"4294967295" doc:"game version of the client"`
}

func (a *API) ticket(r *http.Request, in ticketQuery) (ticket, error) {
	wait, err := parseWait(in.Wait)
	if err != nil {
		return ticket{}, err
	}
	return a.status(r, pollRequest{ticket: in.Ticket, seen: in.Seen, wait: wait})
}

func (a *API) acceptTicket(r *http.Request, in ticketPath) (ticket, error) {
	return a.status(r, pollRequest{ticket: in.Ticket, accept: true})
}

// status polls a ticket, and returns it as the caller sees it.
func (a *API) status(r *http.Request, q pollRequest) (ticket, error) {
	g, err := a.known(r, "")
	if err != nil {
		return ticket{}, err
	}
	t, err := a.poll(r, q, g.ID)
	if banned := a.checkBan(g.ID); banned != nil {
		return ticket{}, banned
	}
	if errors.Is(err, vocab.ErrTicket) {
		err = httpapi.NewProblem(http.StatusNotFound, "no-such-ticket", "the ticket was cancelled, or does not exist")
	}
	if err != nil {
		return ticket{}, err
	}
	out := waiting(t.ID)
	out.Waited, out.Rest = seconds(t.Waited), seconds(restOf(r, t))
	m := t.Members[max(0, a.member(t, g.ID))]
	out.LineToken = a.ticketPosition(r, t, g.ID, m.ID)
	switch t.State {
	case matchmaker.Assigned:
		v := Visit{Action: "ticket", Game: t.Game, Match: t.Match, Queue: t.Queue}
		g.Name = a.guestName(m.Name)
		v.nameStays = !t.Polled // only players' own tickets have that
		v.Player.Team, v.Player.Claims = uint32(m.Team), m.Claims
		a.limits.charge(a.caller(r), t.Match)
		place, err := a.seat(r, g, v, nil)
		out.State, out.Text, out.Place = "assigned", "match found", &place
		out.Reason, out.Role, out.Choices = "", m.Role, t.Choices
		return out, err
	case matchmaker.Expired:
		out.State = "expired"
		out.because(t.Cause())
	case matchmaker.Proposed:
		out.because(lobby.CauseStarting)
		if t.Check != nil {
			out.ask(t.Check, m.ID)
		}
	default:
		out.explain(t.Why, t.Spot)
	}
	return out, nil
}

type ticketPath struct {
	Ticket string `path:"ticket"`
}

func (a *API) cancelTicket(r *http.Request, in ticketPath) (none, error) {
	g, err := a.known(r, "")
	if err != nil {
		return none{}, err
	}
	t, err := a.ownTicket(r.Context(), in.Ticket, g.ID)
	if err != nil {
		return none{}, err
	}
	return none{}, a.cfg.Lobby.Quit(r.Context(), t.ID, t.Members[max(0, a.member(t, g.ID))].ID)
}
