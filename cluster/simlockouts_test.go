package cluster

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

	"github.com/overtime-server/overtime/cluster/internal/lockout"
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
func fragileRealm(fixed bool) structs.Rules[realm] {
	take := func(m *realm, t *structs.Tick, player uint32, gold int32) {
		save, _ := structs.Saved[purse](t, player)
		if save.Gold += gold; structs.SetSaved(t, player, save) == nil {
			m.Vault -= gold
		}
	}
	rules := realmRules(false)
	rules.Def.SeatHold = 600
	rules.Join = func(m *realm, t *structs.Tick, p game.Player) { take(m, t, p.Number, 10) }
	rules.Leave = func(m *realm, t *structs.Tick, player uint32) { take(m, t, player, 1) }
	rules.Step = func(m *realm, t *structs.Tick) {
		if m.Unknown != 0 && int(t.N) > m.Unknown && !fixed {
			panic("a bad harvest")
		}
	}
	rules.Handlers = append(rules.Handlers,
		structs.Handle(sow, func(_ *realm, t *structs.Tick, list []int32) (bool, error) {
			for _, gold := range list {
				t.After(1, harvest{gold})
			}
			return true, nil
		}),
		structs.Timer(func(m *realm, t *structs.Tick, h harvest) {
			if m.Vault += h.Gold + 500; h.Gold == 13 {
				m.Unknown = int(t.N)
			}
			m.Vault -= 500 * h.Gold / h.Gold
		}))
	return rules
}

func (w *realmWorld) restartWith(rules structs.Rules[realm]) {
	w.games = []game.Def{rules.Game()}
	for _, data := range w.shutDown(0, w.alive()...) {
		w.boot(data)
	}
	time.Sleep(5 * time.Second)
}

func (w *realmWorld) sow(id string, gold ...int32) {
	if _, err := Invoke(context.Background(), w.anyNode(w.rng).Node, id, sow, gold); err != nil {
		w.fail("sow: %v", err)
	}
	time.Sleep(2 * time.Second)
}

// tryWorld enters a world, and returns how the client has ended within some time.
func (w *realmWorld) tryWorld(player, name string, stay time.Duration) <-chan error {
	ended := make(chan error, 1)
	w.spawn(player, func(ctx context.Context, p *simPlayer) {
		ctx, cancel := context.WithTimeout(ctx, stay)
		defer cancel()
		place, err := w.enterAs(p.host, w.anyNode(p.rng), player, "realm", name)
		if err == nil {
			err = w.playAt(ctx, p, new(visitor), place)
		}
		ended <- err
	})
	return ended
}

// wantProblems checks that every node lists some problems, or none.
func (w *realmWorld) wantProblems(texts ...string) {
	w.t.Helper()
	for _, n := range w.alive() {
		_, got := w.call(n, "GET", "/v1/problems", "", "")
		list := fmt.Sprint(got["problems"])
		for _, text := range texts {
			if !strings.Contains(list, text) {
				w.fail("the problems on %s lack %q: %s", n.name, text, list)
			}
		}
		if len(texts) == 0 && list != "[]" {
			w.fail("the problems on %s: %s", n.name, list)
		}
	}
}

// wantStopped checks what the lists and the metrics say of a world that does not run.
func (w *realmWorld) wantStopped(id, reason, why string) {
	w.t.Helper()
	count := 0
	for _, n := range w.alive() {
		count += operator{n.Node, n.Node.host}.Counters().Stopped[reason]
		for _, path := range []string{"/v1/worlds", "/v1/worlds/" + id, "/v1/matches", "/v1/matches?state=running"} {
			_, got := w.call(n, "GET", path, "", "")
			text := fmt.Sprint(got)
			if strings.Count(text, "failure:") != 1 || !strings.Contains(text, why) ||
				strings.Contains(text, "state:failed") || strings.Contains(text, "state:ended") {
				w.fail("%s on %s: %s", path, n.name, text)
			}
		}
	}
	if count == 0 {
		w.fail("no node counts the world as %s", reason)
	}
	w.wantProblems(id, why)
}

func (w *realmWorld) wantRefused(reason lockout.Reason) {
	w.t.Helper()
	count := uint64(0)
	for _, n := range w.alive() {
		count += operator{n.Node, n.Node.host}.Counters().EntriesRefused[string(reason)]
	}
	if count == 0 {
		w.fail("no entry is counted as %s", reason)
	}
	w.wantProblems("refused as " + string(reason))
}

