package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/durable"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
	"github.com/overtime-server/overtime/game/structs"
)

// everywhere runs a test on a single node, and on a cluster of three.
func everywhere(t *testing.T, f func(w *realmWorld)) {
	for name, size := range map[string]int{"single": 1, "cluster": 3} {
		t.Run(name, func(t *testing.T) {
			seeds(t, 1, func(sim *simWorld) {
				w := sim.openRealm(size == 1, false)
				if size == 1 {
					w.boot("")
				} else {
					w.grow(size)
				}
				f(w)
			})
		})
	}
}

// found creates a world with some more gold, and returns its id.
func (w *realmWorld) found(name string, gold int32) string {
	w.t.Helper()
	id, _, err := w.inspect(name)
	if err == nil {
		_, err = Invoke(context.Background(), w.anyNode(w.rng).Node, id, endow, gold)
	}
	if err != nil {
		w.t.Fatalf("world %s: %v", name, err)
	}
	return id
}

func (w *realmWorld) wantWorld(name, id string, gold int32) realm {
	w.t.Helper()
	got, m, err := w.inspect(name)
	if err != nil || got != id || m.Vault != realmGold+gold || m.Name != name {
		w.fail("world %s is %s with %+v, %v; want %s with %d more gold", name, got, m, err, id, gold)
	}
	return m
}

func (w *simWorld) untilAllSleep() {
	w.t.Helper()
	if !w.eventually(2*time.Minute, func() bool { return w.awake() == 0 }) {
		w.fail("matches do not fall asleep:%s", w.dumpPending())
	}
	time.Sleep(time.Second)
}

// redeploy kills all nodes, and starts as many after a while. Those of a cluster get empty data folders.
func (w *realmWorld) redeploy(after time.Duration) {
	data := w.crash(w.alive()...)
	time.Sleep(after)
	if w.single {
		w.boot(data[0])
	} else {
		w.grow(len(data))
	}
}

func realmVersion(version uint32, loads ...uint32) []game.Def {
	rules := realmRules(false)
	rules.Def.Version, rules.Def.Loads = version, loads
	return []game.Def{rules.Game()}
}

// Each version loads only the one before it, and one that loads nothing destroys nothing.
func TestSimWorldSleepsThroughDaysAndVersions(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	everywhere(t, func(w *realmWorld) {
		id := w.found("north", 7)
		w.untilAllSleep()
		w.games = realmVersion(9)
		if !w.single {
			db, err := store.OpenAsIs(w.store)
			if err != nil {
				w.t.Fatal(err)
			}
			var list []error
			err = durable.EachRow(context.Background(), db, w.games, func(_ string, f *matchfile.File) {
				list = append(list, f.Check(host.Games(w.games)))
			})
			if _ = db.Close(); err != nil || len(list) != 1 || list[0] == nil {
				w.fail("the check before the deploy: %+v, %v", list, err)
			}
		}
		w.redeploy(day)
		w.wantRefusal("ga", "north", "503")
		if _, got := w.call(w.alive()[0], "GET", "/v1/worlds/"+id, "", ""); got["problem"] == nil {
			w.fail("a world that cannot be loaded: %v", got)
		}
		time.Sleep(11 * time.Minute)
		for version := range uint32(2) {
			w.games = realmVersion(version+2, version+1)
			w.redeploy(3 * day)
			time.Sleep(10 * time.Second)
		}
		if m := w.wantWorld("north", id, 7); m.Revivals != 0 {
			w.fail("a world that slept was told of %d revivals", m.Revivals)
		}
		w.wantOutcomes(id)
	})
}

// Under overtime dev, the number of a build is its version, and restarts at 1 with each run.
func TestSimEveryBuildLoadsEveryWorld(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, false)
		def := w.games[0]
		w.games = []game.Def{def.WithBuild(7)}
		w.grow(1)
		id := w.found("north", 7)
		w.untilAllSleep()
		w.games = []game.Def{def.WithBuild(1)}
		w.redeploy(time.Second)
		time.Sleep(15 * time.Second)
		w.wantWorld("north", id, 7)
	})
}

