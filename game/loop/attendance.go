package loop

import (
	"encoding/binary"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// Attendance is counted for a contest: all rounds of a match that has a fixed number of them, or else each round.
// conduct.go judges it.

// CasualSeatHold is the longest seat hold with which a disconnected player is missed. With a longer one, being away is
// part of the game.
const CasualSeatHold = 5 * time.Minute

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

// attendance is match state from journal.Format8 on.
type attendance struct {
	list   []Attendance // in the order of the lineup
	played uint32       // ticks of the contest in which somebody was connected

	index map[string]int // into list, by id; derived when it is needed
}

// attend counts a tick. It comes before the game's step, which may remove the scores of those who leave.
func (c *Core) attend() {
	if !c.lineup.Exists() || !c.has(journal.Format8) {
		return
	}
	entries := c.lineup.Entries()
	c.alignAttendance(entries)
	list, connected, gaveUp := c.attendance.list, 0, false
	followTeams(list, entries)
	counts := c.phase != Ended && !c.paused
	for a, e := range withEntries(list, entries) {
		if a.Came = e.Came != 0; e.Status == game.StatusPlaying {
			connected++
		}
		gaveUp = gaveUp || e.Status == game.StatusGone && e.Since == c.tick
	}
	if counts && connected > 0 {
		c.attendance.played++
	}
	for a, e := range withEntries(list, entries) {
		others := connected > 1 || connected == 1 && e.Status != game.StatusPlaying
		c.attendOne(a, e, counts && (others || !a.Came && c.attendance.played > 0))
		a.Left = a.Left || gaveUp && c.overdue(a, e)
	}
}

// withEntries yields each Attendance with its entry of the lineup.
func withEntries(list []Attendance, entries game.Lineup) iter.Seq2[*Attendance, *game.Entry] {
	return func(yield func(*Attendance, *game.Entry) bool) {
		for i, k := 0, 0; i < len(entries) && k < len(list); i++ {
			if entries[i].ID != list[k].ID {
				continue
			}
			if k++; !yield(&list[k-1], &entries[i]) {
				return
			}
		}
	}
}

// overdue reports whether the lineup shows a player as absent who has kept others waiting. They have left, unless they
// come before they have missed too much, and before anybody gives up on them.
func (c *Core) overdue(a *Attendance, e *game.Entry) bool {
	return e.Status == game.StatusAbsent && a.Part != PartNone && a.Missed >= uint32(patienceSeconds*c.head.Hz)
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
func (c *Core) alignAttendance(entries game.Lineup) {
	list := &c.attendance.list
	if *list == nil && c.tick > 1 { // it has had an earlier format
		*list = inferAttendance(entries, c.head.Hz, c.contestBegan(), c.tick)
		c.attendance.played = c.tick - c.contestBegan()
	}
	k := 0
	for i := range entries {
		e := &entries[i]
		if e.Bot {
			continue
		}
		for k < len(*list) && (*list)[k].ID != e.ID {
			*list, c.attendance.index = slices.Delete(*list, k, k+1), nil
		}
		if k++; k <= len(*list) {
			continue
		}
		a := Attendance{ID: e.ID, Team: e.Team, Party: e.Party}
		if e.Replacement {
			a.Part = PartLate
		}
		*list, c.attendance.index = append(*list, a), nil
	}
}

// attendOne counts a tick for a player. waiting says that somebody else is connected during a round or, for a player
// who has not come yet, has been.
func (c *Core) attendOne(a *Attendance, e *game.Entry, waiting bool) {
	a.Idle = a.Idle && e.Seated() // the game has said that of a number, and a new seat has another
	switch {
	case a.Left:
		return
	case e.Status == game.StatusPlaying && !a.Idle:
		if a.Away, a.Level = 0, false; a.Part == PartNone && c.opening() {
			a.Part = PartFull
			c.progress.leavers = slices.DeleteFunc(c.progress.leavers, func(s Standing) bool { return s.ID == a.ID })
		} else if a.Part == PartNone {
			a.Part = PartLate
		}
		return
	case a.Away == 0:
		a.Away, a.Level = c.tick, c.phase == Waiting || !c.anybodyLeads()
		if a.Part == PartFull && c.opening() {
			a.Part = PartNone
		}
	}
	if a.Part == PartNone || a.Finished || c.phase == Ended && c.round >= c.rounds() {
		return
	}
	a.LockedOut = a.LockedOut || a.Unchecked && e.Status != game.StatusPlaying && e.Status != game.StatusExpected
	grace, hold := uint32(game.ArrivalSeconds*c.head.Hz), c.head.SeatHold
	casual := hold > ticks(CasualSeatHold, c.head.Hz) && !a.Idle
	if waiting && (!casual || !a.Came) {
		a.Missed++
	}
	tooLong := 3*uint64(a.Missed) > uint64(c.attendance.played) || min(a.Missed, c.tick-a.Away) > hold
	a.Left = a.LockedOut || a.Came && !e.Seated() || !casual && a.Missed > grace && tooLong
}

// optional reports whether players are free to decline the round.
func (c *Core) optional() bool { return c.round > 1 && c.rounds() == 0 }

// opening reports whether they still are: it has just begun, and nobody leads.
func (c *Core) opening() bool {
	return c.optional() && c.phase == Running && c.tick-c.since < uint32(hosting.OpeningSeconds*c.head.Hz) &&
		!c.anybodyLeads()
}

// contestBegan returns the last tick before the contest.
func (c *Core) contestBegan() uint32 {
	if c.optional() {
		return c.previousEnd()
	}
	return 0
}

// attendNextRound follows the start of a further round.
func (c *Core) attendNextRound() {
	list := c.attendance.list
	if !c.optional() || list == nil {
		for i := range list {
			if a := &list[i]; a.Finished && !a.Left && a.Away != 0 {
				a.Away = c.tick
			}
			list[i].Finished = false
		}
		return
	}
	last := Contest{Attendance: c.attended(), Hz: c.head.Hz, Over: true, Seats: c.lineup.terms.seatsToFill(c.round > 2)}
	verdict, k := last.Judge(), 0
	for a, e := range withEntries(list, c.lineup.Entries()) {
		*a = Attendance{ID: a.ID, Team: a.Team, Party: a.Party, Came: a.Came, Idle: a.Idle, Unchecked: a.Unchecked,
			Offender: a.Offender || verdict.Players[k].Blamed}
		if k++; a.Idle || e.Status != game.StatusPlaying {
			a.Part, a.Away = PartNone, c.tick
		}
	}
	c.attendance.played = 0
}

// attendanceOf returns that of a player who has a seat or leaves in this tick, or nil.
func (c *Core) attendanceOf(number uint32) *Attendance {
	p, x := c.presentOrLeaving(number), &c.attendance
	if p == nil || p.who.Spectator || x.list == nil {
		return nil
	}
	if x.index == nil {
		x.index = make(map[string]int, len(x.list))
		for i := range x.list {
			x.index[x.list[i].ID] = i
		}
	}
	if i, listed := x.index[p.who.ID]; listed {
		return &x.list[i]
	}
	return nil
}

// SetAbsent implements game.Attendant.
func (h host) SetAbsent(number uint32, absent bool) {
	if a := h.c.attendanceOf(number); a != nil {
		a.Idle = absent
	}
}

// attendFinish notes a final score. It excuses the disconnection during which the game gives it, but no earlier one.
func (c *Core) attendFinish(number uint32) {
	if a := c.attendanceOf(number); a != nil && !a.Finished {
		e := c.lineup.Find(a.ID)
		a.Finished = true
		a.Left = a.Left && (a.Idle || e.Status == game.StatusPlaying || e.Since > a.Away)
	}
}

// attended returns a new list of the contest's attendance so far.
func (c *Core) attended() []Attendance {
	list, entries := slices.Clone(c.attendance.list), c.lineup.Entries()
	followTeams(list, entries)
	for a, e := range withEntries(list, entries) {
		a.Left = a.Left || c.overdue(a, e)
	}
	return list
}

// inferAttendance returns what a lineup says about a contest after the tick began, up to the tick end. It is for
// formats without attendance, which know only the latest status of each player.
func inferAttendance(lineup game.Lineup, hz int, began, end uint32) (list []Attendance) {
	first := end
	for _, e := range lineup {
		if e.Came != 0 {
			first = min(first, e.Came)
		}
	}
	for _, e := range lineup {
		a := Attendance{ID: e.ID, Team: e.Team, Party: e.Party, Came: e.Came != 0, Finished: e.Finished, Level: true}
		if e.Replacement && (e.Came == 0 || e.Came > began) {
			a.Part = PartLate
		}
		switch {
		case began == 0 && !e.Replacement && (e.Came == 0 || e.Came > first+uint32(game.ArrivalSeconds*hz)):
			a.Away, a.Left = 1, e.Status != game.StatusExpected
		case e.Status == game.StatusPlaying || e.Since > end:
		case began > 0 && a.Part == PartFull && (!e.Early || e.Since <= began):
			a.Part, a.Away = PartNone, e.Since
		default:
			a.Away, a.Left = max(1, e.Since), e.Status == game.StatusAbsent || !e.Seated() && e.Early && !e.Finished
		}
		if !e.Bot {
			list = append(list, a)
		}
	}
	return list
}

// anybodyLeads reports whether any player or team has gained more than another in this round.
func (c *Core) anybodyLeads() bool {
	if c.carried == nil {
		return c.hasLeader()
	}
	gains := c.safeScores()
	for i := range gains {
		gains[i].Points -= c.carried.of(gains[i])
	}
	return hosting.AnyLeads(gains)
}

func (c *Core) appendAttendance(b []byte) []byte {
	if c.attendance.list == nil {
		return b
	}
	return appendAttendanceList(binary.LittleEndian.AppendUint32(b, c.attendance.played), c.attendance.list)
}

func (c *Core) loadAttendance(r *reader) {
	c.attendance = attendance{}
	if len(r.b) > 0 {
		c.attendance = attendance{played: r.u32(), list: r.attendance()}
	}
}

func appendAttendanceList(b []byte, list []Attendance) []byte {
	le := binary.LittleEndian
	b = le.AppendUint32(b, uint32(len(list)))
	for i := range list {
		a := &list[i]
		b = le.AppendUint32(le.AppendUint32(appendText(b, a.ID), a.Team), a.Party)
		b = le.AppendUint32(le.AppendUint32(b, a.Missed), a.Away)
		b = append(b, byte(a.Part),
			flags(a.Came, a.Finished, a.Idle, a.Level, a.Left, a.Offender, a.Unchecked, a.LockedOut))
	}
	return b
}

func (r *reader) attendance() []Attendance {
	list := make([]Attendance, r.count(22))
	for i := range list {
		a := Attendance{ID: string(r.bytes()), Team: r.u32(), Party: r.u32(), Missed: r.u32(), Away: r.u32(),
			Part: Part(r.u8())}
		f := r.u8()
		a.Came, a.Finished, a.Idle, a.Level, a.Left, a.Offender = f&1 != 0, f&2 != 0, f&4 != 0, f&8 != 0, f&16 != 0,
			f&32 != 0
		a.Unchecked, a.LockedOut = f&64 != 0, f&128 != 0
		list[i], r.bad = a, r.bad || a.Part > PartNone
	}
	return list
}
