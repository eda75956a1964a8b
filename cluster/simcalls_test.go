package cluster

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

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/disk"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// shopThrough lets two players buy without a pause during some faults, and checks every purchase.
func (w *diskWorld) shopThrough(db *till, faults func(m *simMatch)) {
	m := w.create(w.alive()[0], 0)
	a, b := w.addShopper(m, "a"), w.addShopper(m, "b")
	time.Sleep(2 * time.Second)
	a.buy(1000)
	b.buy(1000)
	faults(m)
	a.buy(0)
	b.buy(0)
	time.Sleep(20 * time.Second)
	purchases := w.checkBazaar(m, db, a, b)
	w.t.Logf("%s virtual, %d purchases, %d charged, in %d runs", w.clock(), purchases, len(db.keys), db.runs)
}

// A shop charges once for each purchase, whatever happens to the owner of its match.
func TestSimCallsThroughFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	seeds(t, 2, func(sim *simWorld) {
		w := sim.useDisks(sim.rng.IntN(2) == 0)
		db := w.openBazaar(w.upTo(time.Second))
		w.grow(4)
		w.shopThrough(db, func(m *simMatch) {
			onOwner := func(name string, fault func(*simWorld, *simNode) func()) simFault {
				return simFault{name, func(*simWorld) func() { return fault(sim, w.hosts(m)[0]) }}
			}
			faults := []simFault{
				onOwner("kill owner", func(_ *simWorld, n *simNode) func() { // its folder never comes back
					w.kill(n)
					return func() { w.add() }
				}),
				onOwner("stop owner", stopGracefully),
				onOwner("cut owner off", func(_ *simWorld, n *simNode) func() { n.host.Isolate(); return w.net.Heal }),
			}
			for range 4 {
				w.breakOne(faults[w.rng.IntN(len(faults))])
				w.careful(1)
			}
		})
	})
}

func TestSimCallsThroughRestarts(t *testing.T) {
	singleNode(t, 2, func(w *diskWorld) {
		db := w.openBazaar(w.upTo(time.Second))
		n := w.boot("")
		w.shopThrough(db, func(*simMatch) {
			for i := range 6 {
				time.Sleep(time.Second + w.upTo(3*time.Second))
				if i%3 == 0 {
					n = w.boot(w.shutDown(0, n)[0])
				} else {
					n = w.boot(w.crash(n)[0])
				}
			}
		})
	})
}

// The call of a match's last tick runs, also if the owner dies first. The result waits for it.
func TestSimCallOfTheLastTick(t *testing.T) {
	seeds(t, 4, func(sim *simWorld) {
		w := sim.useDisks(true)
		w.single = w.seed%4 == 0
		db := w.openBazaar(2 * time.Second)
		if w.add(); !w.single {
			w.grow(2)
		}
		m := w.create(w.alive()[0], 0)
		w.addShopper(m, "a")
		time.Sleep(3 * time.Second)
		owner := w.hosts(m)[0]
		if _, err := Invoke(context.Background(), w.anyNode(w.rng).Node, m.id, closing, "last"); err != nil {
			w.t.Fatal(err)
		}
		time.Sleep(w.upTo(time.Second))
		if data := w.crash(owner); w.single {
			w.boot(data[0])
		}
		if !w.eventually(15*time.Second, func() bool { return len(w.outcomes(m.id)) > 0 }) || db.charges("last") != 1 {
			w.fail("%d charges, and the results %q", db.charges("last"), w.outcomes(m.id))
		}
		_, err := Invoke(context.Background(), w.anyNode(w.rng).Node, m.id, handled, struct{}{})
		if !errors.Is(err, game.ErrCallRefused) {
			w.fail("a method of a match that is over: %v", err)
		}
	})
}

