package sim

import (
	"errors"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
)

// durableCluster runs a test on three durable nodes with three matches.
func durableCluster(t *testing.T, test func(w *simtest.DiskWorld, nodes []*simtest.Node)) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.UseDisks(true)
		test(w, populateCluster(w, 3))
	})
}

func wantStatus(w *simtest.DiskWorld, n *simtest.Node, match string, want int) {
	w.T.Helper()
	if status, got := w.Call(n, "GET", "/v1/matches/"+match, "", ""); status != want {
		w.Fail("%s answers %d for %s, want %d: %v", n.Name, status, match, want, got)
	}
}

func TestSimMatchesOutlastAPartitionOfAllNodes(t *testing.T) {
	durableCluster(t, func(w *simtest.DiskWorld, nodes []*simtest.Node) {
		for _, n := range nodes {
			n.Machine.Isolate()
		}
		time.Sleep(40 * time.Second)
		waiting := 0
		for _, n := range nodes {
			waiting += n.Operator.Counters().Unprotected["waits for other nodes"]
		}
		if waiting != len(w.Matches) {
			w.Fail("the metric counts %d matches", waiting)
		}
		w.Net.Heal()
		time.Sleep(30 * time.Second)
		w.CheckAllPlay()
		w.CheckHistories()
	})
}

func TestSimIsolatedOwnerReportsNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	durableCluster(t, func(w *simtest.DiskWorld, _ []*simtest.Node) {
		owner := w.Hosts(w.Matches[0])[0]
		owner.Machine.Isolate()
		time.Sleep(absenceLimit + time.Minute)
		w.Net.Heal()
		time.Sleep(time.Minute)
		w.CheckAllPlay()
		if stored, _ := owner.Durable.Holds(w.Matches[0].ID); stored && owner.Host.Get(w.Matches[0].ID) == nil {
			w.Fail("the stale state stays")
		}
		w.CheckHistories()
	})
}

// absenceLimit is how long the manual says that nodes may stay away.
const absenceLimit = 10 * time.Minute

func TestSimOwnerAfterTwoCrashes(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for name, folders := range map[string]bool{"they return": true, "they are replaced": false} {
		t.Run(name, func(t *testing.T) {
			durableCluster(t, func(w *simtest.DiskWorld, _ []*simtest.Node) {
				m := w.Matches[0]
				r := w.Hosts(m)[0].Failover.Record(m.ID)
				data := w.Crash(w.ByID(r.Standby), w.ByID(r.Witness))
				time.Sleep(20 * time.Second)
				if !folders {
					data = []string{"", ""}
				}
				w.BootCluster(data...)
				time.Sleep(20 * time.Second)
				if !folders {
					w.WantOutcomes(m.ID, "lost")
					return
				}
				w.CheckPlaying(m, true)
				if err := w.Unaccounted(false); err != nil {
					w.Fail("%v", err)
				}
				w.CheckHistories()
			})
		})
	}
}

func TestSimStopAfterAHungNodeParks(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	durableCluster(t, func(w *simtest.DiskWorld, nodes []*simtest.Node) {
		w.Pause(nodes[2], true)
		time.Sleep(2 * time.Second)
		w.Boot(w.Crash(nodes[2])[0]) // at another address, so nothing proves the exit
		time.Sleep(10 * time.Second)
		w.BootCluster(w.ShutDown(0, w.Alive()...)...)
		time.Sleep(15 * time.Second)
		w.CheckAllPlay()
		w.CheckHistories()
	})
}

func TestSimNoMatchIsDeniedWhileItsNodeIsAway(t *testing.T) {
	durableCluster(t, func(w *simtest.DiskWorld, nodes []*simtest.Node) {
		var data []string
		for _, n := range nodes {
			data = append(data, w.ShutDown(0, n)...)
		}
		early := w.BootCluster(data[0], data[1], "")
		time.Sleep(2 * time.Minute)
		for _, n := range early {
			wantStatus(w, n, w.Matches[0].ID, http.StatusServiceUnavailable)
		}
		w.BootCluster(data[2])
		time.Sleep(20 * time.Second)
		w.CheckAllPlay()
		wantStatus(w, early[0], "mnosuchmatch", http.StatusNotFound)
	})
}

