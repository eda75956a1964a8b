package sim

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// trap blocks the calls of a game at one place, until the test ends or it is opened.
type trap struct {
	place  atomic.Value // string
	spare  atomic.Int32 // calls that still get through
	caught atomic.Int32
	open   func()
	opened <-chan struct{}
}

func (p *trap) at(place string) {
	if p.place.Load() == place && p.spare.Add(-1) < 0 {
		p.caught.Add(1)
		<-p.opened
	}
}

// games returns the realm, and an inn of ordinary matches with the same saves. Each join pays 10 gold.
func (p *trap) games(version uint32) (games []game.Def) {
	for _, name := range []string{"realm", "inn"} {
		rules := fragileRealm(true)
		rules.Def.Name, rules.Def.SaveName = name, "realm"
		rules.Def.Worlds = name == "realm"
		rules.Def.Version = version
		if version > 1 {
			rules.Def.Loads = []uint32{1}
		}
		at := func(m *simtest.Realm, place string) {
			if m.Name == "north" && version == 1 {
				p.at(place)
			}
		}
		start := rules.Start
		rules.Start = func(m *simtest.Realm, s game.Setup) error {
			defer at(m, "start")
			return start(m, s)
		}
		rules.Loaded = func(m *simtest.Realm) { at(m, "loaded") }
		rules.Step = func(m *simtest.Realm, _ *structs.Tick) { at(m, "step") }
		rules.Handlers = append(rules.Handlers,
			structs.Handle(simtest.Pay, func(m *simtest.Realm, t *structs.Tick, gold int32) (bool, error) {
				at(m, "method")
				for _, player := range t.Players {
					_ = structs.SetSaved(t, player.Number, simtest.Purse{Gold: gold})
				}
				return true, nil
			}))
		games = append(games, rules.Game())
	}
	return games
}

// withTrap runs a test on each number of nodes.
func withTrap(t *testing.T, sizes []int, f func(w *simtest.RealmWorld, p *trap)) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, size := range sizes {
		t.Run(fmt.Sprint(size, " nodes"), func(t *testing.T) {
			simtest.Seeds(t, 1, func(sim *simtest.World) {
				ctx, open := context.WithCancel(context.Background())
				defer open()
				w, p := sim.OpenRealm(size == 1, false), &trap{open: open, opened: ctx.Done()}
				w.Games = p.games(1)
				if size == 1 {
					w.Boot("")
				} else {
					w.Grow(size)
				}
				f(w, p)
			})
		})
	}
}

func restartAll(w *simtest.RealmWorld) {
	for _, data := range w.ShutDown(0, w.Alive()...) {
		w.Boot(data)
	}
	time.Sleep(5 * time.Second)
}

// visit plays in a named match, and returns its id and how the client ends.
func visit(w *simtest.RealmWorld, player, game, name string) (id string, ended <-chan error) {
	v, result := new(simtest.Visitor), make(chan error, 1)
	w.Spawn(player, func(ctx context.Context, p *simtest.Player) {
		place, err := w.EnterAs(p.Machine, w.AnyNode(p.Rand), player, game, name)
		if err == nil {
			err = w.PlayAt(ctx, p, v, place)
		}
		result <- err
	})
	time.Sleep(3 * time.Second)
	if match := v.Match.Load(); match != nil {
		id = *match
	}
	return id, result
}

// endOf returns nil for a client that has not ended.
func endOf(ended <-chan error) error {
	if len(ended) == 0 {
		return nil
	}
	return <-ended
}

func mustVisit(w *simtest.RealmWorld, player, game, name string) (id string, ended <-chan error) {
	w.T.Helper()
	if id, ended = visit(w, player, game, name); id == "" {
		w.Fail("%s does not get into %s within 3 s: %v", player, name, endOf(ended))
	}
	return id, ended
}

