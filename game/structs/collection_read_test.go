package structs_test

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// revise returns the revisions that follow those of one sight, given the rows of the next.
func revise(was *game.Sight, now []game.SightRow, revision uint64) game.Revisions {
	r := was.Revisions
	for _, pair := range [][2][]game.SightRow{{was.Rows, now}, {now, was.Rows}} {
		for _, x := range pair[0] {
			i, ok := slices.BinarySearchFunc(pair[1], x, func(a, b game.SightRow) int { return cmp.Compare(a.ID, b.ID) })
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
