package consensus

import (
	"maps"
	"slices"
	"testing"
	"time"
)

func TestSpread(t *testing.T) {
	nodes := []string{"a", "b", "c", "d", "e", "f", "g"}
	for name, c := range map[string]struct {
		sites map[string]Site
		want  []string
	}{
		"no sites": {nil, []string{"a", "b", "c", "d", "e"}},
		"zones": {
			map[string]Site{"a": {"", "1"}, "b": {"", "1"}, "c": {"", "1"}, "d": {"", "2"}, "e": {"", "2"},
				"f": {"", "2"}, "g": {"", "3"}},
			[]string{"a", "d", "g", "b", "e"},
		},
		"regions before zones": {
			map[string]Site{"a": {"eu", "1"}, "b": {"eu", "1"}, "c": {"eu", "2"}, "d": {"eu", "3"}, "e": {"us", "1"},
				"f": {"us", "1"}, "g": {"asia", "1"}},
			[]string{"a", "e", "g", "c", "f"},
		},
	} {
		if got := spread(nodes, c.sites); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

// A group that has formed in one region spreads to those that join later, and then survives the loss of any.
func TestVotersFollowRegions(t *testing.T) {
	for _, lost := range []string{"eu", "us", "asia"} {
		s := newSim(t, 0)
		for _, region := range []string{"eu", "us", "asia"} {
			for range 5 {
				s.sites[s.add().id] = Site{Region: region}
			}
			s.run(3 * time.Second)
			s.write(region)
		}
		leader, inRegion := s.settle(time.Second), map[string]int{}
		voters := leader.self.Voters
		for _, id := range voters {
			inRegion[s.sites[id].Region]++
		}
		if got := slices.Sorted(maps.Values(inRegion)); !slices.Equal(got, []int{1, 2, 2}) {
			t.Fatalf("voters by region: %v", inRegion)
		}
		if s.run(10 * time.Second); !slices.Equal(leader.self.Voters, voters) {
			t.Errorf("the voters have changed from %v to %v", voters, leader.self.Voters)
		}
		for _, n := range s.live() {
			if s.sites[n.id].Region == lost {
				s.kill(n, true)
			}
		}
		if got := s.settle(3 * time.Second); got.self.Group != leader.self.Group {
			t.Errorf("without %s, the group was replaced", lost)
		}
	}
}
