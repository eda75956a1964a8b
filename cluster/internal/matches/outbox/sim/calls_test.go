package sim

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// shopThrough lets two players buy without a pause during some faults, and checks every purchase.
func shopThrough(w *simtest.DiskWorld, db *till, faults func(m *simtest.Match)) {
	m := w.Create(w.Alive()[0], 0)
	a, b := addShopper(w.World, m, "a"), addShopper(w.World, m, "b")
	time.Sleep(2 * time.Second)
	a.buy(1000)
	b.buy(1000)
	faults(m)
	a.buy(0)
	b.buy(0)
	time.Sleep(20 * time.Second)
	purchases := checkBazaar(w, m, db, a, b)
	w.T.Logf("%s virtual, %d purchases, %d charged, in %d runs", w.Clock(), purchases, len(db.keys), db.runs)
}

// A shop charges once for each purchase, whatever happens to the owner of its match.
func TestSimCallsThroughFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(sim *simtest.World) {
		w := sim.UseDisks(sim.Rand.IntN(2) == 0)
		db := openBazaar(w, w.UpTo(time.Second))
		w.Grow(4)
		shopThrough(w, db, func(m *simtest.Match) {
			onOwner := func(name string, fault func(*simtest.World, *simtest.Node) func()) simtest.Fault {
				return simtest.Fault{Name: name, Do: func(*simtest.World) func() { return fault(sim, w.Hosts(m)[0]) }}
			}
			faults := []simtest.Fault{
				onOwner("kill owner", func(_ *simtest.World, n *simtest.Node) func() { // its folder never comes back
					w.Kill(n)
					return func() { w.Add() }
				}),
				onOwner("stop owner", simtest.StopGracefully),
				onOwner("cut owner off", func(_ *simtest.World,
					n *simtest.Node) func() {
					n.Machine.Isolate()
					return w.Net.Heal
				}),
			}
			for range 4 {
				w.BreakOne(faults[w.Rand.IntN(len(faults))])
				w.OneFaultAtATime(1)
			}
		})
	})
}

func TestSimCallsThroughRestarts(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.SingleNode(t, 2, func(w *simtest.DiskWorld) {
		db := openBazaar(w, w.UpTo(time.Second))
		n := w.Boot("")
		shopThrough(w, db, func(*simtest.Match) {
			for i := range 6 {
				time.Sleep(time.Second + w.UpTo(3*time.Second))
				if i%3 == 0 {
					n = w.Boot(w.ShutDown(0, n)[0])
				} else {
					n = w.Boot(w.Crash(n)[0])
				}
			}
		})
	})
}

// The call of a match's last tick runs, also if the owner dies first. The result waits for it.
func TestSimCallOfTheLastTick(t *testing.T) {
	simtest.Seeds(t, 4, func(sim *simtest.World) {
		w := sim.UseDisks(true)
		w.Single = w.Seed%4 == 0
		db := openBazaar(w, 2*time.Second)
		if w.Add(); !w.Single {
			w.Grow(2)
		}
		m := w.Create(w.Alive()[0], 0)
		addShopper(w.World, m, "a")
		time.Sleep(3 * time.Second)
		owner := w.Hosts(m)[0]
		if _, err := cluster.Invoke(context.Background(), w.AnyNode(w.Rand).Node, m.ID, closing, "last"); err != nil {
			w.T.Fatal(err)
		}
		time.Sleep(w.UpTo(time.Second))
		if data := w.Crash(owner); w.Single {
			w.Boot(data[0])
		}
		if !w.Eventually(15*time.Second, func() bool { return len(w.Outcomes(m.ID)) > 0 }) || db.charges("last") != 1 {
			w.Fail("%d charges, and the results %q", db.charges("last"), w.Outcomes(m.ID))
		}
		_, err := cluster.Invoke(context.Background(), w.AnyNode(w.Rand).Node, m.ID, handled, struct{}{})
		if !errors.Is(err, game.ErrCallRefused) {
			w.Fail("a method of a match that is over: %v", err)
		}
	})
}

