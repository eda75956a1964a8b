package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// Standings are the score table at the end of a round.
type Standings struct {
	Round  uint32 // from 1
	Tick   uint32
	Scored bool // the game is a game.Scorer, or has called game.Tick.FinalScore
	Result []byte
	Lines  []Standing // a player who left and returned, or has a final score, can have two; see Standing.Merge

	Abandoned bool // the match stopped during the round, after all players had left. From journal.Format5 on
	CalledOff bool // by the game. From journal.Format7 on

	Attendance []Attendance // in a match from a queue; see Info.Contest. From journal.Format8 on
}

// Standing is a player who had a seat during a round, or, without an ID, a team's own score.
type Standing struct {
	ID, Name string
	Team     uint32
	Points   int32
	Bot      bool
	Left     bool // before the round ended; Points are those of that moment

	// From journal.Format5 on.
	Unscored bool   // the game's score table had no line for the player
	Absent   bool   // the player was expected and never came; Left is set too
	Gone     uint32 // with Left: the first tick in which they were no longer connected
	Final    Final

	Carried int32 // the part of Points that is from earlier rounds. From journal.Format8 on
}

// Final says when and in which seat game.Tick.FinalScore has fixed a line, which then is not Left. Otherwise it is
// zero.
type Final struct {
	Tick   uint32
	Number uint32 // of the player
	Next   uint32 // once they have given up the seat: the first player number after that
}

// rejoined reports whether the seat was taken after an earlier one had been given up.
func (f Final) rejoined(earlier Final) bool { return earlier.Next != 0 && f.Number >= earlier.Next }

// overrides reports whether a line is final, and another seat of its player has no bearing on it.
func (s Standing) overrides(other Standing) bool {
	if s.Final.Tick == 0 {
		return false
	}
	if other.Final.Tick != 0 {
		return other.Final.rejoined(s.Final)
	}
	return !other.Left || other.Absent || other.Gone > s.Final.Tick
}

// Merge returns one line for a player who has had two seats in a round. A final line stands, unless the player had left
// before. Of two seats that they played to the end side by side, the better one counts. Otherwise the line has the team
// of the seat that was left first, and the points that are further from 0: a new seat erases neither a record nor a
// penalty.
func (s Standing) Merge(other Standing, lowerIsBetter bool) Standing {
	switch {
	case s.overrides(other):
		return s
	case other.overrides(s):
		return other
	case !s.Left && !other.Left:
		if s.Unscored || !other.Unscored && other.Points != s.Points && other.Points < s.Points == lowerIsBetter {
			return other
		}
		return s
	}
	if s.Absent || !other.Absent && other.Left && (!s.Left || other.Gone < s.Gone) {
		s, other = other, s
	}
	if a, b := int64(s.Points), int64(other.Points); b*b > a*a {
		s.Points, s.Carried = other.Points, other.Carried
	}
	s.Unscored = s.Unscored && other.Unscored
	return s
}

// Bounds of the leavers that a round remembers. They are saved with every tick.
const (
	maxLeavers = 2 * game.MostSeats
	minLeavers = 16 // before journal.Format5; more if the match has more seats
)

func (c *Core) noteExpected(who journal.Join) {
	first := c.phase == Waiting || c.phase == Running && c.lastNum == 0 // an Unattended game does not wait
	if first && !slices.ContainsFunc(c.players, func(p *player) bool { return p.who.ID == who.ID }) {
		c.addLeaver(Standing{ID: who.ID, Name: who.Name, Team: who.Team, Bot: who.Bot, Left: true, Unscored: true,
			Absent: true})
	}
}

// noteArrival forgets that a player was absent. Before journal.Format5, it forgets that they had left.
func (c *Core) noteArrival(p *player) {
	c.progress.leavers = slices.DeleteFunc(c.progress.leavers, func(s Standing) bool {
		return s.ID == p.who.ID && (s.Absent && !p.who.Spectator || !c.has(journal.Format5))
	})
}

// noteLeave remembers a player who leaves a running round, so that quitting does not avoid a loss.
func (c *Core) noteLeave(p *player) {
	early := c.phase == Waiting && c.has(journal.Format5) // in the tick in which they came
	if !c.head.HasStore() || p.who.Spectator || c.phase != Running && !c.roundEnded && !early {
		return
	}
	if c.points == nil && !early { // once a tick, however many leave
		c.points, _ = c.scoreTable()
	}
	line, leavers := c.line(p, c.points), &c.progress.leavers
	if line.Left = true; c.has(journal.Format5) {
		if line.Gone = p.gone; p.online {
			line.Gone = c.tick
		}
		c.leaving = append(c.leaving, leaving{line, p.number, c.lastNum + 1})
		return
	}
	if len(*leavers) >= max(minLeavers, c.head.Seats) {
		*leavers = slices.Delete(*leavers, 0, 1)
	}
	*leavers = append(*leavers, line)
}

