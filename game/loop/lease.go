package loop

import (
	"encoding/binary"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// Each seat gets a new lease on its player's save, and the node revokes the others before. When a player leaves a
// world, their last save is pending even if it has not changed. The node returns the lease when it stores that save.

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
	}
	p.event(journal.Event{Kind: journal.EventSync})
}

// mayHold reports whether a player who takes a new seat has the lease that it needs.
func (p *planner) mayHold(who journal.Join) bool {
	c := p.core
	switch {
	case !c.storesSaves() || who.Bot || who.Spectator:
		return true
	case who.Lease == 0:
		return !c.head.World
	}
	return !slices.Contains(p.revoked, who.Lease)
}

// returnLeases follows the game's step. The game may write a save when it learns that the player has left, which is a
// tick later after Tick.Kick, and may be much later in a paused match. Until then the player is parting, and the match
// keeps their save and its lease.
func (c *Core) returnLeases() {
	if len(c.parting)+len(c.cur.departed) == 0 {
		return
	}
	gone := slices.Concat(c.parting, c.cur.departed)
	c.parting = nil
	for _, p := range gone {
		leaves := func(e game.Event) bool { return e.Kind == game.EventLeave && e.Player == p.number }
		waits := slices.ContainsFunc(c.late, leaves) || slices.ContainsFunc(c.kept, leaves)
		switch {
		case p.who.Lease == 0:
		case waits && !c.stopped && !c.causes.Halted() && c.has(behavior.PartingSaves):
			c.parting = append(c.parting, p)
		case c.head.World:
			c.queueSave(p)
			c.cur.effects |= pending.Changed | pending.Sync
		}
	}
}

// partingLayout has no table: the saves of parting players stand in their places, however large.
func (c *Core) partingLayout() codec.Layout { return codec.Layout{Format: c.head.Format} }

// appendParting appends nothing if nobody is parting; a flag of the state says whether anybody is.
func (c *Core) appendParting(b []byte) []byte {
	if len(c.parting) == 0 {
		return b
	}
	le := binary.LittleEndian
	b = le.AppendUint32(b, uint32(len(c.parting)))
	for _, p := range c.parting {
		b = codec.AppendText(le.AppendUint64(le.AppendUint32(b, p.number), p.who.Lease), p.who.ID)
		b = c.partingLayout().AppendSave(b, &p.stored, p.who.Save)
	}
	return b
}

func (c *Core) loadParting(r *codec.Reader) {
	c.parting = nil
	for n := r.Count(20); n > 0; n-- {
		p := &player{number: r.Uint32()}
		p.who.Lease, p.who.ID = r.Uint64(), r.Text()
		p.who.Save = c.partingLayout().LoadSave(r)
		c.parting = append(c.parting, p)
	}
}
