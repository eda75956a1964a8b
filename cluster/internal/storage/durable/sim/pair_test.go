package sim

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/marks"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// twoNodes runs a test on two durable nodes with three matches, and checks that nothing seen was taken back.
func twoNodes(t *testing.T, seeds uint64, test func(w *simtest.DiskWorld)) {
	simtest.Seeds(t, seeds, func(sim *simtest.World) {
		w := sim.UseDisks(true)
		populateCluster(w, 2)
		awaitPairs(w)
		test(w)
		w.CheckHistories()
	})
}

// awaitPairs waits until every match has a standby that counts, and no witness.
func awaitPairs(w *simtest.DiskWorld) {
	w.T.Helper()
	unpaired := func(m *simtest.Match) bool {
		hosts := w.Hosts(m)
		if len(hosts) != 1 || hosts[0].Host.Get(m.ID) == nil {
			return true
		}
		p, _ := hosts[0].Host.Get(m.ID).Protection()
		return !p.Copied || p.Witness != "" || w.ByID(p.Standby).Dead
	}
	if !w.Eventually(time.Minute, func() bool { return !slices.ContainsFunc(w.Matches, unpaired) }) {
		w.T.Fatalf("not every match has two nodes%s", w.Dump(w.Matches[0]))
	}
}

// pairOf returns the owner of a match, and the other of two nodes.
func pairOf(w *simtest.DiskWorld, m *simtest.Match) (owner, standby *simtest.Node) {
	owner = w.Hosts(m)[0]
	nodes := w.Alive()
	return owner, nodes[1-slices.Index(nodes, owner)]
}

func wantAllToPlay(w *simtest.DiskWorld) {
	w.T.Helper()
	w.Eventually(time.Minute, func() bool {
		time.Sleep(time.Second)
		return w.Passes(w.CheckAllPlay)
	})
	w.CheckAllPlay()
}

func TestSimOwnerOfTwoReturns(t *testing.T) {
	for name, c := range map[string]struct {
		down   time.Duration
		silent bool
	}{"at once": {}, "after a reboot": {40 * time.Second, true}, "after four minutes": {4 * time.Minute, false}} {
		t.Run(name, func(t *testing.T) {
			if c.down > 0 && testing.Short() {
				t.Skip("long simulation: make test-long")
			}
			twoNodes(t, 1, func(w *simtest.DiskWorld) {
				m := w.Matches[0]
				owner, standby := pairOf(w, m)
				if c.silent {
					owner.Machine.Isolate()
				}
				data := w.Crash(owner)
				if c.down > 0 {
					time.Sleep(c.down)
					wantStatus(w, standby, m.ID, http.StatusServiceUnavailable)
				}
				w.Boot(data[0])
				if !w.Eventually(3*time.Second, func() bool { return len(w.Hosts(m)) == 1 }) {
					w.Fail("the match does not continue%s", w.Dump(m))
				}
				wantAllToPlay(w)
			})
		})
	}
}

// The victim is the owner of some matches and the standby of others. It may crash at any step of a handover, and again
// before it has joined.
func TestSimTwoNodesCrashInTurn(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	twoNodes(t, 2, func(w *simtest.DiskWorld) {
		for range 6 {
			m := w.Matches[w.Rand.IntN(len(w.Matches))]
			owner, standby := pairOf(w, m)
			h := owner.Host.Get(m.ID)
			w.Stopping.Go(func() {
				ctx, cancel := context.WithTimeout(context.Background(), time.Second)
				defer cancel()
				_ = owner.Failover.Move(ctx, h, standby.ID) // the crash may prevent it
			})
			time.Sleep(w.UpTo(300 * time.Millisecond))
			n := w.Boot(w.Crash(w.AnyNode(w.Rand))[0])
			if w.Rand.IntN(3) == 0 {
				w.Boot(w.Crash(n)[0])
			}
			wantAllToPlay(w)
			awaitPairs(w)
		}
	})
}

func TestSimTwoNodesAreLeftOfThree(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	for name, crashes := range map[string]bool{"the third has stopped": false, "the third has crashed": true} {
		t.Run(name, func(t *testing.T) {
			durableCluster(t, func(w *simtest.DiskWorld, nodes []*simtest.Node) {
				if crashes {
					w.Crash(nodes[2])
				} else {
					w.ShutDown(0, nodes[2])
				}
				awaitPairs(w)
				w.Boot(w.Crash(w.Hosts(w.Matches[0])...)[0])
				wantAllToPlay(w)
				w.CheckHistories()
			})
		})
	}
}