func TestSimOperatorsManageWorlds(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		ids := []string{w.found("north", 1), w.found("south", 2), w.found("east", 3)}
		w.untilAllSleep()
		call := func(method, path string, want int) map[string]any {
			status, got := w.call(w.anyNode(w.rng), method, "/v1/worlds"+path, "", "")
			if status != want {
				t.Fatalf("%s %s: %d %v", method, path, status, got)
			}
			return got
		}
		list := func(query string) (found []string, next any) {
			got := call("GET", query, http.StatusOK)
			for _, m := range got["worlds"].([]any) {
				found = append(found, m.(map[string]any)["match_id"].(string))
			}
			return found, got["next"]
		}
		page, next := list("?limit=2")
		rest, _ := list(fmt.Sprint("?after=", next))
		if named, _ := list("?name=south"); !slices.Equal(append(page, rest...), slices.Sorted(slices.Values(ids))) ||
			!slices.Equal(named, ids[1:2]) {
			w.fail("the pages are %v and %v, and south is %v; want %v", page, rest, named, ids)
		}
		state, _ := call("GET", "/"+ids[1]+"/export", http.StatusOK)["state"].(map[string]any)
		if state["Vault"] != float64(realmGold+2) || w.awake() > 0 {
			w.fail("the export has %v, and %d worlds are awake", state, w.awake())
		}
		fresh := call("POST", "/"+ids[0]+"/reset", http.StatusCreated)["match_id"].(string)
		w.wantWorld("north", fresh, 0)
		call("DELETE", "/"+ids[1], http.StatusNoContent)
		w.untilAllSleep()
		w.redeploy(time.Hour)
		call("GET", "/"+ids[0], http.StatusNotFound)
		call("GET", "/"+ids[1], http.StatusNotFound)
		if all, _ := list(""); len(all) != 2 || fresh == ids[0] {
			w.fail("after a reset and a deletion the worlds are %v", all)
		}
		w.wantWorld("east", ids[2], 3)
	})
}

func TestSimFailingWorldKeepsItsStoredState(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		id := w.found("north", 5)
		w.untilAllSleep()
		for range 30 {
			_, _ = Invoke(context.Background(), w.anyNode(w.rng).Node, id, endow, 0) // it panics
		}
		time.Sleep(time.Minute)
		w.wantWorld("north", id, 5)
		w.wantOutcomes(id)
	})
}

// After a deploy, a world may fail in its first tick, or not load at all. Operators can still replace it.
func TestSimBrokenWorldsCanBeReset(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		failing := w.found("north", 5)
		w.untilAllSleep()
		rules := realmRules(false)
		rules.Step = func(m *realm, _ *structs.Tick) {
			if m.Vault == realmGold+5 {
				panic("a state that this version did not expect")
			}
		}
		w.games = []game.Def{rules.Game()}
		w.redeploy(time.Second)
		if _, _, err := w.inspect("north"); err == nil || !w.eventually(5*time.Second,
			func() bool { return w.awake() == 0 }) {
			w.fail("the failing world: %v%s", err, w.dumpPending())
		}
		for range 20 {
			_, _, _ = w.inspect("north")
		}
		w.mu.Lock()
		failures := bytes.Count(w.log.Bytes(), []byte("stopping the world"))
		w.mu.Unlock()
		if failures > len(w.alive()) {
			w.fail("the world was woken and failed %d times", failures)
		}
		reset := func(name, id string) {
			status, got := w.call(w.anyNode(w.rng), "POST", "/v1/worlds/"+id+"/reset", "", "")
			if fresh, _ := got["match_id"].(string); status == http.StatusCreated {
				w.wantWorld(name, fresh, 0)
			} else {
				w.fail("reset of %s: %d %v", name, status, got)
			}
		}
		reset("north", failing)

		p, _ := w.stay("ga", "realm", "south")
		unloadable := w.found("south", 1)
		time.Sleep(2 * time.Second)
		w.games = realmVersion(9)
		p.cancel()
		w.redeploy(time.Second)
		time.Sleep(time.Minute)
		reset("south", unloadable)
		if _, err := ReadSave[purse](context.Background(), w.alive()[0].Node, "ga", "realm"); err != nil {
			w.fail("the save that the deleted world held: %v", err)
		}
	})
}

// The game hears late of a player whom it kicks, or who leaves during a pause. What it saves then must be stored.
func TestSimLateLeavesKeepTheirSaves(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		rules := realmRules(false)
		rules.Step = func(m *realm, t *structs.Tick) {
			if m.Vault == realmGold+1 && len(t.Players) > 0 {
				t.Kick(t.Players[0].Number, "out")
			}
		}
		rules.Leave = func(m *realm, t *structs.Tick, player uint32) {
			m.Vault -= 10
			_ = structs.SetSaved(t, player, purse{Gold: 10})
		}
		w.games = []game.Def{rules.Game()}
		w.redeploy(time.Second)
		w.stay("kicked", "realm", "north")
		north := w.found("north", 1)
		w.stay("paused", "realm", "south")
		south := w.found("south", 2)
		w.call(w.alive()[0], "POST", "/v1/matches/"+south+"/pause", "", `{"paused":true}`)
		w.call(w.alive()[0], "POST", "/v1/matches/"+south+"/kick", "", `{"player":"paused"}`)
		_, _ = ReadSave[purse](context.Background(), w.alive()[0].Node, "paused", "realm") // it asks for the lease
		w.redeploy(time.Second)
		time.Sleep(store.RenewalLife + 10*time.Second)
		w.call(w.alive()[0], "POST", "/v1/matches/"+south+"/pause", "", `{"paused":false}`)
		time.Sleep(time.Second)
		w.wantWorld("north", north, -9)
		w.wantWorld("south", south, -8)
		defer func() { // a kick is not for ever
			w.untilAllSleep()
			w.stay("kicked", "realm", "north")
		}()
		for _, id := range []string{"kicked", "paused"} {
			if save, err := ReadSave[purse](context.Background(), w.alive()[0].Node, id, "realm"); save.Gold != 10 {
				w.fail("the save of %s is %+v, %v", id, save, err)
			}
		}
	})
}

