package topics

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

func TestTheIndexFollowsWhatMatchesHear(t *testing.T) {
	var x index
	rng, keys := rand.New(rand.NewPCG(1, 2)), []string{"a", "b", "c", "d", "e"}
	matches := []*loop.Match{new(loop.Match), new(loop.Match), new(loop.Match)}
	heard := map[*loop.Match][]game.TopicKey{}
	for range 500 {
		var now []game.TopicKey
		for _, key := range keys {
			if rng.IntN(2) == 0 {
				now = append(now, game.TopicKey{Topic: "chat", Key: key})
			}
		}
		changed := matches[rng.IntN(len(matches))]
		x.change(listener{match: changed}, heard[changed], now)
		heard[changed] = now
		for _, key := range keys {
			e := newEntry("chat", key, 0)
			got := x.appendMatches(nil, e)
			want := slices.DeleteFunc(slices.Clone(matches), func(m *loop.Match) bool {
				return !slices.Contains(heard[m], e.TopicKey)
			})
			lacks := func(m *loop.Match) bool { return !slices.Contains(got, m) }
			if len(got) != len(want) || slices.ContainsFunc(want, lacks) {
				t.Fatalf("key %s has the matches %p, want %p", key, got, want)
			}
		}
	}
	for m, before := range heard {
		x.change(listener{match: m}, before, nil)
	}
	if x.size() != 0 {
		t.Errorf("%d keys are left", x.size())
	}
}
