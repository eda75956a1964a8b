package sim

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

type harvest struct{ Gold int32 }

var sow = structs.Method[[]int32, bool]{Name: "sow"}

// fragileRealm is the realm in which a player takes 10 gold with each join and 1 with each leave. A harvest of 0
// panics. Unless the game is fixed, one of 13 makes Step fail from the next tick on.
func fragileRealm(fixed bool) structs.Rules[simtest.Realm] {
	take := func(m *simtest.Realm, t *structs.Tick, player uint32, gold int32) {
		save, _ := structs.Saved[simtest.Purse](t, player)
		if save.Gold += gold; structs.SetSaved(t, player, save) == nil {
			m.Vault -= gold
		}
	}
	rules := simtest.RealmRules(false)
	rules.Def.SeatHold = 600
	rules.Join = func(m *simtest.Realm, t *structs.Tick, p game.Player) { take(m, t, p.Number, 10) }
	rules.Leave = func(m *simtest.Realm, t *structs.Tick, player uint32) { take(m, t, player, 1) }
	rules.Step = func(m *simtest.Realm, t *structs.Tick) {
		if m.Unknown != 0 && int(t.N) > m.Unknown && !fixed {
			panic("a bad harvest")
		}
	}
	rules.Handlers = append(rules.Handlers,
		structs.Handle(sow, func(_ *simtest.Realm, t *structs.Tick, list []int32) (bool, error) {
			for _, gold := range list {
				t.After(1, harvest{gold})
			}
			return true, nil
		}),
		structs.Timer(func(m *simtest.Realm, t *structs.Tick, h harvest) {
			if m.Vault += h.Gold + 500; h.Gold == 13 {
				m.Unknown = int(t.N)
			}
			m.Vault -= 500 * h.Gold / h.Gold
		}))
	return rules
}

// hopelessRealm is the fragile realm whose Loaded has the bug too, if it is told so. A world then stops at the first
// Step that fails, instead of going on without for 10 s.
func hopelessRealm(hopeless func() bool) structs.Rules[simtest.Realm] {
	rules := fragileRealm(false)
	rules.Loaded = func(m *simtest.Realm) {
		if m.Unknown != 0 && hopeless() {
			panic("a bad harvest")
		}
	}
	return rules
}

func restartWith(w *simtest.RealmWorld, rules structs.Rules[simtest.Realm]) {
	w.Games = []game.Def{rules.Game()}
	for _, data := range w.ShutDown(0, w.Alive()...) {
		w.Boot(data)
	}
	time.Sleep(5 * time.Second)
}

func sowIn(w *simtest.RealmWorld, id string, gold ...int32) {
	if _, err := cluster.Invoke(context.Background(), w.AnyNode(w.Rand).Node, id, sow, gold); err != nil {
		w.Fail("sow: %v", err)
	}
	time.Sleep(2 * time.Second)
}

// tryWorld enters a world, and returns how the client has ended within some time.
func tryWorld(w *simtest.RealmWorld, player, name string, stay time.Duration) <-chan error {
	ended := make(chan error, 1)
	w.Spawn(player, func(ctx context.Context, p *simtest.Player) {
		ctx, cancel := context.WithTimeout(ctx, stay)
		defer cancel()
		place, err := w.EnterAs(p.Machine, w.AnyNode(p.Rand), player, "realm", name)
		if err == nil {
			err = w.PlayAt(ctx, p, new(simtest.Visitor), place)
		}
		ended <- err
	})
	return ended
}

// wantProblems checks that every node lists some problems, or none.
func wantProblems(w *simtest.RealmWorld, texts ...string) {
	w.T.Helper()
	for _, n := range w.Alive() {
		_, got := w.Call(n, "GET", "/v1/problems", "", "")
		list := fmt.Sprint(got["problems"])
		for _, text := range texts {
			if !strings.Contains(list, text) {
				w.Fail("the problems on %s lack %q: %s", n.Name, text, list)
			}
		}
		if len(texts) == 0 && list != "[]" {
			w.Fail("the problems on %s: %s", n.Name, list)
		}
	}
}

