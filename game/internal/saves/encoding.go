package saves

import (
	"cmp"
	"encoding/binary"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/pending"
)

// A Slot is a place of the State in the saved state of a match.
type Slot uint8

// The slots, in the order in which they must be loaded, after Reset and Seat.
const (
	SlotSeated Slot = iota
	SlotParting
	SlotReceipts // the caller may leave it out unless HasReceipts
	SlotHolds
	SlotLeaves
	Slots // their number
)

// Reset precedes the loading of a state.
func (s *State) Reset() {
	clear(s.seated)
	s.seated, s.parting = s.seated[:0], nil
}

// Seat adds the next player of a state that is being loaded.
func (s *State) Seat(p game.Player) {
	s.seated = append(s.seated, holder{number: p.Number, id: p.ID, bot: p.Bot})
}

// Append writes a slot.
func (s *State) Append(b []byte, slot Slot, l codec.Layout) []byte {
	switch slot {
	case SlotSeated:
		return s.appendSeatedSaves(b, l)
	case SlotParting:
		return s.appendParting(b, partingLayout(l))
	case SlotReceipts:
		return s.appendReceipts(b)
	case SlotLeaves:
		return s.appendLeaves(b, l)
	}
	return s.appendHolds(b)
}

// Load reads a slot. It fails the reader if that is malformed.
func (s *State) Load(r *codec.Reader, slot Slot, l codec.Layout) {
	switch slot {
	case SlotSeated:
		s.loadSeatedSaves(r, l)
	case SlotParting:
		s.loadParting(r, partingLayout(l))
	case SlotReceipts:
		s.loadReceipts(r)
	case SlotLeaves:
		s.loadLeaves(r)
	default:
		s.loadHolds(r)
	}
}

func (p *holder) hasSave() bool { return p.lease != 0 || p.save != "" }

// AppendSaveTable returns the table of large saves, in the memory of old, which is empty or an earlier state.
func (s *State) AppendSaveTable(old []byte, l codec.Layout, waiting *pending.State) []byte {
	l.Table.Begin()
	for i := range s.seated { // these first, because pending saves come and go
		if p := &s.seated[i]; p.hasSave() {
			l.ListSave(&p.stored, p.save)
		}
	}
	l.Table.WriteFromHere()
	waiting.ListSaves(l)
	return l.Table.Append(old)
}

func (s *State) appendSeatedSaves(b []byte, l codec.Layout) []byte {
	le := binary.LittleEndian
	at, owners := len(b), uint32(0)
	b = le.AppendUint32(b, 0)
	for i := range s.seated {
		if p := &s.seated[i]; p.hasSave() {
			b = l.AppendSave(le.AppendUint64(le.AppendUint32(b, p.number), p.lease), &p.stored, p.save)
			owners++
		}
	}
	le.PutUint32(b[at:], owners)
	return b
}

func (s *State) loadSeatedSaves(r *codec.Reader, l codec.Layout) {
	for n := r.Count(16); n > 0 && !r.Failed(); n-- {
		p := s.find(r.Uint32())
		r.Require(p != nil)
		if p != nil {
			p.lease, p.save = r.Uint64(), l.LoadSave(r)
		}
	}
}

// partingLayout has no table: the saves of parting players stand in their places, however large.
func partingLayout(l codec.Layout) codec.Layout { return codec.Layout{Format: l.Format} }

// appendParting appends nothing if nobody is parting; a flag of the state says whether anybody is.
func (s *State) appendParting(b []byte, l codec.Layout) []byte {
	if len(s.parting) == 0 {
		return b
	}
	le := binary.LittleEndian
	b = le.AppendUint32(b, uint32(len(s.parting)))
	for i := range s.parting {
		p := &s.parting[i]
		b = codec.AppendText(le.AppendUint64(le.AppendUint32(b, p.number), p.lease), p.id)
		b = l.AppendSave(b, &p.stored, p.save)
	}
	return b
}

func (s *State) loadParting(r *codec.Reader, l codec.Layout) {
	s.parting = nil
	for n := r.Count(20); n > 0; n-- {
		p := holder{number: r.Uint32()}
		p.lease, p.id = r.Uint64(), r.Text()
		p.save = l.LoadSave(r)
		s.parting = append(s.parting, p)
	}
}

func (s *State) appendReceipts(b []byte) []byte {
	for p := range s.all {
		b = codec.AppendText(b, p.receipts)
	}
	return b
}

func (s *State) loadReceipts(r *codec.Reader) {
	for p := range s.all {
		p.receipts = r.Text()
	}
}

// appendHolds writes the players who do not just hold their saves.
func (s *State) appendHolds(b []byte) []byte {
	for p := range s.all {
		if p.hold != held {
			b = append(binary.LittleEndian.AppendUint32(b, p.number), byte(p.hold))
		}
	}
	return b
}

func (s *State) loadHolds(r *codec.Reader) {
	for r.Len() > 0 && !r.Failed() {
		number, h := r.Uint32(), hold(r.Byte())
		p := cmp.Or(findIn(s.parting, number), s.find(number))
		r.Require(p != nil && (h == yielded || h == renewed))
		if p != nil {
			p.hold = h
		}
	}
}
