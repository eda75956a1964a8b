package cluster

import (
	"errors"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/results"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
)

// durableCluster runs a test on three durable nodes with three matches.
func durableCluster(t *testing.T, test func(w *diskWorld, nodes []*simNode)) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.useDisks(true)
		test(w, w.populateCluster(3))
	})
}

func (w *diskWorld) wantStatus(n *simNode, match string, want int) {
	w.t.Helper()
	if status, got := w.call(n, "GET", "/v1/matches/"+match, "", ""); status != want {
		w.fail("%s answers %d for %s, want %d: %v", n.name, status, match, want, got)
	}
}

func TestMatchesOutlastAPartitionOfAllNodes(t *testing.T) {
	durableCluster(t, func(w *diskWorld, nodes []*simNode) {
		for _, n := range nodes {
			n.host.Isolate()
		}
		time.Sleep(40 * time.Second)
		waiting := 0
		for _, n := range nodes {
			waiting += operator{n.Node, n.Node.host}.Counters().Unprotected["waits for other nodes"]
		}
		if waiting != len(w.matches) {
			w.fail("the metric counts %d matches", waiting)
		}
		w.net.Heal()
		time.Sleep(30 * time.Second)
		w.checkAllPlay()
		w.checkHistories()
	})
}

func TestIsolatedOwnerReportsNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	durableCluster(t, func(w *diskWorld, _ []*simNode) {
		owner := w.hosts(w.matches[0])[0]
		owner.host.Isolate()
		time.Sleep(absenceLimit + time.Minute)
		w.net.Heal()
		time.Sleep(time.Minute)
		w.checkAllPlay()
		if stored, _ := owner.durable.Holds(w.matches[0].id); stored && owner.Node.host.Get(w.matches[0].id) == nil {
			w.fail("the stale state stays")
		}
		w.checkHistories()
	})
}

// absenceLimit is how long the manual says that nodes may stay away.
const absenceLimit = 10 * time.Minute

func TestOwnerAfterTwoCrashes(t *testing.T) {
	for name, folders := range map[string]bool{"they return": true, "they are replaced": false} {
		t.Run(name, func(t *testing.T) {
			durableCluster(t, func(w *diskWorld, _ []*simNode) {
				m := w.matches[0]
				r := w.hosts(m)[0].failover.Record(m.id)
				data := w.crash(w.byID(r.Standby), w.byID(r.Witness))
				time.Sleep(20 * time.Second)
				if !folders {
					data = []string{"", ""}
				}
				w.bootCluster(data...)
				time.Sleep(20 * time.Second)
				if !folders {
					w.wantOutcomes(m.id, "lost")
					return
				}
				w.checkPlaying(m, true)
				if err := w.unaccounted(false); err != nil {
					w.fail("%v", err)
				}
				w.checkHistories()
			})
		})
	}
}

func TestStopAfterAHungNodeParks(t *testing.T) {
	durableCluster(t, func(w *diskWorld, nodes []*simNode) {
		w.pause(nodes[2], true)
		time.Sleep(2 * time.Second)
		w.boot(w.crash(nodes[2])[0]) // at another address, so nothing proves the exit
		time.Sleep(10 * time.Second)
		w.bootCluster(w.shutDown(0, w.alive()...)...)
		time.Sleep(15 * time.Second)
		w.checkAllPlay()
		w.checkHistories()
	})
}

func TestNoMatchIsDeniedWhileItsNodeIsAway(t *testing.T) {
	durableCluster(t, func(w *diskWorld, nodes []*simNode) {
		var data []string
		for _, n := range nodes {
			data = append(data, w.shutDown(0, n)...)
		}
		early := w.bootCluster(data[0], data[1], "")
		time.Sleep(2 * time.Minute)
		for _, n := range early {
			w.wantStatus(n, w.matches[0].id, http.StatusServiceUnavailable)
		}
		w.bootCluster(data[2])
		time.Sleep(20 * time.Second)
		w.checkAllPlay()
		w.wantStatus(early[0], "mnosuchmatch", http.StatusNotFound)
	})
}

