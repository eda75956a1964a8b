package saves

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/parttest"
	"github.com/overtime-server/overtime/game/journal"
)

// fields says what becomes of each field of a State. "=": it stays; "~": it changes; "0": it is dropped.
const fields = `
#                stored holds  format tick player  restore
#                from                 rate deleted
parting.bot      12     other  =      =    =       =
parting.hold     11     other  =      =    =       =
parting.id       6      player =      =    =       =  # until the game has got the leave
parting.lease    6      other  =      =    =       0
parting.leave    12     ticks  =      =    =       =  # never in a world
parting.left     12     player =      =    =       =  # until the game has got the leave
parting.number   6      other  =      =    =       =
parting.receipts 6      other  =      =    =       =
parting.save     6      player =      =    =       =  # the store decides
parting.stored   -      other  =      =    =       =  # a cache
seated.bot       -      other  =      =    =       =  # see Seat
seated.hold      11     other  =      =    =       =
seated.id        -      player =      =    =       =  # see Seat; the player is removed first
seated.lease     4      other  =      =    =       =
seated.leave     -      other  =      =    =       =  # never set
seated.left      -      other  =      =    =       =  # never set
seated.number    -      other  =      =    =       =  # see Seat
seated.receipts  6      other  =      =    =       =
seated.save      4      player =      =    =       =  # the player is removed first
seated.stored    -      other  =      =    =       =  # a cache
`

func fullState() *State {
	return &State{
		seated: []holder{{number: 2, id: "b", hold: renewed, lease: 8, save: "t", receipts: "87654321"}},
		parting: []holder{{number: 1, id: "a", hold: yielded, lease: 7, save: "s", receipts: "12345678",
			bot: true, leave: waitingLeave{since: 90, awaits: 1},
			left: &game.Player{Number: 1, ID: "a", Name: "Ann", Team: 2, Claims: "{}", Bot: true, Online: true}}},
	}
}

// load seats the player of fullState first, as the loop does, unless the slot is empty.
func load(s *State, r *codec.Reader, slot Slot, l codec.Layout) {
	if slot == SlotSeated {
		s.Reset()
		if r.Len() > len(new(State).Append(nil, slot, l)) {
			s.Seat(game.Player{Number: 2, ID: "b"})
		}
	}
	s.Load(r, slot, l)
}

func TestEveryFieldHasItsPlace(t *testing.T) {
	parttest.Part[State, Slot]{
		Full: fullState, Table: fields,
		Slots: Slots, Append: (*State).Append, Load: load, Encoding: "Append and Load in encoding.go",
		Released: map[journal.Format]string{11: "dedb613f2f7a0413"},
		Operations: []parttest.Operation[State]{{
			Where:    "AdoptFormat in restore.go",
			Question: "An import can lower the format. Drop the field unless Append leaves it out of that format.",
			Apply:    func(s *State) { s.AdoptFormat(journal.Format7) },
		}, {
			Where:    "ConvertTicks in restore.go",
			Question: "Does the field count ticks, or is it a deadline?",
			Concerns: "ticks",
			Apply:    func(s *State) { s.ConvertTicks(100, 30, 60) },
		}, {
			Where:    "Forget in restore.go",
			Question: "Does the field hold data of a deleted player? An export would have it too.",
			Concerns: "player",
			Apply:    func(s *State) { s.Forget("a") },
		}, {
			Where:    "Restore in restore.go",
			Question: "Does the field go back with a restored world?",
			Apply:    func(s *State) { s.Restore(&State{}, &journal.Header{}, 100) },
		}},
	}.Check(t)
}
