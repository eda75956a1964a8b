package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// This file has what the node asks of leases. Package saves keeps them.

// maxRevoked bounds planner.revoked. An entry matters only while one player is being admitted.
const maxRevoked = 1024

// Revoke makes sure that no player takes a seat with a lease from now on. With evict, a player who has such a seat
// leaves it, unless they are in a transfer; one who waits for a call leaves after it. If Match.Yields, the seat stays
// and gives its save up instead, except while its player waits. The channel gets one Reply, as for Invoke, and the node
// is asked to sync that tick. Errors are ErrOver and ErrBusy. Any goroutine.
func (m *Match) Revoke(lease uint64, evict bool) (<-chan Reply, error) {
	reply := make(chan Reply, 1)
	it := item{kind: itemRevoke, attach: &Attach{Who: journal.Join{Lease: lease}}, reply: reply}
	if evict {
		it.number = 1
	}
	return reply, m.put(it)
}

// Bar is Revoke without an eviction, a reply or a sync. Any goroutine.
func (m *Match) Bar(lease uint64) error {
	return m.put(item{kind: itemBar, attach: &Attach{Who: journal.Join{Lease: lease}}})
}

func (p *planner) bar(lease uint64) {
	p.revoked = append(p.revoked[max(0, len(p.revoked)+1-maxRevoked):], lease)
}

func (p *planner) revoke(lease uint64, evict bool) {
	p.bar(lease)
	i := slices.IndexFunc(p.seats, func(s *seatOf) bool { return s.who.Lease == lease })
	switch c := p.core; {
	case !evict || i >= 0 && slices.Contains(c.pending.Moving(), p.seats[i].number):
	case mayYield(&c.head) && (c.paused || c.CanSleep()):
		if i < 0 || !p.mayAwait(p.seats[i]) {
			p.yield(lease)
		}
	case i >= 0:
		p.evict(p.seats[i])
	case slices.ContainsFunc(c.saves.PartingWith(lease), c.saves.LeaveWaits): // perhaps for the match that asks
		p.yield(lease)
	}
	p.event(journal.Event{Kind: journal.EventSync})
}

// mayHold reports whether a player who takes a new seat has the lease that it needs.
func (p *planner) mayHold(who journal.Join) bool {
	c := p.core
	switch {
	case !c.storesSaves() || who.Bot || who.Spectator:
		return true
	case slices.ContainsFunc(c.saves.Leaving(nil), func(x game.Player) bool { return x.ID == who.ID }):
		return false
	case who.Lease == 0:
		return !c.head.World
	}
	return !slices.Contains(p.revoked, who.Lease)
}