func TestFinishedMatchIsNotLostAfterAllNodesWereReplaced(t *testing.T) {
	durableCluster(t, func(w *diskWorld, _ []*simNode) {
		m := w.matches[0]
		old := w.crash(w.hosts(m)...)[0]
		time.Sleep(5 * time.Second)
		w.call(w.alive()[0], "DELETE", "/v1/matches/"+m.id, "", "")
		for _, n := range w.alive() {
			w.boot("")
			time.Sleep(10 * time.Second)
			w.crash(n)
			time.Sleep(10 * time.Second)
		}
		w.boot(old)
		time.Sleep(time.Minute)
		if w.wantOutcomes(m.id, "finished"); w.stored(m.id) {
			w.fail("the marker stays")
		}
	})
}

// The first owner's marker must not stand in for a later owner's folder, which may have the result.
func TestMarkerWaitsForTheFolderOfALaterOwner(t *testing.T) {
	for name, finish := range map[string]bool{"it has the result": true, "it stays away": false} {
		t.Run(name, func(t *testing.T) {
			if !finish && testing.Short() {
				t.Skip("long simulation: make test-long")
			}
			seeds(t, 1, func(sim *simWorld) {
				w := sim.useDisks(sim.seed%2 == 0)
				w.bootCluster(make([]string, 5)...)
				m := w.create(w.anyNode(w.rng), 2)
				time.Sleep(4 * time.Second)
				first := w.crash(w.hosts(m)...)[0]
				time.Sleep(5 * time.Second)
				owner := w.hosts(m)[0]
				standby := w.byID(owner.failover.Record(m.id).Standby)
				var want []string
				if finish {
					want = []string{"finished"}
					if err := w.end(owner, m.id, simOver); err != nil {
						w.fail("end: %v", err)
					}
					time.Sleep(time.Second)
				}
				away := w.crash(owner, standby)
				w.bootCluster("", "", first)
				time.Sleep(2 * time.Minute)
				if w.wantOutcomes(m.id, want...); finish {
					w.bootCluster(away[0])
					time.Sleep(15 * time.Second)
				} else {
					want = []string{"lost"}
					time.Sleep(absenceLimit)
				}
				if w.wantOutcomes(m.id, want...); w.stored(m.id) {
					w.fail("the marker stays")
				}
			})
		})
	}
}

// finishAndCrash ends a match at its owner, and crashes that node and the one that has the copy of the result.
func (w *diskWorld) finishAndCrash(m *simMatch) (data []string) {
	owner := w.hosts(m)[0]
	standby := w.byID(owner.failover.Record(m.id).Standby)
	if err := w.end(owner, m.id, simOver); err != nil {
		w.fail("end: %v", err)
	}
	time.Sleep(time.Second)
	return w.crash(owner, standby)
}

// The first owner crashes in the match's first second, and returns when the directory has forgotten the later one.
func TestMarkerOfANewMatchWaitsForALaterOwner(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.useDisks(sim.seed%2 == 0)
		w.bootCluster(make([]string, 5)...)
		m := w.create(w.anyNode(w.rng), 2)
		time.Sleep(600 * time.Millisecond)
		first := w.crash(w.hosts(m)...)[0]
		time.Sleep(5 * time.Second)
		w.finishAndCrash(m)
		time.Sleep(70 * time.Second)
		w.bootCluster("", "", first)
		time.Sleep(30 * time.Second)
		w.wantOutcomes(m.id, "finished")
	})
}

