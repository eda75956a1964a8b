package sim

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

func TestSimGoldInPeace(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(sim *simtest.World) {
		w := sim.OpenRealm(false, true)
		w.Grow(3)
		w.CheckGold(w.MoveGold(func() { time.Sleep(10 * time.Second) }), nil)
	})
}

// The first node with the flag changes the schema under the others.
func TestSimGoldThroughAConfirmation(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, true)
		w.Format = journal.Previous
		w.Grow(3)
		w.CheckGold(w.MoveGold(func() {
			w.Format = journal.Latest()
			for _, n := range w.Alive() {
				time.Sleep(4 * time.Second)
				if failed := n.Progress.DB.Failures(); failed > 0 {
					w.Fail("%d queries of %s have failed", failed, n.Name)
				}
				w.Boot(w.ShutDown(0, n)[0])
			}
		}), nil)
		if schema := w.Alive()[0].Progress.DB.Store.Schema(); schema <= store.PreviousSchema {
			w.Fail("the schema is still %d", schema)
		}
	})
}

// Whatever happens to nodes, the network and the database, the gold in worlds and saves keeps its total.
func TestSimGoldThroughFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 3, func(sim *simtest.World) {
		w := sim.OpenRealm(false, true)
		w.Grow(3 + w.Rand.IntN(2))
		w.Plans = append(w.DatabaseFaults(), simtest.LostPeers)
		severe := slices.Concat(simtest.SevereFaults, w.Plans, w.Plans, []simtest.Fault{
			{Name: "lose all", Do: func(*simtest.World) func() { return w.LoseAll() }},
			{Name: "lose all", Do: func(*simtest.World) func() { return w.LoseAll() }},
		})
		var names []string
		w.CheckGold(w.MoveGold(func() {
			names = w.Chaos(15 * time.Second)
			for range 2 {
				var mends []func()
				for range 2 {
					f := severe[w.Rand.IntN(len(severe))]
					mends, names = append(mends, f.Do(sim)), append(names, f.Name)
					w.Endure(w.UpTo(10*time.Second) + time.Duration(w.Rand.IntN(3)/2)*store.RenewalLife)
				}
				w.Rand.Shuffle(2, func(i, j int) { mends[i], mends[j] = mends[j], mends[i] })
				for _, mend := range mends {
					mend()
					w.Endure(w.UpTo(25 * time.Second))
				}
			}
		}), names)
	})
}

// A node without its peers keeps its copies of worlds, and players keep coming to it.
func TestSimGoldWhileNodesLoseTheirPeers(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(sim *simtest.World) {
		w := sim.OpenRealm(false, true)
		w.Grow(2 + w.Rand.IntN(3))
		w.CheckGold(w.MoveGold(func() {
			for range 3 {
				mend := simtest.LostPeers.Do(sim)
				w.Endure(time.Duration(w.Rand.Int64N(int64(50 * time.Second))))
				mend()
				w.Endure(w.UpTo(15 * time.Second))
			}
		}), nil)
	})
}

func TestSimGoldOnOneNode(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(sim *simtest.World) {
		w := sim.OpenRealm(true, true)
		n := w.Boot("")
		w.CheckGold(w.MoveGold(func() {
			for i := range 5 {
				mend := w.DatabaseFaults()[w.Rand.IntN(2)].Do(sim)
				if time.Sleep(w.UpTo(2 * time.Second)); i%2 == 0 {
					mend()
				}
				if time.Sleep(w.UpTo(3 * time.Second)); i == 2 {
					n = w.Boot(w.ShutDown(0, n)[0])
				} else {
					n = w.Boot(w.Crash(n)[0])
				}
				mend()
				time.Sleep(2*time.Second + w.UpTo(5*time.Second))
			}
		}), nil)
	})
}

// Each of these variants breaks one rule of the protocols, and the count of the gold must notice.
func TestSimGoldCatchesBrokenVariants(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	repeat := func(d time.Duration, f func()) {
		for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
			f()
		}
	}
	for name, breakRule := range map[string]func(w *simtest.RealmWorld){
		"transfers do not wait for checkpoints": func(w *simtest.RealmWorld) {
			w.SetDatabase(func() { w.CutOff[w.Alive()[0].Name], w.CutOff[w.Alive()[1].Name] = true, true })
			repeat(8*time.Second, func() {
				for _, n := range w.Alive() {
					for _, m := range n.Host.All() {
						m.SetSynced(math.MaxUint32)
						m.Dispatch()
					}
				}
			})
			w.LoseAll()()
		},
		"a world does not hold its saves": func(w *simtest.RealmWorld) {
			repeat(20*time.Second, func() { w.Exec(`UPDATE overtime_saves SET match_id = ''`) })
		},
		"a receiver keeps no receipts": func(w *simtest.RealmWorld) {
			for _, n := range w.Alive() {
				original := peers.New(peers.Config{ID: n.ID})
				original.Serve(n.Worlds.Methods()...)
				offer := peers.Declare[json.RawMessage, any]("transfer_offer")
				n.Peers.Serve(
					peers.Handle(offer, func(ctx context.Context, _ string, body json.RawMessage) (any, error) {
						var in struct {
							Match    string `json:"match"`
							Transfer []byte `json:"transfer"`
						}
						_ = json.Unmarshal(body, &in)
						x, _ := loop.ParseTransfer(in.Transfer)
						x.Target.Key = rand.Text()
						in.Transfer = x.Append(nil)
						body, _ = json.Marshal(in)
						return peers.Call(ctx, original, n.ID, offer, body)
					}),
				)
			}
			for range 4 {
				mend := w.DatabaseFaults()[2].Do(w.World)
				time.Sleep(4 * time.Second)
				mend()
				time.Sleep(3 * time.Second)
			}
		},
		"the database loses commits": func(w *simtest.RealmWorld) {
			w.Exec(`CREATE TRIGGER lose AFTER UPDATE OF data ON overtime_saves BEGIN
				UPDATE overtime_saves SET data = OLD.data WHERE player = OLD.player; END`)
			time.Sleep(10 * time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) {
			caught := false
			for seed := *simtest.FirstSeed; seed < *simtest.FirstSeed+8 && !caught; seed++ {
				simtest.Run(t, seed, func(sim *simtest.World) {
					w := sim.OpenRealm(false, true)
					w.Grow(3)
					caught = w.MoveGold(func() { breakRule(w) }).Surplus != 0
				})
			}
			if !caught {
				t.Error("the total is right in 8 runs")
			}
		})
	}
}