func TestSimWorldEndsThoughItsRowOutlivesTheNodes(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, false)
		w.grow(3)
		id := w.found("north", 5)
		w.exec(`CREATE TRIGGER late BEFORE UPDATE ON overtime_matches WHEN NEW.status = 'ended'
			BEGIN SELECT RAISE(FAIL, 'down'); END`)
		w.call(w.alive()[0], "POST", "/v1/matches/"+id+"/end", "", `{"result":1}`)
		time.Sleep(time.Second)
		w.redeploy(time.Second)
		w.exec(`DROP TRIGGER late`)
		time.Sleep(store.RenewalLife + 10*time.Second)
		if fresh, m, err := w.inspect("north"); err != nil || fresh == id || m.Vault != realmGold {
			w.fail("the name leads to %s with %+v, %v", fresh, m, err)
		}
		w.wantOutcomes(id, "finished")
	})
}

// A world that continues first must not take its receiver for gone while the node still reads the other files.
func TestSimTransferSurvivesASlowRestart(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w, rules := sim.openRealm(true, false), realmRules(false)
		var slow atomic.Bool
		start := rules.Start
		rules.Start = func(m *realm, s game.Setup) error {
			if slow.Load() && s.Name == "south" {
				time.Sleep(3 * time.Second)
			}
			return start(m, s)
		}
		w.games = []game.Def{rules.Game()}
		n := w.boot("")
		north, south := w.found("north", 1), w.found("south", 1)
		n.peers.Serve(map[string]peers.Method{"transfer_offer": func(context.Context, string, []byte) ([]byte, error) {
			return nil, peers.Unavailable("not yet")
		}})
		_, _ = Invoke(context.Background(), n.Node, north, dispatch, game.Destination{Name: "south"})
		time.Sleep(1500 * time.Millisecond)
		slow.Store(true)
		w.redeploy(0)
		slow.Store(false)
		time.Sleep(5 * time.Second)
		w.wantWorld("north", north, -99)
		w.wantWorld("south", south, 101)
	})
}

func TestSimTransferOutwaitsSlowCheckpoints(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, false)
		w.grow(3)
		w.stay("ga", "realm", "south")
		north := w.found("north", 1)
		w.setDatabase(func() { w.latency = 2100 * time.Millisecond })
		_, _ = Invoke(context.Background(), w.alive()[0].Node, north, dispatch, game.Destination{Name: "south"})
		accepted := func(n *simNode) bool { return n.worlds.Counters()["accepted"] > 0 }
		if !w.eventually(30*time.Second, func() bool { return slices.ContainsFunc(w.alive(), accepted) }) {
			w.fail("the transfer has no outcome%s", w.dumpPending())
		}
	})
}

// A player who enters a world whose nodes were all lost gets a place at once, and waits in it for the revival.
func TestSimEnteringWaitsForARevival(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, false)
		w.grow(3)
		id := w.found("north", 1)
		w.redeploy(time.Second)
		n, v := w.alive()[0], new(visitor)
		place, err := w.enterAs(n.host, n, "ga", "realm", "north")
		if err != nil || place.Match != id {
			t.Fatalf("%+v, %v", place, err)
		}
		w.spawn("ga", func(ctx context.Context, p *simPlayer) { _ = w.playAt(ctx, p, v, place) })
		if !w.eventually(time.Minute, func() bool { return v.frames.Load() > 0 }) {
			w.fail("the player gets no frame")
		}
	})
}

// Players who are cut off with the owner and its standby come to the revived world, and the old copy writes nothing.
func TestSimOldCopyIsFenced(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, false)
		w.grow(5)
		_, v := w.stay("ga", "realm", "north")
		id := w.found("north", 1)
		time.Sleep(12 * time.Second)
		var old *simNode
		var side []string
		for _, n := range w.alive() {
			if m := n.Node.host.Get(id); m != nil {
				p, _ := m.Protection()
				old, side = n, []string{n.id, p.Standby}
			}
		}
		w.part(side...)
		w.setDatabase(func() { w.cutOff[old.name], w.cutOff[w.byID(side[1]).name] = true, true })
		if _, err := Invoke(context.Background(), old.Node, id, endow, 50); err != nil {
			w.fail("the old copy does not run: %v", err)
		}
		if !w.eventually(3*time.Minute, func() bool { return w.awake() == 2 }) {
			w.fail("the world is not revived")
		}
		w.setDatabase(func() { clear(w.cutOff) })
		if !w.eventually(15*time.Second, func() bool { return old.Node.host.Get(id) == nil }) {
			w.fail("the old copy still runs")
		}
		w.net.Heal()
		time.Sleep(20 * time.Second)
		frames := v.frames.Load()
		if time.Sleep(3 * time.Second); w.wantWorld("north", id, 1).Revivals != 1 || v.frames.Load() == frames {
			w.fail("the game was not told once, or the player is not back")
		}
		w.wantOutcomes(id)
	})
}

