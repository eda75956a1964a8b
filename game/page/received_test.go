package page

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
)

var testKinds = []game.Kind{
	{Fields: []game.Field{{Linear: true}, {}}},
	{Fields: []game.Field{{}}},
	{Fields: []game.Field{{}, {}, {}}},
}

// randomRows returns up to two rows with an id, as the client writes them.
func randomRows(random *rand.Rand, id int32) (rows [][]int32) {
	for range random.IntN(3) {
		kind := id / 20
		if random.IntN(10) == 0 {
			kind = random.Int32N(3)
		}
		row := []int32{random.Int32N(2), id, kind}
		for range len(testKinds[kind].Fields) + linear(&testKinds[kind]) {
			row = append(row, random.Int32N(2))
		}
		rows = append(rows, row)
	}
	return rows
}

func describeKind(s *game.Sight, kind int) (text string) {
	s.Each(uint8(kind), func(id uint32, row, _ []int32) { text += fmt.Sprint(id, row) })
	return text
}

// Patches give the state that whole messages give, and a kind keeps its revision only while its rows stay.
func TestPatchesEqualWholeStates(t *testing.T) {
	random, world := rand.New(rand.NewPCG(1, 2)), map[int32][][]int32{}
	var patched received
	byRevision, kept := map[[2]uint64]string{}, 0
	for tick := range int32(2000) {
		changed := map[int32]bool{}
		for range random.IntN(5) {
			id := random.Int32N(60)
			world[id], changed[id] = randomRows(random, id), true
		}
		head, text := []int32{tick, 7, 1, 7, tick % 2, 1}, []int32{1, tick, 1, 'a' + tick%26}
		var all [][]int32
		changes := []int32{int32(len(changed))}
		for _, id := range slices.Sorted(maps.Keys(world)) {
			if all = append(all, world[id]...); changed[id] {
				changes = slices.Concat(changes, []int32{id, int32(len(world[id]))}, slices.Concat(world[id]...))
			}
		}
		message := slices.Concat(head, []int32{int32(len(all))}, slices.Concat(all...), text)
		var whole received
		whole.replace(testKinds, message)
		if tick%100 == 0 {
			patched.replace(testKinds, message)
		} else {
			message = slices.Concat(head, changes, text)
			patched.patch(testKinds, message)
		}
		clear(message) // the client's next message overwrites it

		if fmt.Sprint(patched.Tick, patched.Me, patched.Rows) != fmt.Sprint(whole.Tick, whole.Me, whole.Rows) ||
			!reflect.DeepEqual(patched.Players, whole.Players) || patched.Text(tick) != whole.Text(tick) {
			t.Fatalf("tick %d: got %v, want %v", tick, patched.State, whole.State)
		}
		for kind, revision := range patched.Revisions.Kinds {
			key, rows := [2]uint64{uint64(kind), revision}, describeKind(&patched.Sight, kind)
			if before, ok := byRevision[key]; ok && before != rows {
				t.Fatalf("tick %d: kind %d changed but kept its revision", tick, kind)
			} else if ok {
				kept++
			}
			byRevision[key] = rows
		}
	}
	if kept < 2000 {
		t.Errorf("revisions were kept only %d times", kept)
	}
}