func TestSimFinishedMatchIsNotLostAfterAllNodesWereReplaced(t *testing.T) {
	durableCluster(t, func(w *simtest.DiskWorld, _ []*simtest.Node) {
		m := w.Matches[0]
		old := w.Crash(w.Hosts(m)...)[0]
		time.Sleep(5 * time.Second)
		w.Call(w.Alive()[0], "DELETE", "/v1/matches/"+m.ID, "", "")
		for _, n := range w.Alive() {
			w.Boot("")
			time.Sleep(10 * time.Second)
			w.Crash(n)
			time.Sleep(10 * time.Second)
		}
		w.Boot(old)
		time.Sleep(time.Minute)
		if w.WantOutcomes(m.ID, "finished"); w.Stored(m.ID) {
			w.Fail("the marker stays")
		}
	})
}

// The first owner's marker must not stand in for a later owner's folder, which may have the result.
func TestSimMarkerWaitsForTheFolderOfALaterOwner(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for name, finish := range map[string]bool{"it has the result": true, "it stays away": false} {
		t.Run(name, func(t *testing.T) {
			simtest.Seeds(t, 1, func(sim *simtest.World) {
				w := sim.UseDisks(sim.Seed%2 == 0)
				w.BootCluster(make([]string, 5)...)
				m := w.Create(w.AnyNode(w.Rand), 2)
				time.Sleep(4 * time.Second)
				first := w.Crash(w.Hosts(m)...)[0]
				time.Sleep(5 * time.Second)
				owner := w.Hosts(m)[0]
				standby := w.ByID(owner.Failover.Record(m.ID).Standby)
				var want []string
				if finish {
					want = []string{"finished"}
					if err := w.End(owner, m.ID, simtest.OverMessage); err != nil {
						w.Fail("end: %v", err)
					}
					time.Sleep(time.Second)
				}
				away := w.Crash(owner, standby)
				w.BootCluster("", "", first)
				time.Sleep(2 * time.Minute)
				if w.WantOutcomes(m.ID, want...); finish {
					w.BootCluster(away[0])
					time.Sleep(15 * time.Second)
				} else {
					want = []string{"lost"}
					time.Sleep(absenceLimit)
				}
				if w.WantOutcomes(m.ID, want...); w.Stored(m.ID) {
					w.Fail("the marker stays")
				}
			})
		})
	}
}

// finishAndCrash ends a match at its owner, and crashes that node and the one that has the copy of the result.
func finishAndCrash(w *simtest.DiskWorld, m *simtest.Match) (data []string) {
	owner := w.Hosts(m)[0]
	standby := w.ByID(owner.Failover.Record(m.ID).Standby)
	if err := w.End(owner, m.ID, simtest.OverMessage); err != nil {
		w.Fail("end: %v", err)
	}
	time.Sleep(time.Second)
	return w.Crash(owner, standby)
}

// The first owner crashes in the match's first second, and returns when the directory has forgotten the later one.
func TestSimMarkerOfANewMatchWaitsForALaterOwner(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.UseDisks(sim.Seed%2 == 0)
		w.BootCluster(make([]string, 5)...)
		m := w.Create(w.AnyNode(w.Rand), 2)
		time.Sleep(600 * time.Millisecond)
		first := w.Crash(w.Hosts(m)...)[0]
		time.Sleep(5 * time.Second)
		finishAndCrash(w, m)
		time.Sleep(70 * time.Second)
		w.BootCluster("", "", first)
		time.Sleep(30 * time.Second)
		w.WantOutcomes(m.ID, "finished")
	})
}