func (w *realmWorld) wantPurse(player string, gold int32) {
	w.t.Helper()
	save, err := ReadSave[purse](context.Background(), w.anyNode(w.rng).Node, player, "realm")
	if err != nil || save.Gold != gold {
		w.fail("%s has %d gold, want %d: %v", player, save.Gold, gold, err)
	}
}

// The standby, or the file after a crash, has the state in which only the timers that panicked are missing.
func TestSimDroppedTimersSurviveACrash(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.restartWith(fragileRealm(false))
		w.stay("ga", "realm", "north")
		id := w.found("north", 1)
		w.sow(id, 2, 0, 4, 0)
		w.wantProblems("panics of game realm that were survived in the last 5 minutes: 2")
		w.mu.Lock()
		logged := strings.Contains(w.log.String(), `lost="{\"Gold\":0}"`)
		w.mu.Unlock()
		if !logged {
			w.fail("the log lacks the data of the dropped timer")
		}
		for _, n := range w.alive() {
			if n.Node.host.Get(id) == nil {
				continue
			}
			if k := (operator{n.Node, n.Node.host}).Counters(); !w.single && k.Cluster.Errors["replica_divergence"] > 0 {
				w.fail("the standby has diverged")
			}
			if data := w.crash(n); w.single {
				w.boot(data[0])
			}
			break
		}
		time.Sleep(5 * time.Second)
		w.wantWorld("north", id, 1+2+4-10)
	})
}

func TestSimFailedWorldLetsItsPlayersGo(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.restartWith(fragileRealm(false))
		id, playing := w.found("north", 1), w.tryWorld("ga", "north", time.Minute)
		time.Sleep(2 * time.Second)
		w.sow(id, 13)
		closed, _ := errors.AsType[*client.CloseError](<-playing)
		if closed == nil || closed.Code != schema.CloseMatchFailed || closed.Reason != loop.FailedText {
			w.fail("the player is told %v", closed)
		}
		elsewhere := w.tryWorld("ga", "south", 2*time.Second)
		for range 20 { // while it halts, sleeps, and is tried again
			err := <-w.tryWorld("gb", "north", 5*time.Second)
			if err == nil || !strings.Contains(err.Error(), loop.FailedText) {
				w.fail("who tries to enter is told %v", err)
			}
			w.wantStopped(id, "failed", "a bad harvest")
			time.Sleep(3300 * time.Millisecond)
		}
		<-elsewhere
		w.wantRefused(lockout.WorldFailed)
		w.wantPurse("ga", 11+10) // they keep their seat in the south
		w.restartWith(fragileRealm(true))
		w.wantWorld("north", id, 1+13-11)
		time.Sleep(lockout.Recently + time.Minute)
		w.wantProblems()
	})
}

func TestSimTransferToAFailedWorldIsRefusedAtOnce(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.restartWith(fragileRealm(false))
		north, south := w.found("north", 1), w.found("south", 1)
		w.sow(north, 13)
		time.Sleep(5 * time.Second)
		_, err := Invoke(context.Background(), w.anyNode(w.rng).Node, south, dispatch, game.Destination{Name: "north"})
		time.Sleep(2 * time.Second)
		refused := uint64(0)
		for _, n := range w.alive() {
			refused += n.Node.worlds.Counters()["refused"]
		}
		if err != nil || refused != 1 {
			w.fail("%d transfers are refused: %v", refused, err)
		}
	})
}

// Worlds fail again and again while players trade, travel and send gold.
func TestSimFailingWorldsConserveGold(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	everywhere(t, func(w *realmWorld) {
		var fixed atomic.Bool
		rules := realmRules(true)
		step := rules.Step
		rules.Step = func(m *realm, t *structs.Tick) {
			if step(m, t); t.N%83 == 0 && !fixed.Load() {
				panic("a bad day")
			}
		}
		w.restartWith(rules)
		run := w.moveGold(func() {
			time.Sleep(2 * time.Minute)
			fixed.Store(true)
		})
		failures := uint64(0)
		for _, n := range w.alive() {
			failures += n.Node.stats["realm"].Failed.Load()
		}
		if run.surplus != 0 || run.unknown > 0 || run.arrived == 0 || failures < 5 {
			w.fail("%+v after %d failures", run, failures)
		}
	})
}

