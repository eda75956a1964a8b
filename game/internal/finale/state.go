package finale

import (
	"encoding/binary"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/journal"
)

// A Slot is a place of the State in the saved state of a match.
type Slot uint8

// The slots. The caller stores Closing as one of its flags, and passes that to Reset before it loads them.
const (
	SlotFinale Slot = iota
	Slots           // their number
)

// Reset precedes the loading of a state.
func (s *State) Reset(closing bool) { *s = State{closing: closing} }

// Append writes nothing unless the finale is On.
func (s *State) Append(b []byte, _ Slot, l codec.Layout) []byte {
	le := binary.LittleEndian
	if !s.on {
		return b
	}
	purchases := behavior.FinalPurchases.In(l.Format)
	flags := codec.Flags(s.on, s.ordered, s.deserted, purchases && s.hurried, purchases && s.lingering)
	b = le.AppendUint32(append(b, flags), s.left)
	b = le.AppendUint32(b, uint32(len(s.scores)))
	for _, x := range s.scores {
		b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, x.Player), x.Team), uint32(x.Points))
		b = codec.AppendText(codec.AppendText(b, x.ID), x.Name)
	}
	return b
}

// Load reads what Append has written. It fails the reader if that is malformed.
func (s *State) Load(r *codec.Reader, _ Slot, _ codec.Layout) {
	r.Flags(&s.on, &s.ordered, &s.deserted, &s.hurried, &s.lingering)
	s.left = r.Uint32()
	for n := r.Count(20); n > 0; n-- {
		s.scores = append(s.scores,
			PlayerScore{Player: r.Uint32(), Team: r.Uint32(), Points: int32(r.Uint32()), ID: r.Text(), Name: r.Text()})
	}
	r.Require(!s.on || s.closing)
}

// AdoptFormat does nothing: a match goes on closing in the way in which it has begun to.
func (s *State) AdoptFormat(journal.Format) {}

// ConvertTicks does nothing: the wait for services keeps its number of ticks.
func (s *State) ConvertTicks(tick uint32, oldHz, newHz int) {}

// Forget takes the name of a deleted player out of the scores.
func (s *State) Forget(id string) {
	for i := range s.scores {
		if x := &s.scores[i]; x.ID == id {
			x.ID, x.Name = "", ""
		}
	}
}

// Restore does nothing: the end goes back with the game.
func (s *State) Restore(present *State, head *journal.Header, tick uint32) {}
