package loop

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/journal"
)

// Reservation is a seat that a node has promised to a player who has yet to connect.
type Reservation = contest.Reservation

// NoteReservations keeps reservations in the match's state, for the node that continues it; see Info.Reservations. The
// match does not enforce them. Each replaces its player's earlier one, and ends when they join. One whose Until is 0
// only ends the earlier one.
//
// The channel gets one Reply as for Invoke, or at once before journal.Format10, which keeps none. Errors are ErrSize,
// ErrOver and ErrBusy. Any goroutine.
func (m *Match) NoteReservations(list ...Reservation) (<-chan Reply, error) {
	reply := make(chan Reply, 1)
	if len(list) == 0 || !m.core.head.Format.Allows(journal.EventReserve) {
		reply <- Reply{}
		return reply, nil
	}
	return reply, m.put(item{kind: itemReserve, data: contest.AppendReservations(nil, list), reply: reply})
}

func (p *planner) planReservations(it *item) {
	p.event(journal.Event{Kind: journal.EventReserve, Data: it.data})
	p.decided = append(p.decided, heldReply{Reply{Tick: p.rec.Tick}, it.reply})
}

// noteReservations applies a journal.EventReserve.
func (c *Core) noteReservations(e *journal.Event) error {
	r := codec.NewReader(e.Data)
	list := contest.ReadReservations(&r)
	if r.Failed() {
		return fmt.Errorf("tick %d: malformed reservation", c.tick)
	}
	for _, x := range list {
		if p := c.findID(x.Player); p == nil || p.who.Spectator { // else they have been quicker
			c.contest.Reserve(c.contestTick(), x)
		}
	}
	return nil
}

// adoptPasses has the door count the reservations of a continued match as promised, in the order that they were made.
func (p *planner) adoptPasses() {
	if p.core.def.Door == nil {
		return
	}
	p.passes = map[string]pass{}
	free := p.freeSeats()
	for earlier, r := range p.core.contest.Reservations() {
		p.passes[r.Player] = pass{until: r.Until, free: max(1, free-earlier)}
	}
}

// promisedToOthers reports whether all free seats are reserved for others. A token outlasts its reservation, and that
// of a backend has none. Bots make their own reservations, or give way.
func (p *planner) promisedToOthers(id string) bool {
	if p.ahead == nil || IsStandIn(id) || p.core.contest.Lineup().Find(id).Status == game.StatusExpected {
		return false
	}
	free := p.freeSeats()
	for _, other := range p.ahead(id) {
		s := p.ids[other]
		if (s == nil || s.who.Spectator) && !IsStandIn(other) && !slices.Contains(p.reserved, other) {
			free--
		}
	}
	return free <= 0
}