// leaving is a seat that was given up in this tick, in which the game can still make its line final.
type leaving struct {
	line         Standing
	number, next uint32 // as in Final
}

// addLeavers follows the game's step.
func (c *Core) addLeavers() {
	for _, x := range c.leaving {
		if line := c.finalLine(x.number); line != nil {
			line.Final.Next = x.next
		} else {
			c.addLeaver(x.line)
		}
	}
}

func (c *Core) finalLine(number uint32) *Standing {
	if i := slices.IndexFunc(c.progress.leavers, func(s Standing) bool { return s.Final.Number == number }); i >= 0 {
		return &c.progress.leavers[i]
	}
	return nil
}

// FinalScore implements game.Finalizer.
func (h host) FinalScore(number uint32, points int32) {
	c, p := h.c, h.c.presentOrLeaving(number)
	if p == nil || p.who.Spectator || !c.has(journal.Format5) || c.t.Intermission {
		return
	}
	c.attendFinish(number)
	if c.lineup.Finish(p.who.ID); !c.head.HasStore() {
		return
	}
	if line := c.finalLine(number); line != nil {
		line.Points, line.Team = points, p.who.Team
		return
	}
	line := c.line(p, map[uint32]int32{number: points})
	line.Final = Final{Tick: c.tick, Number: number}
	c.addLeaver(line)
}

// addLeaver keeps one line for each player. Beyond the bound, the oldest line without points gives way, if there is
// one.
func (c *Core) addLeaver(line Standing) {
	leavers := &c.progress.leavers
	if i := slices.IndexFunc(*leavers, func(s Standing) bool { return s.ID == line.ID }); i >= 0 {
		if known := &(*leavers)[i]; known.Final.Tick == 0 || line.Final.Tick == 0 { // else the first seat counts
			*known = known.Merge(line, false) // one is Left, so the points are not compared
		}
		return
	}
	if *leavers = append(*leavers, line); len(*leavers) > maxLeavers {
		c.remark("player left out of the round's result", "more than %d have left the round", maxLeavers)
		i := max(0, slices.IndexFunc(*leavers, func(s Standing) bool { return s.Points == 0 }))
		*leavers = slices.Delete(*leavers, i, i+1)
	}
}

// line returns a player's line in a score table.
func (c *Core) line(p *player, table map[uint32]int32) Standing {
	points, listed := table[p.number]
	return Standing{ID: p.who.ID, Name: p.who.Name, Team: p.who.Team, Points: points, Bot: p.who.Bot,
		Unscored: !listed && c.has(journal.Format5), Carried: c.carried.of(game.Score{Player: p.number})}
}

// scoreTable returns the points by player, and the lines of teams. A game whose Scores panics has no scores.
func (c *Core) scoreTable() (points map[uint32]int32, teams []Standing) {
	defer func() {
		if recover() != nil { // Match.scores reports it
			points, teams = nil, nil
		}
	}()
	if _, ok := hosting.Find[game.Scorer](c.world); !ok {
		return nil, nil
	}
	points = map[uint32]int32{}
	for _, s := range c.Scores() {
		if s.Player == 0 {
			teams = append(teams, Standing{Team: s.Team, Points: s.Points, Carried: c.carried.of(s)})
		} else {
			points[s.Player] = s.Points
		}
	}
	return points, teams
}

// abandoned reports whether this tick stops the match in a round that all players have left.
func (c *Core) abandoned() bool {
	return c.stopped && c.phase == Running && c.has(journal.Format5) && len(c.progress.leavers) > 0 && c.deserted()
}

// deserted reports whether no person has a seat.
func (c *Core) deserted() bool {
	return !slices.ContainsFunc(c.players, func(p *player) bool { return !p.who.Spectator && !p.who.Bot })
}

// closeRound adds the standings of the round that this tick has ended or abandoned.
func (c *Core) closeRound() {
	points, lines := c.scoreTable()
	for _, p := range c.players {
		if !p.who.Spectator {
			lines = append(lines, c.line(p, points))
		}
	}
	g := &c.progress
	if len(g.Rounds) == maxPendingRounds {
		c.remark("round result lost", "more than %d are waiting for the store", maxPendingRounds)
		g.Rounds = slices.Delete(g.Rounds, 0, 1)
	}
	scored := points != nil || slices.ContainsFunc(g.leavers, func(s Standing) bool { return s.Final.Tick != 0 })
	s := Standings{c.round, c.tick, scored, c.result, append(lines, g.leavers...), !c.roundEnded, c.calledOff, nil}
	if c.attendance.list != nil {
		s.Attendance = c.attended()
	}
	if s.Abandoned {
		s.Result = nil // it is that of the previous round
	}
	g.Rounds, g.leavers = append(g.Rounds, s), nil
	c.lineup.keepRound(s)
}
