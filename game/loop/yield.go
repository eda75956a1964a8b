package loop

import (
	"errors"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/running"
	"github.com/overtime-server/overtime/game/internal/saves"
	"github.com/overtime-server/overtime/game/journal"
)

// This file plans the yielding and renewing of saves. Package saves says what those mean.

// mayYield reports whether the seats of a match can yield. A world's state is of one tick with its saves.
func mayYield(h *journal.Header) bool { return behavior.YieldedSaves.In(h.Format) && !h.World }

// Yields reports whether seats can give their saves up. Revoke has them do so while the match is paused, or if it can
// sleep. Any goroutine.
func (m *Match) Yields() bool {
	return mayYield(&journal.Header{Format: m.cfg.Format, World: m.cfg.World})
}

// Yield has the seat with a lease give its save up in the next tick, because another match has had it. It does nothing
// unless the match Yields. Errors are ErrOver and ErrBusy. Any goroutine.
func (m *Match) Yield(lease uint64) error {
	return m.put(item{kind: itemYield, attach: &Attach{Who: journal.Join{Lease: lease}}})
}

// Renew gives the seat that has yielded a lease the Save, Lease and Receipts of current, in the next tick. It does
// nothing if there is no such seat, or if the new lease is revoked. Errors are ErrSize, ErrOver and ErrBusy. Any
// goroutine.
func (m *Match) Renew(lease uint64, current journal.Join) error {
	if !m.fits(&current) {
		return ErrSize
	}
	save := journal.Join{Save: current.Save, Lease: current.Lease, Receipts: current.Receipts}
	return m.put(item{kind: itemRenew, attach: &Attach{Who: save, Replace: lease}})
}

func (p *planner) yield(lease uint64) {
	if lease == 0 || !mayYield(&p.core.head) {
		return
	}
	for _, s := range p.seats {
		if s.who.Lease == lease && !s.yielded {
			s.yielded = true
			p.event(journal.Event{Kind: journal.EventYield, Player: s.number})
		}
	}
	for _, number := range p.core.saves.PartingWith(lease) {
		p.event(journal.Event{Kind: journal.EventYield, Player: number})
	}
}

func (p *planner) renew(a *Attach) {
	i := slices.IndexFunc(p.seats, func(s *seatOf) bool { return s.yielded && s.who.Lease == a.Replace })
	if a.Who.Lease == 0 || !p.mayHold(a.Who) {
		return
	}
	if i < 0 {
		p.renewParting(a.Replace, a.Who)
		return
	}
	s := p.seats[i]
	s.yielded, s.who.Lease = false, a.Who.Lease
	p.event(journal.Event{Kind: game.EventSave, Player: s.number, Join: a.Who})
}

// renewParting is renew for a player whose leave waits.
func (p *planner) renewParting(lease uint64, current journal.Join) {
	number := p.core.saves.PartingWithout(lease)
	renews := func(e journal.Event) bool { return e.Kind == game.EventSave && e.Player == number }
	if p.core.saves.LeaveWaits(number) && !slices.ContainsFunc(p.rec.Events, renews) {
		p.event(journal.Event{Kind: game.EventSave, Player: number, Join: current})
	}
}

// Forfeit says that a lease which is Info.Awaited has ended for good, as with the deletion of its player. In the next
// tick they get an empty save that is not stored, so that the events can run, and lose their seat. Errors are ErrOver
// and ErrBusy. Any goroutine.
func (m *Match) Forfeit(lease uint64) error {
	return m.put(item{kind: itemForfeit, attach: &Attach{Who: journal.Join{Lease: lease}}})
}

func (p *planner) forfeit(lease uint64) {
	i := slices.IndexFunc(p.seats, func(s *seatOf) bool { return s.yielded && s.who.Lease == lease })
	if i < 0 {
		p.renewParting(lease, journal.Join{})
		return
	}
	p.loseSave(p.seats[i])
	p.kick(p.seats[i].id, []byte("left"), false)
}

// loseSave precedes the leave of a player whose save never comes back, if it is yielded, so that nothing waits for it.
func (p *planner) loseSave(s *seatOf) {
	if s.yielded && p.core.has(behavior.WaitsForSaves) {
		s.yielded, s.who.Lease = false, 0
		p.event(journal.Event{Kind: game.EventSave, Player: s.number})
	}
}

// SaveWait is how long events wait for a yielded save before the node takes it back.
const SaveWait = time.Minute

// An AwaitedSave is a yielded save for which events wait.
type AwaitedSave struct {
	ID      string // of its player, who may be Info.Leaving
	Player  uint32 // their number
	Lease   uint64
	Overdue bool // they have waited for SaveWait, and the match is not paused
}

// awaitedByEvents returns the saves for which the game's own waiting list waits. The result must not be changed.
func (c *Core) awaitedByEvents() []cause.AwaitedSave {
	if !c.def.Saves || !c.has(behavior.WaitsForSaves) {
		return nil
	}
	if w, ok := running.Of(c.world); ok {
		return w.AwaitedSaves()
	}
	return nil
}

// awaitsSaves reports whether any event waits for a save. Neither the round nor the match ends meanwhile.
func (c *Core) awaitsSaves() bool {
	return len(c.awaitedByEvents()) > 0 || len(c.saves.Leaving(&c.cur.saves)) > 0
}

// awaitedSaves returns the saves for which any events wait, between ticks.
func (p *planner) awaitedSaves() []cause.AwaitedSave {
	return p.core.saves.Awaited(nil, p.core.awaitedByEvents())
}

// awaitsSaveOf reports whether events wait for a player's save. Their commands then wait too, or those would overtake.
func (p *planner) awaitsSaveOf(s *seatOf) bool {
	return slices.ContainsFunc(p.awaitedSaves(), func(x cause.AwaitedSave) bool { return x.Player == s.number })
}

// describeAwaited returns Info.Awaited.
func (p *planner) describeAwaited() (list []AwaitedSave) {
	c := p.core
	for _, x := range p.awaitedSaves() {
		if id, lease := c.saves.YieldedBy(x.Player); lease != 0 {
			overdue := !c.paused && c.tick >= x.Since+ticks(SaveWait, c.head.Hz)
			list = append(list, AwaitedSave{ID: id, Player: x.Player, Lease: lease, Overdue: overdue})
		}
	}
	return list
}

// errYielded fails a tick with commands in which a game on rows has changed a yielded save. Such a game does not say
// which event has.
var errYielded = errors.New("a yielded save has changed")

func isCommand(e game.Event) bool { return e.Kind == game.EventCommand }

// skipYielded is isolate for errYielded, which it returns if the save changes without any command too.
func (s *search) skipYielded() ([]cause.ID, error) {
	c := s.m.core
	fault := saves.YieldFault(c.cur.saves.Dropped())
	if _, err := s.run(nil, false); !errors.Is(err, errYielded) { // it lists the events
		return nil, errYielded
	}
	seen := slices.Compact(slices.SortedFunc(slices.Values(c.causes.Seen), cause.Compare))
	commands := slices.DeleteFunc(seen, func(id cause.ID) bool { return id.Kind != cause.Command })
	if _, err := s.attempt(commands); err != nil || c.cur.saves.Dropped() != 0 {
		return nil, errYielded
	}
	skips, err := s.bisect(nil, commands, errYielded)
	for _, id := range skips {
		if errors.Is(s.why[id], errYielded) {
			fault.Event = id
			s.unsaved[id] = fault
		}
	}
	return skips, err
}