// The standby finishes the match. Then it and the witness crash and are replaced, so no node remembers the takeover.
func TestNoLossIsReportedWhileTheStandbyMayHaveContinued(t *testing.T) {
	for name, crash := range map[string]bool{"the owner crashed": true, "the owner was cut off": false} {
		t.Run(name, func(t *testing.T) {
			durableCluster(t, func(w *diskWorld, _ []*simNode) {
				m, data := w.matches[0], []string{"", ""}
				if owner := w.hosts(m)[0]; crash {
					data = append(data, w.crash(owner)...)
				} else {
					owner.host.Isolate()
				}
				time.Sleep(20 * time.Second)
				away := w.finishAndCrash(m)
				w.net.Heal()
				w.bootCluster(data...)
				time.Sleep(time.Minute)
				w.bootCluster(away...)
				time.Sleep(15 * time.Second)
				if w.wantOutcomes(m.id, "finished"); w.stored(m.id) {
					w.fail("the first owner's file stays")
				}
			})
		})
	}
}

func TestIsolationDoesNotUseUpThePatience(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	seeds(t, 1, func(sim *simWorld) {
		w := sim.useDisks(true)
		w.bootCluster(make([]string, 5)...)
		m := w.create(w.anyNode(w.rng), 2)
		time.Sleep(4 * time.Second)
		w.hosts(m)[0].host.Isolate()
		time.Sleep(absenceLimit + 30*time.Second)
		away := w.finishAndCrash(m)
		w.net.Heal()
		time.Sleep(45 * time.Second)
		w.bootCluster(away...)
		time.Sleep(15 * time.Second)
		w.wantOutcomes(m.id, "finished")
	})
}

// A node that is alone asks less and less often. The time since its last question is no part of the patience.
func TestHoursAloneDoNotUseUpThePatience(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	seeds(t, 1, func(sim *simWorld) {
		w := sim.useDisks(true)
		w.bootCluster("", "", "")
		m := w.create(w.anyNode(w.rng), 1)
		time.Sleep(4 * time.Second)
		first := w.crash(w.hosts(m)...)[0]
		time.Sleep(5 * time.Second)
		w.finishAndCrash(m)
		w.boot(first)
		time.Sleep(time.Hour)
		w.bootCluster("", "")
		time.Sleep(absenceLimit - 15*time.Second)
		w.wantOutcomes(m.id, "finished")
	})
}

// The owner crashes while it waits for a silent node to take a result that is already in its own folder.
func TestResultIsDeliveredAfterACrashDuringItsBackup(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.useDisks(sim.seed%2 == 0)
		nodes := w.bootCluster("", "")
		m := w.create(nodes[0], 2)
		time.Sleep(4 * time.Second)
		owner := w.hosts(m)[0]
		other := nodes[1-slices.Index(nodes, owner)]
		other.host.Isolate()
		time.Sleep(time.Second)
		w.quiet.Go(func() { _ = w.end(owner, m.id, simOver) }) // the crash prevents an answer
		if !w.eventually(5*time.Second, func() bool { return owner.results.Has(m.id) }) {
			w.fail("the match has not ended")
		}
		data := w.crash(owner, other)
		w.wantOutcomes(m.id)
		w.net.Heal()
		w.bootCluster(data...)
		time.Sleep(15 * time.Second)
		w.wantOutcomes(m.id, "finished")
	})
}

// The node that a match has just come from is its standby, and exits within a second. The new owner must recognize its
// folder later.
func TestMatchContinuesAfterAStopAndAFrozenWitness(t *testing.T) {
	durableCluster(t, func(w *diskWorld, _ []*simNode) {
		m := w.matches[0]
		data := w.shutDown(0, w.hosts(m)...)
		witness := w.byID(w.hosts(m)[0].failover.Record(m.id).Witness)
		w.pause(witness, true)
		time.Sleep(22 * time.Second)
		w.boot(data[0])
		w.pause(witness, false)
		time.Sleep(40 * time.Second)
		w.wantOutcomes(m.id)
		w.checkPlaying(m, true)
	})
}

// cardsVersion makes nodes run a version of the card game that loads some others.
func (w *diskWorld) cardsVersion(version uint32, loads ...uint32) []game.Def {
	def := cards.Game()
	def.Version, def.Loads = version, loads
	w.adjust = func(c *Config) { c.Games, c.MaxMatches = []game.Def{def}, 2 }
	return []game.Def{def}
}

