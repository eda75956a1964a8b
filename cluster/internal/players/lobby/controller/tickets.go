package controller

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// Add asks for a ticket.
type Add struct {
	Queue       string             `json:"queue"`
	Ticket      string             `json:"ticket"` // see lobby.TicketID
	Request     matchmaker.Request `json:"request"`
	Members     []lobby.Member     `json:"members"`                // in the order of Request.Players
	DefaultGame string             `json:"default_game,omitempty"` // if neither the request nor the queue names one
	ID          string             `json:"id,omitempty"`           // see lobby.Command.Request

	Polled  bool     `json:"polled,omitempty"`  // see lobby.Ticket
	Aliases []string `json:"aliases,omitempty"` // other ids of the members, which must not wait in a ticket either

	PartyRoom string `json:"party_room,omitempty"` // see lobby.Ticket

	MinClients map[string]uint32 `json:"min_clients,omitempty"` // of the asking node, by game; see lobby.Ticket
}

// retryWindow is how long after its creation a cancelled ticket's request counts as a retry, and not as a new one.
const retryWindow = time.Minute

// Add has a party look for a match. A repeat changes nothing. With vocab.ErrPlayerBusy it says where a player waits
// already. Other errors are vocab.ErrInvalid, ErrKeyReused and ErrFull, and ErrUnreachable as for every request.
func (c *Controller) Add(ctx context.Context, in Add) (busy *matchmaker.BusyError, err error) {
	if busy, err = ask(ctx, c, addMethod, in); busy != nil {
		err = fmt.Errorf("%w: %s in ticket %s of queue %s", vocab.ErrPlayerBusy, busy.Player, busy.Ticket, busy.Queue)
	}
	return busy, err
}

func (t *term) add(ctx context.Context, in Add) (busy *matchmaker.BusyError, _ error) {
	rules, r := t.rules.Load().For(in.Queue), in.Request
	if rules.Game == "" {
		r.Game = cmp.Or(r.Game, in.DefaultGame)
	}
	request, _ := json.Marshal(r) // it was decoded
	members, _ := json.Marshal(in.Members)
	sum := sha256.Sum256(slices.Concat(request, members))
	x := &lobby.Ticket{ID: in.Ticket, Queue: in.Queue, Members: in.Members, Request: request, Sum: sum[:16]}
	x.Polled, x.PartyRoom = in.Polled, in.PartyRoom
	done, err := t.alone(ctx, x.ID)
	if err != nil {
		return nil, err
	}
	defer done()
	if t.retried(x) {
		return nil, t.confirm()
	}
	for _, id := range in.Aliases {
		if other := locked(t.c, func(s *lobby.State) *lobby.Ticket { return s.WaitingIn(id) }); other != nil {
			return &matchmaker.BusyError{Player: id, Ticket: other.ID, Queue: other.Queue}, nil
		}
	}
	have := t.ticket(in.Ticket)
	if have != nil && have.State == matchmaker.Assigned {
		if _, err := t.c.router.Running(ctx, have.Match); errors.Is(err, vocab.ErrNotFound) {
			x.Replaces = have.Match // the match is over, so the key is free
		}
	}
	if err := t.check(x, r, rules); err != nil && (have == nil || x.Replaces != "") {
		return nil, explained{err, vocab.ErrInvalid}
	}
	x.MinClient = in.MinClients[x.Game]
	result, err := t.commit(lobby.Command{Add: x, Request: in.ID})
	if refusal, ok := result.(error); ok && !errors.As(refusal, &busy) {
		err = apiError(refusal)
	}
	if err == nil && slices.ContainsFunc(x.Players(), t.marked) { // so that its first status is right
		if added := t.ticket(x.ID); added != nil {
			t.review([]*lobby.Ticket{added})
		}
	}
	return busy, err
}

// alone waits until no other request creates a ticket, and returns what lets the next one in. Otherwise a retry that
// had found no ticket could be committed after the ticket's creation and cancellation.
func (t *term) alone(ctx context.Context, ticket string) (done func(), err error) {
	own := make(chan struct{})
	for {
		other, busy := t.adding.LoadOrStore(ticket, own)
		if !busy {
			return func() { t.adding.Delete(ticket); close(own) }, nil
		}
		select {
		case <-other.(chan struct{}):
		case <-ctx.Done():
			return nil, notNow("timed out waiting for an earlier request with the same key")
		}
	}
}

// retried reports whether x repeats the request of a ticket that waits, or that was created and cancelled just now.
// Committing it could undo the cancellation.
func (t *term) retried(x *lobby.Ticket) bool {
	have := locked(t.c, func(s *lobby.State) *lobby.Ticket { return s.Ticket(x.ID) })
	return have != nil && bytes.Equal(have.Sum, x.Sum) && (have.State == matchmaker.Waiting ||
		have.State == lobby.Cancelled && t.now().Sub(time.Unix(0, have.Since)) < retryWindow)
}

