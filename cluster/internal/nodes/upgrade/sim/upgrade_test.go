package sim

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
)

// rig is a cluster with or without data folders and a store.
type rig struct {
	*simtest.RealmWorld
	old bool // the nodes that start from now on announce the versions of a release that lacks the newest format
}

func eachCluster(t *testing.T, test func(w *rig)) {
	for _, has := range []string{"nothing", "folders", "store"} {
		t.Run(has, func(t *testing.T) {
			simtest.Run(t, 1, func(sim *simtest.World) {
				w := &rig{RealmWorld: sim.OpenRealm(false, false)}
				realm := w.Adjust
				w.Adjust = func(c *cluster.Config) {
					if has == "store" {
						realm(c)
					}
					if has != "folders" {
						c.Data, c.Durable, c.Webhook = "", false, cluster.Webhook{}
					}
					w.configure(c)
				}
				test(w)
			})
		})
	}
}

func (w *rig) configure(c *cluster.Config) {
	c.ConfirmFormat = int(w.Format)
	if w.old {
		gossip := nodetest.Env(c).Gossip
		nodetest.Env(c).Gossip = func(m *member.Config) {
			gossip(m)
			m.Meta.Wire--
			m.Meta.Format, m.Admit = uint8(journal.Previous), nil
		}
	}
}

func (w *rig) want(after time.Duration, format journal.Format, when string) {
	w.T.Helper()
	time.Sleep(after)
	for _, n := range w.Alive() {
		got := n.Operator.Counters()
		if got.MatchFormat != int(format) || got.Store != nil && store.MatchFormat(got.Store.Schema) != format {
			w.Fail("%s: %s has format %d, want %d; store: %+v", when, n.Name, got.MatchFormat, format, got.Store)
		}
	}
}

// keeps replaces all nodes by empty ones without the flag, and then restarts those together if they store anything.
func (w *rig) keeps(format journal.Format) {
	w.T.Helper()
	w.Format = 0
	for _, n := range w.Alive() {
		w.ShutDown(0, n)
		w.Boot("")
		w.want(2*time.Second, format, "after a replacement")
	}
	if n := w.Alive()[0]; n.Config.Data != "" || n.Progress != nil {
		for _, data := range w.ShutDown(0, w.Alive()...) {
			w.Boot(data)
		}
		w.want(0, format, "at a restart")
	}
	w.want(20*time.Second, format, "in the end")
}

func TestSimNewClusterHasTheNewestFormats(t *testing.T) {
	eachCluster(t, func(w *rig) {
		w.Grow(3)
		w.want(200*time.Millisecond, journal.Latest(), "at the start")
		w.keeps(journal.Latest())
	})
}

func TestSimUpgradeWaitsForItsConfirmation(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	eachCluster(t, func(w *rig) {
		w.old, w.Format = true, journal.Previous
		w.Grow(3)
		w.old = false
		w.keeps(journal.Previous)
		w.keeps(journal.Previous) // now no node has met an old one

		w.old = true
		old := w.Boot("")
		w.want(2*time.Second, journal.Previous, "after going back")
		w.old, w.Format = false, journal.Latest()
		w.Boot(w.ShutDown(0, w.Alive()[0])[0])
		w.want(20*time.Second, journal.Previous, "with the flag, beside an old node")
		w.ShutDown(0, old)
		w.want(3*time.Second, journal.Latest(), "with the flag on one node")
		w.keeps(journal.Latest())

		w.old = true
		old = w.Boot("")
		time.Sleep(3 * time.Second)
		if _, known := w.Alive()[0].Peers.Node(old.Peers.ID()); known || old.Unready() == nil {
			w.Fail("an old node has joined after the confirmation")
		}
		w.Kill(old)
	})
}

// The flag of an earlier upgrade stands for the previous release's format.
func TestSimClusterStopsAtTheFormatThatIsAskedFor(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	eachCluster(t, func(w *rig) {
		for i, format := range []journal.Format{journal.Format8, journal.Previous, journal.Latest()} {
			w.Format = format
			if i == 0 {
				w.Grow(3)
			} else {
				w.Boot(w.ShutDown(0, w.Alive()[0])[0])
			}
			w.want(20*time.Second, max(format, journal.Previous), "with the flag")
			w.keeps(max(format, journal.Previous))
		}
	})
}

// A confirmation keeps out only a release that lacks the format.
func TestSimConfirmedClusterAdmitsAReleaseWithItsFormat(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := &rig{RealmWorld: sim.OpenRealm(false, false)}
		behind := uint8(0)
		w.Adjust = func(c *cluster.Config) {
			c.ConfirmFormat = int(w.Format)
			env := nodetest.Env(c)
			gossip := env.Gossip
			env.Gossip = func(m *member.Config) {
				gossip(m)
				m.Meta.Wire -= behind
			}
		}
		w.Format = journal.Previous
		w.Grow(2)
		w.want(20*time.Second, journal.Previous, "with the flag")
		behind, w.Format = 1, 0
		previous := w.Boot("")
		w.want(5*time.Second, journal.Previous, "beside the previous release")
		if err := previous.Unready(); err != nil || len(previous.Peers.Others()) != 2 {
			w.Fail("the node of the previous release knows %v: %v", previous.Peers.Others(), err)
		}
	})
}

