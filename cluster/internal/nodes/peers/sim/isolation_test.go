package sim

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode"
)

// TestSimIsland: while a match goes on where most of the nodes are, no other node says that there is none: neither one
// of a small island, however long that lasts, nor one that starts there and knows of no other nodes than those. Nor do
// they declare it lost, which would end it afterwards.
func TestSimIsland(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(5)
		m := w.Create(w.AnyNode(w.Rand), 0)
		if !w.Eventually(2*time.Second, func() bool { return w.Protected(m) == nil }) {
			w.Fail("%v", w.Protected(m))
			return
		}
		owner := w.Hosts(m)[0]
		r := owner.Failover.Record(m.ID)
		var most, island []*simnet.Host
		var inside []*simtest.Node
		for _, n := range w.Alive() {
			if n.ID == r.Owner || n.ID == r.Standby || n.ID == r.Witness {
				most = append(most, n.Machine)
			} else {
				island, inside = append(island, n.Machine), append(inside, n)
			}
		}
		island = append(island, w.Net.Host("n"+strconv.Itoa(w.Started+1)))
		w.Net.Partition(most, island)
		ask := func(n *simtest.Node) error {
			ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
			defer cancel()
			_, err := n.Players.Route(ctx, m.ID, 1)
			return err
		}
		time.Sleep(10 * time.Second)
		inside = append(inside, w.Add())
		for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(time.Second) {
			for _, n := range inside {
				if err := ask(n); err != nil && !errors.Is(err, netcode.ErrBusy) {
					w.Fail("%s says %v", n.Name, err)
				}
			}
		}
		w.Net.Heal()
		time.Sleep(20 * time.Second)
		if err := w.Protected(m); err != nil {
			w.Fail("after the partition: %v", err)
		}
		for _, n := range w.Alive() {
			if err := ask(n); err != nil {
				w.Fail("after the partition %s says %v", n.Name, err)
			}
			_, err := n.Players.Route(context.Background(), "mnosuchmatch00000", 1)
			if !errors.Is(err, netcode.ErrUnknownMatch) {
				w.Fail("after the partition %s says of a match that never was %v", n.Name, err)
			}
		}
	})
}

// TestSimFewInDoubt: a match that nobody knows is over, whichever node is in doubt; it may be known elsewhere if most
// are. Some nodes are asked first and the others then: what counts is how many of all of them are in doubt.
func TestSimFewInDoubt(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(5)
		time.Sleep(2 * simtest.FreshFor)
		asker, others := w.Alive()[0], w.Alive()[1:]
		for _, c := range []struct {
			doubting int // of four
			want     error
		}{{0, vocab.ErrNotFound}, {1, vocab.ErrNotFound}, {2, vocab.ErrNotFound}, {3, vocab.ErrUnreachable},
			{4, vocab.ErrUnreachable}} {
			for i, n := range others {
				var were []string
				if i < c.doubting {
					for x := range 12 {
						were = append(were, strconv.Itoa(x))
					}
				}
				n.Peers.Remember(were...)
			}
			for i := range 20 { // each has another node asked last
				if _, err := asker.Router.Find(context.Background(), "mnosuchmatch"+strconv.Itoa(i)); !errors.Is(err,
					c.want) {
					w.Fail("%d of 4 are in doubt: %v, want %v", c.doubting, err, c.want)
				}
			}
		}
	})
}