// The standby finishes the match. Then it and the witness crash and are replaced, so no node remembers the takeover.
func TestSimNoLossIsReportedWhileTheStandbyMayHaveContinued(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for name, crash := range map[string]bool{"the owner crashed": true, "the owner was cut off": false} {
		t.Run(name, func(t *testing.T) {
			durableCluster(t, func(w *simtest.DiskWorld, _ []*simtest.Node) {
				m, data := w.Matches[0], []string{"", ""}
				if owner := w.Hosts(m)[0]; crash {
					data = append(data, w.Crash(owner)...)
				} else {
					owner.Machine.Isolate()
				}
				time.Sleep(20 * time.Second)
				away := finishAndCrash(w, m)
				w.Net.Heal()
				w.BootCluster(data...)
				time.Sleep(time.Minute)
				w.BootCluster(away...)
				time.Sleep(15 * time.Second)
				if w.WantOutcomes(m.ID, "finished"); w.Stored(m.ID) {
					w.Fail("the first owner's file stays")
				}
			})
		})
	}
}

func TestSimIsolationDoesNotUseUpThePatience(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.UseDisks(true)
		w.BootCluster(make([]string, 5)...)
		m := w.Create(w.AnyNode(w.Rand), 2)
		time.Sleep(4 * time.Second)
		w.Hosts(m)[0].Machine.Isolate()
		time.Sleep(absenceLimit + 30*time.Second)
		away := finishAndCrash(w, m)
		w.Net.Heal()
		time.Sleep(45 * time.Second)
		w.BootCluster(away...)
		time.Sleep(15 * time.Second)
		w.WantOutcomes(m.ID, "finished")
	})
}

// A node that is alone asks less and less often. The time since its last question is no part of the patience.
func TestSimHoursAloneDoNotUseUpThePatience(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.UseDisks(true)
		w.BootCluster("", "", "")
		m := w.Create(w.AnyNode(w.Rand), 1)
		time.Sleep(4 * time.Second)
		first := w.Crash(w.Hosts(m)...)[0]
		time.Sleep(5 * time.Second)
		finishAndCrash(w, m)
		w.Boot(first)
		time.Sleep(time.Hour)
		w.BootCluster("", "")
		time.Sleep(absenceLimit - 15*time.Second)
		w.WantOutcomes(m.ID, "finished")
	})
}

// The owner crashes while it waits for a silent node to take a result that is already in its own folder.
func TestSimResultIsDeliveredAfterACrashDuringItsBackup(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.UseDisks(sim.Seed%2 == 0)
		nodes := w.BootCluster("", "")
		m := w.Create(nodes[0], 2)
		time.Sleep(4 * time.Second)
		owner := w.Hosts(m)[0]
		other := nodes[1-slices.Index(nodes, owner)]
		other.Machine.Isolate()
		time.Sleep(time.Second)
		w.Stopping.Go(func() { _ = w.End(owner, m.ID, simtest.OverMessage) }) // the crash prevents an answer
		if !w.Eventually(5*time.Second, func() bool { return owner.Results.Has(m.ID) }) {
			w.Fail("the match has not ended")
		}
		data := w.Crash(owner, other)
		w.WantOutcomes(m.ID)
		w.Net.Heal()
		w.BootCluster(data...)
		time.Sleep(15 * time.Second)
		w.WantOutcomes(m.ID, "finished")
	})
}

// The node that a match has just come from is its standby, and exits within a second. The new owner must recognize its
// folder later.
func TestSimMatchContinuesAfterAHandoverAndAFrozenWitness(t *testing.T) {
	durableCluster(t, func(w *simtest.DiskWorld, _ []*simtest.Node) {
		m := w.Matches[0]
		old := w.Hosts(m)[0]
		before := old.Failover.Record(m.ID)
		if err := old.Failover.Move(w.T.Context(), old.Host.Get(m.ID), before.Standby); err != nil {
			w.T.Fatal(err)
		}
		time.Sleep(200 * time.Millisecond)
		witness := w.ByID(before.Witness)
		w.Pause(witness, true)
		data := w.Crash(old)
		time.Sleep(22 * time.Second)
		w.Boot(data[0])
		w.Pause(witness, false)
		time.Sleep(40 * time.Second)
		w.WantOutcomes(m.ID)
		w.CheckPlaying(m, true)
	})
}