// Through an instant service, the reply to a command takes at most three ticks.
func TestSimCallTakesAtMostThreeTicks(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(sim *simtest.World) {
		w := sim.UseDisks(false)
		db := openBazaar(w, 0)
		w.Grow(3)
		m := w.Create(w.Alive()[0], 0)
		s := addShopper(w.World, m, "a")
		time.Sleep(3 * time.Second)
		s.buy(30)
		time.Sleep(10 * time.Second)
		if checkBazaar(w, m, db, s); s.longest > 300*time.Millisecond {
			w.Fail("the slowest reply took %v at 10 ticks per second", s.longest)
		}
		w.T.Logf("slowest reply: %v", s.longest)
	})
}

// unsyncedFile is a file whose Sync waits while a flag is set.
type unsyncedFile struct {
	*os.File
	stalled *atomic.Bool
}

func (f unsyncedFile) Sync() error {
	for f.stalled.Load() {
		time.Sleep(10 * time.Millisecond)
	}
	return nil
}

// On a durable node, play goes on during a stall of the disk, but a call waits: a power loss would forget its charge.
func TestSimCallWaitsForTheDisk(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		var stalled atomic.Bool
		w.Adjust = func(c *cluster.Config) {
			nodetest.Env(c).Create = func(path string) (disk.File, error) {
				_ = os.MkdirAll(filepath.Dir(path), 0o700) // else Create fails
				f, err := os.Create(path)
				return unsyncedFile{f, &stalled}, err
			}
		}
		db := openBazaar(w, 0)
		m := w.Create(w.Boot(""), 0)
		s := addShopper(w.World, m, "a")
		time.Sleep(2 * time.Second)
		stalled.Store(true)
		s.buy(1)
		time.Sleep(10 * time.Second)
		pending := w.Hosts(m)[0].Host.Get(m.ID).Info().Pending.Calls
		if len(pending) != 1 || db.charges("a-0") > 0 {
			w.Fail("charged before the sync; pending: %+v", pending)
		}
		stalled.Store(false)
		time.Sleep(5 * time.Second)
		checkBazaar(w, m, db, s)
	})
}

// A timer wakes a sleeping match, which then stays awake until its call is answered.
func TestSimTimerWakesAMatchAndACallKeepsItAwake(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		w.Adjust = func(c *cluster.Config) { nodetest.Env(c).SleepAfter = time.Second }
		db := openBazaar(w, time.Minute)
		n := w.Boot("")
		m := w.Create(n, 0)
		addShopper(w.World, m, "a")
		time.Sleep(2 * time.Second)
		w.Players[0].Cancel()
		time.Sleep(10 * time.Second)
		asleep := func() bool { return simtest.CountSleeping(n.Node) == 1 }
		if _, err := cluster.Invoke(context.Background(), n.Node, m.ID, remind, 60); err != nil || asleep() {
			w.Fail("a method does not wake the match: %v", err)
		}
		if time.Sleep(59 * time.Second); !asleep() {
			w.Fail("the match does not sleep before its timer")
		}
		time.Sleep(2 * time.Second)
		if !w.Eventually(3*time.Minute, asleep) || len(w.Delivered(m.ID)) != 1 || db.runs != 1 {
			w.Fail("asleep %t, %d runs, events %v", asleep(), db.runs, w.Delivered(m.ID))
		}
	})
}

