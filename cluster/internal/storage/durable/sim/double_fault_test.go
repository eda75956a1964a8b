package sim

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/blockfile"
	"github.com/overtime-server/overtime/cluster/internal/matches/marks"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

func skipShort(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
}

// doubleFaults take down the owner and the standby of two nodes, and return the data folders that come back.
var doubleFaults = map[string]func(w *simtest.DiskWorld, owner, standby *simtest.Node) []string{
	"both crash": func(w *simtest.DiskWorld, owner, standby *simtest.Node) []string {
		return w.Crash(owner, standby)
	},
	"the owner crashes without a standby": func(w *simtest.DiskWorld, owner, standby *simtest.Node) []string {
		data := w.Crash(standby)
		time.Sleep(3*time.Second + w.UpTo(20*time.Second))
		return append(data, w.Crash(owner)...)
	},
	"the waiting standby crashes": func(w *simtest.DiskWorld, owner, standby *simtest.Node) []string {
		data := w.Crash(owner)
		time.Sleep(w.UpTo(20 * time.Second))
		return append(data, w.Crash(standby)...)
	},
	"the waiting standby is stopped": func(w *simtest.DiskWorld, owner, standby *simtest.Node) []string {
		data := w.Crash(owner)
		time.Sleep(time.Second)
		return append(data, w.ShutDown(0, standby)...)
	},
}

// bootInAnyOrder starts nodes on data folders, some seconds apart.
func bootInAnyOrder(w *simtest.DiskWorld, data []string) {
	w.Rand.Shuffle(len(data), func(i, j int) { data[i], data[j] = data[j], data[i] })
	for _, dir := range data {
		time.Sleep(w.UpTo(10 * time.Second))
		w.Boot(dir)
	}
}

func TestSimTwoNodesOutlastADoubleFault(t *testing.T) {
	skipShort(t)
	for name, fault := range doubleFaults {
		t.Run(name, func(t *testing.T) {
			twoNodes(t, 2, func(w *simtest.DiskWorld) {
				for range 2 {
					owner, standby := pairOf(w, w.Matches[0])
					bootInAnyOrder(w, fault(w, owner, standby))
					wantAllToPlay(w)
					awaitPairs(w)
					time.Sleep(w.UpTo(2 * time.Second))
				}
			})
		})
	}
}

func TestSimTwoNodesCrashDuringAHandover(t *testing.T) {
	skipShort(t)
	twoNodes(t, 2, func(w *simtest.DiskWorld) {
		for range 4 {
			m := w.Matches[0]
			owner, standby := pairOf(w, m)
			h := owner.Host.Get(m.ID)
			w.Stopping.Go(func() {
				ctx, cancel := context.WithTimeout(context.Background(), time.Second)
				defer cancel()
				_ = owner.Failover.Move(ctx, h, standby.ID) // the crash may prevent it
			})
			time.Sleep(w.UpTo(600 * time.Millisecond))
			bootInAnyOrder(w, w.Crash(owner, standby))
			wantAllToPlay(w)
			awaitPairs(w)
		}
	})
}

// A world has checkpoints, but the last of them is some seconds old.
func TestSimWorldOfTwoNodesOutlastsADoubleFault(t *testing.T) {
	skipShort(t)
	for name, fault := range doubleFaults {
		t.Run(name, func(t *testing.T) {
			simtest.Seeds(t, 1, func(sim *simtest.World) {
				w := sim.OpenRealm(false, false)
				w.BootCluster("", "")
				m := &simtest.Match{ID: w.Found("town", 100)}
				ada, _ := w.Stay("ada", "realm", "town")
				for range 2 {
					time.Sleep(15 * time.Second)
					owner, standby := pairOf(w.DiskWorld, m)
					h := owner.Host.Get(m.ID)
					bootInAnyOrder(w.DiskWorld, fault(w.DiskWorld, owner, standby))
					if !w.Eventually(2*time.Minute, func() bool { return len(w.Hosts(m)) > 0 }) {
						w.T.Fatalf("the world does not continue%s", w.Dump(m))
					}
					// Quiet ticks are held back, since nobody sees anything of them.
					seen, quiet := h.Info().Tick, uint32(h.Config().Hz)*uint32(loop.MaxQuiet/time.Second)
					if first := w.Hosts(m)[0].Host.Get(m.ID).First; first+quiet < seen {
						w.Fail("the world continues at tick %d, and had reached %d", first, seen)
					}
					w.WantWorld("town", m.ID, 100)
					ada.Cancel() // or that client would take the seat back from the next one
					<-ada.Done
					ada, _ = w.Stay("ada", "realm", "town")
				}
			})
		})
	}
}