// cardsVersion makes nodes run a version of the card game that loads some others.
func cardsVersion(w *simtest.DiskWorld, version uint32, loads ...uint32) []game.Def {
	def := cards.Game()
	def.Version, def.Loads = version, loads
	w.Adjust = func(c *cluster.Config) { c.Games, c.MaxMatches = []game.Def{def}, 2 }
	return []game.Def{def}
}

func createSlow(w *simtest.DiskWorld, n *simtest.Node) string {
	status, made := w.Call(n, "POST", "/v1/matches", "", simtest.SlowGame)
	if status != http.StatusCreated {
		w.T.Fatalf("%d %v", status, made)
	}
	return made["match_id"].(string)
}

func TestSimSleepingMatchFollowsDeploysAndRollbacks(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		cardsVersion(w, 1)
		n := w.Boot("")
		id := createSlow(w, n)
		hand := visit(w, n, id, "ada", false).hand
		wantAsleep(w, n, id)
		for _, v := range [][]uint32{{2, 1}, {1}, {2, 1}, {3, 2}} {
			cardsVersion(w, v[0], v[1:]...)
			n = w.Boot(w.ShutDown(0, n)[0])
			wantAsleep(w, n, id)
			_, got := w.Call(n, "GET", "/v1/matches", "", "")
			if m := got["matches"].([]any)[0].(map[string]any); m["game_version"] != float64(v[0]) ||
				m["protected"] != true {
				w.Fail("under version %d: %v", v[0], m)
			}
		}
		if v := visit(w, n, id, "ada", false); v.number != 1 || len(v.hand) != len(hand) {
			w.Fail("the player is number %d with the hand %v, and had %v", v.number, v.hand, hand)
		}
	})
}

func TestSimWrongLoadsCanBeUndone(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		right := cardsVersion(w, 1)
		n := w.Boot("")
		asleep := createSlow(w, n)
		wantAsleep(w, n, asleep)
		running, discarded := createSlow(w, n), createSlow(w, n)
		failing := cardsVersion(w, 2, 1)
		failing[0].New = func(game.Setup) (game.Match, error) { return nil, errors.New("boom") }
		for failures, games := range map[int][]game.Def{0: right, 3: failing} {
			list, err := cluster.CheckMatches(n.Config.Data, games)
			for _, m := range list {
				if (m.Err != nil) != (failures > 0) || m.Version != 1 || m.Game != "cards" {
					w.Fail("CheckMatches: %+v", m)
				}
			}
			if len(list) != 3 || err != nil {
				w.Fail("CheckMatches: %v, %v", list, err)
			}
		}
		for _, wrong := range [][]game.Def{failing, cardsVersion(w, 2)} {
			w.Adjust = func(c *cluster.Config) { c.Games = wrong }
			n = w.Boot(w.ShutDown(0, n)[0])
			time.Sleep(time.Minute)
			wantStatus(w, n, asleep, http.StatusServiceUnavailable)
			wantStatus(w, n, running, http.StatusServiceUnavailable)
			if got := n.Operator.Counters().Unprotected["cannot be loaded"]; got != 3 {
				w.Fail("the metric counts %d matches", got)
			}
		}
		w.Call(n, "DELETE", "/v1/matches/"+discarded, "", "")
		cardsVersion(w, 1)
		n = w.Boot(w.ShutDown(0, n)[0])
		for _, id := range []string{asleep, running} {
			wantStatus(w, n, id, http.StatusOK)
			w.WantOutcomes(id)
		}
		w.WantOutcomes(discarded, "lost")
	})
}

func TestSimSleepingMatchesJoinAClusterAsleep(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		cardsVersion(w, 1)
		n := w.Boot("")
		var ids []string
		for range 2 {
			ids = append(ids, createSlow(w, n), createSlow(w, n))
			time.Sleep(time.Minute)
		}
		w.Single = false
		nodes := w.BootCluster(w.ShutDown(0, n)[0], "", "")
		time.Sleep(10 * time.Second)
		data := w.ShutDown(0, nodes[0])[0]
		time.Sleep(30 * time.Second)
		wantStatus(w, nodes[1], ids[0], http.StatusServiceUnavailable)
		n = w.Boot(data)
		time.Sleep(10 * time.Second)
		if simtest.CountSleeping(n.Node) != len(ids) {
			w.Fail("%d matches sleep", simtest.CountSleeping(n.Node))
		}
		for _, id := range ids { // more than may run on one node
			wantStatus(w, nodes[1], id, http.StatusOK)
			time.Sleep(3 * time.Second)
			w.WantOutcomes(id)
		}
	})
}

