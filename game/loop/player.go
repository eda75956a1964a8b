package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// player is everything that the match remembers of one participant. All of it is match state: saved, hashed, and changed by
// Core.Apply only.
type player struct {
	number     uint32
	who        journal.Join // without Save, Lease and Receipts, which Core.saves has
	online     bool
	gone       uint32 // tick in which they dropped, while offline
	generation uint32 // of resume tokens that are valid now
	command    uint32 // last command applied

	// samples
	ack      uint32     // last sample answered
	applied  uint32     // counts of answers
	merged   uint32     //
	late     uint32     //
	refused  uint32     //
	last     game.Input // last sample applied
	repeats  uint8      // ticks for which last was repeated
	hasInput bool       // last is valid

	out      outbox // reliable messages not yet acknowledged
	restored restoreMark

	// this tick only, not saved
	now  [game.MaxInputsTick]game.Input
	nnow int
}

// seat is how the rules see the player.
func (p *player) seat() game.Player {
	return game.Player{
		Number: p.number, Team: p.who.Team, Name: p.who.Name,
		Online: p.online, Bot: p.who.Bot, Spectator: p.who.Spectator, ID: p.who.ID, Claims: p.who.Claims,
	}
}

// find returns the player with a number, or nil. Players are kept in ascending order.
func (c *Core) find(number uint32) *player {
	for i := c.found; i < min(c.found+4, len(c.players)); i++ { // rules ask again for the same, or go through most of them in order
		if c.players[i].number == number {
			c.found = i
			return c.players[i]
		}
	}
	i, ok := slices.BinarySearchFunc(c.players, number, func(p *player, n uint32) int { return int(int64(p.number) - int64(n)) })
	if !ok {
		return nil
	}
	c.found = i
	return c.players[i]
}

// presentOrLeaving also finds a player whose game.EventLeave is in this tick.
func (c *Core) presentOrLeaving(number uint32) (seat game.Player, ok bool) {
	if i := slices.IndexFunc(c.cur.departed, func(p *player) bool { return p.number == number }); i >= 0 {
		return c.cur.departed[i].seat(), true
	}
	if p := c.find(number); p != nil {
		return p.seat(), true
	}
	return c.saves.Parting(number)
}

func (c *Core) findID(id string) *player {
	if i := slices.IndexFunc(c.players, func(p *player) bool { return p.who.ID == id }); i >= 0 {
		return c.players[i]
	}
	return nil
}

// seatsTaken counts players that are not spectators.
func (c *Core) seatsTaken() (n int) {
	for _, p := range c.players {
		if !p.who.Spectator {
			n++
		}
	}
	return n
}

func (c *Core) remove(number uint32) {
	if p := c.find(number); p != nil {
		if c.cur.sent.holding {
			c.queueHeld(p, listener{number: number})
		}
		c.cur.departed = append(c.cur.departed, p)
		c.saves.Leave(c.savesTick(), p.seat())
		c.contest.Leave(c.contestTick(), p.seat(), p.gone, c.lastNum+1)
	}
	c.players = slices.DeleteFunc(c.players, func(p *player) bool { return p.number == number })
}