// An empty node without seeds may be the replaced first seed of an old cluster, which finds it a little later.
func TestSimSeedWaitsToBeFound(t *testing.T) {
	for _, flag := range []journal.Format{0, journal.Latest()} {
		simtest.Run(t, 1, func(sim *simtest.World) {
			w := &rig{RealmWorld: sim.OpenRealm(false, false)}
			w.Adjust, w.Format = w.configure, flag
			w.Boot("")
			w.want(5*time.Second, journal.Previous, "alone")
			w.old, w.Format = true, 0
			w.Grow(1)
			w.want(20*time.Second, journal.Previous, "beside an old node")
		})
	}
}

func TestSimANewDatabaseConfirmsNothing(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := &rig{RealmWorld: sim.OpenRealm(false, false)}
		shared, other := w.Store, filepath.Join(t.TempDir(), "other.db")
		w.Store = other
		trial := w.Boot("")
		w.want(0, journal.Latest(), "at the start of a trial")
		time.Sleep(20 * time.Second)
		folder := w.ShutDown(0, trial)[0]

		w.Store, w.Format = shared, journal.Previous
		w.Grow(2)
		w.Format = 0
		w.Boot(folder)
		w.want(20*time.Second, journal.Previous, "with the folder of the trial")

		w.Store = other
		stray := w.Boot("")
		time.Sleep(20 * time.Second)
		w.ShutDown(0, stray)
		w.want(0, journal.Previous, "after a node with the wrong database")
	})
}

// The first seed of a cluster is replaced by this release, while a node of a much older one keeps looking for it.
func TestSimOldStoreWaitsForOlderNodes(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		shared, realm := w.Store, w.Adjust
		file, err := os.ReadFile("../../../../testdata/40fc204c/data/players.db")
		if err := errors.Join(err, os.WriteFile(shared, file, 0o600)); err != nil {
			t.Fatal(err)
		}
		seed := w.Boot("")
		w.Store = filepath.Join(t.TempDir(), "other.db") // which stands for the same one
		w.Adjust = func(c *cluster.Config) {
			realm(c)
			gossip := nodetest.Env(c).Gossip
			nodetest.Env(c).Gossip = func(m *member.Config) {
				gossip(m)
				m.Meta.Wire -= 2
				m.Meta.Format, m.Admit = uint8(journal.Previous-1), nil
			}
		}
		for range 4 { // a simulation tolerates nodes without a common lobby only for so long
			older := w.Boot("")
			time.Sleep(simtest.LobbyBack - 5*time.Second)
			w.Kill(older)
		}
		if schema := seed.Progress.DB.Store.Schema(); schema != 7 || seed.Unready() == nil {
			w.Fail("beside an older node, the schema is %d, and the node is not ready: %v", schema, seed.Unready())
		}
		time.Sleep(2 * time.Minute)
		if schema := seed.Progress.DB.Store.Schema(); schema != store.PreviousSchema || seed.Unready() != nil {
			w.Fail("alone, the schema is %d, and the node is not ready: %v", schema, seed.Unready())
		}
	})
}

// A match keeps its format until it moves, so a node that cannot know the cluster's yet must not guess.
func TestSimFirstMatchHasTheFormatOfItsCluster(t *testing.T) {
	for name, c := range map[string]struct {
		others int
		old    bool
		want   journal.Format
		within time.Duration
	}{
		"a lone seed":          {0, false, journal.Latest(), 7 * time.Second},
		"a new cluster":        {2, false, journal.Latest(), 4 * time.Second},
		"found by an old node": {1, true, journal.Previous, 4 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Run(t, 1, func(sim *simtest.World) {
				w := &rig{RealmWorld: sim.OpenRealm(false, false)}
				w.Adjust = w.configure
				seed, began := w.Boot(""), time.Now()
				time.Sleep(100 * time.Millisecond)
				if err := seed.Unready(); err != nil {
					w.Fail("the seed is not ready: %v", err)
				}
				created := make(chan error)
				go func() {
					spec := vocab.MatchSpec{Game: seed.Config.Games[0].Name}
					_, err := seed.Operator.CreateMatch(w.T.Context(), spec, "")
					created <- err
				}()
				time.Sleep(2 * time.Second)
				w.old = c.old
				if c.old {
					w.Format = journal.Previous
				}
				w.Grow(c.others)
				if err := <-created; err != nil || time.Since(began) > c.within {
					w.T.Fatalf("after %v: %v", time.Since(began), err)
				}
				if got := seed.Host.All()[0].Header().Format; got != c.want {
					w.Fail("the match has format %d, want %d", got, c.want)
				}
			})
		})
	}
}

// A seed that has begun by itself has confirmed nothing.
func TestSimSeedThatIsFoundLateFollowsItsCluster(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := &rig{RealmWorld: sim.OpenRealm(false, false)}
		w.Adjust = w.configure
		w.Boot("")
		w.want(7*time.Second, journal.Latest(), "alone")
		w.old = true
		w.Grow(1)
		w.want(20*time.Second, journal.Previous, "beside an old node")
	})
}
