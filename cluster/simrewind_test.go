package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/cluster/internal/store/storetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// rewindLoss is what a database has lost, and no running match has.
type rewindLoss struct {
	saves  []struct{ lost, left []byte } // as they were just before the rewind, and as they are after it
	worlds []string                      // that do not run, and whose rows have gone back
}

// goBack lets the database fail over to a replica that lacks all that is written while lag runs. It returns what that
// costs the worlds, and the saves of some players. No other fault may be in force.
func (w *realmWorld) goBack(saveName string, players []string, lag func()) (loss rewindLoss) {
	ctx := context.Background()
	db, err := store.OpenAsIs(w.store)
	if err != nil {
		w.t.Fatal(err)
	}
	defer db.Close()
	rewind := storetest.Mark(w.t, w.store)
	lag()
	w.setDatabase(func() { w.outage = true })
	defer w.setDatabase(func() { w.outage = false })
	w.endure(3 * time.Second)

	saves, safe := map[string][]byte{}, map[string]bool{}
	for _, id := range players {
		stored, _ := db.Saved(ctx, id, saveName)
		saves[id] = stored.Data
		_, safe[id] = w.saveOnNodes(db, id, saveName)
	}
	all := store.MatchQuery{Worlds: true, Limit: 1000}
	worlds, _ := db.ListMatches(ctx, all)
	rewind()
	for _, id := range players {
		stored, _ := db.Saved(ctx, id, saveName)
		if pending, found := w.saveOnNodes(db, id, saveName); found {
			stored.Data = pending
		}
		if !safe[id] && !bytes.Equal(stored.Data, saves[id]) {
			loss.saves = append(loss.saves, struct{ lost, left []byte }{saves[id], stored.Data})
		}
	}
	left, _ := db.ListMatches(ctx, all)
	for _, x := range worlds {
		same := func(y store.Match) bool { return y.ID == x.ID && y.FencingToken == x.FencingToken && y.Tick == x.Tick }
		runs := func(n *simNode) bool { return n.Node.host.Get(x.ID) != nil }
		if !slices.ContainsFunc(left, same) && !slices.ContainsFunc(w.alive(), runs) {
			loss.worlds = append(loss.worlds, x.ID)
		}
	}
	return loss
}

// saveOnNodes reports whether a running match has a lease that can write a player's save: one that the database
// has, or has lost. It returns the pending save of the newest such lease, if there is one.
func (w *realmWorld) saveOnNodes(db *store.Store, player, saveName string) (pending []byte, found bool) {
	ctx := context.Background()
	holders, _, _ := db.Holders(ctx, player, saveName)
	var newest uint64
	for _, n := range w.alive() {
		for _, m := range n.Node.host.All() {
			i := m.Info()
			saves := slices.Clone(i.Pending.Saves)
			for k, id := range i.Present {
				saves = append(saves, loop.Save{ID: id, Lease: i.Leases[k]})
			}
			for _, x := range saves {
				if x.ID != player || x.Lease <= newest {
					continue
				}
				lease := store.Lease{Match: i.ID, Lease: int64(x.Lease)}
				ended, _ := db.HasEnded(ctx, player, saveName, lease)
				if slices.Contains(holders, lease) || m.Config().World && !ended {
					data, _ := journal.SplitSave(x.Data)
					pending, newest = []byte(data), x.Lease
				}
			}
		}
	}
	return pending, newest != 0
}

// gold returns how much the saves of the realm have lost.
func (l rewindLoss) gold() (sum int32) {
	for _, x := range l.saves {
		var lost, left purse
		_, _ = json.Unmarshal(x.lost, &lost), json.Unmarshal(x.left, &left) // a new player has none
		sum += lost.Gold - left.Gold
	}
	return sum
}

// pay adds gold to the saves of all players of a match.
var pay = structs.Method[int32, bool]{Name: "pay"}

// paidRealm has the realm with the method pay, and a game of ordinary matches with the same saves.
func paidRealm() (games []game.Def) {
	for _, name := range []string{"realm", "inn"} {
		rules := realmRules(false)
		rules.Def.Name, rules.Def.SaveName, rules.Def.Worlds, rules.Def.SeatHold = name, "realm", name == "realm", 60
		handler := structs.Handle(pay, func(_ *realm, t *structs.Tick, gold int32) (bool, error) {
			for _, p := range t.Players {
				save, _ := structs.Saved[purse](t, p.Number)
				save.Gold += gold
				_ = structs.SetSaved(t, p.Number, save)
			}
			return true, nil
		})
		rules.Handlers = append(rules.Handlers, handler)
		games = append(games, rules.Game())
	}
	return games
}

func (w *realmWorld) pay(v *visitor, gold int32) {
	w.t.Helper()
	if _, err := Invoke(context.Background(), w.anyNode(w.rng).Node, *v.match.Load(), pay, gold); err != nil {
		w.t.Fatal(err)
	}
}

