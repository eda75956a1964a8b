package loop

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/journal"
)

// A seat in a turn-based or paused match stays when its player enters another match, and yields its save. The game can
// read the old copy, but not change it, until the node renews the seat with the current save and a new lease.

// hold is what a seat can do with its save. The values are stored.
type hold uint8

const (
	held    hold = iota
	yielded      // it cannot change it
	renewed      // it holds it again, and the game has yet to get its game.EventSave
)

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
	for _, x := range p.core.parting {
		if x.who.Lease == lease && x.hold != yielded {
			p.event(journal.Event{Kind: journal.EventYield, Player: x.number})
		}
	}
}

func (p *planner) renew(a *Attach) {
	i := slices.IndexFunc(p.seats, func(s *seatOf) bool { return s.yielded && s.who.Lease == a.Replace })
	if i < 0 || a.Who.Lease == 0 || !p.mayHold(a.Who) {
		return
	}
	s := p.seats[i]
	s.yielded, s.who.Lease = false, a.Who.Lease
	p.event(journal.Event{Kind: game.EventSave, Player: s.number, Join: a.Who})
}

// changeHold applies a journal.EventYield or a game.EventSave.
func (c *Core) changeHold(e *journal.Event) error {
	switch p := c.presentOrLeaving(e.Player); {
	case p == nil:
		return fmt.Errorf("tick %d: event %d for unknown player %d", c.tick, e.Kind, e.Player)
	case e.Kind == journal.EventYield:
		p.hold = yielded
	default:
		p.hold = renewed
		p.who.Save = e.Join.Save
		p.who.Lease = e.Join.Lease
		p.who.Receipts = e.Join.Receipts
	}
	return nil
}

// handRenewals tells the next Step which saves are yielded, and returns its game.EventSaves. Those have no cause.ID, so
// that no record can skip one, and leave the game with an outdated copy.
func (c *Core) handRenewals() (events []game.Event) {
	c.causes.Yielded = c.causes.Yielded[:0]
	for _, list := range [...][]*player{c.players, c.parting, c.cur.departed} {
		for _, p := range list {
			switch p.hold {
			case yielded:
				c.causes.Yielded = append(c.causes.Yielded, p.number)
			case renewed:
				p.hold = held
				joins := func(e game.Event) bool { return e.Kind == game.EventJoin && e.Player == p.number }
				if !slices.ContainsFunc(c.cur.events, joins) {
					c.causes.Hand(cause.Events, cause.ID{})
					events = append(events, game.Event{Kind: game.EventSave, Player: p.number})
				}
			}
		}
	}
	return events
}

// showHolds sets Info.Yielded and Info.Moving.
func (c *Core) showHolds(i *Info) {
	moving := c.pending.Moving()
	for _, list := range [...][]*player{c.players, c.parting} {
		for _, p := range list {
			if p.hold == yielded {
				i.Yielded = append(i.Yielded, p.who.Lease)
			}
			if slices.Contains(moving, p.number) {
				i.Moving = append(i.Moving, p.who.Lease)
			}
		}
	}
}

// appendHolds writes the players who do not just hold their saves.
func (c *Core) appendHolds(b []byte) []byte {
	for _, list := range [...][]*player{c.players, c.parting} {
		for _, p := range list {
			if p.hold != held {
				b = append(binary.LittleEndian.AppendUint32(b, p.number), byte(p.hold))
			}
		}
	}
	return b
}

func (c *Core) loadHolds(r *codec.Reader) {
	for r.Len() > 0 && !r.Failed() {
		number, h := r.Uint32(), hold(r.Byte())
		p := c.find(number)
		if i := slices.IndexFunc(c.parting, func(p *player) bool { return p.number == number }); i >= 0 {
			p = c.parting[i]
		}
		r.Require(p != nil && (h == yielded || h == renewed))
		if p != nil {
			p.hold = h
		}
	}
}

// errYielded fails a tick with commands in which a game on rows has changed a yielded save. Such a game does not say
// which event has.
var errYielded = errors.New("a yielded save has changed")

func isCommand(e game.Event) bool { return e.Kind == game.EventCommand }

func yieldFault(player uint32) cause.SaveFault {
	return cause.SaveFault{Player: player, Reason: cause.SaveYielded, Text: cause.SaveYielded.Error()}
}

// skipYielded is isolate for errYielded, which it returns if the save changes without any command too.
func (s *search) skipYielded() ([]cause.ID, error) {
	c := s.m.core
	fault := yieldFault(c.cur.dropped)
	if _, err := s.run(nil, false); !errors.Is(err, errYielded) { // it lists the events
		return nil, errYielded
	}
	seen := slices.Compact(slices.SortedFunc(slices.Values(c.causes.Seen), cause.Compare))
	commands := slices.DeleteFunc(seen, func(id cause.ID) bool { return id.Kind != cause.Command })
	if _, err := s.attempt(commands); err != nil || c.cur.dropped != 0 {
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