// wantStopped checks what the lists and the metrics say of a world that does not run.
func wantStopped(w *simtest.RealmWorld, id, reason, why string) {
	w.T.Helper()
	count := 0
	for _, n := range w.Alive() {
		count += n.Operator.Counters().Stopped[reason]
		for _, path := range []string{"/v1/worlds", "/v1/worlds/" + id, "/v1/matches", "/v1/matches?state=running"} {
			_, got := w.Call(n, "GET", path, "", "")
			text := fmt.Sprint(got)
			if strings.Count(text, "failure:") != 1 || !strings.Contains(text, why) ||
				strings.Contains(text, "state:failed") || strings.Contains(text, "state:ended") {
				w.Fail("%s on %s: %s", path, n.Name, text)
			}
		}
	}
	if count == 0 {
		w.Fail("no node counts the world as %s", reason)
	}
	wantProblems(w, id, why)
}

func wantRefused(w *simtest.RealmWorld, reason lockout.Reason) {
	w.T.Helper()
	count := uint64(0)
	for _, n := range w.Alive() {
		count += n.Operator.Counters().EntriesRefused[string(reason)]
	}
	if count == 0 {
		w.Fail("no entry is counted as %s", reason)
	}
	wantProblems(w, "refused as "+string(reason))
}

func wantPurse(w *simtest.RealmWorld, player string, gold int32) {
	w.T.Helper()
	save, err := cluster.ReadSave[simtest.Purse](context.Background(), w.AnyNode(w.Rand).Node, player, "realm")
	if err != nil || save.Gold != gold {
		w.Fail("%s has %d gold, want %d: %v", player, save.Gold, gold, err)
	}
}

// The standby, or the file after a crash, has the state in which only the timers that panicked have not run.
func TestSimWaitingTimersSurviveACrash(t *testing.T) {
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		restartWith(w, fragileRealm(false))
		w.Stay("ga", "realm", "north")
		id := w.Found("north", 1)
		sowIn(w, id, 2, 0, 4, 0)
		wantProblems(w, "panics of game realm that were survived in the last 5 minutes: 2")
		if !w.Log.Has(`data="{\"Gold\":0}"`) {
			w.Fail("the log lacks the data of the timer that waits")
		}
		for _, n := range w.Alive() {
			if n.Host.Get(id) == nil {
				continue
			}
			if k := n.Operator.Counters(); !w.Single && k.Cluster.Errors["replica_divergence"] > 0 {
				w.Fail("the standby has diverged")
			}
			if data := w.Crash(n); w.Single {
				w.Boot(data[0])
			}
			break
		}
		time.Sleep(5 * time.Second)
		wantProblems(w, "wait until game realm can handle them: 2")
		w.WantWorld("north", id, 1+2+4-10)
	})
}

func TestSimFailedWorldLetsItsPlayersGo(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		var stopped atomic.Bool
		restartWith(w, hopelessRealm(stopped.Load))
		id, playing := w.Found("north", 1), tryWorld(w, "ga", "north", time.Minute)
		time.Sleep(2 * time.Second)
		sowIn(w, id, 13)
		time.Sleep(5 * time.Second)
		wantProblems(w, "steps of game realm that failed and were undone")
		closed, _ := errors.AsType[*client.CloseError](<-playing)
		stopped.Store(true)
		if closed == nil || closed.Code != schema.CloseMatchFailed || closed.Reason != loop.FailedText {
			w.Fail("the player is told %v", closed)
		}
		elsewhere := tryWorld(w, "ga", "south", 2*time.Second)
		for range 20 { // while it halts, sleeps, and is tried again
			err := <-tryWorld(w, "gb", "north", 5*time.Second)
			if err == nil || !strings.Contains(err.Error(), loop.FailedText) {
				w.Fail("who tries to enter is told %v", err)
			}
			wantStopped(w, id, "failed", "a bad harvest")
			time.Sleep(3300 * time.Millisecond)
		}
		<-elsewhere
		wantRefused(w, lockout.WorldFailed)
		wantPurse(w, "ga", 11+10) // they keep their seat in the south
		restartWith(w, fragileRealm(true))
		w.WantWorld("north", id, 1+13-11)
		time.Sleep(lockout.Recently + time.Minute)
		wantProblems(w)
	})
}

