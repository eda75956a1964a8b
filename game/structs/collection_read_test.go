package structs_test

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/game/structs"
)

// revise returns the revisions that follow those of one sight, given the rows of the next.
func revise(was *game.Sight, now []game.SightRow, revision uint64) game.Revisions {
	r, byID := was.Revisions, func(a, b game.SightRow) int { return cmp.Compare(a.ID, b.ID) }
	for _, pair := range [][2][]game.SightRow{{was.Rows, now}, {now, was.Rows}} {
		for _, x := range pair[0] {
			i, ok := slices.BinarySearchFunc(pair[1], x, byID)
			if ok && slices.Equal(x.Values, pair[1][i].Values) {
				continue
			}
			if r.Kinds[x.Kind] != revision {
				r.Kinds[x.Kind], r.Changes[x.Kind] = revision, game.RowChanges{Since: r.Kinds[x.Kind]}
			}
			r.Changes[x.Kind].IDs = append(r.Changes[x.Kind].IDs, x.ID)
		}
	}
	return r
}

// A client that reads only the changes sees what one sees that reads everything, whatever it has predicted meanwhile.
func TestPredictionReadsTheChangesOfCollections(t *testing.T) {
	def := define(t, realmRules(4000))
	sim, r := play(t, def, 1, 1, 2), game.NewRand(1)
	fast, _ := def.New(sim.Setup)
	plain, _ := def.New(sim.Setup)
	last := &game.Sight{Revisions: game.Revisions{Texts: 1,
		Kinds: slices.Repeat([]uint64{1}, len(def.Kinds)), Changes: make([]game.RowChanges, len(def.Kinds))}}
	var lookups [2]int
	for range 200 {
		sim.Step()
		sight, late := sightOf(sim, 1), r.Chance(1, 40)
		see := func(m game.Match, i int) {
			sight.Texts = func(value int32) string {
				if lookups[i]++; late {
					return ""
				}
				return sim.Rows.TextOf(value)
			}
			m.(game.Seer).See(sight)
		}
		see(plain, 0)
		if sight.Revisions, last = revise(last, sight.Rows, uint64(sim.Tick)), sight; r.Chance(1, 30) {
			continue
		}
		see(fast, 1)
		got, want := structs.State[realm](fast), structs.State[realm](sim.Match)
		if !late && (!bytes.Equal(fast.Save(nil), plain.Save(nil)) ||
			!maps.Equal(maps.Collect(got.Stones.All()), maps.Collect(want.Stones.All())) ||
			!maps.Equal(maps.Collect(got.Heights.All()), maps.Collect(want.Heights.All()))) {
			t.Fatalf("tick %d: the client sees another state", sim.Tick)
		}
		for range 20 {
			got.write(r)
		}
	}
	if lookups[1] > lookups[0]/4 {
		t.Errorf("%d of %d texts were read", lookups[1], lookups[0])
	}
}

// screenOnStones returns a function that sends a predicting client a state in which stone 7 is at x, or is gone for 0.
// That returns where the predicted logic has found the stone.
func screenOnStones(t testing.TB, count uint32) func(x int32) int32 {
	type field struct {
		Lords  []lord `show:"predict"`
		Stones stones `show:"all"`
	}
	var found stone
	def := define(t, structs.Rules[field]{Step: func(f *field, _ *structs.Tick) {
		found, _ = f.Stones.Get(7)
		f.Stones.Update(8, func(s *stone) { s.Y++ })
	}})
	sim := play(t, def, 0)
	for id := range count {
		structs.State[field](sim.Match).Stones.Set(id+1, stone{ID: id + 1})
	}
	sim.Step()
	rows, screen, tick := sightOf(sim, 1).Rows, new(predict.Screen), uint32(0)
	kinds := loop.Kinds(def)
	if _, err := screen.Setup(def, predict.Match{Setup: sim.Setup, Player: 1, Every: 1, Kinds: kinds}); err != nil {
		t.Fatal(err)
	}
	receive := func(c predict.Change) {
		tick++
		c.Tick, c.Input = tick, float64(tick+3)
		if _, err := screen.Receive(&c); err != nil {
			t.Fatal(err)
		}
	}
	seventh := rows[6]
	column := slices.IndexFunc(kinds[seventh.Kind].Fields, func(f game.Field) bool { return f.Name == "x" })
	receive(predict.Change{Whole: true, Rows: rows})
	return func(x int32) int32 {
		if seventh.Values[column] = x; x == 0 {
			receive(predict.Change{Dropped: []uint32{seventh.ID}})
		} else {
			receive(predict.Change{Rows: []game.SightRow{seventh}})
		}
		return found.X
	}
}

func TestScreenPassesOnWhichElementsHaveChanged(t *testing.T) {
	send, x := screenOnStones(t, 20_000), int32(0)
	allocs := testing.AllocsPerRun(50, func() {
		if x = (x + 1) % 4; send(x) != x {
			t.Fatalf("prediction has not found the stone at %d", x)
		}
	})
	if allocs > 100 { // reading all stones takes two for each leaf
		t.Errorf("%v allocations for each state", allocs)
	}
}

func BenchmarkPredictionBesideACollection(b *testing.B) {
	for _, count := range []uint32{2000, 20_000} {
		for low, work := range []string{"churn", "change"} {
			b.Run(fmt.Sprint(count, "/", work), func(b *testing.B) {
				send := screenOnStones(b, count)
				for i := 0; b.Loop(); i++ {
					send(int32(low + i%2))
				}
			})
		}
	}
}
