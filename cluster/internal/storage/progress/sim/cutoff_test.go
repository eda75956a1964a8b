package sim

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
)

// other returns a node that is not n.
func (w tables) other(n *simtest.Node) *simtest.Node {
	return slices.DeleteFunc(w.Alive(), func(x *simtest.Node) bool { return x == n })[0]
}

// openAt is open through one node.
func (w tables) openAt(n *simtest.Node, id, game, name string) *tab {
	w.T.Helper()
	var place cluster.Place
	var err error
	if !w.Eventually(10*time.Second, func() bool {
		place, err = w.EnterAs(n.Machine, n, id, game, name)
		return err == nil
	}) {
		w.Fail("%s gets no place in %s: %v", id, name, err)
	}
	x := w.connect(id, place)
	if !w.Eventually(6*time.Second, func() bool { return x.Visitor.Frames.Load() > 0 }) {
		w.Fail("%s does not get into %s: %s", id, name, x.end())
	}
	return x
}

// untilForgotten waits until a node that is cut off has dropped the record of a tab's match.
func (w tables) untilForgotten(n *simtest.Node, x *tab) {
	for range 60 {
		if _, known := n.Router.Record(x.match); !known {
			return
		}
		w.Endure(time.Second)
	}
	w.Fail("%s still knows %s", n.Name, x.match)
}

// tip changes a save through a route.
func tip(n *simtest.Node, id string) error {
	return cluster.UpdateSave(context.Background(), n.Node, id, "table", func(c *coins) error { c.Coins++; return nil })
}

// cutOffWorld cuts the owner of a world off from its peers. try connects "ga" to the copy that stays there.
func (w tables) cutOffWorld() (alone *simtest.Node, world string, try, mend func()) {
	world = w.open("gb", "town", "north").match
	stale := w.place("ga", "town", "north")
	w.Endure(3 * time.Second)
	alone = w.owner(world)
	mend = w.CutFromPeers(alone)
	w.Endure(8 * time.Second)
	try = func() {
		if alone.Host.Get(world) == nil {
			w.Fail("the copy of the world is gone already")
		}
		w.NoEntry.Store(true) // so that this attempt, which the client gives up, does not find the real world
		late := w.connect("ga", stale)
		time.Sleep(300 * time.Millisecond)
		w.drop(late)
		w.NoEntry.Store(false)
	}
	return alone, world, try, mend
}

// A node that reaches the database and players, but no other node, still has its copy of a world. A connection to that
// copy must not take the save from a match that has begun on the other side.
func TestSimCutOffWorldLeavesTheSaveOfAHealthyMatch(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	atTables(t, 0, []int{3}, func(w tables) {
		alone, _, try, mend := w.cutOffWorld()
		cave := w.openAt(w.other(alone), "ga", "live", "south")
		try()
		for range 2 {
			cave.send("buy 1") // 7 coins
			w.Endure(25 * time.Second)
		}
		if !w.seated(cave) || w.Log.Has("save rejected") {
			w.Fail("the match has lost the save: %s", cave.end())
		}
		mend()
		w.Endure(15 * time.Second)
		w.finish(cave)
		time.Sleep(3 * time.Second)
		w.want(114)
	})
}

// Nothing but the term keeps that copy from a save which no running match has.
func TestSimCutOffWorldHoldsNoSave(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, format := range []journal.Format{journal.Previous, 0} {
		atTables(t, format, []int{3}, func(w tables) {
			alone, world, try, mend := w.cutOffWorld()
			try()
			held, err := alone.Progress.DB.Store.HeldBy(context.Background(), world, "table")
			if _, taken := held["ga"]; taken || len(held) != 1 {
				w.Fail("the world holds %v: %v", held, err)
			}
			mend()
			w.Endure(15 * time.Second)
			w.open("ga", "town", "north")
		})
	}
}

func TestSimCutOffNodeWaitsForASaveThatItCannotSee(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, after := range []time.Duration{0, 8 * time.Second, 90 * time.Second} {
		atTables(t, 0, []int{3}, func(w tables) {
			w.Endure(3 * time.Second)
			alone := w.Alive()[2]
			mend := w.CutFromPeers(alone)
			w.Endure(after)
			cave := w.openAt(w.other(alone), "ga", "live", "south")
			w.Endure(after + 6*time.Second)
			if err := tip(alone, "ga"); !errors.Is(err, vocab.ErrUnreachable) {
				w.Fail("%v after the cut, a route gets %v", after, err)
			}
			cave.send("spend 10")
			mend()
			w.Endure(15 * time.Second)
			w.finish(cave)
			time.Sleep(3 * time.Second)
			if err := tip(alone, "ga"); err != nil {
				w.Fail("afterwards a route gets %v", err)
			}
			w.want(91)
		})
	}
}

