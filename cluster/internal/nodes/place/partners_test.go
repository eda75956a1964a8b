package place

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// zoned returns nodes that are in each of the zones in turn.
func zoned(seed uint64, count int, zones ...string) (nodes []Node) {
	rng := rand.New(rand.NewPCG(seed, 0))
	for i := range count {
		nodes = append(nodes, Node{ID: fmt.Sprintf("n%016x", rng.Uint64()), Zone: zones[i%len(zones)]})
	}
	return nodes
}

func TestPartnersArePreferredStandbys(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		nodes := drawNodes(t)
		all := Partners(nodes)
		other := Partners(rapid.Permutation(nodes).Draw(t, "order"))
		for _, n := range nodes {
			want, near := Standbys(nodes, n.ID, "")
			if len(want) == 0 {
				want = near
			}
			if n.Draining {
				want = nil
			}
			got := all[n.ID]
			if len(got) != min(partnerCount, len(want)) || !slices.Equal(got, other[n.ID]) ||
				slices.ContainsFunc(got, func(id string) bool { return !slices.Contains(want, id) }) {
				t.Fatalf("%s has the partners %v, or %v in another order, out of %v", n.ID, got, other[n.ID], want)
			}
		}
	})
}

func TestPartnersAreBalancedAndSpread(t *testing.T) {
	for _, zones := range [][]string{{""}, {"a", "b"}, {"a", "b", "c"}} {
		for seed := range uint64(5) {
			nodes := zoned(seed, 100, zones...)
			all, serves := Partners(nodes), map[string]int{}
			mutual, uneven := 0, 0
			for owner, partners := range all {
				inZone := map[string]int{}
				for _, id := range partners {
					serves[id]++
					if slices.Contains(all[id], owner) {
						mutual++
					}
					if inZone[find(nodes, id).Zone]++; inZone[find(nodes, id).Zone] == 3 && len(zones) == 3 {
						uneven++
					}
				}
			}
			for id, n := range serves {
				if n > partnerCount+1 {
					t.Errorf("zones %q: %s is a partner of %d nodes", zones, id, n)
				}
			}
			if len(serves) != 100 || mutual < 380 || uneven > 10 {
				t.Errorf("zones %q: %d nodes serve, %d of 400 pairs are mutual, %d nodes favour a zone",
					zones, len(serves), mutual, uneven)
			}
		}
	}
}

// Spreading over zones must not make one node the partner of all.
func TestASmallZoneIsNotOverloaded(t *testing.T) {
	nodes, serves := append(zoned(1, 60, "a", "b"), Node{ID: "lone", Zone: "c"}), 0
	for _, partners := range Partners(nodes) {
		if slices.Contains(partners, "lone") {
			serves++
		}
	}
	if serves > partnerCount+1 {
		t.Errorf("the only node of a zone is a partner of %d", serves)
	}
}

func TestPartnersAreStable(t *testing.T) {
	nodes := zoned(1, 100, "a", "b", "c")
	before, changed := Partners(nodes), 0
	const trials = 10
	for i := range trials {
		for owner, partners := range Partners(slices.Delete(slices.Clone(nodes), i, i+1)) {
			for _, id := range partners {
				if !slices.Contains(before[owner], id) {
					changed++
				}
			}
		}
	}
	if t.Logf("a node that leaves or joins changes %d of 400 pairs", changed/trials); changed/trials > 30 {
		t.Error("want at most 30")
	}
}

func TestAZoneOfItsOwnCountsMoreForAWitnessThanBeingAPartner(t *testing.T) {
	nodes := zoned(1, 9, "a", "b", "c")
	id := func(i int) string { return nodes[i].ID }
	got := PartnerWitnesses(nodes, id(0), id(1), "m", []string{id(1), id(4), id(8)})
	if len(got) != 7 || got[0] != id(8) || got[3] != id(4) {
		t.Errorf("%v, want %s first and %s fourth", got, id(8), id(4))
	}
}