// A world fails between accepting a transfer and seating its player, who plays on elsewhere until the fix.
func TestSimArrivalWaitsForAFailedWorld(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		var broken atomic.Bool
		rules := realmRules(false)
		rules.Step = func(m *realm, _ *structs.Tick) {
			if m.Name == "north" && broken.Load() {
				panic("a bad day")
			}
		}
		rules.Handlers[0] = structs.Arrival(caravan, func(_ *realm, t *structs.Tick, gold int32, a game.Arrival) {
			for _, player := range a.Players {
				_ = structs.SetSaved(t, player, purse{Gold: gold})
			}
		})
		w.restartWith(rules)
		north, south := w.found("north", 1), w.found("south", 1)
		p, _ := w.stay("ga", "realm", "south")
		_, err := Invoke(context.Background(), w.anyNode(w.rng).Node, south, dispatch, game.Destination{Name: "north"})
		if err != nil {
			w.fail("dispatch: %v", err)
		}
		for end := time.Now().Add(10 * time.Second); !broken.Load() && time.Now().Before(end); {
			time.Sleep(time.Millisecond)
			for _, n := range w.alive() {
				if m := n.Node.host.Get(north); m != nil && len(m.Info().Inbound) > 0 {
					broken.Store(true)
				}
			}
		}
		time.Sleep(15 * time.Second)
		p.cancel()
		p, _ = w.stay("ga", "realm", "east")
		time.Sleep(70 * time.Second)
		select {
		case <-p.done:
			w.fail("the failed world has taken the player out of another one")
		default:
		}
		w.wantPurse("ga", 0)
		broken.Store(false)
		time.Sleep(time.Minute)
		w.wantPurse("ga", 100)
	})
}

func TestSimUnloadableWorldShows(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.restartWith(fragileRealm(false))
		id := w.found("north", 1)
		p, _ := w.stay("ga", "realm", "north")
		time.Sleep(time.Second)
		bad := fragileRealm(false)
		bad.Def.Version = 2
		w.restartWith(bad)
		if err := <-w.tryWorld("gb", "north", 5*time.Second); err == nil {
			w.fail("a player has entered")
		}
		<-w.tryWorld("ga", "south", 3*time.Second)
		w.wantStopped(id, "unloadable", "cannot be loaded")
		w.wantRefused(lockout.Unloadable)
		w.wantRefused(lockout.SaveHeld)
		w.wantProblems("holds the saves of up to 1 players")
		p.cancel()
		w.call(w.anyNode(w.rng), "DELETE", "/v1/worlds/"+id, "", "")
		time.Sleep(lockout.Recently + time.Minute)
		w.wantProblems()
	})
}

// A node that cannot load a world says so until it is replaced, or another one has run the world, however briefly.
func TestSimUnloadableWorldIsForgotten(t *testing.T) {
	for name, replace := range map[string]bool{"replaced": true, "woken": false} {
		t.Run(name, func(t *testing.T) {
			seeds(t, 1, func(sim *simWorld) {
				w := sim.openRealm(false, false)
				var broken atomic.Bool
				def := realmRules(false).Game()
				start := def.New
				def.New = func(s game.Setup) (game.Match, error) {
					if s.Name != "" && broken.Load() {
						return nil, errors.New("a bad node")
					}
					return start(s)
				}
				w.games = []game.Def{def}
				w.grow(3)
				id := w.found("north", 1)
				w.untilAllSleep()
				noters := func() []*simNode {
					return slices.DeleteFunc(w.alive(), func(n *simNode) bool { return len(n.Node.host.Stopped()) == 0 })
				}
				broken.Store(true)
				for _, n := range w.alive() {
					_, _ = n.Node.router.Running(context.Background(), id)
				}
				broken.Store(false)
				if len(noters()) == 0 {
					w.fail("no node has noted the world")
				}
				if replace {
					if len(noters()) > 1 {
						w.fail("%d nodes have noted what one has failed at", len(noters()))
					}
					w.boot(w.crash(noters()...)[0])
				} else {
					w.wantWorld("north", id, 1)
				}
				time.Sleep(20 * time.Second)
				if len(noters()) > 0 {
					w.fail("the world is still noted: %+v", noters()[0].Node.host.Stopped())
				}
			})
		})
	}
}

