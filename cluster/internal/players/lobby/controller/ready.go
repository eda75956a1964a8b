package controller

import (
	"context"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

// Answer is what players of a ticket say to its ready check.
type Answer struct {
	Ticket  string   `json:"ticket"`
	Players []string `json:"players,omitempty"` // default: all
	Accept  bool     `json:"accept"`
}

// Answer accepts or declines a match. It does nothing unless a ready check awaits answers. Errors are vocab.ErrTicket,
// and vocab.ErrInvalid for a player who is not in the ticket.
func (c *Controller) Answer(ctx context.Context, in Answer) error {
	if !lobby.ValidTicket(in.Ticket) {
		return vocab.ErrTicket
	}
	_, err := ask(ctx, c, answerMethod, in)
	return err
}

func (t *term) answer(_ context.Context, in Answer) (out peers.Nothing, _ error) {
	x, err := t.read(in.Ticket, "")
	if err != nil {
		return out, err
	}
	members := x.Players()
	for _, id := range in.Players {
		if !slices.Contains(members, id) {
			return out, fmt.Errorf("%w: player %q is not in the ticket", vocab.ErrInvalid, id)
		}
	}
	if len(in.Players) == 0 {
		in.Players = members
	}
	if !in.Accept {
		return out, t.decline(x.ID, in.Players)
	}
	var p *lobby.Proposal
	t.match(func(m *lobby.Matcher) { p = m.Accept(t.now(), x.ID, in.Players) })
	if p != nil {
		t.c.count(func(k *vocab.TicketCounters) { k.Accepted++ })
		t.c.peers.Go(func() { t.start([]lobby.Proposal{*p}, accepted) })
	}
	return out, nil
}

// decline ends a ticket whose ready check awaits answers.
func (t *term) decline(id string, players []string) error {
	var cmd *lobby.Command
	t.match(func(m *lobby.Matcher) { cmd = m.Decline(t.now(), id, players) })
	if cmd == nil {
		return nil
	}
	t.c.count(func(k *vocab.TicketCounters) { k.Declined++ })
	return t.commitMarks(*cmd)
}

// settleReadyChecks ends those that are overdue, and wakes the polls of those that have changed.
func (t *term) settleReadyChecks() {
	var lapsed []lobby.Command
	var changed []string
	t.match(func(m *lobby.Matcher) { lapsed, changed = m.Settle(t.now()) })
	for _, cmd := range lapsed {
		t.c.count(func(k *vocab.TicketCounters) { k.Lapsed++ })
		t.c.peers.Go(func() { _ = t.commitMarks(cmd) }) // else the next leader asks again
	}
	t.wake(changed)
}

// wake has the polls of some tickets read them again.
func (t *term) wake(tickets []string) {
	t.c.mu.Lock()
	defer t.c.mu.Unlock()
	for _, id := range tickets {
		t.finals.add(id)
	}
}