// check validates a request under its queue's rules, and fills in the match that the ticket waits for.
func (t *term) check(x *lobby.Ticket, r matchmaker.Request, rules matchmaker.QueueRules) (err error) {
	if rules.ReadyCheck > 0 && !x.CanAccept() {
		return errors.New(lobby.CannotAcceptReason)
	}
	if slices.ContainsFunc(r.Players, func(p matchmaker.Player) bool { return len(p.Latency) > 0 }) {
		regions := t.c.regions()
		t.match(func(m *lobby.Matcher) {
			m.SetRegions(regions)
			r.Players, err = m.FitRegions(x.Queue, r.Players, x.Polled)
		})
		if err != nil {
			return err
		}
		x.Request, _ = json.Marshal(r) // it was decoded
	}
	r.ID = x.ID
	trial := matchmaker.New(x.Queue, rules, t.id)
	if err = trial.Add(t.began, r); err != nil {
		return err
	}
	view, _ := trial.Get(x.ID)
	x.Game, x.Layout = view.Game, view.Layout
	return nil
}

// apiError translates a refusal of the state.
func apiError(refusal error) error {
	for from, to := range map[error]error{
		lobby.ErrKeyReused: vocab.ErrKeyReused, matchmaker.ErrFull: vocab.ErrFull, lobby.ErrNoSeat: vocab.ErrFull,
		matchmaker.ErrNotFound: vocab.ErrTicket, matchmaker.ErrAssigned: vocab.ErrAssigned,
	} {
		if errors.Is(refusal, from) {
			return explained{refusal, to}
		}
	}
	return refusal
}

// Remove cancels a ticket that has no match yet. Errors are vocab.ErrTicket and vocab.ErrAssigned.
func (c *Controller) Remove(ctx context.Context, ticket string) error { return c.Quit(ctx, ticket, "") }

// Quit is Remove at the request of one of the ticket's players. During a ready check, that player declines.
func (c *Controller) Quit(ctx context.Context, ticket, player string) error {
	if !lobby.ValidTicket(ticket) {
		return vocab.ErrTicket
	}
	_, err := ask(ctx, c, cancelMethod, cancelRequest{ticket, peers.NewID(""), player})
	return err
}

type cancelRequest struct {
	Ticket string `json:"ticket"`
	ID     string `json:"id"` // see lobby.Command.Request
	Player string `json:"player,omitempty"`
}

func (t *term) cancel(_ context.Context, in cancelRequest) (out peers.Nothing, _ error) {
	if in.Player != "" {
		if err := t.decline(in.Ticket, []string{in.Player}); err != nil {
			return out, err
		}
		if x := t.ticket(in.Ticket); x != nil && (x.Reason == lobby.DeclinedReason || x.Reason == lobby.LapsedReason) {
			return out, nil // the rest of the party may not have read the reason yet
		}
	}
	result, err := t.commit(lobby.Command{Cancel: in.Ticket, Request: in.ID})
	if refusal, ok := result.(error); ok {
		err = apiError(refusal)
	}
	return out, err
}

// Ticket is a ticket as callers see it. Its State may also be matchmaker.Proposed.
type Ticket struct {
	lobby.Ticket
	Waited time.Duration `json:"waited"` // until now, or until it finished; with a kept place

	Check *lobby.ReadyCheck `json:"check,omitempty"` // that holds it
	Spot  *lobby.Spot       `json:"spot,omitempty"`  // while it waits for room

	Arrived int64 `json:"arrived,omitempty"` // while it waits; see lobby.Matcher.Arrived

	Why matchmaker.Explanation `json:"why,omitzero"` // of Controller.Poll, while it waits; see lobby.Matcher.Reason
}

// ticket returns a ticket of the state, or nil if there is none or it was cancelled.
func (t *term) ticket(id string) *lobby.Ticket {
	x := locked(t.c, func(s *lobby.State) *lobby.Ticket { return s.Ticket(id) })
	if x == nil || x.State == lobby.Cancelled {
		return nil
	}
	return x
}

// read is ticket, linearizable. watcher, unless it is "", is a node that will be told of the ticket's end.
func (t *term) read(id, watcher string) (*lobby.Ticket, error) {
	if err := t.confirm(); err != nil {
		return nil, err
	}
	if x := t.watch(id, watcher); x != nil {
		return x, nil
	}
	return nil, vocab.ErrTicket
}

// watch is ticket, and notes such a watcher.
func (t *term) watch(id, watcher string) *lobby.Ticket {
	t.c.mu.Lock()
	defer t.c.mu.Unlock()
	x := t.c.state.Ticket(id)
	if x == nil || x.State == lobby.Cancelled {
		return nil
	}
	if x.State == matchmaker.Waiting && watcher != "" {
		t.finals.watch(watcher, id)
	}
	return x
}