// While a sync hangs, players see only ticks that were written, so a crash of the process takes nothing back.
func TestSimSlowSyncStillWaitsForWrites(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		var disk faultyDisk
		until := make(chan struct{})
		w.Adjust = func(c *cluster.Config) { nodetest.Env(c).Create = disk.create }
		n := w.Boot("")
		disk.syncStalled.Store(&until)
		p := w.Create(n, 1).Players[0]
		time.Sleep(30 * time.Second) // between two ticks, since creating the match waited for 250 ms
		disk.stalled.Store(&until)
		before, playing := p.Last()
		time.Sleep(200 * time.Millisecond)
		if after, _ := p.Last(); !playing || after.Tick > before.Tick {
			w.Fail("the player saw tick %d, and then %d without a write", before.Tick, after.Tick)
		}
		close(until)
	})
}

// A state that was given up stays put while the folder is away on which the match was parked much later.
func TestSimGivenUpStateDoesNotOvertakeAParkedOne(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	durableCluster(t, func(w *simtest.DiskWorld, _ []*simtest.Node) {
		m := w.Matches[0]
		owner := w.Hosts(m)[0]
		owner.Machine.Isolate()
		time.Sleep(20 * time.Second)
		data := w.ShutDown(0, owner)
		w.Net.Heal()
		rest, last := w.Alive(), w.Boot("")
		time.Sleep(30 * time.Second)
		for _, n := range rest {
			data = append(data, w.ShutDown(0, n)...)
		}
		tick := last.Host.Get(m.ID).Tick()
		parked := w.ShutDown(0, last)
		w.BootCluster(data...)
		if time.Sleep(time.Minute); len(w.Hosts(m)) > 0 {
			w.Fail("the match continues from the stale state")
		}
		w.BootCluster(parked...)
		time.Sleep(20 * time.Second)
		if hosts := w.Hosts(m); len(hosts) != 1 || hosts[0].Host.Get(m.ID).Tick() < tick {
			w.Fail("the match runs on %d nodes, or before tick %d", len(hosts), tick)
		}
		w.WantOutcomes(m.ID)
	})
}

func TestSimStaleMarkerWaitsForAParkedMatch(t *testing.T) {
	durableCluster(t, func(w *simtest.DiskWorld, _ []*simtest.Node) {
		m := w.Matches[0]
		crashed := w.Crash(w.Hosts(m)...)[0]
		time.Sleep(10 * time.Second)
		first := w.ShutDown(0, w.Alive()[0])[0]
		parked := w.ShutDown(0, w.Alive()[0])[0]
		w.BootCluster(crashed, first, "")
		time.Sleep(time.Minute)
		w.BootCluster(parked)
		time.Sleep(20 * time.Second)
		w.CheckAllPlay()
	})
}

func TestSimCrashWithReplacedNodesIsReported(t *testing.T) {
	for name, both := range map[string]bool{"all nodes": false, "owner and standby": true} {
		t.Run(name, func(t *testing.T) {
			if !both && testing.Short() {
				t.Skip("long simulation: make test-sim")
			}
			durableCluster(t, func(w *simtest.DiskWorld, nodes []*simtest.Node) {
				m := w.Matches[0]
				owner := w.Hosts(m)[0]
				victims := slices.DeleteFunc(nodes, func(n *simtest.Node) bool {
					return n == owner || both && n.ID != owner.Failover.Record(m.ID).Standby
				})
				data := w.Crash(append(victims, owner)...)
				time.Sleep(10 * time.Second)
				w.BootCluster(append(make([]string, len(victims)), data[len(victims)])...)
				time.Sleep(30 * time.Second)
				if !both { // no node can say whether the standby went on
					w.WantOutcomes(m.ID)
					time.Sleep(absenceLimit)
				}
				w.WantOutcomes(m.ID, "lost")
			})
		})
	}
}

