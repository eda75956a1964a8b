package sim

import (
	"context"
	"encoding/json"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// gold returns how much the saves of the realm have lost.
func gold(l simtest.RewindLoss) (sum int32) {
	for _, x := range l.Saves {
		var lost, left simtest.Purse
		_, _ = json.Unmarshal(x.Lost, &lost), json.Unmarshal(x.Left, &left) // a new player has none
		sum += lost.Gold - left.Gold
	}
	return sum
}

func pay(w *simtest.RealmWorld, v *simtest.Visitor, gold int32) {
	w.T.Helper()
	if _, err := cluster.Invoke(context.Background(), w.AnyNode(w.Rand).Node, *v.Match.Load(), simtest.Pay,
		gold); err != nil {
		w.T.Fatal(err)
	}
}

func wantGold(w *simtest.RealmWorld, player string, gold int32) {
	w.T.Helper()
	if save, err := cluster.ReadSave[simtest.Purse](context.Background(), w.AnyNode(w.Rand).Node, player,
		"realm"); save.Gold != gold {
		w.Fail("%s has %+v, %v; want %d gold", player, save, err, gold)
	}
}

// Players enter in the time that the database loses. Their matches take the saves again, whether they write first or
// the players go on to another match.
func TestSimSavesOutliveARewind(t *testing.T) {
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		w.Games = simtest.PaidRealm()
		w.Redeploy(time.Second)
		w.Stay("keeper", "realm", "north")
		time.Sleep(time.Second)
		places := map[string]string{"ga": "realm", "gb": "realm", "gc": "inn", "gd": "inn"}
		var visitors [2]*simtest.Visitor
		w.GoBack("realm", nil, func() {
			for _, id := range []string{"ga", "gb"} {
				_, visitors[0] = w.Stay(id, places[id], "north")
			}
			for _, id := range []string{"gc", "gd"} {
				_, visitors[1] = w.Stay(id, places[id], "north")
			}
		})
		time.Sleep(2 * time.Second)
		for _, v := range visitors {
			pay(w, v, 5)
		}
		time.Sleep(time.Second)
		for _, v := range visitors { // this one waits for the next periodic write
			pay(w, v, 50)
		}
		for id := range places {
			wantGold(w, id, 55)
		}

		var inn *simtest.Visitor
		w.GoBack("realm", nil, func() {
			_, inn = w.Stay("ge", "inn", "south")
			pay(w, inn, 5)
			time.Sleep(time.Second)
			pay(w, inn, 50)
		})
		time.Sleep(1500 * time.Millisecond)
		_, south := w.Stay("ge", "realm", "south")
		pay(w, south, 100)
		wantGold(w, "ge", 155)
		var retaken, refused uint64
		for _, n := range w.Alive() {
			c := n.Progress.Counters()
			retaken, refused = retaken+c.Retaken, refused+c.Taken+c.Deleted
		}
		if retaken != 5 || refused != 0 {
			w.Fail("%d leases were taken again, and %d saves rejected", retaken, refused)
		}
	})
}

// The database loses confirmed writes of seated players, who then change nothing more.
func TestSimConfirmedSavesAreWrittenAgain(t *testing.T) {
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		w.Games = simtest.PaidRealm()
		w.Redeploy(time.Second)
		_, world := w.Stay("ga", "realm", "north")
		_, inn := w.Stay("gb", "inn", "north")
		players := []string{"ga", "gb", "gc", "gd"}
		lose := func(lag func()) {
			w.GoBack("realm", nil, func() {
				lag()
				pay(w, world, 5)
				pay(w, inn, 5)
				time.Sleep(12 * time.Second)
			})
		}
		lose(func() { // their leases are lost too
			w.Stay("gc", "realm", "north")
			w.Stay("gd", "inn", "north")
		})
		time.Sleep(1100 * time.Millisecond)
		for _, id := range players {
			wantGold(w, id, 5)
		}

		lose(func() {})
		time.Sleep(12 * time.Second)
		for _, id := range players { // nobody has asked for it
			p, err := w.AnyNode(w.Rand).Progress.Profile(context.Background(), id)
			var save simtest.Purse
			if _ = json.Unmarshal(p.Saves["realm"], &save); save.Gold != 10 {
				w.Fail("the stored save of %s is %s, %v", id, p.Saves["realm"], err)
			}
		}
	})
}

// The row of a world goes back with the saves. If only those were written again, a revival would duplicate gold.
func TestSimRewrittenSaveFollowsACheckpoint(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		w.Games = simtest.PaidRealm()
		w.Grow(3)
		_, v := w.Stay("ga", "realm", "north")
		db, err := store.OpenAsIs(w.Store)
		if err != nil {
			w.T.Fatal(err)
		}
		defer db.Close()
		storedTick := func() uint32 {
			rows, err := db.ListMatches(context.Background(), store.MatchQuery{Worlds: true, Limit: 1})
			if len(rows) != 1 {
				w.T.Fatal(rows, err)
			}
			return rows[0].Tick
		}
		var lost uint32
		w.GoBack("realm", nil, func() {
			pay(w, v, 5)
			time.Sleep(22 * time.Second)
			lost = storedTick()
		})
		time.Sleep(1100 * time.Millisecond)
		if wantGold(w, "ga", 5); storedTick() < lost {
			w.Fail("the row is at tick %d, and the save is of tick %d", storedTick(), lost)
		}
	})
}