// show adds what only the matcher knows. m may be nil for a finished ticket.
func (t *term) show(m *lobby.Matcher, x *lobby.Ticket) Ticket {
	out := Ticket{Ticket: *x, Waited: max(0, time.Duration(cmp.Or(x.Ended, t.now().UnixNano())-x.Since))}
	out.Request, out.Waited = nil, out.Waited+max(0, x.Credit)
	if x.State == matchmaker.Waiting {
		out.Check, out.Waited = m.ReadyCheck(t.now(), x.ID), out.Waited+m.Credit(x.ID)
		out.Arrived = m.Arrived(x.ID)
		if view, ok := m.Get(x.ID); ok && view.Ended.IsZero() {
			out.State, out.Game, out.Layout = view.State, view.Game, view.Layout
		}
		if out.Spot = m.Spot(t.now(), x.ID); out.Spot != nil { // also during a turn that finds no room
			out.State = matchmaker.Waiting
		}
	}
	return out
}

func (t *term) get(_ context.Context, from, id string) (out Ticket, err error) {
	x, err := t.read(id, from)
	if err != nil {
		return out, err
	}
	if x.State != matchmaker.Waiting {
		return t.show(nil, x), nil
	}
	t.match(func(m *lobby.Matcher) { out = t.show(m, x) })
	return out, nil
}

// WaitingIn returns the ticket in which a player waits under one of their ids, or vocab.ErrTicket.
func (c *Controller) WaitingIn(ctx context.Context, ids []string) (Ticket, error) {
	return ask(ctx, c, waitingMethod, ids)
}

func (t *term) waitingIn(ctx context.Context, ids []string) (Ticket, error) {
	for _, id := range ids {
		if x := locked(t.c, func(s *lobby.State) *lobby.Ticket { return s.WaitingIn(id) }); x != nil {
			return t.get(ctx, "", x.ID)
		}
	}
	return Ticket{}, vocab.ErrTicket
}

// Prove is lobby.Matcher.Prove. It is safe to repeat.
func (c *Controller) Prove(ctx context.Context, p lobby.Proof) (arrived int64, err error) {
	return ask(ctx, c, proveMethod, p)
}

func (t *term) prove(_ context.Context, p lobby.Proof) (arrived int64, _ error) {
	t.match(func(m *lobby.Matcher) { arrived = m.Prove(p) })
	return arrived, nil
}

// Explain says why a ticket waits. The error for an unknown ticket is vocab.ErrTicket.
func (c *Controller) Explain(ctx context.Context, ticket string) (matchmaker.Explanation, error) {
	if !lobby.ValidTicket(ticket) {
		return matchmaker.Explanation{}, vocab.ErrTicket
	}
	return ask(ctx, c, explainMethod, ticket)
}

func (t *term) explain(ctx context.Context, id string) (out matchmaker.Explanation, err error) {
	x, err := t.read(id, "")
	if err != nil {
		return out, err
	}
	absent := false
	if t.match(func(m *lobby.Matcher) { absent = m.Absent(id) }); absent { // the caller may be its first poll
		t.rollCall(ctx, []*lobby.Ticket{x})
	}
	t.match(func(m *lobby.Matcher) { out = m.Explain(t.now(), x) })
	return out, nil
}

// List asks for a page of the queues, or of the tickets that wait in one.
type List struct {
	Queue string `json:"queue,omitempty"` // "" lists the queues
	After string `json:"after,omitempty"` // name of a queue
	Place uint64 `json:"place,omitempty"` // of a ticket, from the page before
	Limit int    `json:"limit"`           // default 100
}

// Listed is that page.
type Listed struct {
	Queues  []lobby.Summary `json:"queues,omitempty"`
	Tickets []Ticket        `json:"tickets,omitempty"`
	More    bool            `json:"more,omitempty"`
	Place   uint64          `json:"place,omitempty"` // where more tickets begin
}

// List returns a page.
func (c *Controller) List(ctx context.Context, l List) (Listed, error) {
	return ask(ctx, c, listMethod, l)
}

func (t *term) list(_ context.Context, l List) (out Listed, err error) {
	if err := t.confirm(); err != nil {
		return out, err
	}
	l.Limit = cmp.Or(l.Limit, 100)
	t.match(func(m *lobby.Matcher) {
		if l.Queue == "" {
			out.Queues, out.More = m.Summaries(t.now(), l.After, l.Limit)
			return
		}
		tickets, next := m.Live(l.Queue, l.Place, l.Limit)
		for _, x := range tickets {
			shown := t.show(m, x)
			shown.Members = slices.Clone(shown.Members)
			for i, p := range shown.Members { // a list shows no more, and must fit into one answer
				shown.Members[i] = lobby.Member{ID: p.ID}
			}
			out.Tickets = append(out.Tickets, shown)
		}
		out.Place, out.More = next, next != 0
	})
	return out, nil
}