func (w *realmWorld) wantGold(player string, gold int32) {
	w.t.Helper()
	if save, err := ReadSave[purse](context.Background(), w.anyNode(w.rng).Node, player, "realm"); save.Gold != gold {
		w.fail("%s has %+v, %v; want %d gold", player, save, err, gold)
	}
}

// Players enter in the time that the database loses. Their matches take the saves again, whether they write first or
// the players go on to another match.
func TestSimSavesOutliveARewind(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.games = paidRealm()
		w.redeploy(time.Second)
		w.stay("keeper", "realm", "north")
		time.Sleep(time.Second)
		places := map[string]string{"ga": "realm", "gb": "realm", "gc": "inn", "gd": "inn"}
		var visitors [2]*visitor
		w.goBack("realm", nil, func() {
			for _, id := range []string{"ga", "gb"} {
				_, visitors[0] = w.stay(id, places[id], "north")
			}
			for _, id := range []string{"gc", "gd"} {
				_, visitors[1] = w.stay(id, places[id], "north")
			}
		})
		time.Sleep(2 * time.Second)
		for _, v := range visitors {
			w.pay(v, 5)
		}
		time.Sleep(time.Second)
		for _, v := range visitors { // this one waits for the next periodic write
			w.pay(v, 50)
		}
		for id := range places {
			w.wantGold(id, 55)
		}

		var inn *visitor
		w.goBack("realm", nil, func() {
			_, inn = w.stay("ge", "inn", "south")
			w.pay(inn, 5)
			time.Sleep(time.Second)
			w.pay(inn, 50)
		})
		time.Sleep(1500 * time.Millisecond)
		_, south := w.stay("ge", "realm", "south")
		w.pay(south, 100)
		w.wantGold("ge", 155)
		var retaken, refused uint64
		for _, n := range w.alive() {
			c := n.progress.Counters()
			retaken, refused = retaken+c.Retaken, refused+c.Taken+c.Deleted
		}
		if retaken != 5 || refused != 0 {
			w.fail("%d leases were taken again, and %d saves rejected", retaken, refused)
		}
	})
}

// The database loses confirmed writes of seated players, who then change nothing more.
func TestSimConfirmedSavesAreWrittenAgain(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.games = paidRealm()
		w.redeploy(time.Second)
		_, world := w.stay("ga", "realm", "north")
		_, inn := w.stay("gb", "inn", "north")
		players := []string{"ga", "gb", "gc", "gd"}
		lose := func(lag func()) {
			w.goBack("realm", nil, func() {
				lag()
				w.pay(world, 5)
				w.pay(inn, 5)
				time.Sleep(12 * time.Second)
			})
		}
		lose(func() { // their leases are lost too
			w.stay("gc", "realm", "north")
			w.stay("gd", "inn", "north")
		})
		time.Sleep(1100 * time.Millisecond)
		for _, id := range players {
			w.wantGold(id, 5)
		}

		lose(func() {})
		time.Sleep(12 * time.Second)
		for _, id := range players { // nobody has asked for it
			p, err := w.anyNode(w.rng).progress.Profile(context.Background(), id)
			var save purse
			if _ = json.Unmarshal(p.Saves["realm"], &save); save.Gold != 10 {
				w.fail("the stored save of %s is %s, %v", id, p.Saves["realm"], err)
			}
		}
	})
}

// The row of a world goes back with the saves. If only those were written again, a revival would duplicate gold.
func TestSimRewrittenSaveFollowsACheckpoint(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, false)
		w.games = paidRealm()
		w.grow(3)
		_, v := w.stay("ga", "realm", "north")
		db, err := store.OpenAsIs(w.store)
		if err != nil {
			w.t.Fatal(err)
		}
		defer db.Close()
		storedTick := func() uint32 {
			rows, err := db.ListMatches(context.Background(), store.MatchQuery{Worlds: true, Limit: 1})
			if len(rows) != 1 {
				w.t.Fatal(rows, err)
			}
			return rows[0].Tick
		}
		var lost uint32
		w.goBack("realm", nil, func() {
			w.pay(v, 5)
			time.Sleep(22 * time.Second)
			lost = storedTick()
		})
		time.Sleep(1100 * time.Millisecond)
		if w.wantGold("ga", 5); storedTick() < lost {
			w.fail("the row is at tick %d, and the save is of tick %d", storedTick(), lost)
		}
	})
}

// A world does not let a player go on whose save it can no longer write.
func TestSimWorldUnseatsAPlayerWhoseSaveIsTaken(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.games = paidRealm()
		w.redeploy(time.Second)
		p, v := w.stay("ga", "realm", "north")
		w.exec(`UPDATE overtime_saves SET match_id = '', lease = lease + 1, newest = newest + 1`)
		w.pay(v, 5)
		select {
		case <-p.done:
		case <-time.After(15 * time.Second):
			w.fail("the player plays on")
		}
		for _, n := range w.alive() {
			if c := n.progress.Counters(); c.Written > 0 {
				w.fail("%d saves count as written", c.Written)
			}
		}
		_, v = w.stay("ga", "realm", "north")
		w.pay(v, 7)
		w.wantGold("ga", 7)
	})
}

