package contest

// Standings are the score table at the end of a round.
type Standings struct {
	Round  uint32 // from 1
	Tick   uint32
	Scored bool // the game is a game.Scorer, or has called game.Tick.FinalScore
	Result []byte
	Lines  []Standing // a player who left and returned, or has a final score, can have two; see Standing.Merge

	Abandoned bool // the match stopped during the round, after all players had left. From journal.Format5 on
	CalledOff bool // by the game. From journal.Format7 on

	Attendance []Attendance // in a match from a queue; see loop.Info.Contest. From journal.Format8 on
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