// The owner has gone on behind a partition, so the copy of its standby is out of date. No folder lets that take over,
// and only the owner's own continues the match.
func TestSimOutdatedStandbyOfTwoNeverTakesOver(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	for _, folder := range []string{"its own", "an earlier copy", "a backup"} {
		t.Run(folder, func(t *testing.T) {
			twoNodes(t, 1, func(w *simtest.DiskWorld) {
				m := w.Matches[0]
				owner, _ := pairOf(w, m)
				data, wait := w.Backup(owner.Config.Data), time.Minute
				w.Partition(owner.ID)
				time.Sleep(3 * time.Second)
				switch crashed := w.Crash(owner)[0]; folder {
				case "its own":
					data = crashed
				case "a backup": // which has no hidden files, like the folder of an earlier release
					wait += marks.Patience + time.Minute
					if err := os.RemoveAll(filepath.Join(data, filepath.Dir(marks.Anchor))); err != nil {
						w.T.Fatal(err)
					}
				}
				w.Net.Heal()
				n := w.Boot(data)
				if folder == "its own" {
					if !w.Eventually(wait, func() bool { return slices.Contains(w.Hosts(m), n) }) {
						w.Fail("the match does not continue from its file")
					}
					wantAllToPlay(w)
					return
				}
				if w.Eventually(wait, func() bool { return len(w.Hosts(m)) > 0 }) {
					w.Fail("the match continues from an earlier tick")
				}
				w.WantOutcomes(m.ID, "lost")
			})
		})
	}
}

// A node starts on a copy of the owner's folder, and meets a standby that has been cut off from the owner.
func TestSimCopyOfAFolderMakesNoSecondOwner(t *testing.T) {
	skipShort(t)
	twoNodes(t, 1, func(w *simtest.DiskWorld) {
		m := w.Matches[0]
		owner, _ := pairOf(w, m)
		data := w.Backup(owner.Config.Data)
		w.Partition(owner.ID)
		w.Boot(data)
		w.Partition(owner.ID)
		if w.Eventually(25*time.Second, func() bool { return len(w.Hosts(m)) != 1 }) {
			w.Fail("the match runs on %d nodes", len(w.Hosts(m)))
		}
		w.Net.Heal()
	})
}

// The standby misses that the match was parked. Only the parked state continues.
func TestSimStandbyOfTwoDoesNotOvertakeAParkedMatch(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	twoNodes(t, 1, func(w *simtest.DiskWorld) {
		m := w.Matches[0]
		owner, standby := pairOf(w, m)
		w.Partition(standby.ID)
		data := w.ShutDown(0, owner)
		w.Net.Heal()
		w.Boot(data[0])
		if w.Eventually(20*time.Second, func() bool { return len(w.Hosts(m)) > 1 }) {
			w.Fail("the match runs twice")
		}
		wantAllToPlay(w)
	})
}

func TestSimStoppingStandbyOfTwoWaitsForTheOwnersFolder(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	twoNodes(t, 1, func(w *simtest.DiskWorld) {
		owner, standby := pairOf(w, w.Matches[0])
		data := w.Crash(owner)
		time.Sleep(time.Second)
		join := standby.Config.Gossip
		w.Stop(standby, 30*time.Second)
		time.Sleep(5 * time.Second)
		adjust := w.Adjust
		w.Adjust = func(c *cluster.Config) {
			adjust(c)
			c.Join = append(c.Join, join)
		}
		w.Boot(data[0])
		<-standby.Exited
		w.Boot(standby.Config.Data)
		wantAllToPlay(w)
	})
}

// Faults of any kind overlap on two nodes. A match may be lost with both, but never runs twice or goes back.
func TestSimTwoNodesUnderTwoFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	twoNodes(t, 6, func(w *simtest.DiskWorld) {
		var mends []func()
		for range 2 {
			mends = append(mends, simtest.SevereFaults[w.Rand.IntN(len(simtest.SevereFaults))].Do(w.World))
			time.Sleep(w.UpTo(5 * time.Second))
		}
		w.Rand.Shuffle(len(mends), func(i, j int) { mends[i], mends[j] = mends[j], mends[i] })
		for _, mend := range mends {
			mend()
			time.Sleep(w.UpTo(5 * time.Second))
		}
		w.CheckAccounts()
	})
}

// A world is not revived from its checkpoint while its standby waits, unless the owner has been replaced.
func TestSimWorldOfTwoNodesWaitsForTheOwnersFolder(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	for name, revivals := range map[string]uint64{"it returns": 0, "it is replaced": 1} {
		t.Run(name, func(t *testing.T) {
			simtest.Seeds(t, 1, func(sim *simtest.World) {
				w := sim.OpenRealm(false, false)
				w.BootCluster("", "")
				id := w.Found("town", 100)
				w.Stay("ada", "realm", "town")
				time.Sleep(12 * time.Second) // for a checkpoint
				data := w.Crash(w.Hosts(&simtest.Match{ID: id})...)[0]
				if revivals > 0 {
					data = ""
				}
				time.Sleep(time.Minute)
				w.BootCluster(data)
				time.Sleep(time.Minute)
				w.WantWorld("town", id, 100)
				var revived uint64
				for _, n := range w.Alive() {
					revived += n.Operator.Counters().Claims["revived"]
				}
				if revived != revivals {
					w.Fail("the world was revived %d times", revived)
				}
			})
		})
	}
}
