package finale

import (
	"testing"

	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/parttest"
	"github.com/overtime-server/overtime/game/journal"
)

// fields says what becomes of each field of a State. "=": it stays; "~": it changes; "0": it is dropped.
const fields = `
#             stored holds  format tick player  restore
#             from                 rate deleted
closing       -      other  =      =    =       =  # see Reset
deserted      11     other  =      =    =       =
hurried       12     other  =      =    =       =
lingering     12     other  =      =    =       =
left          11     ticks  =      =    =       =  # only a world changes its rate, and the wait is short
on            11     other  =      =    =       =
ordered       11     other  =      =    =       =
scores.ID     11     player =      =    0       =
scores.Name   11     player =      =    0       =
scores.Player 11     other  =      =    =       =
scores.Points 11     other  =      =    =       =
scores.Team   11     other  =      =    =       =
`

func fullState() *State {
	return &State{closing: true, on: true, ordered: true, deserted: true, left: 9, hurried: true, lingering: true,
		scores: []PlayerScore{{Player: 2, ID: "a", Name: "Ann", Team: 1, Points: -3}}}
}

// load does as the loop does, which has a reader that yields only zero values for an empty slot.
func load(s *State, r *codec.Reader, slot Slot, l codec.Layout) {
	s.Reset(r.Len() > 0)
	if r.Len() == 0 {
		r = &codec.Reader{}
	}
	s.Load(r, slot, l)
}

func TestEveryFieldHasItsPlace(t *testing.T) {
	parttest.Part[State, Slot]{
		Full: fullState, Table: fields,
		Slots: Slots, Append: (*State).Append, Load: load, Encoding: "Append and Load in state.go",
		Released: map[journal.Format]string{11: "82d2dc83358b6419"},
		Operations: []parttest.Operation[State]{{
			Where:    "AdoptFormat in state.go",
			Question: "An import can lower the format. Drop the field unless Append leaves it out of that format.",
			Apply:    func(s *State) { s.AdoptFormat(journal.Format7) },
		}, {
			Where:    "ConvertTicks in state.go",
			Question: "Does the field count ticks, or is it a deadline?",
			Concerns: "ticks",
			Apply:    func(s *State) { s.ConvertTicks(100, 30, 60) },
		}, {
			Where:    "Forget in state.go",
			Question: "Does the field hold data of a deleted player? An export would have it too.",
			Concerns: "player",
			Apply:    func(s *State) { s.Forget("a") },
		}, {
			Where:    "Restore in state.go",
			Question: "Does the field go back with a restored world?",
			Apply:    func(s *State) { s.Restore(&State{}, &journal.Header{}, 100) },
		}},
	}.Check(t)
}
