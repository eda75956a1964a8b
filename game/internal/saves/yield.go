package saves

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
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

// ChangeHold applies a journal.EventYield or a game.EventSave.
func (s *State) ChangeHold(t *Tick, e *journal.Event) error {
	switch p := s.presentOrLeaving(t, e.Player); {
	case p == nil:
		return fmt.Errorf("tick %d: event %d for unknown player %d", t.N, e.Kind, e.Player)
	case e.Kind == journal.EventYield:
		p.hold = yielded
	default:
		p.hold = renewed
		p.save = e.Join.Save
		p.lease = e.Join.Lease
		p.receipts = e.Join.Receipts
	}
	return nil
}

// HandRenewals tells the next Step which saves are yielded, and returns its game.EventSaves. Those have no cause.ID, so
// that no record can skip one, and leave the game with an outdated copy. others are the Step's other events.
func (s *State) HandRenewals(t *Tick, others []game.Event) (events []game.Event) {
	s.lendToLeaves(t, others)
	t.Causes.Yielded = t.Causes.Yielded[:0]
	for _, list := range [...][]holder{s.seated, s.parting, t.departed} {
		for i := range list {
			switch p := &list[i]; p.hold {
			case yielded:
				t.Causes.Yielded = append(t.Causes.Yielded, p.number)
			case renewed:
				p.hold = held
				joins := func(e game.Event) bool { return e.Kind == game.EventJoin && e.Player == p.number }
				if !slices.ContainsFunc(others, joins) {
					t.Causes.Hand(cause.Events, cause.ID{})
					events = append(events, game.Event{Kind: game.EventSave, Player: p.number})
				}
			}
		}
	}
	return events
}

// HasYielded reports whether a seated player has given their save up.
func (s *State) HasYielded(number uint32) bool {
	p := s.find(number)
	return p != nil && p.hold == yielded
}

// MayChange reports whether a seated or parting player with an id has a lease, and has not given their save up.
func (s *State) MayChange(id string) bool {
	for p := range s.all {
		if p.id == id && p.lease != 0 && p.hold != yielded {
			return true
		}
	}
	return false
}

// PartingWith returns the parting players who still hold the save of a lease.
func (s *State) PartingWith(lease uint64) (numbers []uint32) {
	for i := range s.parting {
		if p := &s.parting[i]; p.lease == lease && p.hold != yielded {
			numbers = append(numbers, p.number)
		}
	}
	return numbers
}

// PartingWithout returns the parting player who has yielded the save of a lease, or 0.
func (s *State) PartingWithout(lease uint64) uint32 {
	for i := range s.parting {
		if p := &s.parting[i]; p.lease == lease && p.hold == yielded {
			return p.number
		}
	}
	return 0
}

// Holds returns the leases of the saves that are yielded, and those of some players.
func (s *State) Holds(players []uint32) (given, theirs []uint64) {
	for p := range s.all {
		if p.hold == yielded {
			given = append(given, p.lease)
		}
		if slices.Contains(players, p.number) {
			theirs = append(theirs, p.lease)
		}
	}
	return given, theirs
}

// YieldFault describes a change of a player's yielded save.
func YieldFault(player uint32) cause.SaveFault {
	return cause.SaveFault{Player: player, Reason: cause.SaveYielded, Text: cause.SaveYielded.Error()}
}