// A service that hangs or panics affects neither the ticks nor another service.
func TestSimBrokenServices(t *testing.T) {
	type state struct {
		Outcomes map[string]int `show:"all"`
	}
	type calls struct {
		Service string
		Count   int
	}
	names := []string{"hangs", "panics", "works"}
	start := structs.Method[calls, map[string]int]{Name: "start"}
	rules := structs.Rules[state]{
		Def:   game.Def{Name: "broken", Version: 1, Unattended: true},
		Start: func(s *state, _ game.Setup) error { s.Outcomes = map[string]int{}; return nil },
		Handlers: []structs.Handler[state]{
			structs.Handle(start, func(s *state, t *structs.Tick, c calls) (map[string]int, error) {
				for range c.Count {
					structs.Service[int, int]{Name: c.Service}.Call(t, 0)
				}
				return s.Outcomes, nil
			}),
		},
	}
	var services []cluster.Service
	for _, name := range names {
		service := structs.Service[int, int]{Name: name}
		rules.Handlers = append(rules.Handlers,
			structs.Answer(service, func(s *state, _ *structs.Tick, _, _ int, err error) error {
				s.Outcomes[name+map[bool]string{true: " refused"}[errors.Is(err, game.ErrCallRefused)]+
					map[bool]string{true: " unknown"}[errors.Is(err, game.ErrCallUnknown)]]++
				return nil
			}))
		services = append(services, cluster.Serve(service,
			func(ctx context.Context, _ cluster.Call, _ int) (int, error) {
				if name == "panics" {
					panic("boom")
				}
				if name == "hangs" {
					<-ctx.Done()
				}
				return 0, nil
			}))
	}
	if _, err := cluster.Start(cluster.Config{Games: []game.Def{rules.Game()}, Services: services[:2]}); err == nil ||
		!strings.Contains(err.Error(), "game broken calls service works") {
		t.Errorf("a start without a service: %v", err)
	}
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.Games, c.Services = []game.Def{rules.Game()}, services }
		n := w.First()
		invoke := func(m *simtest.Match, c calls) map[string]int {
			outcomes, err := cluster.Invoke(context.Background(), n.Node, m.ID, start, c)
			if err != nil {
				w.T.Fatal(err)
			}
			return outcomes
		}
		const room = 64 + 4096 // running and queued
		for range room / game.MaxPendingCalls {
			invoke(w.Create(n, 0), calls{"hangs", game.MaxPendingCalls})
		}
		time.Sleep(time.Second)
		m := w.Create(n, 0)
		for _, name := range names {
			invoke(m, calls{name, 300})
		}
		time.Sleep(time.Second)
		got, counters := invoke(m, calls{}), n.Outbox.Counters()
		if got["hangs refused"] != 300-room%game.MaxPendingCalls || got["panics unknown"] != game.MaxPendingCalls ||
			got["works"] != game.MaxPendingCalls || got["works refused"] != 300-game.MaxPendingCalls {
			w.Fail("outcomes: %v", got)
		}
		if hangs := counters["hangs"]; hangs.Running != 64 || hangs.Queued != 4096 ||
			counters["panics"].Calls["panic"] != game.MaxPendingCalls {
			w.Fail("counters: %+v", counters)
		}
		_, list := w.Call(n, "GET", "/v1/problems", "", "")
		if !strings.Contains(fmt.Sprint(list), "panics of services") {
			w.Fail("problems: %v", list)
		}
		if _, err := n.Invoke(context.Background(), "mnone", "start", nil); !errors.Is(err, vocab.ErrNotFound) {
			w.Fail("a match that does not exist: %v", err)
		}
	})
}

// A match that is over counts no ticks, but its calls must still time out, or they hold the service's slots for ever.
func TestSimCallTimesOutAfterItsMatch(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		service := structs.Service[bool, int]{Name: "hangs", Timeout: 5}
		n, m := callOnce(w, service, true, func(ctx context.Context, _ cluster.Call, _ bool) (int, error) {
			<-ctx.Done()
			return 0, ctx.Err()
		})
		running := func() int { return n.Outbox.Counters()[service.Name].Running }
		if time.Sleep(4 * time.Second); running() != 1 {
			w.Fail("%d calls run before the timeout", running())
		}
		if time.Sleep(2 * time.Second); running() != 0 || n.Host.Get(m.ID) != nil {
			w.Fail("%d calls run after the timeout, or the result still waits", running())
		}
	})
}

