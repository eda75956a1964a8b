package controller

import (
	"context"
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/lobby"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/matchmaker"
)

// Add has a party look for a match, and returns its ticket: with a key that came before, the one of then. With admin.ErrPlayerBusy it is the ticket in
// which one of the players is already. Other errors are those of Do, and what the rules say against r.
func (c *Controller) Add(ctx context.Context, queue, key string, r matchmaker.Request) (ticket string, err error) {
	ctx, cancel := context.WithTimeout(ctx, ticketTime)
	defer cancel()
	ticket = lobby.TicketID(queue, key, peers.NewID(""))
	got, err := c.Do(ctx, Ask{Order: &lobby.Order{Add: &lobby.Add{Queue: queue, Ticket: ticket, Request: r}}})
	if err == nil {
		err = got.Refused()
	}
	if errors.Is(err, admin.ErrPlayerBusy) {
		return got.Reply.Ticket, fmt.Errorf("%w: %s in ticket %s of queue %s", admin.ErrPlayerBusy, got.Reply.Player, got.Reply.Ticket, got.Reply.Queue)
	}
	return ticket, err
}

// Remove ends a ticket that has no match yet. Errors are admin.ErrTicket, admin.ErrAssigned, and those of Do.
func (c *Controller) Remove(ctx context.Context, ticket string) error {
	if !lobby.ValidTicket(ticket) {
		return admin.ErrTicket
	}
	ctx, cancel := context.WithTimeout(ctx, ticketTime)
	defer cancel()
	got, err := c.Do(ctx, Ask{Order: &lobby.Order{Remove: ticket}})
	if err == nil {
		err = got.Refused()
	}
	return err
}

// Explain says why a ticket waits. Errors are admin.ErrTicket, and those of Do.
func (c *Controller) Explain(ctx context.Context, ticket string) (why matchmaker.Explanation, err error) {
	if !lobby.ValidTicket(ticket) {
		return why, admin.ErrTicket
	}
	ctx, cancel := context.WithTimeout(ctx, ticketTime)
	defer cancel()
	got, err := c.Do(ctx, Ask{Explain: ticket})
	if err == nil && got.Explanation == nil {
		err = admin.ErrTicket
	}
	if err != nil {
		return why, err
	}
	return *got.Explanation, nil
}

// Create returns the match of an idempotency key, which is made when the key first comes. Errors are those of Do, and of making a match.
func (c *Controller) Create(ctx context.Context, key string, spec admin.MatchSpec) (admin.Created, error) {
	ctx, cancel := context.WithTimeout(ctx, ticketTime)
	defer cancel()
	hash := host.Sum(spec)
	got, err := c.Do(ctx, Ask{Create: &Create{Key: key, Spec: spec, Sum: hash[:]}})
	if err != nil {
		return admin.Created{}, err
	}
	return *got.Created, nil
}