// No other node can have continued a match without a standby, so it needs none to come back.
func TestSimLastOfTwoNodesContinuesByItself(t *testing.T) {
	skipShort(t)
	twoNodes(t, 1, func(w *simtest.DiskWorld) {
		w.ShutDown(0, w.Alive()[0])
		time.Sleep(2 * time.Second)
		w.Create(w.Alive()[0], 2)
		w.Boot(w.Crash(w.Alive()...)[0])
		wantAllToPlay(w)
	})
}

// The standby has taken over from the first restart, so the state that the owner's folder still has is out of date.
func TestSimFileWaitsForTheFolderOfItsHeir(t *testing.T) {
	skipShort(t)
	twoNodes(t, 1, func(w *simtest.DiskWorld) {
		m := w.Matches[0]
		owner, standby := pairOf(w, m)
		data := w.Crash(owner)[0]
		file, err := os.ReadFile(simtest.MatchFile(data, m.ID))
		if err != nil {
			w.T.Fatal(err)
		}
		second := w.Boot(data)
		wantAllToPlay(w)
		if w.Hosts(m)[0] != standby {
			w.Fail("the standby has not taken over")
		}
		both := w.Crash(second, standby)
		if err := os.WriteFile(simtest.MatchFile(both[0], m.ID), file, 0o600); err != nil {
			w.T.Fatal(err)
		}
		w.BootCluster(both[0], "")
		if w.Eventually(time.Minute, func() bool { return len(w.Hosts(m)) > 0 }) {
			w.Fail("the match continues from an earlier tick")
		}
		w.Boot(both[1])
		wantAllToPlay(w)
	})
}

// Damage before the last write may hide an heir, who may have continued the match.
func TestSimTwoNodesOutlastATornLastWrite(t *testing.T) {
	skipShort(t)
	block := blockfile.Append(nil, blockfile.FirstOptional, []byte("the payload of a block"))
	head := slices.Concat(block[:4], make([]byte, len(block)))
	payload := slices.Concat(block[:len(block)-4], make([]byte, 4))
	for name, c := range map[string]struct {
		rest      []byte
		continues bool
	}{
		"a torn head":    {head, true},
		"a torn payload": {payload, true},
		"damage within":  {slices.Concat(head, block), false},
	} {
		t.Run(name, func(t *testing.T) {
			twoNodes(t, 1, func(w *simtest.DiskWorld) {
				m := w.Matches[0]
				data := w.Crash(pairOf(w, m))
				path := simtest.MatchFile(data[0], m.ID)
				file, err := os.ReadFile(path)
				if err := errors.Join(err, os.WriteFile(path, append(file, c.rest...), 0o600)); err != nil {
					w.T.Fatal(err)
				}
				bootInAnyOrder(w, data)
				if c.continues {
					wantAllToPlay(w)
				} else if w.Eventually(time.Minute, func() bool { return len(w.Hosts(m)) > 0 }) {
					w.Fail("the match continues")
				}
			})
		})
	}
}

// statesOnDisk counts the matches whose owners have more than a marker of them.
func statesOnDisk(w *simtest.DiskWorld) (count int) {
	for _, m := range w.Matches {
		file, _ := os.ReadFile(simtest.MatchFile(w.Hosts(m)[0].Config.Data, m.ID)) // then it has no state
		if f, _ := matchfile.Decode(file); f.HasState() {
			count++
		}
	}
	return count
}

func TestSimOnlyMatchesWithoutAWitnessAreWritten(t *testing.T) {
	skipShort(t)
	durableCluster(t, func(w *simtest.DiskWorld, nodes []*simtest.Node) {
		want := func(states int, when string) {
			w.T.Helper()
			if got := statesOnDisk(w); got != states {
				w.Fail("%s, the disks have %d states, want %d", when, got, states)
			}
		}
		want(0, "with three nodes")
		w.ShutDown(0, nodes[2])
		awaitPairs(w)
		time.Sleep(2 * time.Second)
		want(len(w.Matches), "with two nodes")
		bootInAnyOrder(w, w.Crash(w.Alive()...))
		wantAllToPlay(w)
		w.Boot("")
		time.Sleep(20 * time.Second)
		want(0, "with three nodes again")
		w.CheckAllPlay()
		w.CheckHistories()
	})
}