// wantHang checks that the log, the problems and the metrics name a match with the line of its game.
func wantHang(w *simtest.RealmWorld, id string) {
	w.T.Helper()
	wantProblems(w, "the game logic of match "+id+" has not returned", "hang_test.go:")
	count := 0
	for _, n := range w.Alive() {
		k := n.Operator.Counters()
		count += k.Hung[id]
		if k.CoresLost != 0 || k.NotReady {
			w.Fail("a call that is blocked costs %s a core", n.Name)
		}
	}
	if count == 0 || !w.Log.Has("game logic does not return") {
		w.Fail("the metrics have %d hangs of %s, or the log has none", count, id)
	}
}

func wantFailed(w *simtest.RealmWorld, ended <-chan error) {
	w.T.Helper()
	closed, _ := errors.AsType[*client.CloseError](endOf(ended))
	// The latter if the client has given up on its silent connection, and has looked for the match.
	if closed == nil || closed.Code != schema.CloseMatchFailed && closed.Code != schema.CloseMatchOver {
		w.Fail("the player is told %v", closed)
	}
}

func (p *trap) wantCaught(w *simtest.RealmWorld, calls int32) {
	w.T.Helper()
	if got := p.caught.Load(); got != calls {
		w.Fail("%d calls hang, want %d", got, calls)
	}
}

func TestSimHungMatchEndsAndItsLateReturnHasNoEffect(t *testing.T) {
	withTrap(t, []int{1, 2, 3}, func(w *simtest.RealmWorld, p *trap) {
		id, ended := mustVisit(w, "ga", "inn", "north")
		_, other := mustVisit(w, "gb", "inn", "south")
		p.place.Store("method")
		go func() { _, _ = cluster.Invoke(context.Background(), w.Alive()[0].Node, id, simtest.Pay, 777) }()
		time.Sleep(9 * time.Second)
		wantFailed(w, ended)
		wantHang(w, id)
		mustVisit(w, "ga", "inn", "east")
		p.open()
		time.Sleep(time.Minute)
		wantPurse(w, "ga", 20)
		p.wantCaught(w, 1)
		if m := w.Shown(w.Alive()[0], id); m.Outcome != "failed" || len(other) > 0 {
			w.Fail("the match is %+v, or the other one has ended", m)
		}
	})
}

func TestSimHungWorldWaitsForAnOperatorOrANewVersion(t *testing.T) {
	withTrap(t, []int{1, 2, 3}, func(w *simtest.RealmWorld, p *trap) {
		id := w.Found("north", 1)
		retry := func(want int) {
			if status, got := w.Call(w.AnyNode(w.Rand), "POST", "/v1/worlds/"+id+"/retry", "", ""); status != want {
				w.Fail("retry: %d %v", status, got)
			}
		}
		retry(http.StatusConflict)
		_, ended := mustVisit(w, "ga", "realm", "north")
		time.Sleep(11 * time.Second) // for a checkpoint
		p.place.Store("step")
		time.Sleep(9 * time.Second)
		wantFailed(w, ended)
		wantHang(w, id)
		mustVisit(w, "ga", "inn", "south")
		for range 2 {
			time.Sleep(time.Minute)
			got, ended := visit(w, "gb", "realm", "north")
			if got != "" || strings.Contains(fmt.Sprint(endOf(ended)), ".go") {
				w.Fail("a player enters the world, or reads its stack")
			}
			wantStopped(w, id, "unloadable", "has hung on it")
			p.wantCaught(w, 1)
			restartAll(w)
		}
		wantPurse(w, "ga", 20)
		retry(http.StatusNoContent)
		time.Sleep(time.Minute)
		p.wantCaught(w, 2)
		w.Games = p.games(2)
		restartAll(w)
		w.WantWorld("north", id, 1-10)
	})
}