// The total of the gold changes only by what the database has lost of players who had left.
func TestSimGoldThroughRewinds(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.games = []game.Def{realmRules(true).Game()}
		w.redeploy(time.Second)
		var lost int32
		run := w.moveGold(func() {
			for range 6 {
				loss := w.goBack("realm", []string{"ga", "gb", "gc", "gd"}, func() {
					for range 1 + w.rng.IntN(8) { // a world that fell asleep would go back with its row
						for _, name := range realmNames {
							_, _, _ = w.inspect(name)
						}
						time.Sleep(time.Second)
					}
				})
				if lost += loss.gold(); len(loss.worlds) > 0 {
					w.fail("worlds that have gone back: %v", loss.worlds)
				}
				time.Sleep(2*time.Second + w.upTo(w.upTo(10*time.Second)+1)) // often before all is written again
			}
		})
		if run.surplus += lost; run.revivals > 0 {
			w.fail("%d revivals", run.revivals)
		}
		w.checkGold(run, nil)
	})
}

// Worlds are woken, created and reset in the time that the database loses. Each goes on as the only copy.
func TestSimRunningWorldsTakeTheirRowsAgain(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, false)
		w.grow(3)
		ids := map[string]string{"north": w.found("north", 1), "east": w.found("east", 2)}
		w.untilAllSleep()
		var visitors []*visitor
		w.goBack("realm", nil, func() {
			w.call(w.alive()[0], "POST", "/v1/worlds/"+ids["east"]+"/reset", "", "")
			for _, name := range realmNames {
				_, v := w.stay("g"+name, "realm", name)
				visitors, ids[name] = append(visitors, v), w.found(name, 7)
			}
			time.Sleep(2 * time.Second)
		})
		time.Sleep(1100 * time.Millisecond)
		for _, n := range w.alive() { // in a larger cluster, a deadline may be given to any node
			_, _ = peers.Call[any](context.Background(), n.peers, n.id, "durable_continue",
				map[string]string{"match": ids["north"]})
		}
		time.Sleep(2 * store.RenewalLife)
		check := func() {
			for name, gold := range map[string]int32{"north": 8, "south": 7, "east": 7} {
				if m := w.wantWorld(name, ids[name], gold); m.Revivals > 0 {
					w.fail("%s was revived", name)
				}
			}
		}
		check()
		for _, v := range visitors {
			frames := v.frames.Load()
			if time.Sleep(4 * time.Second); v.frames.Load() == frames || w.awake() != 3 {
				w.fail("a player gets no frames, or %d worlds run", w.awake())
			}
		}
		w.release(w.games)
		check()
	})
}

// The database loses a sign-in, and a result of the account is the first thing to be written afterwards.
func TestSimLostSignInIsRepeatedBeforeAResult(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		ctx, n := context.Background(), w.alive()[0]
		if err := UpdateSave(ctx, n.Node, "ga", "realm", func(s *purse) error { s.Gold = 9; return nil }); err != nil {
			w.t.Fatal(err)
		}
		w.goBack("realm", nil, func() {
			if moved, err := n.progress.Move(ctx, "ga", "account", "A"); !moved {
				w.t.Fatal(err)
			}
			n.identities.Link(ctx, "ga", "account", true)
		})
		result := store.Result{Match: "m", Round: 1, Scores: []store.Score{{Board: "b", Player: "account", Points: 1}}}
		_, err := peers.Call[any](ctx, n.peers, n.id, "store_keep", []any{map[string]any{"result": result}})
		if err != nil {
			w.t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		w.wantGold("account", 9)
	})
}

// Only the survey goes to all nodes, which answer from their indexes.
func TestSimReadingASaveAsksAllNodesOnce(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, false)
		w.games = paidRealm()
		w.grow(3)
		_, inn := w.stay("ga", "inn", "north")
		var flushes atomic.Int32
		count := func(context.Context, string, []byte) ([]byte, error) { flushes.Add(1); return []byte("{}"), nil }
		var owner *simNode
		synctest.Wait()
		for _, n := range w.alive() {
			if n.Node.host.Get(*inn.match.Load()) != nil {
				owner = n
			} else {
				n.peers.Serve(map[string]peers.Method{"store_flush": count})
			}
		}
		for range 2 { // the second waits for the next periodic write
			w.pay(inn, 5)
			time.Sleep(1500 * time.Millisecond)
		}
		if saving := owner.Node.host.Saving("ga"); len(saving) != 1 {
			w.fail("the index has %d matches", len(saving))
		}
		save, err := ReadSave[purse](context.Background(), owner.Node, "ga", "realm")
		if save.Gold != 10 || flushes.Load() > 0 {
			w.fail("%+v, %v, after %d calls to nodes that have nothing", save, err, flushes.Load())
		}
		if time.Sleep(15 * time.Second); len(owner.Node.host.Saving("ga")) > 0 {
			w.fail("the index keeps a save that is written")
		}
	})
}