func TestSimFailingDisksOfTwoNodesStopNeitherPlayNorADrain(t *testing.T) {
	skipShort(t)
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		var disk faultyDisk
		w := sim.UseDisks(true)
		w.Adjust = func(c *cluster.Config) { nodetest.Env(c).Create = disk.create }
		nodes := populateCluster(w, 2)
		disk.full.Store(true)
		time.Sleep(5 * time.Second)
		w.CheckAllPlay()
		w.Boot("")
		if !w.Eventually(20*time.Second, func() bool { return w.AllProtected() == nil }) {
			w.Fail("%v", w.AllProtected())
		}
		time.Sleep(time.Second)
		if statesOnDisk(w) > 0 {
			w.Fail("an outdated state stays")
		}
		w.ShutDown(0, nodes[0])
		disk.full.Store(false)
		time.Sleep(5 * time.Second)
		bootInAnyOrder(w, w.Crash(w.Alive()...))
		wantAllToPlay(w)
		w.CheckHistories()
	})
}

// A snapshot cannot be told from its folder. The match goes back no further than on a single node, and its players,
// who have seen more, can play on.
func TestSimSnapshotOfOneOfTwoNodes(t *testing.T) {
	skipShort(t)
	for name, survives := range map[string]bool{"the standby is outdated": true, "the standby has crashed": false} {
		t.Run(name, func(t *testing.T) {
			simtest.Seeds(t, 1, func(sim *simtest.World) {
				w := sim.UseDisks(true)
				populateCluster(w, 2)
				awaitPairs(w)
				m := w.Matches[0]
				owner, standby := pairOf(w, m)
				then, snapshot := owner.Host.Get(m.ID).Released(), w.Backup(owner.Config.Data)
				time.Sleep(time.Second)
				w.Partition(standby.ID)
				time.Sleep(20 * time.Second)
				crashed := w.Crash(owner)[0]
				err := os.Rename(filepath.Join(crashed, marks.Anchor), filepath.Join(snapshot, marks.Anchor))
				if err != nil {
					w.T.Fatal(err)
				}
				w.Net.Heal()
				if !survives {
					w.Boot(w.Crash(standby)[0])
				}
				w.Boot(snapshot)
				if !w.Eventually(30*time.Second, func() bool { return len(w.Hosts(m)) > 0 }) {
					w.T.Fatalf("the match does not continue%s", w.Dump(m))
				}
				if h := w.Hosts(m)[0].Host.Get(m.ID); h.First < then || !h.Config().Restored {
					w.Fail("continues at tick %d, restored: %v; the snapshot has %d", h.First, h.Config().Restored, then)
				}
				wantAllToPlay(w)
			})
		})
	}
}

// The second node crashes when the successor of the first has only just joined.
func TestSimLobbyOfTwoNodesOutlastsTwoRestarts(t *testing.T) {
	skipShort(t)
	for _, pause := range []time.Duration{10, 50, 200, 600, 1200} {
		pause *= time.Millisecond
		t.Run(pause.String(), func(t *testing.T) {
			simtest.Seeds(t, 1, func(sim *simtest.World) {
				w := sim.UseDisks(true)
				w.BootCluster("", "")
				for _, crashes := range []int{2, 3, 5} {
					time.Sleep(5 * time.Second)
					for range crashes {
						w.Boot(w.Crash(w.Alive()[0])[0])
						time.Sleep(pause)
					}
					if !w.Eventually(3*time.Second, func() bool { return w.OneLobby() == nil }) {
						w.Fail("after %d crashes: %v", crashes, w.OneLobby())
					}
				}
			})
		})
	}
}

// The marks may be those of a snapshot, so players may know the numbers that would follow.
func TestSimWorldTakenOverByMarksGetsANewKey(t *testing.T) {
	skipShort(t)
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		w.BootCluster("", "")
		m := &simtest.Match{ID: w.Found("town", 100)}
		w.Stay("ada", "realm", "town")
		time.Sleep(5 * time.Second)
		owner, standby := pairOf(w.DiskWorld, m)
		keyOn := func(n *simtest.Node) journal.Key {
			if !w.Eventually(10*time.Second, func() bool { return n.Host.Get(m.ID) != nil }) {
				w.T.Fatalf("%s does not have the world%s", n.Name, w.Dump(m))
			}
			return n.Host.Get(m.ID).Header().Key
		}
		first := keyOn(owner)
		successor := w.Boot(w.Crash(owner)[0])
		second := keyOn(standby)
		if second == first {
			w.Fail("the world keeps its key")
		}
		time.Sleep(10 * time.Second)
		w.ShutDown(0, standby)
		if keyOn(successor) != second {
			w.Fail("the next standby has not got the new key")
		}
		w.WantWorld("town", m.ID, 100)
	})
}