// The file of a single node has the last ticks as records, which only the game could apply.
func TestSimHungWorldKeepsItsLastTickOnASingleNode(t *testing.T) {
	withTrap(t, []int{1}, func(w *simtest.RealmWorld, p *trap) {
		id := w.Found("north", 1)
		mustVisit(w, "ga", "realm", "north")
		sowIn(w, id, 5) // a timer adds it
		p.place.Store("step")
		time.Sleep(9 * time.Second)
		p.place.Store("")
		status, got := w.Call(w.Alive()[0], "POST", "/v1/worlds/"+id+"/retry", "", "")
		if status != http.StatusNoContent {
			w.Fail("retry: %d %v", status, got)
		}
		if state := w.WantWorld("north", id, 1+5-10); state.Revivals > 0 {
			w.Fail("the world has lost ticks")
		}
	})
}

func TestSimStopDoesNotWaitForAHang(t *testing.T) {
	withTrap(t, []int{1, 3}, func(w *simtest.RealmWorld, p *trap) {
		id := w.Found("north", 1)
		mustVisit(w, "ga", "realm", "north")
		mustVisit(w, "gb", "inn", "north")
		p.place.Store("step")
		time.Sleep(time.Second)
		began := time.Now()
		all := w.ShutDown(0, w.Alive()...)
		if took := time.Since(began); took > 6*time.Second {
			w.Fail("the stop takes %v", took)
		}
		p.place.Store("")
		for _, data := range all {
			w.Boot(data)
		}
		time.Sleep(time.Minute)
		if got, _, err := w.Inspect("north"); got != id || err != nil { // it has not had its full time
			w.Fail("the world is %q: %v", got, err)
		}
	})
}

func TestSimHungCopyCostsNoMatch(t *testing.T) {
	for _, place := range []string{"method", "loaded"} {
		t.Run(place, func(t *testing.T) {
			withTrap(t, []int{2, 3}, func(w *simtest.RealmWorld, p *trap) {
				if place == "loaded" {
					p.place.Store(place)
				}
				id, ended := visit(w, "ga", "inn", "north")
				if place == "method" {
					p.spare.Store(1) // the owner's
					p.place.Store(place)
					_, _ = cluster.Invoke(context.Background(), w.Alive()[0].Node, id, simtest.Pay, 7)
				}
				time.Sleep(2 * time.Minute)
				for _, n := range w.Alive() {
					for _, m := range n.Host.All() {
						id = m.ID()
					}
				}
				wantHang(w, id)
				if hung := int(p.caught.Load()); len(ended) > 0 || hung >= len(w.Alive()) {
					w.Fail("%d calls hang, or the match has ended", hung)
				}
				began := time.Now()
				w.ShutDown(0, w.Alive()...)
				if took := time.Since(began); took > 4*time.Second {
					w.Fail("the stop takes %v", took)
				}
			})
		})
	}
}

func TestSimHungStartFailsOnlyThatMatch(t *testing.T) {
	withTrap(t, []int{1, 3}, func(w *simtest.RealmWorld, p *trap) {
		p.place.Store("start")
		spec := vocab.MatchSpec{Game: "inn", Name: "north"}
		if _, err := w.Alive()[0].Operator.CreateMatch(context.Background(), spec, ""); err == nil {
			w.Fail("the match has started")
		}
		time.Sleep(9 * time.Second)
		wantProblems(w, "has not returned (start)", "hang_test.go:")
		mustVisit(w, "ga", "inn", "south")
	})
}

func TestSimHungLoadIsNotRepeatedAtEachRestart(t *testing.T) {
	withTrap(t, []int{1}, func(w *simtest.RealmWorld, p *trap) {
		id := w.Found("north", 1)
		mustVisit(w, "ga", "realm", "north")
		data := w.Crash(w.Alive()[0])
		p.place.Store("loaded")
		w.Boot(data[0])
		wantHang(w, id)
		restartAll(w)
		wantStopped(w, id, "unloadable", "has hung on it")
		p.wantCaught(w, 1)
		w.Games = p.games(2)
		restartAll(w)
		w.WantWorld("north", id, 1-10)
	})
}
