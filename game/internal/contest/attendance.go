package contest

import (
	"iter"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// Attendance is counted for a contest: all rounds of a match that has a fixed number of them, or else each round.
// conduct.go judges it.

// CasualHoldSeconds is the longest seat hold with which a disconnected player is missed. With a longer one, being away
// is part of the game.
const CasualHoldSeconds = 5 * 60

// Part says how a player takes part in a contest. The values are stored.
type Part uint8

// The parts.
const (
	PartFull Part = iota // they are meant to play all of it
	PartLate             // they came to it as a replacement, or after declining it
	PartNone             // they have declined it by going at its start
)

// Attendance says how a person of a lineup has attended a contest.
type Attendance struct {
	ID          string
	Team, Party uint32 // as in game.Entry
	Part        Part

	Came     bool // they have had a seat
	Finished bool // they have a game.Tick.FinalScore in this round, and are not missed in the rest of it
	Idle     bool // see game.Tick.SetAbsent

	Missed uint32 // ticks for which they were absent while somebody else was connected
	Away   uint32 // first tick of their present absence, or with Left of the decisive one; 0 while they are present
	Level  bool   // nobody led when that absence began
	Left   bool   // they have given up their seat, or missed too much; coming back does not undo it

	Offender bool // they were to blame in an earlier contest of the match

	Unchecked bool // the match requires a later client than when they last connected or queued; see lockout.go
	LockedOut bool // they have been disconnected meanwhile; that also sets Left, so that Away is kept
}

// late reports whether a player was expected at the start of the match, and has not come, or not in time.
func (a *Attendance) late() bool { return a.Part == PartFull && a.Away == 1 }

// Attend counts a tick. It follows the tick's events, and comes before the game's step, which may remove the scores of
// those who leave.
func (s *State) Attend(t *Tick) {
	s.lineup.Expire(t.N, t.Head.Hz)
	if !s.lineup.Exists() || !t.has(behavior.Attendance) {
		return
	}
	entries := s.lineup.Entries()
	s.alignAttendance(t, entries)
	list := s.attendance
	connected, gaveUp := 0, false
	followTeams(list, entries)
	counts := t.Phase != Ended && !t.Paused
	for a, e := range withEntries(list, entries) {
		if e.Came != 0 && s.mayStillCome(t, a) {
			a.Missed, a.Away = 0, 0
		}
		a.Came = e.Came != 0
		if e.Status == game.StatusPlaying {
			connected++
		}
		gaveUp = gaveUp || e.Status == game.StatusGone && e.Since == t.N
	}
	if counts && connected > 0 {
		s.played++
	}
	for a, e := range withEntries(list, entries) {
		others := connected > 1 || connected == 1 && e.Status != game.StatusPlaying
		s.attendOne(t, a, e, counts && (others || !a.Came && s.played > 0))
		a.Left = a.Left || gaveUp && t.overdue(a, e)
	}
}

// withEntries yields each Attendance with its entry of the lineup.
func withEntries(list []Attendance, entries game.Lineup) iter.Seq2[*Attendance, *game.Entry] {
	return func(yield func(*Attendance, *game.Entry) bool) {
		for i, k := 0, 0; i < len(entries) && k < len(list); i++ {
			if entries[i].ID != list[k].ID {
				continue
			}
			if !yield(&list[k], &entries[i]) {
				return
			}
			k++
		}
	}
}

// overdue reports whether the lineup shows a player as absent who has kept others waiting. They have left, unless they
// come before they have missed too much, and before anybody gives up on them.
func (f *Facts) overdue(a *Attendance, e *game.Entry) bool {
	return e.Status == game.StatusAbsent && a.Part != PartNone && a.Missed >= f.seconds(patienceSeconds)
}

// followTeams takes the teams of seated players from the lineup. The game cannot move those without a seat, so they go
// along if all others of their team move to the same one. If none of those is seated, they take the number of a team
// that has taken theirs.
func followTeams(list []Attendance, entries game.Lineup) {
	changed := false
	for a, e := range withEntries(list, entries) {
		changed = changed || e.Seated() && a.Team != e.Team
	}
	if !changed {
		return
	}
	moves := map[uint32]uint32{} // a team that splits up stays
	for a, e := range withEntries(list, entries) {
		if to, known := moves[a.Team]; e.Seated() && known && to != e.Team {
			moves[a.Team] = a.Team
		} else if e.Seated() && !known {
			moves[a.Team] = e.Team
		}
	}
	for _, from := range slices.Sorted(maps.Keys(moves)) {
		if _, seated := moves[moves[from]]; !seated && from != 0 {
			moves[moves[from]] = from
		}
	}
	for a, e := range withEntries(list, entries) {
		if to, known := moves[a.Team]; e.Seated() {
			a.Team = e.Team
		} else if known && a.Team != 0 && a.Came {
			a.Team = to
		}
	}
}

// alignAttendance gives each person of the lineup their Attendance, and drops those whom it has forgotten.
func (s *State) alignAttendance(t *Tick, entries game.Lineup) {
	if s.attendance == nil && t.N > 1 { // it has had an earlier format
		s.attendance = firstAttendance(t, entries)
		s.played = t.N - t.contestBegan()
	}
	k := 0
	for i := range entries {
		e := &entries[i]
		if e.Bot {
			continue
		}
		for k < len(s.attendance) && s.attendance[k].ID != e.ID {
			s.attendance, s.index = slices.Delete(s.attendance, k, k+1), nil
		}
		k++
		if k <= len(s.attendance) {
			continue
		}
		a := Attendance{ID: e.ID, Team: e.Team, Party: e.Party}
		if e.Replacement {
			a.Part = PartLate
		}
		s.attendance, s.index = append(s.attendance, a), nil
	}
}

// attendOne counts a tick for a player. waiting says that somebody else is connected during a round or, for a player
// who has not come yet, has been.
func (s *State) attendOne(t *Tick, a *Attendance, e *game.Entry, waiting bool) {
	a.Idle = a.Idle && e.Seated() // the game has said that of a number, and a new seat has another
	switch {
	case a.Left:
		return
	case e.Status == game.StatusPlaying && !a.Idle:
		a.Away, a.Level = 0, false
		if a.Part == PartNone && s.opening(t) {
			a.Part = PartFull
			s.leavers = slices.DeleteFunc(s.leavers, func(x Standing) bool { return x.ID == a.ID })
		} else if a.Part == PartNone {
			a.Part = PartLate
		}
		return
	case a.Away == 0:
		a.Away, a.Level = t.N, t.Phase == Waiting || !s.anybodyLeads(t)
		if a.Part == PartFull && s.opening(t) {
			a.Part = PartNone
		}
	}
	if a.Part == PartNone || a.Finished || t.Phase == Ended && t.Round >= Rounds(t.Head) {
		return
	}
	a.LockedOut = a.LockedOut || a.Unchecked && e.Status != game.StatusPlaying && e.Status != game.StatusExpected
	grace, hold := t.seconds(game.ArrivalSeconds), t.Head.SeatHold
	casual := t.casual() && !a.Idle
	if waiting && (!casual || !a.Came) {
		a.Missed++
	}
	tooLong := 3*uint64(a.Missed) > uint64(s.playedBy(t, a, e)) || min(a.Missed, t.N-a.Away) > hold
	a.Left = a.LockedOut || a.Came && !e.Seated() || !casual && a.Missed > grace && tooLong && !s.mayStillCome(t, a)
}

// casual reports whether being away is part of the game.
func (f *Facts) casual() bool { return f.Head.SeatHold > f.seconds(CasualHoldSeconds) }

// optional reports whether players are free to decline the round.
func (f *Facts) optional() bool { return f.Round > 1 && Rounds(f.Head) == 0 }

// opening reports whether they still are: it has just begun, and nobody leads.
func (s *State) opening(t *Tick) bool { return t.justBegun(t.N) && !s.anybodyLeads(t) }

// MayDecline reports whether a player who goes in the next tick declines the round. table has the game's scores.
func (s *State) MayDecline(t *Tick, table []game.Score) bool {
	return s.lineup.Exists() && t.justBegun(t.N+1) && !s.carried.anyLeads(table)
}

// justBegun reports whether a tick is among the first of an optional round.
func (f *Facts) justBegun(tick uint32) bool {
	return f.optional() && f.Phase == Running && tick-f.Since < f.seconds(hosting.OpeningSeconds)
}

// contestBegan returns the last tick before the contest.
func (f *Facts) contestBegan() uint32 {
	if f.optional() {
		return f.PreviousEnd
	}
	return 0
}

// attendNextRound follows the start of a further round.
func (s *State) attendNextRound(t *Tick) {
	list := s.attendance
	if !t.optional() || list == nil {
		for i := range list {
			if a := &list[i]; a.Finished && !a.Left && a.Away != 0 {
				a.Away = t.N
			}
			list[i].Finished = false
		}
		return
	}
	last := Contest{Attendance: s.attended(t), Hz: t.Head.Hz, Over: true, Seats: SeatsToFill(s.terms, t.Round > 2),
		Refusals: s.refusals}
	verdict, k := last.Judge(), 0
	for a, e := range withEntries(list, s.lineup.Entries()) {
		*a = Attendance{ID: a.ID, Team: a.Team, Party: a.Party, Came: a.Came, Idle: a.Idle, Unchecked: a.Unchecked,
			Offender: a.Offender || verdict.Players[k].Blamed}
		k++
		if a.Idle || e.Status != game.StatusPlaying {
			a.Part, a.Away = PartNone, t.N
		}
	}
	s.played = 0
}

// attendanceOf returns that of a player, or nil.
func (s *State) attendanceOf(p game.Player) *Attendance {
	if p.Spectator || s.attendance == nil {
		return nil
	}
	if s.index == nil {
		s.index = make(map[string]int, len(s.attendance))
		for i := range s.attendance {
			s.index[s.attendance[i].ID] = i
		}
	}
	if i, listed := s.index[p.ID]; listed {
		return &s.attendance[i]
	}
	return nil
}

// SetAbsent notes whether the game takes a player for idle; see game.Tick.SetAbsent.
func (s *State) SetAbsent(p game.Player, absent bool) {
	if a := s.attendanceOf(p); a != nil {
		a.Idle = absent
	}
}

// attendFinish notes a final score. It excuses the disconnection during which the game gives it, but no earlier one.
func (s *State) attendFinish(p game.Player) {
	if a := s.attendanceOf(p); a != nil && !a.Finished {
		e := s.lineup.Find(a.ID)
		a.Finished = true
		a.Left = a.Left && (a.Idle || e.Status == game.StatusPlaying || e.Since > a.Away)
	}
}

// attended returns a new list of the contest's attendance so far, or nil if that is not counted.
func (s *State) attended(t *Tick) []Attendance {
	if s.attendance == nil {
		return nil
	}
	list, entries := slices.Clone(s.attendance), s.lineup.Entries()
	followTeams(list, entries)
	for a, e := range withEntries(list, entries) {
		a.Left = a.Left || t.overdue(a, e)
	}
	t.markTooLate(list, entries)
	return list
}