// A function that has run and passes on the error of an Invoke must not make the game believe that it has not run.
func TestSimErrorOfAServiceIsNoRefusal(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		n, m := callOnce(w, structs.Service[bool, int]{Name: "relay"}, false,
			func(ctx context.Context, c cluster.Call, _ bool) (int, error) {
				_, err := c.Node.Invoke(ctx, "mnone", "any", nil)
				return 0, err
			})
		time.Sleep(10 * time.Second)
		got, err := cluster.Invoke(context.Background(), n.Node, m.ID, lastAnswer, struct{}{})
		if err != nil || !strings.Contains(got.Text, "mnone") || got.Refused {
			w.Fail("the handler got %+v; %v", got, err)
		}
	})
}

type answerSeen struct {
	Text    string `show:"all"`
	Refused bool
}

var lastAnswer = structs.Method[struct{}, answerSeen]{Name: "last"}

// callOnce starts a node with a match that calls a service once, and finishes in that tick if finish is set.
func callOnce(w *simtest.World,
	s structs.Service[bool, int], finish bool, f func(context.Context, cluster.Call, bool) (int, error),
) (*simtest.Node, *simtest.Match) {
	start := structs.Method[bool, bool]{Name: "start"}
	def := structs.Rules[answerSeen]{
		Def: game.Def{Name: "caller", Version: 1, Unattended: true},
		Handlers: []structs.Handler[answerSeen]{
			structs.Handle(start, func(_ *answerSeen, t *structs.Tick, finish bool) (bool, error) {
				if s.Call(t, true); finish {
					t.Finish(nil)
				}
				return true, nil
			}),
			structs.Answer(s, func(m *answerSeen, _ *structs.Tick, _ bool, _ int, err error) error {
				*m = answerSeen{fmt.Sprint(err), errors.Is(err, game.ErrCallRefused)}
				return nil
			}),
			structs.Handle(lastAnswer, func(m *answerSeen, _ *structs.Tick, _ struct{}) (answerSeen, error) {
				return *m, nil
			}),
		},
	}.Game()
	w.Change = func(c *cluster.Config) { c.Games, c.Services = []game.Def{def}, []cluster.Service{cluster.Serve(s, f)} }
	n := w.First()
	m := w.Create(n, 0)
	if _, err := cluster.Invoke(context.Background(), n.Node, m.ID, start, finish); err != nil {
		w.T.Fatal(err)
	}
	return n, m
}

// After a crash, a changed game replays the last ticks. It must not give their calls other numbers, and so other keys.
func TestSimCallKeepsItsKeyUnderChangedCode(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		order, changed := structs.Method[string, bool]{Name: "order"}, false
		db := &till{keys: map[string][]string{}}
		w.Adjust = func(c *cluster.Config) {
			changed := changed
			c.Games = []game.Def{structs.Rules[bazaar]{
				Def: game.Def{Name: "bazaar", Version: 1, Hz: 10, Exact: true, Unattended: true},
				Handlers: []structs.Handler[bazaar]{
					structs.Answer(cashier, func(*bazaar, *structs.Tick, string, string, error) error { return nil }),
					structs.Handle(order, func(_ *bazaar, t *structs.Tick, item string) (bool, error) {
						if changed {
							cashier.Call(t, "wrapping")
						}
						cashier.Call(t, item)
						return true, nil
					}),
				},
			}.Game()}
			c.Services = []cluster.Service{cluster.Serve(cashier, func(ctx context.Context, c cluster.Call,
				item string) (string, error) {
				db.charge(item, c.Key)
				<-ctx.Done()
				return "", ctx.Err()
			})}
		}
		n := w.Boot("")
		m := w.Create(n, 0)
		if _, err := cluster.Invoke(context.Background(), n.Node, m.ID, order, "hat"); err != nil {
			w.T.Fatal(err)
		}
		time.Sleep(200 * time.Millisecond)
		changed = true
		w.Boot(w.Crash(n)[0])
		time.Sleep(3 * time.Second)
		if db.charges("hat") != 1 || db.runs != 2 {
			w.Fail("%d runs, with the keys %q", db.runs, db.keys)
		}
	})
}