func TestSimNewNodesDoNotOutvoteSilentOnes(t *testing.T) {
	durableCluster(t, func(w *simtest.DiskWorld, _ []*simtest.Node) {
		m := w.Matches[0]
		owner := w.Hosts(m)[0]
		r := owner.Failover.Record(m.ID)
		w.Partition(r.Standby, r.Witness)
		time.Sleep(20 * time.Second)
		w.Adjust = func(c *cluster.Config) { c.Join = []string{owner.Config.Gossip} }
		for range 2 {
			w.Boot("")
			w.Partition(r.Standby, r.Witness)
		}
		time.Sleep(90 * time.Second)
		w.WantOutcomes(m.ID)
		w.Net.Heal()
	})
}

func TestSimResultsFromBeforeAFaultDoNotHideIt(t *testing.T) {
	durableCluster(t, func(w *simtest.DiskWorld, _ []*simtest.Node) {
		m := w.Matches[0]
		owner := w.Hosts(m)[0]
		owner.Results.Inherit(results.History{Forgotten: time.Now()})
		time.Sleep(15 * time.Second)
		r := owner.Failover.Record(m.ID)
		data := w.Crash(w.ByID(r.Standby), w.ByID(r.Witness))
		time.Sleep(20 * time.Second)
		w.BootCluster(data...)
		time.Sleep(20 * time.Second)
		w.CheckEach(w.Matches[:1])
	})
}

// The standby remembers a failover across restarts, even if nobody else that knew the match comes back.
func TestSimStandbyRemembersAFailover(t *testing.T) {
	durableCluster(t, func(w *simtest.DiskWorld, _ []*simtest.Node) {
		m := w.Matches[0]
		owner := w.Hosts(m)[0]
		owner.Machine.Isolate()
		time.Sleep(20 * time.Second)
		data := w.ShutDown(0, owner)
		w.Net.Heal()
		rest, last := w.Alive(), w.Boot("")
		time.Sleep(30 * time.Second)
		for _, n := range rest {
			data = append(data, w.ShutDown(0, n)...)
		}
		w.Call(last, "DELETE", "/v1/matches/"+m.ID, "", "")
		time.Sleep(time.Second)
		w.Crash(last)
		w.BootCluster(data...)
		if time.Sleep(30 * time.Second); w.Stored(m.ID) {
			w.Fail("the stale state stays, or runs on %d nodes", len(w.Hosts(m)))
		}
		w.WantOutcomes(m.ID, "finished")
	})
}

func TestSimThawedOwnerWaitsForThoseThatStopped(t *testing.T) {
	durableCluster(t, func(w *simtest.DiskWorld, _ []*simtest.Node) {
		frozen := w.Hosts(w.Matches[0])[0]
		w.Pause(frozen, true)
		time.Sleep(3 * time.Second)
		var data []string
		for _, n := range w.Alive() {
			if n != frozen {
				data = append(data, w.ShutDown(0, n)...)
			}
		}
		w.Pause(frozen, false)
		time.Sleep(90 * time.Second)
		for _, m := range w.Matches {
			wantStatus(w, frozen, m.ID, http.StatusServiceUnavailable)
		}
		w.BootCluster(data...)
		time.Sleep(30 * time.Second)
		w.CheckAllPlay()
		w.CheckHistories()
	})
}

func TestSimFormerOwnerFindsTheResult(t *testing.T) {
	durableCluster(t, func(w *simtest.DiskWorld, _ []*simtest.Node) {
		m := w.Matches[0]
		owner := w.Hosts(m)[0]
		owner.Machine.Isolate()
		time.Sleep(20 * time.Second)
		w.Call(w.Hosts(m)[0], "DELETE", "/v1/matches/"+m.ID, "", "")
		time.Sleep(70 * time.Second) // until the directories have forgotten the end
		w.Net.Heal()
		time.Sleep(20 * time.Second)
		for _, n := range w.Alive() {
			wantStatus(w, n, m.ID, http.StatusOK)
		}
	})
}