func TestSimTransferToAFailedWorldIsRefusedAtOnce(t *testing.T) {
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		restartWith(w, hopelessRealm(func() bool { return true }))
		north, south := w.Found("north", 1), w.Found("south", 1)
		sowIn(w, north, 13)
		time.Sleep(5 * time.Second)
		_, err := cluster.Invoke(context.Background(), w.AnyNode(w.Rand).Node, south, simtest.Dispatch,
			game.Destination{Name: "north"})
		time.Sleep(2 * time.Second)
		refused := uint64(0)
		for _, n := range w.Alive() {
			refused += n.Worlds.Counters()["refused"]
		}
		if err != nil || refused != 1 {
			w.Fail("%d transfers are refused: %v", refused, err)
		}
	})
}

// Worlds fail again and again while players trade, travel and send gold.
func TestSimFailingWorldsConserveGold(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		var fixed atomic.Bool
		rules := simtest.RealmRules(true)
		step := rules.Step
		rules.Step = func(m *simtest.Realm, t *structs.Tick) {
			step(m, t)
			if (t.N%23 == 0 || t.N%160 >= 55) && !fixed.Load() { // once, and for over 10 s
				panic("a bad day")
			}
		}
		restartWith(w, rules)
		run := w.MoveGold(func() {
			time.Sleep(2 * time.Minute)
			fixed.Store(true)
			// A world that has just failed may take a minute to stop, and its node then refuses it for 10 s.
			time.Sleep(70 * time.Second)
		})
		failures := uint64(0)
		for _, n := range w.Alive() {
			failures += n.Stats["realm"].Failed.Load()
		}
		if run.Surplus != 0 || run.Unknown > 0 || run.Arrived == 0 || failures < 5 {
			w.Fail("%+v after %d failures", run, failures)
		}
	})
}

// A world fails between accepting a transfer and seating its player, who plays on elsewhere until the fix.
func TestSimArrivalWaitsForAFailedWorld(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		var broken atomic.Bool
		rules := simtest.RealmRules(false)
		rules.Loaded = func(m *simtest.Realm) {
			if m.Name == "north" && broken.Load() {
				panic("a bad day")
			}
		}
		rules.Step = func(m *simtest.Realm, _ *structs.Tick) { rules.Loaded(m) }
		rules.Handlers[0] = structs.Arrival(simtest.Caravan, func(_ *simtest.Realm, t *structs.Tick, gold int32,
			a game.Arrival) {
			for _, player := range a.Players {
				_ = structs.SetSaved(t, player, simtest.Purse{Gold: gold})
			}
		})
		restartWith(w, rules)
		north, south := w.Found("north", 1), w.Found("south", 1)
		p, _ := w.Stay("ga", "realm", "south")
		_, err := cluster.Invoke(context.Background(), w.AnyNode(w.Rand).Node, south, simtest.Dispatch,
			game.Destination{Name: "north"})
		if err != nil {
			w.Fail("dispatch: %v", err)
		}
		for end := time.Now().Add(10 * time.Second); !broken.Load() && time.Now().Before(end); {
			time.Sleep(time.Millisecond)
			for _, n := range w.Alive() {
				if m := n.Host.Get(north); m != nil && len(m.Info().Inbound) > 0 {
					broken.Store(true)
				}
			}
		}
		time.Sleep(15 * time.Second)
		p.Cancel()
		p, _ = w.Stay("ga", "realm", "east")
		time.Sleep(70 * time.Second)
		select {
		case <-p.Done:
			w.Fail("the failed world has taken the player out of another one")
		default:
		}
		wantPurse(w, "ga", 0)
		broken.Store(false)
		time.Sleep(time.Minute)
		wantPurse(w, "ga", 100)
	})
}

