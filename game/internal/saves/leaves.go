package saves

import (
	"cmp"
	"encoding/binary"
	"iter"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/codec"
)

// With behavior.WaitsForSaves, a leave that would change a yielded save waits until that is back. So does the leave of
// a player for whose save another event waits. The player is parting meanwhile, and the game still has them, offline.

// A waitingLeave is one that the game has not got yet.
type waitingLeave struct {
	since  uint32 // tick; 0: it does not wait
	awaits uint32 // the player whose save it would change, or 0
}

// gone yields the players who are parting, and those who have left in this tick.
func (s *State) gone(t *Tick) iter.Seq[*holder] {
	return func(yield func(*holder) bool) {
		for _, list := range [...][]holder{s.parting, t.left()} {
			for i := range list {
				if !yield(&list[i]) {
					return
				}
			}
		}
	}
}

// HoldLeave reports whether a game.EventLeave waits, instead of being in the next Step. events are the saves for which
// the game's other events wait.
func (s *State) HoldLeave(t *Tick, number uint32, events []cause.AwaitedSave) bool {
	p := cmp.Or(findIn(t.departed, number), findIn(s.parting, number))
	if p == nil || !t.has(behavior.WaitsForSaves) {
		return false
	}
	leave, id := p.leave, cause.ID{Kind: cause.Leave, Player: number}
	p.leave = waitingLeave{}
	if t.Causes.Declined(id) == cause.SaveYielded {
		leave.awaits = t.Causes.DeclinedFor(id)
	}
	if !s.isYielded(t, leave.awaits) {
		leave.awaits = 0
	}
	own := func(x cause.AwaitedSave) bool { return x.Player == number }
	waits := leave.awaits != 0 || slices.ContainsFunc(s.Awaited(t, events), own)
	// A player who has come back during a pause has the save in their new seat, from which no node takes it.
	returned := func(other holder) bool { return other.id == p.id && other.lease != 0 }
	if !waits || t.Causes.Skips(id) || slices.ContainsFunc(s.seated, returned) {
		return false
	}
	p.leave = waitingLeave{since: cmp.Or(leave.since, t.N), awaits: leave.awaits}
	return true
}

// lendToLeaves renews the parting players who have come back during a pause, with the saves of their new seats. The
// game gets their leaves before their joins, which are among some events.
func (s *State) lendToLeaves(t *Tick, events []game.Event) {
	for i := 0; i < len(s.parting) && t.has(behavior.WaitsForSaves); i++ {
		p := &s.parting[i]
		for _, e := range events {
			if e.Kind != game.EventJoin || p.hold != yielded {
				continue
			}
			if next := s.find(e.Player); next != nil && next.id == p.id && next.lease != 0 && next.hold != yielded {
				p.hold, p.lease = renewed, next.lease
				p.save, p.receipts = next.save, next.receipts
			}
		}
	}
}

// passOn gives the save that a leave has written to the seat that has lent it, if there is one.
func (s *State) passOn(t *Tick, p *holder) {
	for i := 0; i < len(s.seated) && t.has(behavior.WaitsForSaves) && !t.Head.World; i++ {
		if next := &s.seated[i]; next.lease == p.lease {
			next.save = p.save
		}
	}
}

func (s *State) isYielded(t *Tick, number uint32) bool {
	p := s.presentOrLeaving(t, number)
	return p != nil && p.hold == yielded
}

// Awaited returns the saves for which some events or any leaves wait. Between ticks, t is nil.
func (s *State) Awaited(t *Tick, events []cause.AwaitedSave) []cause.AwaitedSave {
	list := slices.Clone(events)
	for p := range s.gone(t) {
		if p.leave.awaits != 0 && s.isYielded(t, p.leave.awaits) {
			list = cause.AddAwaited(list, cause.AwaitedSave{Player: p.leave.awaits, Since: p.leave.since})
		}
	}
	return list
}

// Leaving returns the players whose leaves wait, as the game sees them. Between ticks, t is nil.
func (s *State) Leaving(t *Tick) (seats []game.Player) {
	for p := range s.gone(t) {
		if p.leave.since != 0 {
			seat := p.seat()
			seat.Online = false
			seats = append(seats, seat)
		}
	}
	return seats
}

// LeaveWaits reports whether that of a parting player does.
func (s *State) LeaveWaits(number uint32) bool {
	p := findIn(s.parting, number)
	return p != nil && p.leave.since != 0
}

// YieldedBy returns the id of a seated or parting player and the lease that they have yielded, or 0.
func (s *State) YieldedBy(number uint32) (id string, lease uint64) {
	if p := s.presentOrLeaving(nil, number); p != nil && p.hold == yielded {
		return p.id, p.lease
	}
	return "", 0
}

// appendLeaves writes the seats of the parting players, any of whose leaves may have to wait.
func (s *State) appendLeaves(b []byte, l codec.Layout) []byte {
	if !behavior.WaitsForSaves.In(l.Format) {
		return b
	}
	le := binary.LittleEndian
	for i := range s.parting {
		p := &s.parting[i]
		seat := p.seat()
		b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, p.leave.since), p.leave.awaits), seat.Team)
		b = codec.AppendText(codec.AppendText(append(b, codec.Flags(seat.Bot, seat.Online)), seat.Name), seat.Claims)
	}
	return b
}

func (s *State) loadLeaves(r *codec.Reader) {
	for i := 0; i < len(s.parting) && r.Len() > 0; i++ {
		p := &s.parting[i]
		p.leave = waitingLeave{since: r.Uint32(), awaits: r.Uint32()}
		p.left = &game.Player{Number: p.number, ID: p.id, Team: r.Uint32()}
		r.Flags(&p.left.Bot, &p.left.Online)
		p.left.Name, p.left.Claims = r.Text(), r.Text()
		p.bot = p.left.Bot
	}
}
