package gametest

import (
	"cmp"
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
)

// This file is the store of a Cluster. Only one seat at a time can change a save.

func saveKey(s *Sim, id string) SaveKey { return SaveKey{cmp.Or(s.Def.SaveName, s.Def.Name), id} }

// load gives a new seat its player's save.
func (c *Cluster) load(s *Sim, number uint32) {
	p := s.Player(number)
	if _, seated := c.seats[s][number]; !seated && s.Def.Saves {
		s.setSave(number, c.Saves[saveKey(s, p.ID)])
		c.seats[s][number] = p.ID
	}
}

// store follows a change of the save of a match's player, who may have just left.
func (c *Cluster) store(s *Sim, number uint32) {
	id, loaded := c.seats[s][number]
	switch save := s.Saves[number]; {
	case !loaded || s.harness.Yielded(number) || s.Leaver(number).Spectator:
	case len(save) > 0:
		c.Saves[saveKey(s, id)] = save
	default:
		delete(c.Saves, saveKey(s, id))
	}
}

// holds reports whether a match has the save of a player that another one needs.
func (s *Sim) holds(id string, needs *Sim) bool {
	return s != needs && needs.Def.Saves && saveKey(s, id) == saveKey(needs, id) && s.harness.Holds(id) &&
		!s.harness.Gone()
}

// evict takes the save of a player who enters a match from their other seats.
func (c *Cluster) evict(p game.Player, to *Sim) error {
	if p.Spectator || p.Bot {
		return nil
	}
	for _, s := range c.Matches {
		if !s.holds(p.ID, to) {
			continue
		}
		number := s.numberOf(p.ID)
		if !s.Ended && number != 0 && !s.harness.Yields() {
			if e := s.harness.Lineup().Find(p.ID); e.Status != 0 && !e.Finished {
				return errors.New("the player is still playing in a match from a queue")
			}
		}
		end := s.Tick + calls.PurchaseTicks(true, s.Setup.Hz) + 1
		for s.edited().Revoke(number); s.holds(p.ID, to); s.edited().Revoke(number) {
			if s.Tick > end {
				return errors.New("the player's previous match keeps making calls that they wait for")
			}
			s.step()
		}
	}
	return nil
}

// receive prepares the receiver of a transfer for one of its players, and reports whether it can seat them.
func (c *Cluster) receive(to *Sim, p game.Player) bool {
	number := to.numberOf(p.ID)
	yielded := number != 0 && to.harness.Yielded(number)
	if number != 0 && !yielded {
		return true
	}
	if c.evict(p, to) != nil {
		return false
	}
	if yielded {
		c.renew(to, number)
	}
	return true
}

// renew gives a seat that has yielded the current save.
func (c *Cluster) renew(s *Sim, number uint32) {
	s.setSave(number, c.Saves[saveKey(s, c.seats[s][number])])
	s.harness.Renew(number)
}

// renewFree renews the seats of a match whose saves no other seat has, or is about to get.
func (c *Cluster) renewFree(s *Sim) {
	for _, p := range s.Players {
		if s.harness.Yielded(p.Number) && c.isFree(p.ID, s) {
			c.renew(s, p.Number)
		}
	}
}

func (c *Cluster) isFree(id string, s *Sim) bool {
	needs := func(other *Sim) bool { return other.holds(id, s) || slices.Contains(c.arriving(other), id) }
	return !slices.ContainsFunc(c.Matches, needs)
}

// renewAwaited renews the saves for which events of a match wait, once they are free or overdue.
func (c *Cluster) renewAwaited(s *Sim) {
	for _, x := range s.harness.Awaited() {
		if c.isFree(x.ID, s) || x.Overdue && c.evict(game.Player{ID: x.ID}, s) == nil {
			c.renew(s, x.Player)
		}
	}
}

// finishLeave precedes a player's entry. If their last leave of the match waits for their save, it gets that and runs.
func (c *Cluster) finishLeave(s *Sim, p game.Player) error {
	for _, x := range s.harness.Awaited() {
		if x.ID == p.ID && c.evict(p, s) == nil {
			c.renew(s, x.Player)
			s.step()
			s.step() // after the other events that have waited for it
		}
	}
	if !s.harness.MayEnter(p.ID) {
		return errors.New("the player's leave of this match still waits for a save that is in another match")
	}
	return nil
}
