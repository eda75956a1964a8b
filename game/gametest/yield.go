package gametest

import (
	"errors"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/finding"
)

// Only one seat at a time can change a save. A seat in a turn-based match yields it to another match, and is renewed.

// turnBased reports whether the seats of the match stay when their players enter another one.
func (s *Sim) turnBased() bool {
	_, sleeps := game.AsSleeper(s.Match)
	return sleeps && (!s.Def.Worlds || s.Setup.Name == "")
}

// renew lets a seat change its save again, from the next tick on.
func (s *Sim) renew(number uint32) {
	s.yielded = slices.DeleteFunc(slices.Clone(s.yielded), func(n uint32) bool { return n == number })
	s.events = slices.Insert(s.events, 0, game.Event{Kind: game.EventSave, Player: number})
}

// stepRows runs a game on rows. That does not say which event has changed a yielded save, so the commands are blamed if
// none changes without them.
func (s *Sim) stepRows() {
	isCommand := func(e game.Event) bool { return e.Kind == game.EventCommand }
	s.dropped = false
	if len(s.yielded) == 0 || !slices.ContainsFunc(s.events, isCommand) {
		s.stepGame(nil)
		return
	}
	s.before = s.Match.Save(s.before[:0])
	start := s.fork()
	s.stepGame(nil)
	if !s.dropped {
		return
	}
	start.Logged, start.yieldedFault = s.Logged, s.yieldedFault
	s.rewind(&start)
	s.events = slices.DeleteFunc(s.events, isCommand)
	s.stepGame(nil)
	if s.dropped {
		s.rewind(&start)
		s.stepGame(nil)
	}
}

// holders returns the other matches in which a player's seat holds the save that a match needs.
func (c *Cluster) holders(id string, to *Sim) []*Sim {
	return slices.DeleteFunc(slices.Clone(c.Matches), func(s *Sim) bool {
		number := s.numberOf(id)
		return s == to || number == 0 || s.gone() || s.Player(number).Spectator || slices.Contains(s.yielded, number) ||
			!s.Def.Saves || !to.Def.Saves || saveKey(s, id) != saveKey(to, id)
	})
}

// evict takes the save of a player who enters a match from their other seats.
func (c *Cluster) evict(p game.Player, to *Sim) error { return c.evictExcept(p, to, nil) }

// evictExcept is evict for a player who is about to leave a match anyway.
func (c *Cluster) evictExcept(p game.Player, to, from *Sim) error {
	if p.Spectator || p.Bot {
		return nil
	}
	for _, s := range c.holders(p.ID, to) {
		number := s.numberOf(p.ID)
		_, finished := s.FinalScores[number]
		expected := slices.ContainsFunc(s.lineup.Entries(), func(e game.Entry) bool { return e.ID == p.ID })
		switch {
		case s == from:
			continue
		case s.turnBased():
		case expected && !s.Ended && !finished:
			return errors.New("the player is still playing in a match from a queue")
		default:
			s.Leave(number)
			s.Step()
		}
		end := s.Tick + calls.PurchaseTicks(s.Def.Saves, s.Setup.Hz)
		for ; s.Player(number) != nil && !s.gone() && (!s.turnBased() || s.mayAwait(number)); s.Step() {
			if s.Tick > end {
				return errors.New("the player's previous match keeps making calls that they wait for")
			}
		}
		c.store(s)
		if s.turnBased() {
			s.yielded = append(s.yielded, number)
		}
	}
	return nil
}

// receive prepares the receiver of a transfer for one of its players, and reports whether it can seat them.
func (c *Cluster) receive(a accepted, p game.Player) bool {
	number := a.to.numberOf(p.ID)
	yielded := slices.Contains(a.to.yielded, number)
	if number != 0 && !yielded {
		return true
	}
	if c.evictExcept(p, a.to, a.from) != nil {
		return false
	}
	if yielded {
		c.renew(a.to, number)
	}
	return true
}

// renew gives a seat that has yielded the current save.
func (c *Cluster) renew(s *Sim, number uint32) {
	s.Saves[number] = c.Saves[saveKey(s, s.Player(number).ID)]
	s.renew(number)
}

