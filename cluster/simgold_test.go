package cluster

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game/loop"
)

func (w *realmWorld) checkGold(run goldRun, faults []string) {
	if run.surplus != 0 || run.unknown > 0 || run.arrived == 0 {
		w.fail("the total of the gold has changed by %d: %+v after %q", run.surplus, run, faults)
	}
	w.t.Logf("%s virtual, %+v, faults %q", w.clock(), run, faults)
}

func TestSimGoldInPeace(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, true)
		w.grow(3)
		w.checkGold(w.moveGold(func() { time.Sleep(10 * time.Second) }), nil)
	})
}

// Whatever happens to nodes, the network and the database, the gold in worlds and saves keeps its total.
func TestSimGoldThroughFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	seeds(t, 3, func(sim *simWorld) {
		w := sim.openRealm(false, true)
		w.grow(3 + w.rng.IntN(2))
		w.plans = w.databaseFaults()
		severe := slices.Concat(severeFaults, w.plans, w.plans, []simFault{
			{"lose all", func(*simWorld) func() { return w.loseAll() }},
			{"lose all", func(*simWorld) func() { return w.loseAll() }},
		})
		var names []string
		w.checkGold(w.moveGold(func() {
			names = w.chaos(15 * time.Second)
			for range 2 {
				var mends []func()
				for range 2 {
					f := severe[w.rng.IntN(len(severe))]
					mends, names = append(mends, f.do(sim)), append(names, f.name)
					w.endure(w.upTo(10*time.Second) + time.Duration(w.rng.IntN(3)/2)*store.RenewalLife)
				}
				w.rng.Shuffle(2, func(i, j int) { mends[i], mends[j] = mends[j], mends[i] })
				for _, mend := range mends {
					mend()
					w.endure(w.upTo(25 * time.Second))
				}
			}
		}), names)
	})
}

func TestSimGoldOnOneNode(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(true, true)
		n := w.boot("")
		w.checkGold(w.moveGold(func() {
			for i := range 5 {
				mend := w.databaseFaults()[w.rng.IntN(2)].do(sim)
				if time.Sleep(w.upTo(2 * time.Second)); i%2 == 0 {
					mend()
				}
				if time.Sleep(w.upTo(3 * time.Second)); i == 2 {
					n = w.boot(w.shutDown(0, n)[0])
				} else {
					n = w.boot(w.crash(n)[0])
				}
				mend()
				time.Sleep(2*time.Second + w.upTo(5*time.Second))
			}
		}), nil)
	})
}

// Each of these variants breaks one rule of the protocols, and the count of the gold must notice.
func TestSimGoldCatchesBrokenVariants(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	repeat := func(d time.Duration, f func()) {
		for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
			f()
		}
	}
	for name, breakRule := range map[string]func(w *realmWorld){
		"transfers do not wait for checkpoints": func(w *realmWorld) {
			w.setDatabase(func() { w.cutOff[w.alive()[0].name], w.cutOff[w.alive()[1].name] = true, true })
			repeat(8*time.Second, func() {
				for _, n := range w.alive() {
					for _, m := range n.Node.host.All() {
						m.SetSynced(math.MaxUint32)
						m.Dispatch()
					}
				}
			})
			w.loseAll()()
		},
		"a world does not hold its saves": func(w *realmWorld) {
			repeat(20*time.Second, func() { w.exec(`UPDATE overtime_saves SET match_id = ''`) })
		},
		"a receiver keeps no receipts": func(w *realmWorld) {
			for _, n := range w.alive() {
				offer := n.worlds.Methods()["transfer_offer"]
				n.peers.Serve(map[string]peers.Method{
					"transfer_offer": func(ctx context.Context, from string, body []byte) ([]byte, error) {
						var in struct {
							Match    string `json:"match"`
							Transfer []byte `json:"transfer"`
						}
						_ = json.Unmarshal(body, &in)
						x, _ := loop.ParseTransfer(in.Transfer)
						x.Target.Key = rand.Text()
						in.Transfer = x.Append(nil)
						body, _ = json.Marshal(in)
						return offer(ctx, from, body)
					},
				})
			}
			for range 4 {
				mend := w.databaseFaults()[2].do(w.simWorld)
				time.Sleep(4 * time.Second)
				mend()
				time.Sleep(3 * time.Second)
			}
		},
		"the database loses commits": func(w *realmWorld) {
			w.exec(`CREATE TRIGGER lose AFTER UPDATE OF data ON overtime_saves BEGIN
				UPDATE overtime_saves SET data = OLD.data WHERE player = OLD.player; END`)
			time.Sleep(10 * time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) {
			caught := false
			for seed := *simSeed; seed < *simSeed+8 && !caught; seed++ {
				simulate(t, seed, func(sim *simWorld) {
					w := sim.openRealm(false, true)
					w.grow(3)
					caught = w.moveGold(func() { breakRule(w) }).surplus != 0
				})
			}
			if !caught {
				t.Error("the total is right in 8 runs")
			}
		})
	}
}