func TestSimUnloadableWorldShows(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		restartWith(w, fragileRealm(false))
		id := w.Found("north", 1)
		p, _ := w.Stay("ga", "realm", "north")
		time.Sleep(time.Second)
		bad := fragileRealm(false)
		bad.Def.Version = 2
		restartWith(w, bad)
		if err := <-tryWorld(w, "gb", "north", 5*time.Second); err == nil {
			w.Fail("a player has entered")
		}
		wantStopped(w, id, "unloadable", "cannot be loaded")
		wantRefused(w, lockout.Unloadable)
		wantProblems(w, "holds the saves of up to 1 players")
		p.Cancel()
		w.Call(w.AnyNode(w.Rand), "DELETE", "/v1/worlds/"+id, "", "")
		time.Sleep(lockout.Recently + time.Minute)
		wantProblems(w)
	})
}

// A node that cannot load a world says so until it is replaced, or another one has run the world, however briefly.
func TestSimUnloadableWorldIsForgotten(t *testing.T) {
	for name, replace := range map[string]bool{"replaced": true, "woken": false} {
		t.Run(name, func(t *testing.T) {
			simtest.Seeds(t, 1, func(sim *simtest.World) {
				w := sim.OpenRealm(false, false)
				var broken atomic.Bool
				def := simtest.RealmRules(false).Game()
				start := def.New
				def.New = func(s game.Setup) (game.Match, error) {
					if s.Name != "" && broken.Load() {
						return nil, errors.New("a bad node")
					}
					return start(s)
				}
				w.Games = []game.Def{def}
				w.Grow(3)
				id := w.Found("north", 1)
				w.UntilAllSleep()
				noters := func() []*simtest.Node {
					return slices.DeleteFunc(w.Alive(),
						func(n *simtest.Node) bool { return len(n.Host.Stopped()) == 0 })
				}
				broken.Store(true)
				for _, n := range w.Alive() {
					_, _ = n.Router.Running(context.Background(), id)
				}
				broken.Store(false)
				if len(noters()) == 0 {
					w.Fail("no node has noted the world")
				}
				if replace {
					if len(noters()) > 1 {
						w.Fail("%d nodes have noted what one has failed at", len(noters()))
					}
					w.Boot(w.Crash(noters()...)[0])
				} else {
					w.WantWorld("north", id, 1)
				}
				time.Sleep(20 * time.Second)
				if len(noters()) > 0 {
					w.Fail("the world is still noted: %+v", noters()[0].Host.Stopped())
				}
			})
		})
	}
}

// hold gives a world the save of a player who never takes a seat.
func hold(w *simtest.RealmWorld, player, world string) {
	for _, n := range w.Alive() {
		m := n.Host.Get(world)
		if m == nil {
			continue
		}
		a := loop.Attach{Who: journal.Join{ID: player}}
		if err := n.Progress.Admit(context.Background(), m.Match, &a); err == nil && a.Who.Lease != 0 {
			return
		}
	}
	w.Fail("%s is not admitted", player)
}

// The players of a world that cannot be loaded play elsewhere. After the rollback, no gold is lost or doubled.
func TestSimUnloadableWorldLetsItsPlayersGo(t *testing.T) {
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		restartWith(w, fragileRealm(false))
		id := w.Found("north", 1)
		players := []string{"ga", "gb", "gc"}
		var tabs []*simtest.Player
		for _, player := range players {
			p, _ := w.Stay(player, "realm", "north")
			tabs = append(tabs, p)
		}
		time.Sleep(time.Second)
		bad := fragileRealm(false)
		bad.Def.Version = 2
		restartWith(w, bad)
		for k, player := range players {
			tabs[k].Cancel()
			tryWorld(w, player, "home-"+player, 10*time.Second)
		}
		time.Sleep(11 * time.Second)
		for _, player := range players {
			wantPurse(w, player, 20)
		}
		wantStopped(w, id, "unloadable", "cannot be loaded")
		restartWith(w, fragileRealm(false))
		w.WantWorld("north", id, 1-30)
	})
}

