package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// cardVisit is a player of cards who connects for a moment.
type cardVisit struct {
	client.Nop
	draw bool

	mu           sync.Mutex
	number, turn uint32
	hand         []uint32
}

func (v *cardVisit) Welcome(_ *client.Client, w *schema.Welcome, _ bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.number = w.Player
}

func (v *cardVisit) Frame(c *client.Client, _ uint32) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.hand = nil
	c.View().Each(0, func(_ uint32, row []int32) { v.turn = uint32(row[1]) })
	c.View().Each(2, func(id uint32, _ []int32) { v.hand = append(v.hand, id) })
	if v.draw && v.turn == v.number {
		v.draw = c.Command([]byte("draw")) != nil
	}
}

// visit connects a player for 5 s, with a new token from the backend.
func visit(w *simtest.DiskWorld, n *simtest.Node, match, player string, draw bool) *cardVisit {
	w.T.Helper()
	status, got := w.Call(n, "POST", "/v1/matches/"+match+"/tokens", "", `{"players":[{"id":"`+player+`"}]}`)
	if status >= 300 {
		w.T.Fatalf("tokens: %d %v", status, got)
	}
	v := &cardVisit{draw: draw}
	c, err := client.New(client.Config{
		URL: n.PlayURL(), Token: got["tokens"].(map[string]any)[player].(string), Handler: v, Dial: n.Machine.Dial,
		Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		w.T.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	_ = c.Run(ctx)
	return v
}

// wantAsleep waits a minute, and checks that the node's only match sleeps and is listed.
func wantAsleep(w *simtest.DiskWorld, n *simtest.Node, match string) {
	w.T.Helper()
	time.Sleep(time.Minute)
	_, got := w.Call(n, "GET", "/v1/matches", "", "")
	list := got["matches"].([]any)
	if len(list) != 1 || list[0].(map[string]any)["sleeping"] != true || n.Host.Count() > 0 {
		w.T.Fatalf("%d matches run; the list: %v", n.Host.Count(), list)
	}
	if r, ok := n.Router.Record(match); !ok || !r.Live() {
		w.Fail("the directory has %+v", r)
	}
}

// pass lets time go by with the node down, which takes no steps in virtual time.
func pass(w *simtest.DiskWorld, n *simtest.Node, d time.Duration) *simtest.Node {
	data := w.Crash(n)[0]
	time.Sleep(d)
	return w.Boot(data)
}

func turnsOf(w *simtest.DiskWorld, match string) (players []string) {
	for _, b := range w.Delivered(match) {
		var data struct {
			Player string `json:"player_id"`
		}
		if b.Type == "event" && b.Name == "turn" && json.Unmarshal(b.Data, &data) == nil {
			players = append(players, data.Player)
		}
	}
	return players
}

func TestSimSleepingSeatFollowsIntoTheAccount(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		w.Adjust = func(c *cluster.Config) { c.Games, c.SeatHold, c.EmptyAfter = []game.Def{cards.Game()}, 0, 0 }
		n := w.Boot("")
		_, made := w.Call(n, "POST", "/v1/matches", "", simtest.SlowGame)
		id := made["match_id"].(string)
		guest := visit(w, n, id, "guest", false)
		wantAsleep(w, n, id)
		n.Identities.Link(context.Background(), "guest", "account", true)
		n = pass(w, n, simtest.Day)
		wantAsleep(w, n, id)
		if seats, _ := n.Host.SeatedAsleep(t.Context(), host.ThisNode, "account"); len(seats) != 1 {
			w.Fail("the account has the seats %v", seats)
		}
		if account := visit(w, n, id, "account", false); guest.number == 0 || account.number != guest.number {
			w.Fail("the guest was player %d, the account is player %d", guest.number, account.number)
		}
	})
}

