package sim

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// outage lets a fault last for a moment, or until owners without a quorum have given their matches up.
func outage(w *simtest.World) {
	time.Sleep([]time.Duration{w.UpTo(8 * time.Second), 22 * time.Second}[w.Rand.IntN(2)])
}

// A second fault hits a durable cluster during the first, or while it recovers from that. Afterwards every match runs
// or has one result, and nothing that a player saw was taken back.
func TestSimTwoFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 6, func(sim *simtest.World) {
		w := sim.UseDisks(true)
		populateCluster(w, 3+w.Rand.IntN(5)/3*2)
		first, second := simtest.SevereFaults[w.Rand.IntN(len(simtest.SevereFaults))],
			simtest.SevereFaults[w.Rand.IntN(len(simtest.SevereFaults))]
		mend, during := first.Do(sim), w.Rand.IntN(2) == 0
		if outage(w.World); !during {
			mend()
			time.Sleep(w.UpTo(8 * time.Second))
		}
		mendSecond := second.Do(sim)
		if outage(w.World); during {
			mend()
		}
		mendSecond()
		replaced := len(w.Away) > 0
		w.CheckAccounts()
		w.CheckHistories()
		lost := 0
		for _, m := range w.Matches {
			lost += len(w.Outcomes(m.ID))
		}
		gentle := func(f simtest.Fault) bool { return f.Name[:3] == "sto" || f.Name[:3] == "cut" || f.Name == "freeze" }
		if lost > 0 && gentle(first) && gentle(second) && !replaced {
			w.Fail("%d matches were lost although no process was killed and no folder was missing", lost)
		}
		w.T.Logf("%s virtual, %q and then %q (during: %v), %d matches lost", w.Clock(), first.Name, second.Name, during,
			lost)
	})
}

// Matches end between two faults and during the second one. None gets a second result.
func TestSimEndingsBetweenTwoFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(sim *simtest.World) {
		w := sim.UseDisks(sim.Seed%2 == 0)
		populateCluster(w, 3+w.Rand.IntN(2)*2)
		var mends []func()
		for range 2 {
			mends = append(mends, simtest.SevereFaults[w.Rand.IntN(len(simtest.SevereFaults))].Do(sim))
			endSome(w.World)
			outage(w.World)
			endSome(w.World)
		}
		for _, mend := range mends {
			mend()
			time.Sleep(w.UpTo(20 * time.Second))
		}
		w.CheckAccounts()
	})
}

// endSome asks the owners of about a third of the running matches to end them.
func endSome(w *simtest.World) {
	for _, m := range w.Matches {
		if hosts := w.Hosts(m); len(hosts) > 0 && !hosts[0].Paused && w.Rand.IntN(3) == 0 {
			// the accounts hold whether it succeeds or not
			w.Stopping.Go(func() { _ = w.End(hosts[0], m.ID, simtest.OverMessage) })
		}
	}
	time.Sleep(w.UpTo(2 * time.Second))
}