// Through an instant service, the reply to a command takes at most three ticks.
func TestCallTakesAtMostThreeTicks(t *testing.T) {
	simulate(t, *simSeed, func(sim *simWorld) {
		w := sim.useDisks(false)
		db := w.openBazaar(0)
		w.grow(3)
		m := w.create(w.alive()[0], 0)
		s := w.addShopper(m, "a")
		time.Sleep(3 * time.Second)
		s.buy(30)
		time.Sleep(10 * time.Second)
		if w.checkBazaar(m, db, s); s.longest > 300*time.Millisecond {
			w.fail("the slowest reply took %v at 10 ticks per second", s.longest)
		}
		w.t.Logf("slowest reply: %v", s.longest)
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
func TestCallWaitsForTheDisk(t *testing.T) {
	singleNode(t, 1, func(w *diskWorld) {
		var stalled atomic.Bool
		w.adjust = func(c *Config) {
			c.disk.Create = func(path string) (disk.File, error) {
				_ = os.MkdirAll(filepath.Dir(path), 0o700) // else Create fails
				f, err := os.Create(path)
				return unsyncedFile{f, &stalled}, err
			}
		}
		db := w.openBazaar(0)
		m := w.create(w.boot(""), 0)
		s := w.addShopper(m, "a")
		time.Sleep(2 * time.Second)
		stalled.Store(true)
		s.buy(1)
		time.Sleep(10 * time.Second)
		pending := w.hosts(m)[0].Node.host.Get(m.id).Info().Pending.Calls
		if len(pending) != 1 || db.charges("a-0") > 0 {
			w.fail("charged before the sync; pending: %+v", pending)
		}
		stalled.Store(false)
		time.Sleep(5 * time.Second)
		w.checkBazaar(m, db, s)
	})
}

// A timer wakes a sleeping match, which then stays awake until its call is answered.
func TestTimerWakesAMatchAndACallKeepsItAwake(t *testing.T) {
	singleNode(t, 1, func(w *diskWorld) {
		w.adjust = func(c *Config) { c.disk.SleepAfter = time.Second }
		db := w.openBazaar(time.Minute)
		n := w.boot("")
		m := w.create(n, 0)
		w.addShopper(m, "a")
		time.Sleep(2 * time.Second)
		w.players[0].cancel()
		time.Sleep(10 * time.Second)
		asleep := func() bool { return countSleeping(n.Node) == 1 }
		if _, err := Invoke(context.Background(), n.Node, m.id, remind, 60); err != nil || asleep() {
			w.fail("a method does not wake the match: %v", err)
		}
		if time.Sleep(59 * time.Second); !asleep() {
			w.fail("the match does not sleep before its timer")
		}
		time.Sleep(2 * time.Second)
		if !w.eventually(3*time.Minute, asleep) || len(w.delivered(m.id)) != 1 || db.runs != 1 {
			w.fail("asleep %t, %d runs, events %v", asleep(), db.runs, w.delivered(m.id))
		}
	})
}

// A service that hangs or panics affects neither the ticks nor another service.
func TestBrokenServices(t *testing.T) {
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
	var services []Service
	for _, name := range names {
		service := structs.Service[int, int]{Name: name}
		rules.Handlers = append(rules.Handlers,
			structs.Answer(service, func(s *state, _ *structs.Tick, _, _ int, err error) error {
				s.Outcomes[name+map[bool]string{true: " refused"}[errors.Is(err, game.ErrCallRefused)]+
					map[bool]string{true: " unknown"}[errors.Is(err, game.ErrCallUnknown)]]++
				return nil
			}))
		services = append(services, Serve(service, func(ctx context.Context, _ Call, _ int) (int, error) {
			if name == "panics" {
				panic("boom")
			}
			if name == "hangs" {
				<-ctx.Done()
			}
			return 0, nil
		}))
	}
	if _, err := Start(Config{Games: []game.Def{rules.Game()}, Services: services[:2]}); err == nil ||
		!strings.Contains(err.Error(), "game broken calls service works") {
		t.Errorf("a start without a service: %v", err)
	}
	simulate(t, *simSeed, func(w *simWorld) {
		w.change = func(c *Config) { c.Games, c.Services = []game.Def{rules.Game()}, services }
		n := w.add()
		invoke := func(m *simMatch, c calls) map[string]int {
			outcomes, err := Invoke(context.Background(), n.Node, m.id, start, c)
			if err != nil {
				w.t.Fatal(err)
			}
			return outcomes
		}
		const room = 64 + 4096 // running and queued
		for range room / game.MaxPendingCalls {
			invoke(w.create(n, 0), calls{"hangs", game.MaxPendingCalls})
		}
		time.Sleep(time.Second)
		m := w.create(n, 0)
		for _, name := range names {
			invoke(m, calls{name, 300})
		}
		time.Sleep(time.Second)
		got, counters := invoke(m, calls{}), n.outbox.Counters()
		if got["hangs refused"] != 300-room%game.MaxPendingCalls || got["panics unknown"] != game.MaxPendingCalls ||
			got["works"] != game.MaxPendingCalls || got["works refused"] != 300-game.MaxPendingCalls {
			w.fail("outcomes: %v", got)
		}
		if hangs := counters["hangs"]; hangs.Running != 64 || hangs.Queued != 4096 ||
			counters["panics"].Calls["panic"] != game.MaxPendingCalls {
			w.fail("counters: %+v", counters)
		}
		if _, err := n.Invoke(context.Background(), "mnone", "start", nil); !errors.Is(err, admin.ErrNotFound) {
			w.fail("a match that does not exist: %v", err)
		}
	})
}

// A match that is over counts no ticks, but its calls must still time out, or they hold the service's slots for ever.
func TestCallTimesOutAfterItsMatch(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		service := structs.Service[bool, int]{Name: "hangs", Timeout: 5}
		n, m := w.callOnce(service, true, func(ctx context.Context, _ Call, _ bool) (int, error) {
			<-ctx.Done()
			return 0, ctx.Err()
		})
		running := func() int { return n.outbox.Counters()[service.Name].Running }
		if time.Sleep(4 * time.Second); running() != 1 {
			w.fail("%d calls run before the timeout", running())
		}
		if time.Sleep(2 * time.Second); running() != 0 || n.Node.host.Get(m.id) != nil {
			w.fail("%d calls run after the timeout, or the result still waits", running())
		}
	})
}

// A function that has run and passes on the error of an Invoke must not make the game believe that it has not run.
func TestErrorOfAServiceIsNoRefusal(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		n, m := w.callOnce(structs.Service[bool, int]{Name: "relay"}, false,
			func(ctx context.Context, c Call, _ bool) (int, error) {
				_, err := c.Node.Invoke(ctx, "mnone", "any", nil)
				return 0, err
			})
		time.Sleep(10 * time.Second)
		got, err := Invoke(context.Background(), n.Node, m.id, lastAnswer, struct{}{})
		if err != nil || !strings.Contains(got.Text, "mnone") || got.Refused {
			w.fail("the handler got %+v; %v", got, err)
		}
	})
}

