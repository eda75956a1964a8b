package host

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/game/loop"
)

// This file copies reservations into a match's state and back, so that they survive whatever the match does.

const (
	// confirmTime is how long a player's answer waits until the match cannot lose their reservation. A match that
	// takes longer, as while its standby is being replaced, must not keep everybody out. At 1 Hz, it is a
	// tick and a half instead.
	confirmTime = time.Second
	perEvent    = 64 // reservations; so many always fit
)

// forState converts reservations, except those of the node's own bots, and of players who have their seats.
func (m *Match) forState(list []Reservation) (out []loop.Reservation) {
	i := m.Info()
	for _, r := range list {
		x := loop.Reservation{Player: r.Player, Team: uint32(r.Team), Role: r.Role, Ticket: r.Ticket}
		if left := time.Until(r.Until); left > 0 {
			x.Until = m.Tick() + 1 + uint32(left.Seconds()*float64(i.Hz))
		}
		if !loop.IsStandIn(r.Player) && !i.Seated(r.Player) {
			out = append(out, x)
		}
	}
	return out
}

// replicate does not wait. If the match's inbox is full, which it counts, only this node knows the reservations.
func (m *Match) replicate(list []Reservation) {
	for part := range slices.Chunk(m.forState(list), perEvent) {
		_, _ = m.NoteReservations(part...)
	}
}

// confirm is replicate for one seat, and waits for up to confirmTime until that is released. The errors are
// vocab.ErrMoved and ErrOver.
func (m *Match) confirm(ctx context.Context, seat Reservation) error {
	list := m.forState([]Reservation{seat})
	if !m.replicated || list == nil {
		m.replicate([]Reservation{seat})
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, max(confirmTime, time.Second*3/2/time.Duration(m.Config().Hz)))
	defer cancel()
	switch r, err := m.Ask(ctx, func() (<-chan loop.Reply, error) { return m.NoteReservations(list...) }); {
	case errors.Is(r.Err, loop.ErrUnreleased):
		return vocab.ErrMoved
	case errors.Is(err, vocab.ErrMoved), errors.Is(err, vocab.ErrOver):
		return err
	}
	return nil
}

// ConfirmPromises waits until the match would keep its reservations and its lineup in a failover, which normally takes
// a tick, and at most confirmTime. The errors are vocab.ErrMoved and ErrOver. Any goroutine.
func (m *Match) ConfirmPromises(ctx context.Context) error {
	pending, _ := m.Reservations(m.Info())
	k := slices.IndexFunc(pending, func(r Reservation) bool { return !loop.IsStandIn(r.Player) })
	if k < 0 || !m.replicated {
		return nil
	}
	return m.confirm(ctx, pending[k]) // whatever came before it is released with it
}

// inherit takes the reservations of the state from which the match continues. The time in which it has not run does not
// count.
func (r *reservations) inherit(i *loop.Info) {
	var list []Reservation
	for _, x := range i.Reservations {
		left := time.Duration(x.Until-min(x.Until, i.Tick)) * time.Second / time.Duration(i.Hz)
		list = append(list, Reservation{x.Player, int(x.Team), x.Role, x.Ticket, time.Now().Add(left)})
	}
	r.add(list)
}
