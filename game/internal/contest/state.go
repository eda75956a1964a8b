package contest

import (
	"encoding/binary"
	"encoding/json"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// This file has all that happens to a State as a whole. state_test.go says what that means for each field.

// AdoptFormat follows a change of the match's format, which an import can also lower.
func (s *State) AdoptFormat(f journal.Format) {
	if !behavior.StoredReservations.In(f) {
		s.reservations = nil
	}
	if !behavior.PlayerOptions.In(f) {
		s.options = nil
	}
	if !behavior.ReplacedPlayers.In(f) {
		s.refusals = nil
	}
	if behavior.CarriedScores.In(f) {
		return
	}
	s.carried = nil
	for i := range s.leavers {
		s.leavers[i].Carried = 0
	}
}

// ConvertTicks changes only reservations and options. Only a world changes its tick rate, and it has no lineup; the
// ticks of its leavers say only who has left first.
func (s *State) ConvertTicks(tick uint32, oldHz, newHz int) {
	convert := func(until *uint32) { *until = tick + game.ConvertTicks(*until-min(*until, tick), oldHz, newHz) }
	for i := range s.reservations {
		convert(&s.reservations[i].Until)
	}
	for i := range s.options {
		convert(&s.options[i].Until)
	}
}

// Restore takes nothing from the present state of a world. The contest belongs to the round, and goes back with it.
// The reservations of that time have long expired.
func (s *State) Restore(present *State, head *journal.Header, tick uint32) {
	s.reservations, s.options = nil, nil
}

// Forget drops a player who has been deleted from a world.
func (s *State) Forget(id string) {
	s.leavers = slices.DeleteFunc(s.leavers, func(x Standing) bool { return x.ID == id })
	s.unreserve(id)
	s.dropOptions(id)
}

// A Slot is a place in the saved state of a match.
type Slot uint8

// All but the first are sections, which have no bytes if they are empty.
const (
	SlotLeavers Slot = iota
	SlotLineup
	SlotAttendance
	SlotCarried
	SlotAdmittedClient
	SlotReservations
	SlotRefusals
	SlotOptions
	Slots // their number
)

// Append writes what the state has in a slot.
func (s *State) Append(b []byte, slot Slot, l codec.Layout) []byte {
	le := binary.LittleEndian
	switch {
	case slot == SlotLeavers:
		return appendLines(b, s.leavers)
	case slot == SlotLineup && s.lineup.Exists():
		return s.appendLineup(b)
	case slot == SlotAttendance && s.attendance != nil:
		return appendAttendance(le.AppendUint32(b, s.played), s.attendance)
	case slot == SlotCarried && s.carried != nil:
		return s.carried.append(b)
	case slot == SlotAdmittedClient && s.admittedClient != 0:
		return le.AppendUint32(b, s.admittedClient)
	case slot == SlotReservations && behavior.StoredReservations.In(l.Format):
		return AppendReservations(b, s.reservations)
	case slot == SlotRefusals && behavior.ReplacedPlayers.In(l.Format):
		return appendRefusals(b, s.refusals)
	case slot == SlotOptions && behavior.PlayerOptions.In(l.Format):
		return appendOptions(b, s.options)
	}
	return b
}

// Load replaces what the state has in a slot. It fails the reader if that is malformed. For an empty section, it takes
// an empty reader, whose failure means nothing.
func (s *State) Load(r *codec.Reader, slot Slot, _ codec.Layout) {
	switch slot {
	case SlotLeavers:
		s.leavers = readLines(r)
	case SlotLineup:
		s.loadLineup(r)
	case SlotAttendance:
		s.attendance, s.index = nil, nil
		s.played = r.Uint32()
		if !r.Failed() {
			s.attendance = readAttendance(r)
		}
	case SlotCarried:
		s.carried = readCarried(r)
	case SlotAdmittedClient:
		s.admittedClient = r.Uint32()
	case SlotReservations:
		s.reservations = ReadReservations(r)
	case SlotRefusals:
		s.refusals = readRefusals(r)
	case SlotOptions:
		s.options = readOptions(r)
	}
}

func (s *State) appendLineup(b []byte) []byte {
	le, entries := binary.LittleEndian, s.lineup.Entries()
	b = append(codec.AppendText(b, s.termsJSON), codec.Flags(s.calledOff))
	b = le.AppendUint32(b, uint32(len(entries)))
	for _, e := range entries {
		b = codec.AppendText(codec.AppendText(codec.AppendText(b, e.ID), e.Name), e.Role)
		for _, v := range [...]uint32{e.Number, e.Team, e.Party, e.Since, e.Came} {
			b = le.AppendUint32(b, v)
		}
		b = append(b, byte(e.Status), codec.Flags(e.Bot, e.Replacement, e.Finished, e.Early))
	}
	return AppendRounds(b, s.rounds)
}

func (s *State) loadLineup(r *codec.Reader) {
	s.terms, s.original = Terms{}, ""
	s.termsJSON = r.Text()
	r.Flags(&s.calledOff)
	var entries game.Lineup
	for n := r.Count(34); n > 0; n-- {
		e := game.Entry{ID: r.Text(), Name: r.Text(), Role: r.Text(), Number: r.Uint32(), Team: r.Uint32(),
			Party: r.Uint32(), Since: r.Uint32(), Came: r.Uint32(), Status: game.Status(r.Byte())}
		r.Flags(&e.Bot, &e.Replacement, &e.Finished, &e.Early)
		r.Require(e.Status.String() != "")
		entries = append(entries, e)
	}
	s.lineup = hosting.NewLineup(entries)
	s.rounds = ReadRounds(r)
	r.Require(entries != nil && json.Unmarshal([]byte(s.termsJSON), &s.terms) == nil)
}

// AppendRounds writes standings as a saved state has them.
func AppendRounds(b []byte, rounds []Standings) []byte {
	le := binary.LittleEndian
	b = le.AppendUint32(b, uint32(len(rounds)))
	for _, s := range rounds {
		b = le.AppendUint32(le.AppendUint32(b, s.Round), s.Tick)
		b = append(b, codec.Flags(s.Scored, s.Abandoned, s.CalledOff, s.Attendance != nil))
		b = appendLines(codec.AppendBytes(b, s.Result), s.Lines)
		if s.Attendance != nil {
			b = appendAttendance(b, s.Attendance)
		}
	}
	return b
}

// ReadRounds reads what AppendRounds has written.
func ReadRounds(r *codec.Reader) (list []Standings) {
	for n := r.Count(17); n > 0; n-- {
		s := Standings{Round: r.Uint32(), Tick: r.Uint32()}
		var attended bool
		r.Flags(&s.Scored, &s.Abandoned, &s.CalledOff, &attended)
		s.Result = slices.Clone(r.Bytes())
		s.Lines = readLines(r)
		if attended {
			s.Attendance = readAttendance(r)
		}
		list = append(list, s)
	}
	return list
}

func appendLines(b []byte, lines []Standing) []byte {
	le := binary.LittleEndian
	b = le.AppendUint32(b, uint32(len(lines)))
	for _, s := range lines {
		b = codec.AppendText(codec.AppendText(b, s.ID), s.Name)
		b = le.AppendUint32(le.AppendUint32(b, s.Team), uint32(s.Points))
		b = append(b, codec.Flags(s.Bot, s.Left, s.Unscored, s.Absent, s.Gone != 0, s.Final.Tick != 0, s.Carried != 0))
		if s.Gone != 0 {
			b = le.AppendUint32(b, s.Gone)
		}
		if f := s.Final; f.Tick != 0 {
			b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, f.Tick), f.Number), f.Next)
		}
		if s.Carried != 0 {
			b = le.AppendUint32(b, uint32(s.Carried))
		}
	}
	return b
}