type answerSeen struct {
	Text    string `show:"all"`
	Refused bool
}

var lastAnswer = structs.Method[struct{}, answerSeen]{Name: "last"}

// callOnce starts a node with a match that calls a service once, and finishes in that tick if finish is set.
func (w *simWorld) callOnce(
	s structs.Service[bool, int], finish bool, f func(context.Context, Call, bool) (int, error),
) (*simNode, *simMatch) {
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
	w.change = func(c *Config) { c.Games, c.Services = []game.Def{def}, []Service{Serve(s, f)} }
	n := w.add()
	m := w.create(n, 0)
	if _, err := Invoke(context.Background(), n.Node, m.id, start, finish); err != nil {
		w.t.Fatal(err)
	}
	return n, m
}

// After a crash, a changed game replays the last ticks. It must not give their calls other numbers, and so other keys.
func TestCallKeepsItsKeyUnderChangedCode(t *testing.T) {
	singleNode(t, 1, func(w *diskWorld) {
		order, changed := structs.Method[string, bool]{Name: "order"}, false
		db := &till{keys: map[string][]string{}}
		w.adjust = func(c *Config) {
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
			c.Services = []Service{Serve(cashier, func(ctx context.Context, c Call, item string) (string, error) {
				db.charge(item, c.Key)
				<-ctx.Done()
				return "", ctx.Err()
			})}
		}
		n := w.boot("")
		m := w.create(n, 0)
		if _, err := Invoke(context.Background(), n.Node, m.id, order, "hat"); err != nil {
			w.t.Fatal(err)
		}
		time.Sleep(200 * time.Millisecond)
		changed = true
		w.boot(w.crash(n)[0])
		time.Sleep(3 * time.Second)
		if db.charges("hat") != 1 || db.runs != 2 {
			w.fail("%d runs, with the keys %q", db.runs, db.keys)
		}
	})
}