func TestSimTurnBasedMatchOutlivesTheCluster(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, false)
		w.games = []game.Def{cards.Game()}
		w.grow(3)
		_, made := w.call(w.alive()[0], "POST", "/v1/matches", "", slowGame)
		id := made["match_id"].(string)
		visit := func(player string, draw bool) *cardVisit { return w.visit(w.anyNode(w.rng), id, player, draw) }
		visit("ada", false)
		w.untilAllSleep()
		visit("bob", false)
		w.endure(time.Minute)
		player := map[uint32]string{1: "ada", 2: "bob"}
		mover := player[visit("ada", false).turn]
		moved := visit(mover, true)
		w.redeploy(0)
		time.Sleep(store.RenewalLife + 10*time.Second)
		after := visit(mover, false)
		if len(moved.hand) == 0 || !slices.Equal(slices.Sorted(slices.Values(after.hand)),
			slices.Sorted(slices.Values(moved.hand))) || after.turn != moved.turn || moved.turn == moved.number {
			w.fail("%s had the hand %v at turn %d, and now has %v at %d", mover, moved.hand, moved.turn, after.hand,
				after.turn)
		}

		w.setDatabase(func() { w.outage = true })
		if v := visit(player[after.turn], true); v.turn != after.number {
			w.fail("no move is confirmed while the database is down")
		}
		if time.Sleep(2 * time.Minute); w.awake() != 1 {
			w.fail("the match has stopped running during the outage")
		}
		w.setDatabase(func() { w.outage = false })
		w.untilAllSleep()

		turns := len(w.turns(id))
		w.redeploy(3*day + time.Hour)
		if !w.eventually(time.Minute, func() bool { return len(w.turns(id)) == turns+1 }) {
			w.fail("the deadline has not woken the match: turns %v, %d before", w.turns(id), turns)
		}
		w.wantOutcomes(id)
	})
}

// A single node's worlds come along, whether the node joins the cluster or its folder is copied into the store.
func TestSimWorldsMoveFromOneNodeToACluster(t *testing.T) {
	for _, copied := range []bool{false, true} {
		seeds(t, 1, func(sim *simWorld) {
			w := sim.openRealm(true, false)
			n := w.boot("")
			asleep := w.found("north", 1)
			w.untilAllSleep()
			running := w.found("south", 2)
			data := w.shutDown(0, n)[0]
			if w.single = false; copied {
				db, err := store.Open(w.store)
				count, failed := durable.Upload(context.Background(), data, db)
				if err = errors.Join(err, failed, db.Close()); err != nil || count != 2 {
					t.Fatalf("%d copied: %v", count, err)
				}
				data = ""
			}
			w.boot(data)
			w.grow(2)
			time.Sleep(20 * time.Second)
			w.untilAllSleep()
			w.redeploy(time.Minute)
			w.wantWorld("north", asleep, 1)
			w.wantWorld("south", running, 2)
		})
	}
}

func TestSimPartyFollowsToANewMatch(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		_, ada := w.stay("ga", "realm", "north")
		gone, _ := w.stay("gb", "realm", "north")
		id := *ada.match.Load()
		gone.cancel() // a reload
		<-gone.done
		n := w.anyNode(w.rng)
		if _, err := Invoke(context.Background(), n.Node, id, dispatch, game.Destination{}); err != nil {
			w.fail("dispatch: %v", err)
		}
		if !w.eventually(3*time.Second, func() bool { return *ada.match.Load() != id }) {
			w.fail("the client has not followed")
		}
		next := *ada.match.Load()
		if _, bob := w.stay("gb", "realm", "north"); *bob.match.Load() != next {
			w.fail("after a reload the player is in %s, and the party in %s", *bob.match.Load(), next)
		}
		m, err := Invoke(context.Background(), n.Node, next, audit, struct{}{})
		if err != nil || m.Arrived != 1 || m.Vault != realmGold+100 || m.Name != "" || strings.HasPrefix(next, id[:2]) {
			w.fail("match %s has %+v, %v", next, m, err)
		}
		w.wantWorld("north", id, -100)
	})
}
