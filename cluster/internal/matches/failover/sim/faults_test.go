package sim

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// TestSimPeace: without faults everybody plays, and every match is protected.
func TestSimPeace(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Populate()
		time.Sleep(20 * time.Second)
		w.CheckCalm(true)
		w.CheckHistories()
	})
}

// TestSimFaults: one fault at a time loses no match, no input, and shows nothing that was not to stay.
func TestSimFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 4, func(w *simtest.World) {
		w.Populate()
		names := w.OneFaultAtATime(6)
		time.Sleep(30 * time.Second)
		w.CheckCalm(true)
		w.CheckHistories()
		w.T.Logf("%s virtual, faults %v", w.Clock(), names)
	})
}

// TestSimChaos: whatever happens, no match has two owners in an epoch and nothing that was shown is taken back; matches
// may be lost. With data folders, each of those has a result.
func TestSimChaos(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 4, func(w *simtest.World) {
		if w.Seed%2 == 0 {
			w.UseDisks(w.Seed%4 == 0)
		}
		w.Populate()
		names := w.Chaos(30 * time.Second)
		lost := 0
		if w.Disks != nil {
			w.Disks.CheckAccounts()
		}
		w.Settle(func() { lost = w.CheckCalm(false) })
		w.CheckHistories()
		w.T.Logf("%s virtual, %d of %d matches lost, %d of %d players misled, %d left waiting, faults %v", w.Clock(),
			lost, len(w.Matches), w.Misled, len(w.Players), w.Waiting, names)
	})
}

// A match is handed to its standby, and both nodes that know of that die before the standby hears it. The players are
// told soon after it gives up.
func TestSimHandedToANodeThatNeverHeard(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(5)
		m := w.Create(w.Nodes[0], 1)
		time.Sleep(3 * time.Second)
		r, _ := w.Nodes[0].Router.Record(m.ID)
		w.Kill(w.ByID(r.Witness))
		w.Kill(w.ByID(r.Owner))
		next := directory.Record{Match: m.ID, Epoch: r.Epoch + 1, Since: r.Epoch + 1, Seq: 1, Owner: r.Standby,
			Standby: r.Owner, Witness: r.Witness}
		w.Alive()[0].Router.Relay(next)
		time.Sleep(40 * time.Second)
		if w.CheckCalm(false) != 1 || w.Waiting > 0 {
			w.Fail("the match is not known to be lost")
		}
	})
}