func TestSimCardsOverDays(t *testing.T) {
	if testing.Short() {
		t.Skip("takes weeks of virtual time: make test-sim")
	}
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		w.Adjust = func(c *cluster.Config) { c.Games, c.SeatHold, c.EmptyAfter = []game.Def{cards.Game()}, 0, 0 }
		n := w.Boot("")
		_, made := w.Call(n, "POST", "/v1/matches", "", simtest.SlowGame)
		id := made["match_id"].(string)
		wantAsleep(w, n, id) // it waits for its first player
		n = pass(w, n, simtest.Day)
		visit(w, n, id, "ada", false)
		wantAsleep(w, n, id)
		n = pass(w, n, simtest.Day)
		visit(w, n, id, "bob", false) // the cards are dealt
		wantAsleep(w, n, id)
		seats, _ := n.Host.SeatedAsleep(t.Context(), host.ThisNode, "ada")
		if len(seats) != 1 || seats[0].ID != id {
			w.Fail("ada has the seats %v", seats)
		}

		first := turnsOf(w, id)
		if len(first) != 1 {
			w.T.Fatalf("turns: %q", first)
		}
		before := visit(w, n, id, first[0], false)
		wantAsleep(w, n, id)
		n = pass(w, n, 2*simtest.Day)
		after := visit(w, n, id, first[0], true)
		if after.number != before.number || len(before.hand) != 5 || len(after.hand) != 6 || len(turnsOf(w, id)) != 2 {
			w.Fail("before two days: %+v; after a draw: %+v; turns %q", before, after, turnsOf(w, id))
		}
		if _, got := w.Call(n, "GET", "/v1/matches/"+id, "", ""); got["tick"].(float64) < 4*simtest.Day.Seconds()*10 {
			w.Fail("after four days the match is at tick %v", got["tick"])
		}

		wantAsleep(w, n, id)
		n = pass(w, n, 3*simtest.Day-3*time.Minute)
		if wantAsleep(w, n, id); len(turnsOf(w, id)) != 2 {
			w.Fail("a turn has timed out early: %q", turnsOf(w, id))
		}
		if wantAsleep(w, n, id); len(turnsOf(w, id)) != 3 { // its own timer has woken it
			w.Fail("the turn has not timed out: %q", turnsOf(w, id))
		}

		for range 5 { // nobody comes any more: turns time out, then a seat expires
			n = pass(w, n, 3*simtest.Day)
			time.Sleep(time.Minute)
		}
		w.WantOutcomes(id, "finished")
	})
}

// In a cluster, events reach the webhook across a failover, and are never taken for results.
func TestSimEventsInACluster(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := &simtest.DiskWorld{World: sim, Adjust: func(c *cluster.Config) { c.Games = []game.Def{cards.Game()} }}
		n := w.BootCluster("", "", "")[0]
		_, made := w.Call(n, "POST", "/v1/matches", "", `{"settings":{"turn_seconds":10}}`)
		id := made["match_id"].(string)
		visit(w, n, id, "ada", false)
		visit(w, n, id, "bob", false) // the first turn begins after 3 s
		time.Sleep(10 * time.Second)
		w.Crash(w.Hosts(&simtest.Match{ID: id})...)
		time.Sleep(22 * time.Second)
		if turns := turnsOf(w, id); len(turns) != 4 || turns[0] == turns[1] || turns[0] != turns[2] {
			w.Fail("turns: %q", turns)
		}
		w.WantOutcomes(id)
	})
}