// A world does not let a player go on whose save it can no longer write.
func TestSimWorldUnseatsAPlayerWhoseSaveIsTaken(t *testing.T) {
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		w.Games = simtest.PaidRealm()
		w.Redeploy(time.Second)
		p, v := w.Stay("ga", "realm", "north")
		w.Exec(`UPDATE overtime_saves SET match_id = '', lease = lease + 1, newest = newest + 1`)
		pay(w, v, 5)
		select {
		case <-p.Done:
		case <-time.After(15 * time.Second):
			w.Fail("the player plays on")
		}
		for _, n := range w.Alive() {
			if c := n.Progress.Counters(); c.Written > 0 {
				w.Fail("%d saves count as written", c.Written)
			}
		}
		_, v = w.Stay("ga", "realm", "north")
		pay(w, v, 7)
		wantGold(w, "ga", 7)
	})
}

// The total of the gold changes only by what the database has lost of players who had left.
func TestSimGoldThroughRewinds(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		w.Games = []game.Def{simtest.RealmRules(true).Game()}
		w.Redeploy(time.Second)
		var lost int32
		run := w.MoveGold(func() {
			for range 6 {
				loss := w.GoBack("realm", []string{"ga", "gb", "gc", "gd"}, func() {
					for range 1 + w.Rand.IntN(8) { // a world that fell asleep would go back with its row
						for _, name := range simtest.RealmNames {
							_, _, _ = w.Inspect(name)
						}
						time.Sleep(time.Second)
					}
				})
				if lost += gold(loss); len(loss.Worlds) > 0 {
					w.Fail("worlds that have gone back: %v", loss.Worlds)
				}
				time.Sleep(2*time.Second + w.UpTo(w.UpTo(10*time.Second)+1)) // often before all is written again
			}
		})
		if run.Surplus += lost; run.Revivals > 0 {
			w.Fail("%d revivals", run.Revivals)
		}
		w.CheckGold(run, nil)
	})
}

// Worlds are woken, created and reset in the time that the database loses. Each goes on as the only copy.
func TestSimRunningWorldsTakeTheirRowsAgain(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		w.Grow(3)
		ids := map[string]string{"north": w.Found("north", 1), "east": w.Found("east", 2)}
		w.UntilAllSleep()
		var visitors []*simtest.Visitor
		w.GoBack("realm", nil, func() {
			w.Call(w.Alive()[0], "POST", "/v1/worlds/"+ids["east"]+"/reset", "", "")
			for _, name := range simtest.RealmNames {
				_, v := w.Stay("g"+name, "realm", name)
				visitors, ids[name] = append(visitors, v), w.Found(name, 7)
			}
			time.Sleep(2 * time.Second)
		})
		time.Sleep(1100 * time.Millisecond)
		for _, n := range w.Alive() { // in a larger cluster, a deadline may be given to any node
			method := peers.Declare[map[string]string, any]("durable_continue")
			_, _ = peers.Call(context.Background(), n.Peers, n.ID, method, map[string]string{"match": ids["north"]})
		}
		time.Sleep(2 * store.RenewalLife)
		check := func() {
			for name, gold := range map[string]int32{"north": 8, "south": 7, "east": 7} {
				if m := w.WantWorld(name, ids[name], gold); m.Revivals > 0 {
					w.Fail("%s was revived", name)
				}
			}
		}
		check()
		for _, v := range visitors {
			frames := v.Frames.Load()
			if time.Sleep(4 * time.Second); v.Frames.Load() == frames || w.Awake() != 3 {
				w.Fail("a player gets no frames, or %d worlds run", w.Awake())
			}
		}
		release(w, w.Games)
		check()
	})
}

// The database loses a sign-in, and a result of the account is the first thing to be written afterwards.
func TestSimLostSignInIsRepeatedBeforeAResult(t *testing.T) {
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		ctx, n := context.Background(), w.Alive()[0]
		if err := importSave(ctx, n.Node, "ga", "realm", `{"Gold":9}`); err != nil {
			w.T.Fatal(err)
		}
		w.GoBack("realm", nil, func() {
			if moved, err := n.Progress.DB.Store.Move(ctx, "ga", "account", "A"); !moved {
				w.T.Fatal(err)
			}
			n.Identities.Link(ctx, "ga", "account", true)
		})
		result := store.Result{Match: "m", Round: 1, Scores: []store.Score{{Board: "b", Player: "account", Points: 1}}}
		keep := peers.Declare[[]any, any]("store_keep")
		_, err := peers.Call(ctx, n.Peers, n.ID, keep, []any{map[string]any{"result": result}})
		if err != nil {
			w.T.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		wantGold(w, "account", 9)
	})
}

// Only the survey goes to all nodes, which answer from their indexes.
func TestSimReadingASaveAsksAllNodesOnce(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		w.Games = simtest.PaidRealm()
		w.Grow(3)
		_, inn := w.Stay("ga", "inn", "north")
		var flushes atomic.Int32
		count := func(context.Context, string, any) (peers.Nothing, error) {
			flushes.Add(1)
			return peers.Nothing{}, nil
		}
		var owner *simtest.Node
		synctest.Wait()
		for _, n := range w.Alive() {
			if n.Host.Get(*inn.Match.Load()) != nil {
				owner = n
			} else {
				n.Peers.Serve(peers.Handle(peers.Declare[any, peers.Nothing]("store_flush"), count))
			}
		}
		for range 2 { // the second waits for the next periodic write
			pay(w, inn, 5)
			time.Sleep(1500 * time.Millisecond)
		}
		if saving := owner.Host.Saving("ga"); len(saving) != 1 {
			w.Fail("the index has %d matches", len(saving))
		}
		save, err := cluster.ReadSave[simtest.Purse](context.Background(), owner.Node, "ga", "realm")
		if save.Gold != 10 || flushes.Load() > 0 {
			w.Fail("%+v, %v, after %d calls to nodes that have nothing", save, err, flushes.Load())
		}
		if time.Sleep(15 * time.Second); len(owner.Host.Saving("ga")) > 0 {
			w.Fail("the index keeps a save that is written")
		}
	})
}
