package contest

import (
	"math"
	"slices"
)

// MissedAmong is the largest number of players among whom a missing one matters. Otherwise a match of a hundred would
// hardly ever count.
const MissedAmong = 16

// patienceSeconds is how long a player must have been missing, for somebody who ends the contest by leaving to be
// excused. It cannot be known then whether they would have come.
const patienceSeconds = 5

// present stands for the tick from which a player is missing who is not.
const present = math.MaxUint32

// Contest is what the conduct of players is judged by.
type Contest struct {
	Attendance []Attendance
	Hz         int
	Over       bool // nobody can come back any more
	CalledOff  bool // by the game
	Abandoned  bool // it is over because nobody is there
	Seats      int  // of all teams of an optional contest, which needs them filled; 0 without teams
	Refusals   []Refusal
}

// Conduct is what follows from a Contest.
type Conduct struct {
	Spoiled bool            // it lacked players at its start, was called off, or all left it while nobody led
	NoShow  bool            // it is spoiled by players who did not come in time
	Update  bool            // it is spoiled by a release that may have locked players out
	Players []PlayerConduct // in the order of Contest.Attendance
}

// PlayerConduct is the conduct of one player.
type PlayerConduct struct {
	Attendance
	Blamed bool   // they have left while they were bound to stay
	Last   bool   // they have left when no opponent was there any more
	Short  uint32 // tick from which their team has lacked players, of whom one is to blame or Replaced; otherwise 0

	// Replaced says that they have never come, but were turned away when they had missed nothing. They are not Blamed.
	Replaced bool
}

// Judge says who is to blame. A player who has left is, unless they are Replaced, a release has locked them out, or one
// of these was missing before them:
//   - enough players to spoil the contest;
//   - a teammate;
//   - every opponent.
func (c Contest) Judge() Conduct {
	out := Conduct{Players: c.settled()}
	spoiledAt := c.spoil(&out)
	if c.Seats > 0 && (c.Seats-count(out.Players, (*PlayerConduct).full))*MissedAmong >= c.Seats {
		out.Spoiled, spoiledAt = true, 0
	}
	teams, last, secondLast := c.teams(out.Players)
	deserted := map[uint32]bool{}
	anybodyCame := slices.ContainsFunc(out.Players, func(p PlayerConduct) bool { return p.Came })
	for k := range out.Players {
		p := &out.Players[k]
		team, opponents := teams[p.Team], last.missing
		if p.Team == last.team && (p.Team != 0 || k == last.index) {
			opponents = secondLast.missing
		}
		p.Replaced = c.replaced(p.Attendance, out.Players)
		if !p.Left || p.Part == PartNone {
			continue
		}
		p.Last = p.Came && opponents <= p.Away
		excused := p.Last || spoiledAt < p.Away || team.missing < p.Away
		p.Blamed = anybodyCame && (!excused || !p.Came) && !c.lockedOut(p.Attendance) && !p.Replaced
		deserted[p.Team] = deserted[p.Team] || (p.Blamed || p.Replaced) && p.full()
	}
	for k := range out.Players {
		if p := &out.Players[k]; deserted[p.Team] && teams[p.Team].short != present {
			p.Short = teams[p.Team].short
		}
	}
	return out
}

func (p *PlayerConduct) full() bool { return p.Part == PartFull }

func count(players []PlayerConduct, is func(*PlayerConduct) bool) (n int) {
	for k := range players {
		if is(&players[k]) {
			n++
		}
	}
	return n
}

// settled returns the players with the absences that the end of the contest has made final. A game calls a contest off
// for those who are missing. Those who never came have had their chance, unless a leaver may have ended it.
func (c Contest) settled() []PlayerConduct {
	players := make([]PlayerConduct, len(c.Attendance))
	anybodyLeft := slices.ContainsFunc(c.Attendance, func(a Attendance) bool { return a.Left && a.Came })
	ranItsCourse := c.Over && !c.CalledOff && (c.Abandoned || !anybodyLeft)
	for k, a := range c.Attendance {
		if a.Part == PartFull && a.Away != 0 && !a.Finished {
			a.Left = a.Left || a.Came && c.CalledOff || !a.Came && ranItsCourse
		}
		players[k].Attendance = a
	}
	return players
}