func TestSimWakingRespectsMaxMatches(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		w.Adjust = func(c *cluster.Config) { c.Games, c.MaxMatches = []game.Def{cards.Game()}, 1 }
		n := w.Boot("")
		_, first := w.Call(n, "POST", "/v1/matches", "", simtest.SlowGame)
		path := fmt.Sprint("/v1/matches/", first["match_id"])
		time.Sleep(time.Minute)
		if status, got := w.Call(n, "POST", "/v1/matches", "", simtest.SlowGame); status != http.StatusCreated {
			w.T.Fatalf("a sleeping match takes a place: %d %v", status, got)
		}
		if status, _ := w.Call(n, "GET", path, "", ""); status != http.StatusServiceUnavailable {
			w.Fail("waking on a full node: status %d", status)
		}
		time.Sleep(time.Minute)
		if _, got := w.Call(n, "GET", "/v1/matches?limit=1", "", ""); len(got["matches"].([]any)) != 1 ||
			got["next"] == nil {
			w.Fail("first page: %v", got)
		}
		if status, got := w.Call(n, "DELETE", path, "", ""); status >= 300 || simtest.CountSleeping(n.Node) != 1 {
			w.Fail("delete: %d %v", status, got)
		}
	})
}

// Requests at any moment around falling asleep take effect.
func TestSimRequestsWhileFallingAsleep(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		w.Adjust = func(c *cluster.Config) {
			c.Games, nodetest.Env(c).SleepAfter = []game.Def{cards.Game()}, time.Second
		}
		n := w.Boot("")
		_, made := w.Call(n, "POST", "/v1/matches", "", simtest.SlowGame)
		path := fmt.Sprint("/v1/matches/", made["match_id"])
		for i := range 24 {
			time.Sleep(800*time.Millisecond + time.Duration(i)*25*time.Millisecond)
			action := fmt.Sprintf(`{"paused":%v}`, i%2 == 0)
			status, answer := w.Call(n, "POST", path+"/pause", "", action)
			if _, got := w.Call(n, "GET", path, "", ""); status >= 300 || got["paused"] != (i%2 == 0) {
				w.Fail("%s: %d %v, then %v", action, status, answer, got)
			}
		}
		if _, got := w.Call(n, "GET", path, "", ""); got["epoch"].(float64) < 3 {
			w.Fail("the match has hardly slept: %v", got)
		}
	})
}

func TestSimTurnBasedMatchOutlivesTheCluster(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		w.Games = []game.Def{cards.Game()}
		w.Grow(3)
		_, made := w.Call(w.Alive()[0], "POST", "/v1/matches", "", simtest.SlowGame)
		id := made["match_id"].(string)
		visit := func(player string, draw bool) *cardVisit {
			return visit(w.DiskWorld, w.AnyNode(w.Rand), id, player, draw)
		}
		visit("ada", false)
		w.UntilAllSleep()
		visit("bob", false)
		w.Endure(time.Minute)
		player := map[uint32]string{1: "ada", 2: "bob"}
		mover := player[visit("ada", false).turn]
		moved := visit(mover, true)
		w.Redeploy(0)
		time.Sleep(store.RenewalLife + 10*time.Second)
		after := visit(mover, false)
		if len(moved.hand) == 0 || !slices.Equal(slices.Sorted(slices.Values(after.hand)),
			slices.Sorted(slices.Values(moved.hand))) || after.turn != moved.turn || moved.turn == moved.number {
			w.Fail("%s had the hand %v at turn %d, and now has %v at %d", mover, moved.hand, moved.turn, after.hand,
				after.turn)
		}

		w.SetDatabase(func() { w.Outage = true })
		if v := visit(player[after.turn], true); v.turn != after.number {
			w.Fail("no move is confirmed while the database is down")
		}
		if time.Sleep(2 * time.Minute); w.Awake() != 1 {
			w.Fail("the match has stopped running during the outage")
		}
		w.SetDatabase(func() { w.Outage = false })
		w.UntilAllSleep()

		turns := len(turnsOf(w.DiskWorld, id))
		w.Redeploy(3*simtest.Day + time.Hour)
		if !w.Eventually(time.Minute, func() bool { return len(turnsOf(w.DiskWorld, id)) == turns+1 }) {
			w.Fail("the deadline has not woken the match: turns %v, %d before", turnsOf(w.DiskWorld, id), turns)
		}
		w.WantOutcomes(id)
	})
}