// The operator frees the saves of a world that cannot be loaded. After the rollback, no gold is lost or doubled.
func TestSimSavesOfAnUnloadableWorldCanBeReleased(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for name, crash := range map[string]bool{"stop": false, "crash": true} {
		t.Run(name, func(t *testing.T) {
			simtest.Everywhere(t, func(w *simtest.RealmWorld) {
				restartWith(w, fragileRealm(false))
				id := w.Found("north", 1)
				release := func(query string) (int, map[string]any) {
					return w.Call(w.AnyNode(w.Rand), "POST", "/v1/worlds/"+id+"/release-saves"+query, "", "")
				}
				p, _ := w.Stay("ga", "realm", "north")
				time.Sleep(time.Second)
				if status, got := release(""); status != http.StatusConflict {
					w.Fail("while the world runs: %d %v", status, got)
				}
				hold(w, "gb", id)
				bad := fragileRealm(false)
				bad.Def.Version = 2
				if w.Games = []game.Def{bad.Game()}; crash {
					w.Redeploy(time.Second)
					time.Sleep(time.Minute)
				} else {
					restartWith(w, bad)
				}
				p.Cancel()
				if crash && w.Single { // only the operator may take the world back
					<-tryWorld(w, "gb", "south", 3*time.Second)
					wantRefused(w, lockout.SaveHeld)
				}
				if status, got := release(""); crash && w.Single && status != http.StatusConflict {
					w.Fail("with ticks to replay: %d %v", status, got)
				}
				wantStopped(w, id, "unloadable", "cannot be loaded")
				for range 2 { // a repeat still has the save of a player whom only the dropped ticks had
					if status, got := release("?drop_ticks=true"); status != http.StatusOK || got["saves"] == 0.0 {
						w.Fail("release: %d %v", status, got)
					}
				}
				wantStopped(w, id, "unloadable", "cannot be loaded")
				w.Stay("gb", "realm", "east")
				<-tryWorld(w, "ga", "south", 3*time.Second)
				save, err := cluster.ReadSave[simtest.Purse](context.Background(), w.AnyNode(w.Rand).Node, "ga",
					"realm")
				if err != nil || save.Gold < 10 {
					w.Fail("after a visit to the south: %+v, %v", save, err)
				}
				restartWith(w, fragileRealm(false))
				w.WantWorld("north", id, 1-(save.Gold-10))
			})
		})
	}
}

// A failed world can be put back to an earlier state, which clears its problem on all nodes.
func TestSimFailedWorldCanBeRestored(t *testing.T) {
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		restartWith(w, hopelessRealm(func() bool { return true }))
		id := w.Found("north", 1)
		w.UntilAllSleep()
		_, export := w.Call(w.AnyNode(w.Rand), "GET", "/v1/worlds/"+id+"/export", "", "")
		sowIn(w, id, 13)
		time.Sleep(5 * time.Second)
		wantStopped(w, id, "failed", "a bad harvest")
		body := fmt.Sprintf(`{"file":%q}`, export["file"])
		if status, got := w.Call(w.AnyNode(w.Rand), "POST", "/v1/worlds/import?replace=true", "", body); status != 200 {
			w.Fail("import: %d %v", status, got)
		}
		time.Sleep(10 * time.Second)
		if _, got := w.Call(w.AnyNode(w.Rand), "GET", "/v1/problems", "", ""); strings.Contains(fmt.Sprint(got), id) {
			w.Fail("after the import: %v", got)
		}
		w.WantWorld("north", id, 1)
	})
}

func TestSimLimitsShow(t *testing.T) {
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		adjust := w.Adjust
		w.Adjust = func(c *cluster.Config) { adjust(c); c.MaxWorlds = 1 }
		rules := fragileRealm(false)
		rules.Def.Seats = 1
		restartWith(w, rules)
		wantProblems(w)
		w.Stay("ga", "realm", "north")
		time.Sleep(15 * time.Second) // until every node has counted it
		<-tryWorld(w, "gb", "north", time.Second)
		<-tryWorld(w, "gb", "south", time.Second)
		wantRefused(w, lockout.MatchFull)
		wantRefused(w, lockout.WorldLimit)
		wantProblems(w, "worlds: 1 of the 1")
		rules.Def.MinClient = 1
		restartWith(w, rules)
		<-tryWorld(w, "gb", "north", time.Second)
		wantRefused(w, lockout.Outdated)
	})
}
