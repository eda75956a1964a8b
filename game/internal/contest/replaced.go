package contest

import (
	"encoding/binary"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/codec"
)

// A player who is late has missed nothing at 0:0; see lateness.go. If a replacement has their seat by then, they cannot
// prove that by playing. So the contest notes when they were turned away, and does not blame them.

// Refusal says when a player who had never connected was turned away because they had been replaced.
type Refusal struct {
	ID   string
	Tick uint32
}

// MayExcuse reports whether TurnAway could make a difference for a player.
func (s *State) MayExcuse(id string) bool {
	e := s.lineup.Find(id)
	return e.Status == game.StatusAbsent && e.Came == 0 &&
		!slices.ContainsFunc(s.refusals, func(r Refusal) bool { return r.ID == id })
}

// TurnAway applies a journal.EventTurnedAway. It counts within the seat hold, before anybody has scored, and before
// anybody of the player's party has connected and could tell them about their opponents. Whether somebody had left by
// then may be known only later; see Contest.replaced.
func (s *State) TurnAway(t *Tick, id string) {
	a, e := s.attendanceOf(game.Player{ID: id}), s.lineup.Find(id)
	if a == nil || !s.MayExcuse(id) {
		return
	}
	inTime := s.mayStillCome(t, a)
	if a.Part == PartLate { // themselves a replacement, whose time began with their assignment
		inTime = t.N-e.Since <= t.Head.SeatHold && t.Round == 1 && t.Phase != Ended && !s.anybodyScored(t)
	}
	scouted := e.Party != 0 &&
		slices.ContainsFunc(s.attendance, func(x Attendance) bool { return x.Party == e.Party && x.Came })
	if inTime && !scouted {
		forgotten := func(r Refusal) bool { return s.lineup.Find(r.ID).Status == 0 }
		s.refusals = append(slices.DeleteFunc(slices.Clone(s.refusals), forgotten), Refusal{id, t.N})
	}
}

// replaced returns PlayerConduct.Replaced for one of the settled players.
func (c Contest) replaced(a Attendance, players []PlayerConduct) bool {
	k := slices.IndexFunc(c.Refusals, func(r Refusal) bool { return r.ID == a.ID })
	return k >= 0 && !a.Came && a.Part != PartNone && !slices.ContainsFunc(players, func(p PlayerConduct) bool {
		return p.Came && p.Left && !p.late() && p.Away < c.Refusals[k].Tick
	})
}

func appendRefusals(b []byte, list []Refusal) []byte {
	for _, r := range list {
		b = binary.LittleEndian.AppendUint32(codec.AppendText(b, r.ID), r.Tick)
	}
	return b
}

func readRefusals(r *codec.Reader) (list []Refusal) {
	for r.Len() > 0 && !r.Failed() {
		list = append(list, Refusal{r.Text(), r.Uint32()})
	}
	return list
}