func readLines(r *codec.Reader) (lines []Standing) {
	for n := r.Count(17); n > 0; n-- {
		s := Standing{ID: r.Text(), Name: r.Text(), Team: r.Uint32(), Points: int32(r.Uint32())}
		var gone, final, carried bool
		r.Flags(&s.Bot, &s.Left, &s.Unscored, &s.Absent, &gone, &final, &carried)
		if gone {
			s.Gone = r.Uint32()
		}
		if final {
			s.Final = Final{Tick: r.Uint32(), Number: r.Uint32(), Next: r.Uint32()}
		}
		if carried {
			s.Carried = int32(r.Uint32())
		}
		lines = append(lines, s)
	}
	return lines
}

func appendAttendance(b []byte, list []Attendance) []byte {
	le := binary.LittleEndian
	b = le.AppendUint32(b, uint32(len(list)))
	for i := range list {
		a := &list[i]
		b = le.AppendUint32(le.AppendUint32(codec.AppendText(b, a.ID), a.Team), a.Party)
		b = le.AppendUint32(le.AppendUint32(b, a.Missed), a.Away)
		b = append(b, byte(a.Part),
			codec.Flags(a.Came, a.Finished, a.Idle, a.Level, a.Left, a.Offender, a.Unchecked, a.LockedOut))
	}
	return b
}

func readAttendance(r *codec.Reader) []Attendance {
	list := make([]Attendance, r.Count(22))
	for i := range list {
		a := &list[i]
		*a = Attendance{ID: r.Text(), Team: r.Uint32(), Party: r.Uint32(), Missed: r.Uint32(), Away: r.Uint32(),
			Part: Part(r.Byte())}
		r.Flags(&a.Came, &a.Finished, &a.Idle, &a.Level, &a.Left, &a.Offender, &a.Unchecked, &a.LockedOut)
		r.Require(a.Part <= PartNone)
	}
	return list
}

func (c carried) append(b []byte) []byte {
	le := binary.LittleEndian
	b = le.AppendUint32(b, uint32(len(c)))
	for _, s := range c {
		b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, s.Player), s.Team), uint32(s.Points))
	}
	return b
}

func readCarried(r *codec.Reader) (c carried) {
	for n := r.Count(12); n > 0; n-- {
		c = append(c, game.Score{Player: r.Uint32(), Team: r.Uint32(), Points: int32(r.Uint32())})
	}
	return c
}
