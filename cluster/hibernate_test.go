package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math"
	"net/http"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

const (
	day      = 24 * time.Hour
	slowGame = `{"settings":{"turn_seconds":259200},"seat_hold_seconds":1209600,"labels":{"open":"true"}}`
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
func (w *diskWorld) visit(n *simNode, match, player string, draw bool) *cardVisit {
	w.t.Helper()
	status, got := w.call(n, "POST", "/v1/matches/"+match+"/tokens", "", `{"players":[{"id":"`+player+`"}]}`)
	if status >= 300 {
		w.t.Fatalf("tokens: %d %v", status, got)
	}
	v := &cardVisit{draw: draw}
	c, err := client.New(client.Config{
		URL: n.url(), Token: got["tokens"].(map[string]any)[player].(string), Handler: v, Dial: n.host.Dial,
		Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		w.t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	_ = c.Run(ctx)
	return v
}

// wantAsleep waits a minute, and checks that the node's only match sleeps and is listed.
func (w *diskWorld) wantAsleep(n *simNode, match string) {
	w.t.Helper()
	time.Sleep(time.Minute)
	_, got := w.call(n, "GET", "/v1/matches", "", "")
	list := got["matches"].([]any)
	if len(list) != 1 || list[0].(map[string]any)["sleeping"] != true || n.Node.host.Count() > 0 {
		w.t.Fatalf("%d matches run; the list: %v", n.Node.host.Count(), list)
	}
	if r, ok := n.router.Record(match); !ok || !r.Live() {
		w.fail("the directory has %+v", r)
	}
}

// pass lets time go by with the node down, which takes no steps in virtual time.
func (w *diskWorld) pass(n *simNode, d time.Duration) *simNode {
	data := w.crash(n)[0]
	time.Sleep(d)
	return w.boot(data)
}

func (w *diskWorld) turns(match string) (players []string) {
	for _, b := range w.delivered(match) {
		var data struct {
			Player string `json:"player_id"`
		}
		if b.Type == "event" && b.Name == "turn" && json.Unmarshal(b.Data, &data) == nil {
			players = append(players, data.Player)
		}
	}
	return players
}

func TestSleepingSeatFollowsIntoTheAccount(t *testing.T) {
	singleNode(t, 1, func(w *diskWorld) {
		w.adjust = func(c *Config) { c.Games, c.SeatHold, c.EmptyAfter = []game.Def{cards.Game()}, 0, 0 }
		n := w.boot("")
		_, made := w.call(n, "POST", "/v1/matches", "", slowGame)
		id := made["match_id"].(string)
		guest := w.visit(n, id, "guest", false)
		w.wantAsleep(n, id)
		n.identities.Link(context.Background(), "guest", "account", true)
		n = w.pass(n, day)
		w.wantAsleep(n, id)
		if seats, _ := n.Node.host.SeatedAsleep(t.Context(), host.ThisNode, "account"); len(seats) != 1 {
			w.fail("the account has the seats %v", seats)
		}
		if account := w.visit(n, id, "account", false); guest.number == 0 || account.number != guest.number {
			w.fail("the guest was player %d, the account is player %d", guest.number, account.number)
		}
	})
}

func TestCardsOverDays(t *testing.T) {
	if testing.Short() {
		t.Skip("takes weeks of virtual time: make test-long")
	}
	singleNode(t, 1, func(w *diskWorld) {
		w.adjust = func(c *Config) { c.Games, c.SeatHold, c.EmptyAfter = []game.Def{cards.Game()}, 0, 0 }
		n := w.boot("")
		_, made := w.call(n, "POST", "/v1/matches", "", slowGame)
		id := made["match_id"].(string)
		w.wantAsleep(n, id) // it waits for its first player
		n = w.pass(n, day)
		w.visit(n, id, "ada", false)
		w.wantAsleep(n, id)
		n = w.pass(n, day)
		w.visit(n, id, "bob", false) // the cards are dealt
		w.wantAsleep(n, id)
		seats, _ := n.Node.host.SeatedAsleep(t.Context(), host.ThisNode, "ada")
		if len(seats) != 1 || seats[0].ID != id {
			w.fail("ada has the seats %v", seats)
		}

		first := w.turns(id)
		if len(first) != 1 {
			w.t.Fatalf("turns: %q", first)
		}
		before := w.visit(n, id, first[0], false)
		w.wantAsleep(n, id)
		n = w.pass(n, 2*day)
		after := w.visit(n, id, first[0], true)
		if after.number != before.number || len(before.hand) != 5 || len(after.hand) != 6 || len(w.turns(id)) != 2 {
			w.fail("before two days: %+v; after a draw: %+v; turns %q", before, after, w.turns(id))
		}
		if _, got := w.call(n, "GET", "/v1/matches/"+id, "", ""); got["tick"].(float64) < 4*day.Seconds()*10 {
			w.fail("after four days the match is at tick %v", got["tick"])
		}

		w.wantAsleep(n, id)
		n = w.pass(n, 3*day-3*time.Minute)
		if w.wantAsleep(n, id); len(w.turns(id)) != 2 {
			w.fail("a turn has timed out early: %q", w.turns(id))
		}
		if w.wantAsleep(n, id); len(w.turns(id)) != 3 { // its own timer has woken it
			w.fail("the turn has not timed out: %q", w.turns(id))
		}

		for range 5 { // nobody comes any more: turns time out, then a seat expires
			n = w.pass(n, 3*day)
			time.Sleep(time.Minute)
		}
		w.wantOutcomes(id, "finished")
	})
}

// In a cluster, events reach the webhook across a failover, and are never taken for results.
func TestEventsInACluster(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := &diskWorld{simWorld: sim, adjust: func(c *Config) { c.Games = []game.Def{cards.Game()} }}
		n := w.bootCluster("", "", "")[0]
		_, made := w.call(n, "POST", "/v1/matches", "", `{"settings":{"turn_seconds":10}}`)
		id := made["match_id"].(string)
		w.visit(n, id, "ada", false)
		w.visit(n, id, "bob", false) // the first turn begins after 3 s
		time.Sleep(10 * time.Second)
		w.crash(w.hosts(&simMatch{id: id})...)
		time.Sleep(22 * time.Second)
		if turns := w.turns(id); len(turns) != 4 || turns[0] == turns[1] || turns[0] != turns[2] {
			w.fail("turns: %q", turns)
		}
		w.wantOutcomes(id)
	})
}

func TestWakingRespectsMaxMatches(t *testing.T) {
	singleNode(t, 1, func(w *diskWorld) {
		w.adjust = func(c *Config) { c.Games, c.MaxMatches = []game.Def{cards.Game()}, 1 }
		n := w.boot("")
		_, first := w.call(n, "POST", "/v1/matches", "", slowGame)
		path := fmt.Sprint("/v1/matches/", first["match_id"])
		time.Sleep(time.Minute)
		if status, got := w.call(n, "POST", "/v1/matches", "", slowGame); status != http.StatusCreated {
			w.t.Fatalf("a sleeping match takes a place: %d %v", status, got)
		}
		if status, _ := w.call(n, "GET", path, "", ""); status != http.StatusServiceUnavailable {
			w.fail("waking on a full node: status %d", status)
		}
		time.Sleep(time.Minute)
		if _, got := w.call(n, "GET", "/v1/matches?limit=1", "", ""); len(got["matches"].([]any)) != 1 ||
			got["next"] == nil {
			w.fail("first page: %v", got)
		}
		if status, got := w.call(n, "DELETE", path, "", ""); status >= 300 || countSleeping(n.Node) != 1 {
			w.fail("delete: %d %v", status, got)
		}
	})
}

// Requests at any moment around falling asleep take effect.
func TestRequestsWhileFallingAsleep(t *testing.T) {
	singleNode(t, 1, func(w *diskWorld) {
		w.adjust = func(c *Config) { c.Games, c.disk.SleepAfter = []game.Def{cards.Game()}, time.Second }
		n := w.boot("")
		_, made := w.call(n, "POST", "/v1/matches", "", slowGame)
		path := fmt.Sprint("/v1/matches/", made["match_id"])
		for i := range 24 {
			time.Sleep(800*time.Millisecond + time.Duration(i)*25*time.Millisecond)
			action := fmt.Sprintf(`{"paused":%v}`, i%2 == 0)
			status, answer := w.call(n, "POST", path+"/pause", "", action)
			if _, got := w.call(n, "GET", path, "", ""); status >= 300 || got["paused"] != (i%2 == 0) {
				w.fail("%s: %d %v, then %v", action, status, answer, got)
			}
		}
		if _, got := w.call(n, "GET", path, "", ""); got["epoch"].(float64) < 3 {
			w.fail("the match has hardly slept: %v", got)
		}
	})
}

// BenchmarkSleepingMatches reports the memory of a card game of four that has fallen asleep. Run it with -benchtime
// 10000x.
func BenchmarkSleepingMatches(b *testing.B) {
	cfg := Config{
		Games: []game.Def{cards.Game()}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Data: b.TempDir(), Durable: true,
		Log: slog.New(slog.DiscardHandler), MaxMatches: 100_000,
	}
	cfg.disk.SleepAfter = time.Second
	n, err := Start(cfg)
	if err != nil {
		b.Fatal(err)
	}
	defer n.Stop(context.Background())
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	fill := func(from, to int) float64 {
		var tables sync.WaitGroup
		slots := make(chan struct{}, 100)
		for i := from; i < to; i++ {
			slots <- struct{}{}
			tables.Go(func() {
				defer func() { <-slots }()
				if err := playAndLeave(n, i); err != nil {
					b.Error(err)
				}
			})
		}
		tables.Wait()
		for n.host.Count() > 0 && !b.Failed() {
			time.Sleep(100 * time.Millisecond)
		}
		time.Sleep(6 * time.Second) // until the timers of closed connections are gone
		return heap()
	}
	warmUp := min(b.N, 600) // grows the buffers that do not depend on the number of sleeping matches
	before := fill(0, warmUp)
	b.ReportMetric((fill(warmUp, warmUp+b.N)-before)/float64(b.N), "B/match")
	b.ReportMetric(float64(countSleeping(n)), "asleep")
}

// leaver disconnects as soon as it is welcome.
type leaver struct {
	client.Nop
	cancel func()
}

func (l leaver) Frame(*client.Client, uint32) { l.cancel() }

func playAndLeave(n *Node, table int) error {
	id, err := n.Create(context.Background(), Match{SeatHold: 14 * day, Settings: []byte(`{"turn_seconds":259200}`)})
	errs := make(chan error, 4)
	for seat := range cap(errs) {
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), patience)
			defer cancel()
			signed, _ := n.host.Sign(id, admin.Player{ID: fmt.Sprintf("player-%08d-%d", table, seat), Name: "Somebody"},
				time.Hour)
			c, err := client.New(client.Config{
				URL: operator{n, n.host}.PlayerURL(""), Token: signed, Handler: leaver{cancel: cancel},
				Log: slog.New(slog.DiscardHandler),
			})
			if err == nil {
				_ = c.Run(ctx)
			}
			errs <- err
		}()
	}
	for range cap(errs) {
		if e := <-errs; err == nil {
			err = e
		}
	}
	return err
}

// countSleeping counts the matches that sleep on a node.
func countSleeping(n *Node) int {
	list, _ := n.durable.Sleeping(context.Background(), host.ThisNode, admin.MatchQuery{Limit: math.MaxInt})
	return len(list)
}