// renewFree renews the seats of a match whose saves no other seat has.
func (c *Cluster) renewFree(s *Sim) {
	for _, number := range s.yielded {
		p := s.Player(number)
		if p == nil {
			continue
		}
		seated := func(other *Sim) bool { // also until the game has seen them leave
			for n, id := range c.seats[other] {
				if id == p.ID && !slices.Contains(other.yielded, n) {
					return !other.gone() && saveKey(other, id) == saveKey(s, id)
				}
			}
			return false
		}
		arrives := func(a accepted) bool {
			return slices.ContainsFunc(a.players, func(x game.Player) bool { return x.ID == p.ID })
		}
		if !slices.ContainsFunc(c.Matches, seated) && !slices.ContainsFunc(c.accepted, arrives) {
			c.renew(s, number)
		}
	}
}

// yieldAbsent has the seats of those yield who have been away since an earlier tick, as if they played elsewhere.
func (s *Sim) yieldAbsent() {
	if !s.absentYield {
		return
	}
	for _, p := range s.Players {
		acts := slices.ContainsFunc(s.events, func(e game.Event) bool { return e.Player == p.Number })
		switch yielded := slices.Contains(s.yielded, p.Number); {
		case yielded && p.Online:
			s.renew(p.Number)
		case !yielded && !p.Online && !p.Spectator && !acts && !s.mayAwait(p.Number):
			s.yielded = append(s.yielded, p.Number)
		}
	}
	s.events = slices.DeleteFunc(s.events, func(e game.Event) bool {
		return e.Kind == game.EventCommand && slices.Contains(s.yielded, e.Player)
	})
	s.invocations = slices.DeleteFunc(s.invocations, func(in game.Invocation) bool {
		_, number, isGrant := in.Grant()
		return isGrant && slices.Contains(s.yielded, number)
	})
}

const (
	absenceEvery     = 10 // ticks for which a player is connected or not, on average
	absenceDeadlines = 20 // that pass at the end while nobody is
)

// absentSaveFindings plays a turn-based match whose players come and go, and reports if it changes the save of one who
// is away.
func absentSaveFindings(def game.Def, setup game.Setup, o Options) []finding.Finding {
	if !def.Saves {
		return nil
	}
	s, err := New(def, setup)
	if err != nil || !s.turnBased() || def.Worlds { // the first run has had no error
		return nil
	}
	s.absentYield = true
	d := newDriver(setup.Seed, o)
	for n := 0; n < o.Ticks && s.yieldedFault == nil && !s.gone(); n++ {
		d.drive(s)
		for i := range s.Players {
			p := &s.Players[i]
			switch p.Bot = false; { // a bot has no save
			case !d.rand.Chance(1, absenceEvery):
			case p.Online:
				s.Drop(p.Number)
			default:
				s.Return(p.Number)
			}
		}
		s.Step()
	}
	s.passDeadlines()
	n := s.yieldedFault
	if n == nil {
		return nil
	}
	where := "a " + n.What
	if strings.ContainsAny(n.What[:1], "aeiou") {
		where = "an " + n.What
	}
	return []finding.Finding{{
		Rule: "absent-save", Fails: true, Symbol: stateSymbol(s.Match),
		Problem: "this turn-based game changes the save of a player who is not connected, in " + where,
		Consequence: "they may be playing another match, which has their save: a command is then refused, " +
			"and any other change is lost",
		Fix: absentSaveFix,
	}}
}

const absentSaveFix = "send the change as a grant (see game/GRANTS.md), or keep it in the state until the player's " +
	"next command"

// passDeadlines disconnects everybody, and lets the game's deadlines pass.
func (s *Sim) passDeadlines() {
	for _, p := range s.Players {
		s.Drop(p.Number)
	}
	for n := 0; n < absenceDeadlines && s.yieldedFault == nil && !s.Ended; n++ {
		if sleeper, ok := game.AsSleeper(s.Match); ok && n > 1 {
			if at := sleeper.NextDeadline(); at != 0 {
				s.Tick = max(s.Tick, at-1)
			} else if date := s.nextDate(); date != 0 {
				s.SetTime(max(s.Now(), date))
			}
		}
		s.Step()
	}
}