// The survivor of two nodes cannot tell a lost host from a partition. It still serves those who have played before the
// loss, and those whose matches it has run itself.
func TestSimSurvivorKeepsNobodyOut(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	atTables(t, 0, []int{2}, func(w tables) {
		w.finish(w.open("ga", "live", "north"))
		w.Endure(2 * time.Second)
		lost, survivor := w.Alive()[0], w.Alive()[1]
		lost.Machine.Isolate()
		w.Endure(40 * time.Second)
		x := w.openAt(survivor, "gb", "live", "south")
		x.send("spend 10")
		if err := w.End(survivor, x.match, "{}"); err != nil {
			w.T.Fatal(err)
		}
		w.Endure(2 * directory.EndedFor)
		if _, cutOff := survivor.Peers.CutOffSince(); !cutOff {
			w.Fail("the survivor knows that it is alone")
		}
		for _, id := range []string{"ga", "gb"} {
			w.openAt(survivor, id, "live", "east")
		}
		w.Net.Heal()
		w.Endure(15 * time.Second)
	})
}

// In a long partition, an entry gets a save whose lease is from before it. The earlier seat must not play on.
func TestSimEntryBehindAPartitionEndsTheEarlierSeat(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	atTables(t, 0, []int{2}, func(w tables) {
		// A new name needs the lobby, which stays with the first voter. So the earlier seat must be on the other node.
		there := slices.MinFunc(w.Alive(), func(a, b *simtest.Node) int {
			return strings.Compare(a.Peers.ID(), b.Peers.ID())
		})
		first := w.open("ga", "live", "north")
		for k := 0; w.owner(first.match) == there && k < 20; k++ {
			first = w.open("ga", "live", fmt.Sprint("north", k))
		}
		w.Endure(12 * time.Second)
		mend := w.CutFromPeers(there)
		w.untilForgotten(there, first)
		w.Endure(directory.DropAfter)
		second := w.openAt(there, "ga", "live", "south")
		first.send("spend 10")
		w.Endure(12 * time.Second)
		if !strings.Contains(first.end(), "entered another match") || !w.seated(second) {
			w.Fail("the old tab has ended with %q, and the new one with %q", first.end(), second.end())
		}
		mend()
		w.Endure(15 * time.Second)
	})
}

// takeSave does to the save of "ga" what a node does that cannot see their match.
func (w tables) takeSave() {
	w.Exec(`UPDATE overtime_saves SET match_id = '', lease = lease + 1, newest = newest + 1, data = '{"Coins":50}'`)
}

func (w tables) wantReport(match string) {
	w.T.Helper()
	if list := fmt.Sprint(w.Operate(http.StatusOK, "GET", "/v1/problems", nil)); !strings.Contains(list, match) {
		w.Fail("the problems are %s", list)
	}
}

func TestSimRejectedSaveEndsItsSeat(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, game := range []string{"live", "town", "mail"} {
		atTables(t, 0, oneAndThree, func(w tables) {
			ada := w.open("ga", game, "north")
			w.open("gb", game, "north")
			w.Endure(12 * time.Second)
			w.takeSave()
			ada.send("spend 1")
			if !w.Eventually(12*time.Second, func() bool { return w.Log.Has("save rejected") }) {
				w.Fail("the save is not rejected")
			}
			w.Endure(3 * time.Second)
			w.wantReport(ada.match)
			if stays := game == "mail"; w.seated(ada) != stays {
				w.Fail("in %s, the connection has ended with %q", game, ada.end())
			} else if !stays {
				ada = w.open("ga", game, "north")
			}
			ada.send("spend 5")
			w.want(45)
		})
	}
}

func TestSimPurchaseOutlivesARejectedSave(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for game, want := range map[string]int32{"live": 56, "mail": 57} {
		atTables(t, 0, oneAndThree, func(w tables) {
			ada := w.open("ga", game, "north")
			w.open("gb", game, "north")
			w.Endure(12 * time.Second)
			w.takeSave()
			ada.send("buy 1")
			ada.send("spend 1")
			w.Endure(30 * time.Second)
			w.wantReport(ada.match)
			if w.seated(ada) != (game == "mail") {
				w.Fail("in %s, the connection has ended with %q", game, ada.end())
			}
			w.want(want)
		})
	}
}