// spoil sets Spoiled, NoShow and Update, and returns the tick after which everybody was free to go.
func (c Contest) spoil(out *Conduct) (tick uint32) {
	var late, left []uint32
	level := true
	for _, p := range out.Players {
		if p.late() && (p.Left || c.Over) {
			late = append(late, c.missingFrom(p.Attendance))
		}
		if p.full() && p.Left {
			left, level = append(left, p.Away), level && p.Level
		}
	}
	size := count(out.Players, (*PlayerConduct).full)
	tick = enough(late, size)
	out.NoShow = tick != present
	neverBegun := c.Over && level && len(left) == size && size > 2 // in a duel, the one who has stayed longer wins
	if len(left) > 0 && (c.CalledOff || neverBegun) {
		tick = min(tick, slices.Min(left))
	}
	for _, p := range out.Players {
		if c.lockedOut(p.Attendance) {
			out.Update, tick = true, min(tick, c.missingFrom(p.Attendance))
		}
	}
	out.Spoiled = tick != present || c.CalledOff || out.Update
	return tick
}

// enough returns the tick from which enough of some number of players are missing to matter.
func enough(missing []uint32, among int) uint32 {
	n := max(1, (among+MissedAmong-1)/MissedAmong)
	if len(missing) < n {
		return present
	}
	slices.Sort(missing)
	return missing[n-1]
}

// missingFrom returns the tick from which a player's absence excuses others.
func (c Contest) missingFrom(a Attendance) uint32 {
	switch {
	case a.Away == 0:
		return present
	case c.Over && !a.Left && !a.Finished:
		return a.Away + uint32(patienceSeconds*c.Hz)
	}
	return a.Away
}

// teamAbsence has the ticks from which a team lacks players.
type teamAbsence struct {
	missing uint32 // who are away or have left
	short   uint32 // who have left
}

// sideAbsence is a team, or the player with an index who has none.
type sideAbsence struct {
	team    uint32
	index   int
	missing uint32 // the tick from which all of it is
}

// teams also returns the two sides that were there the longest. Team 0 lacks nobody.
func (c Contest) teams(players []PlayerConduct) (teams map[uint32]teamAbsence, last, secondLast sideAbsence) {
	members := map[uint32][]Attendance{}
	rank := func(s sideAbsence) {
		if s.missing > last.missing {
			s, last = last, s
		}
		if s.missing > secondLast.missing {
			secondLast = s
		}
	}
	last.index = -1
	for k, p := range players {
		if p.full() && p.Team != 0 {
			members[p.Team] = append(members[p.Team], p.Attendance)
		} else if p.full() {
			rank(sideAbsence{0, k, c.missingFrom(p.Attendance)})
		}
	}
	teams = map[uint32]teamAbsence{}
	for _, p := range players {
		if _, done := teams[p.Team]; done {
			continue
		}
		var missing, left []uint32
		side := sideAbsence{team: p.Team, index: -1}
		for _, a := range members[p.Team] {
			side.missing = max(side.missing, c.missingFrom(a))
			if a.Left {
				left = append(left, a.Away)
			}
			if a.Left || !a.Finished {
				missing = append(missing, c.missingFrom(a))
			}
		}
		rank(side)
		teams[p.Team] = teamAbsence{enough(missing, len(members[p.Team])), enough(left, len(members[p.Team]))}
	}
	return teams, last, secondLast
}

// NoShows returns the ids of the original players for whom the others have waited in vain: they have not come, or too
// late. spoiled says that they are enough to spoil the match.
func NoShows(c Conduct) (ids []string, spoiled bool) {
	for _, p := range c.Players {
		if p.late() {
			ids = append(ids, p.ID)
		}
	}
	return ids, len(ids) > 0 && len(ids)*MissedAmong >= count(c.Players, (*PlayerConduct).full)
}