func (w *diskWorld) createSlow(n *simNode) string {
	status, made := w.call(n, "POST", "/v1/matches", "", slowGame)
	if status != http.StatusCreated {
		w.t.Fatalf("%d %v", status, made)
	}
	return made["match_id"].(string)
}

func TestSleepingMatchFollowsDeploysAndRollbacks(t *testing.T) {
	singleNode(t, 1, func(w *diskWorld) {
		w.cardsVersion(1)
		n := w.boot("")
		id := w.createSlow(n)
		hand := w.visit(n, id, "ada", false).hand
		w.wantAsleep(n, id)
		for _, v := range [][]uint32{{2, 1}, {1}, {2, 1}, {3, 2}} {
			w.cardsVersion(v[0], v[1:]...)
			n = w.boot(w.shutDown(0, n)[0])
			w.wantAsleep(n, id)
			_, got := w.call(n, "GET", "/v1/matches", "", "")
			if m := got["matches"].([]any)[0].(map[string]any); m["game_version"] != float64(v[0]) ||
				m["protected"] != true {
				w.fail("under version %d: %v", v[0], m)
			}
		}
		if v := w.visit(n, id, "ada", false); v.number != 1 || len(v.hand) != len(hand) {
			w.fail("the player is number %d with the hand %v, and had %v", v.number, v.hand, hand)
		}
	})
}

func TestWrongLoadsCanBeUndone(t *testing.T) {
	singleNode(t, 1, func(w *diskWorld) {
		right := w.cardsVersion(1)
		n := w.boot("")
		asleep := w.createSlow(n)
		w.wantAsleep(n, asleep)
		running, discarded := w.createSlow(n), w.createSlow(n)
		failing := w.cardsVersion(2, 1)
		failing[0].New = func(game.Setup) (game.Match, error) { return nil, errors.New("boom") }
		for failures, games := range map[int][]game.Def{0: right, 3: failing} {
			list, err := CheckMatches(n.cfg.Data, games)
			for _, m := range list {
				if (m.Err != nil) != (failures > 0) || m.Version != 1 || m.Game != "cards" {
					w.fail("CheckMatches: %+v", m)
				}
			}
			if len(list) != 3 || err != nil {
				w.fail("CheckMatches: %v, %v", list, err)
			}
		}
		for _, wrong := range [][]game.Def{failing, w.cardsVersion(2)} {
			w.adjust = func(c *Config) { c.Games = wrong }
			n = w.boot(w.shutDown(0, n)[0])
			time.Sleep(time.Minute)
			w.wantStatus(n, asleep, http.StatusServiceUnavailable)
			w.wantStatus(n, running, http.StatusServiceUnavailable)
			if got := (operator{n.Node, n.Node.host}).Counters().Unprotected["cannot be loaded"]; got != 3 {
				w.fail("the metric counts %d matches", got)
			}
		}
		w.call(n, "DELETE", "/v1/matches/"+discarded, "", "")
		w.cardsVersion(1)
		n = w.boot(w.shutDown(0, n)[0])
		for _, id := range []string{asleep, running} {
			w.wantStatus(n, id, http.StatusOK)
			w.wantOutcomes(id)
		}
		w.wantOutcomes(discarded, "lost")
	})
}

func TestSleepingMatchesJoinAClusterAsleep(t *testing.T) {
	singleNode(t, 1, func(w *diskWorld) {
		w.cardsVersion(1)
		n := w.boot("")
		var ids []string
		for range 2 {
			ids = append(ids, w.createSlow(n), w.createSlow(n))
			time.Sleep(time.Minute)
		}
		w.single = false
		nodes := w.bootCluster(w.shutDown(0, n)[0], "", "")
		time.Sleep(10 * time.Second)
		data := w.shutDown(0, nodes[0])[0]
		time.Sleep(30 * time.Second)
		w.wantStatus(nodes[1], ids[0], http.StatusServiceUnavailable)
		n = w.boot(data)
		time.Sleep(10 * time.Second)
		if countSleeping(n.Node) != len(ids) {
			w.fail("%d matches sleep", countSleeping(n.Node))
		}
		for _, id := range ids { // more than may run on one node
			w.wantStatus(nodes[1], id, http.StatusOK)
			time.Sleep(3 * time.Second)
			w.wantOutcomes(id)
		}
	})
}