// hold gives a world the save of a player who never takes a seat.
func (w *realmWorld) hold(player, world string) {
	for _, n := range w.alive() {
		m := n.Node.host.Get(world)
		if m == nil {
			continue
		}
		a := loop.Attach{Who: journal.Join{ID: player}}
		if err := n.Node.progress.Admit(context.Background(), m.Match, &a); err == nil && a.Who.Lease != 0 {
			return
		}
	}
	w.fail("%s is not admitted", player)
}

// The operator frees the saves of a world that cannot be loaded. After the rollback, no gold is lost or doubled.
func TestSimSavesOfAnUnloadableWorldCanBeReleased(t *testing.T) {
	for name, crash := range map[string]bool{"stop": false, "crash": true} {
		t.Run(name, func(t *testing.T) {
			everywhere(t, func(w *realmWorld) {
				w.restartWith(fragileRealm(false))
				id := w.found("north", 1)
				release := func(query string) (int, map[string]any) {
					return w.call(w.anyNode(w.rng), "POST", "/v1/worlds/"+id+"/release-saves"+query, "", "")
				}
				p, _ := w.stay("ga", "realm", "north")
				time.Sleep(time.Second)
				if status, got := release(""); status != http.StatusConflict {
					w.fail("while the world runs: %d %v", status, got)
				}
				w.hold("gb", id)
				bad := fragileRealm(false)
				bad.Def.Version = 2
				if w.games = []game.Def{bad.Game()}; crash {
					w.redeploy(time.Second)
					time.Sleep(time.Minute)
				} else {
					w.restartWith(bad)
				}
				p.cancel()
				if status, got := release(""); crash && w.single && status != http.StatusConflict {
					w.fail("with ticks to replay: %d %v", status, got)
				}
				w.wantStopped(id, "unloadable", "cannot be loaded")
				for range 2 { // a repeat still has the save of a player whom only the dropped ticks had
					if status, got := release("?drop_ticks=true"); status != http.StatusOK || got["saves"] == 0.0 {
						w.fail("release: %d %v", status, got)
					}
				}
				w.wantStopped(id, "unloadable", "cannot be loaded")
				w.stay("gb", "realm", "east")
				<-w.tryWorld("ga", "south", 3*time.Second)
				save, err := ReadSave[purse](context.Background(), w.anyNode(w.rng).Node, "ga", "realm")
				if err != nil || save.Gold < 10 {
					w.fail("after a visit to the south: %+v, %v", save, err)
				}
				w.restartWith(fragileRealm(false))
				w.wantWorld("north", id, 1-(save.Gold-10))
			})
		})
	}
}

// A failed world can be put back to an earlier state, which clears its problem on all nodes.
func TestSimFailedWorldCanBeRestored(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.restartWith(fragileRealm(false))
		id := w.found("north", 1)
		w.untilAllSleep()
		_, export := w.call(w.anyNode(w.rng), "GET", "/v1/worlds/"+id+"/export", "", "")
		w.sow(id, 13)
		time.Sleep(5 * time.Second)
		w.wantStopped(id, "failed", "a bad harvest")
		body := fmt.Sprintf(`{"file":%q}`, export["file"])
		if status, got := w.call(w.anyNode(w.rng), "POST", "/v1/worlds/import?replace=true", "", body); status != 200 {
			w.fail("import: %d %v", status, got)
		}
		time.Sleep(10 * time.Second)
		if _, got := w.call(w.anyNode(w.rng), "GET", "/v1/problems", "", ""); strings.Contains(fmt.Sprint(got), id) {
			w.fail("after the import: %v", got)
		}
		w.wantWorld("north", id, 1)
	})
}

func TestSimLimitsShow(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		adjust := w.adjust
		w.adjust = func(c *Config) { adjust(c); c.MaxWorlds = 1 }
		rules := fragileRealm(false)
		rules.Def.Seats = 1
		w.restartWith(rules)
		w.wantProblems()
		w.stay("ga", "realm", "north")
		time.Sleep(15 * time.Second) // until every node has counted it
		<-w.tryWorld("gb", "north", time.Second)
		<-w.tryWorld("gb", "south", time.Second)
		w.wantRefused(lockout.MatchFull)
		w.wantRefused(lockout.WorldLimit)
		w.wantProblems("worlds: 1 of the 1")
		rules.Def.MinClient = 1
		w.restartWith(rules)
		<-w.tryWorld("gb", "north", time.Second)
		w.wantRefused(lockout.Outdated)
	})
}
