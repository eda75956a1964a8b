package sim

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// Every node lists the results of all in the order in which the matches ended, wherever they did: here all nodes have
// one clock.
func TestSimResultsInTheOrderOfTheirEnds(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(3)
		var want []string
		for range 9 {
			want = append(want, w.Create(w.AnyNode(w.Rand), 0).ID)
		}
		if !w.Eventually(3*time.Second, func() bool { return w.AllProtected() == nil }) {
			t.Fatal(w.AllProtected())
		}
		w.Rand.Shuffle(len(want), func(i, j int) { want[i], want[j] = want[j], want[i] })
		owners := map[string]bool{}
		for _, id := range want {
			if err := w.End(w.AnyNode(w.Rand), id, `{}`); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Millisecond)
		}
		for _, n := range w.Nodes {
			var got []string
			q := vocab.ResultQuery{Limit: 2}
			for more := true; more; {
				list, again, silent := n.Operator.Results(context.Background(), q)
				if len(silent) > 0 || len(list) == 0 {
					t.Fatalf("%v did not answer; %d results", silent, len(list))
				}
				for _, m := range list {
					got = append(got, m.ID)
					owners[m.Owner] = true
				}
				more, q.After, q.AfterID = again, list[len(list)-1].Ended.UnixMilli(), got[len(got)-1]
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s lists %v, want %v", n.Name, got, want)
			}
		}
		if len(owners) != 3 {
			t.Errorf("matches ended on %d nodes only", len(owners))
		}
	})
}