// While a sync hangs, players see only ticks that were written, so a crash of the process takes nothing back.
func TestSlowSyncStillWaitsForWrites(t *testing.T) {
	singleNode(t, 1, func(w *diskWorld) {
		var disk faultyDisk
		until := make(chan struct{})
		w.adjust = func(c *Config) { c.disk.Create = disk.create }
		n := w.boot("")
		disk.syncStalled.Store(&until)
		p := w.create(n, 1).players[0]
		time.Sleep(30 * time.Second) // between two ticks, since creating the match waited for 250 ms
		disk.stalled.Store(&until)
		before, playing := p.last()
		time.Sleep(200 * time.Millisecond)
		if after, _ := p.last(); !playing || after.tick > before.tick {
			w.fail("the player saw tick %d, and then %d without a write", before.tick, after.tick)
		}
		close(until)
	})
}

// A state that was given up stays put while the folder is away on which the match was parked much later.
func TestGivenUpStateDoesNotOvertakeAParkedOne(t *testing.T) {
	durableCluster(t, func(w *diskWorld, _ []*simNode) {
		m := w.matches[0]
		owner := w.hosts(m)[0]
		owner.host.Isolate()
		time.Sleep(20 * time.Second)
		data := w.shutDown(0, owner)
		w.net.Heal()
		rest, last := w.alive(), w.boot("")
		time.Sleep(30 * time.Second)
		for _, n := range rest {
			data = append(data, w.shutDown(0, n)...)
		}
		tick := last.Node.host.Get(m.id).Tick()
		parked := w.shutDown(0, last)
		w.bootCluster(data...)
		if time.Sleep(time.Minute); len(w.hosts(m)) > 0 {
			w.fail("the match continues from the stale state")
		}
		w.bootCluster(parked...)
		time.Sleep(20 * time.Second)
		if hosts := w.hosts(m); len(hosts) != 1 || hosts[0].Node.host.Get(m.id).Tick() < tick {
			w.fail("the match runs on %d nodes, or before tick %d", len(hosts), tick)
		}
		w.wantOutcomes(m.id)
	})
}

func TestStaleMarkerWaitsForAParkedMatch(t *testing.T) {
	durableCluster(t, func(w *diskWorld, _ []*simNode) {
		m := w.matches[0]
		crashed := w.crash(w.hosts(m)...)[0]
		time.Sleep(10 * time.Second)
		first := w.shutDown(0, w.alive()[0])[0]
		parked := w.shutDown(0, w.alive()[0])[0]
		w.bootCluster(crashed, first, "")
		time.Sleep(time.Minute)
		w.bootCluster(parked)
		time.Sleep(20 * time.Second)
		w.checkAllPlay()
	})
}

func TestCrashWithReplacedNodesIsReported(t *testing.T) {
	for name, both := range map[string]bool{"all nodes": false, "owner and standby": true} {
		t.Run(name, func(t *testing.T) {
			if !both && testing.Short() {
				t.Skip("long simulation: make test-long")
			}
			durableCluster(t, func(w *diskWorld, nodes []*simNode) {
				m := w.matches[0]
				owner := w.hosts(m)[0]
				victims := slices.DeleteFunc(nodes, func(n *simNode) bool {
					return n == owner || both && n.id != owner.failover.Record(m.id).Standby
				})
				data := w.crash(append(victims, owner)...)
				time.Sleep(10 * time.Second)
				w.bootCluster(append(make([]string, len(victims)), data[len(victims)])...)
				time.Sleep(30 * time.Second)
				if !both { // no node can say whether the standby went on
					w.wantOutcomes(m.id)
					time.Sleep(absenceLimit)
				}
				w.wantOutcomes(m.id, "lost")
			})
		})
	}
}

