package predict

import "testing"

func TestALatePressDoesNotTakeTheIDOfAnotherPlayersRow(t *testing.T) {
	const tick, other, me = 101, 1, 2
	ids := madeIDs{}
	play := func(from uint32, makers ...uint32) (last uint32) {
		for again := true; again; {
			ids.restart(from)
			owners := map[uint32]uint32{}
			for _, player := range makers {
				last = ids.next(tick)
				owners[last] = player
			}
			again = ids.settle(owners)
		}
		return last
	}
	want := play(tick-1, other, me)
	for from := uint32(tick); from < tick+3; from++ { // the server has made only the other player's row
		if got := play(from, me); got != want {
			t.Fatalf("from tick %d: id %x, want %x", from, got, want)
		}
	}
	play(tick + 3)
	if play(tick + 4); len(ids) != 0 {
		t.Errorf("the ids of %d ticks are kept", len(ids))
	}
}