func TestNewNodesDoNotOutvoteSilentOnes(t *testing.T) {
	durableCluster(t, func(w *diskWorld, _ []*simNode) {
		m := w.matches[0]
		owner := w.hosts(m)[0]
		r := owner.failover.Record(m.id)
		w.part(r.Standby, r.Witness)
		time.Sleep(20 * time.Second)
		w.adjust = func(c *Config) { c.Join = []string{owner.cfg.Gossip} }
		for range 2 {
			w.boot("")
			w.part(r.Standby, r.Witness)
		}
		time.Sleep(90 * time.Second)
		w.wantOutcomes(m.id)
		w.net.Heal()
	})
}

func TestResultsFromBeforeAFaultDoNotHideIt(t *testing.T) {
	durableCluster(t, func(w *diskWorld, _ []*simNode) {
		m := w.matches[0]
		owner := w.hosts(m)[0]
		owner.results.Inherit(results.History{Forgotten: time.Now()})
		time.Sleep(15 * time.Second)
		r := owner.failover.Record(m.id)
		data := w.crash(w.byID(r.Standby), w.byID(r.Witness))
		time.Sleep(20 * time.Second)
		w.bootCluster(data...)
		time.Sleep(20 * time.Second)
		w.checkEach(w.matches[:1])
	})
}

// The standby remembers a failover across restarts, even if nobody else that knew the match comes back.
func TestStandbyRemembersAFailover(t *testing.T) {
	durableCluster(t, func(w *diskWorld, _ []*simNode) {
		m := w.matches[0]
		owner := w.hosts(m)[0]
		owner.host.Isolate()
		time.Sleep(20 * time.Second)
		data := w.shutDown(0, owner)
		w.net.Heal()
		rest, last := w.alive(), w.boot("")
		time.Sleep(30 * time.Second)
		for _, n := range rest {
			data = append(data, w.shutDown(0, n)...)
		}
		w.call(last, "DELETE", "/v1/matches/"+m.id, "", "")
		time.Sleep(time.Second)
		w.crash(last)
		w.bootCluster(data...)
		if time.Sleep(30 * time.Second); w.stored(m.id) {
			w.fail("the stale state stays, or runs on %d nodes", len(w.hosts(m)))
		}
		w.wantOutcomes(m.id, "finished")
	})
}

func TestThawedOwnerWaitsForThoseThatStopped(t *testing.T) {
	durableCluster(t, func(w *diskWorld, _ []*simNode) {
		frozen := w.hosts(w.matches[0])[0]
		w.pause(frozen, true)
		time.Sleep(3 * time.Second)
		var data []string
		for _, n := range w.alive() {
			if n != frozen {
				data = append(data, w.shutDown(0, n)...)
			}
		}
		w.pause(frozen, false)
		time.Sleep(90 * time.Second)
		for _, m := range w.matches {
			w.wantStatus(frozen, m.id, http.StatusServiceUnavailable)
		}
		w.bootCluster(data...)
		time.Sleep(30 * time.Second)
		w.checkAllPlay()
		w.checkHistories()
	})
}

func TestFormerOwnerFindsTheResult(t *testing.T) {
	durableCluster(t, func(w *diskWorld, _ []*simNode) {
		m := w.matches[0]
		owner := w.hosts(m)[0]
		owner.host.Isolate()
		time.Sleep(20 * time.Second)
		w.call(w.hosts(m)[0], "DELETE", "/v1/matches/"+m.id, "", "")
		time.Sleep(70 * time.Second) // until the directories have forgotten the end
		w.net.Heal()
		time.Sleep(20 * time.Second)
		for _, n := range w.alive() {
			w.wantStatus(n, m.id, http.StatusOK)
		}
	})
}
