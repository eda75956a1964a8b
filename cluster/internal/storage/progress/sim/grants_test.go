package sim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// onFairs runs a test on a single node, and on a cluster of three.
func onFairs(t *testing.T, adjust func(*cluster.Config), f func(w *fairWorld)) {
	for name, size := range map[string]int{"single": 1, "cluster": 3} {
		t.Run(name, func(t *testing.T) {
			simtest.Seeds(t, 1, func(sim *simtest.World) { f(openFair(sim, size, false, adjust)) })
		})
	}
}

// support makes a request of a node's admin API, with a reason. The status is 0 if there is no answer.
func support(w *simtest.World, n *simtest.Node, method, path, key, body string) (status int, answer string) {
	r, _ := http.NewRequest(method, "http://"+n.Machine.Addr(8081)+path, strings.NewReader(body))
	r.Header = http.Header{"Authorization": {"Bearer key"}, "Content-Type": {"application/json"},
		"Overtime-Reason": {"a test"}}
	if key != "" {
		r.Header.Set("Idempotency-Key", key)
	}
	c := http.Client{Transport: &http.Transport{DialContext: n.Machine.Dial, DisableKeepAlives: true},
		Timeout: 12 * time.Second}
	resp, err := c.Do(r)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	b, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, string(b)
}

func (w *fairWorld) wantAnswer(request, key, body string, status int, parts ...string) string {
	w.T.Helper()
	method, path, _ := strings.Cut(request, " ")
	got, answer := support(w.World, w.AnyNode(w.Rand), method, path, key, body)
	if got != status || slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(answer, part) }) {
		w.T.Fatalf("%s: %d %s; want %d with %q", request, got, answer, status, parts)
	}
	return answer
}

func (w *fairWorld) leave(p *simtest.Player) {
	p.Cancel()
	<-p.Done
}

func TestSimGrantTakesAtMostTwiceAsLongAsAnAnswer(t *testing.T) {
	onFairs(t, nil, func(w *fairWorld) {
		for _, name := range []string{"fair", "tent"} {
			_, v := w.Stay("g"+name, name, "north")
			for range 5 {
				time.Sleep(w.UpTo(time.Second))
				askFair(w, v, probeFair, prize{"g" + name, []int32{w.newToken("g" + name)}})
				time.Sleep(2 * time.Second)
				m := askFair(w, v, seeFair, struct{}{})
				if w.T.Logf("%s: answer after %d ticks, grant after %d", name, m.Answered, m.Given); m.Given == 0 ||
					m.Given > 2*m.Answered {
					w.T.Error("the grant is late")
				}
			}
		}
	})
}

func TestSimGrantsWaitInOrder(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	onFairs(t, nil, func(w *fairWorld) {
		_, sender := w.Stay("gb", "fair", "north")
		_, cellar := w.Stay("ga", "cellar", "north")
		tokens := []int32{w.give("ga")}
		for range 40 {
			tokens = append(tokens, w.newToken("ga"))
		}
		w.SetDatabase(func() { w.Outage = true })
		askFair(w, sender, award, prize{"ga", tokens[1:]})
		w.Endure(5 * time.Second)
		w.SetDatabase(func() { w.Outage = false })
		askFair(w, cellar, fillBags, true)
		w.wantTokens("ga", 5*time.Second)
		_, v := w.Stay("ga", "fair", "south")
		w.wantTokens("ga", 24*time.Second) // between two rounds of offers: later grants may pass refused ones
		askFair(w, v, fillBags, false)
		w.wantTokens("ga", 11*time.Second, tokens...)
	})
}

func TestSimRefusedGrants(t *testing.T) {
	onFairs(t, nil, func(w *fairWorld) {
		ctx := context.Background()
		_, v := w.Stay("ga", "tent", "north")
		lost := w.newToken("nobody")
		askFair(w, v, award, prize{"nobody", []int32{lost}})
		token := w.give("ga")
		for want, err := range map[error]error{
			nil:                 cluster.Give(ctx, w.node(), fairToken, "ga", token, tokenKey(token)),
			vocab.ErrKeyReused:  cluster.Give(ctx, w.node(), fairToken, "ga", token+1, tokenKey(token)),
			vocab.ErrInvalid:    cluster.Give(ctx, w.node(), fairToken, "ga", token, ""),
			game.ErrCallRefused: cluster.Give(ctx, w.node(), structs.Grant[int]{Name: "other"}, "ga", 1, "other"),
		} {
			if !errors.Is(err, want) {
				w.T.Errorf("%v, want %v", err, want)
			}
		}
		if w.wantTokens("ga", time.Second, token); !w.fates()[lost].refused {
			w.T.Error("a grant to an unknown player is not refused")
		}
	})
}

// The manual's shop relies on this.
func TestSimAServiceGivesAfterItsWorldIsDeleted(t *testing.T) {
	const token = 7
	shop := func(c *cluster.Config) {
		c.Services = []cluster.Service{cluster.Serve(fairEcho,
			func(ctx context.Context, c cluster.Call, n int) (int, error) {
				time.Sleep(12 * time.Second) // longer than a match waits for a player's call
				return n, cluster.Give(ctx, c.Node, fairToken, "ga", token, c.Key)
			})}
	}
	onFairs(t, shop, func(w *fairWorld) {
		_, v := w.Stay("ga", "fair", "north")
		askFair(w, v, probeFair, prize{})
		w.wantAnswer("POST /v1/matches/"+*v.Match.Load()+"/pause", "", `{"paused": true}`, http.StatusAccepted)
		if err := w.node().DeleteWorld(context.Background(), "fair", "north"); err != nil {
			w.T.Fatal(err)
		}
		w.Stay("ga", "fair", "south")
		w.wantTokens("ga", 30*time.Second, token)
	})
}

func TestSimBacklogIsDeliveredOnce(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	onFairs(t, nil, func(w *fairWorld) {
		_, sender := w.Stay("ga", "cellar", "north") // which accepts no grants
		_, receiver := w.Stay("gb", "cellar", "north")
		pass := func(from *simtest.Visitor, count int) {
			gifts := prize{To: "gb"}
			for range count {
				gifts.Tokens = append(gifts.Tokens, w.newToken("gb"))
			}
			data, _ := json.Marshal(gifts)
			from.Command.Store(new(append([]byte("pass "), data...)))
			if !w.Eventually(time.Minute, func() bool { return w.fates()[gifts.Tokens[count-1]].answered }) {
				w.T.Fatal("a grant has no outcome")
			}
		}
		for range 12 { // more than a seat has receipts for
			pass(sender, game.MaxWaitingGrants/4)
		}
		pass(receiver, 1) // a purchase
		last := w.give("gb")
		w.Stay("gb", "fair", "north")
		time.Sleep(w.UpTo(time.Second))
		w.Redeploy(time.Second)
		w.Endure(time.Minute)
		w.Stay("gb", "fair", "north")
		time.Sleep(8 * time.Second) // less than between two regular writes of a save
		bag, err := cluster.ReadSave[struct{ Tokens []int32 }](context.Background(), w.node(), "gb", "fair")
		if distinct := len(slices.Compact(slices.Sorted(slices.Values(bag.Tokens)))); err != nil ||
			distinct != len(w.fates()) || distinct != len(bag.Tokens) {
			w.T.Errorf("%d tokens, %d distinct, of %d: %v", len(bag.Tokens), distinct, len(w.fates()), err)
		}
		if k := slices.Index(bag.Tokens, last); k >= game.MaxWaitingGrants {
			w.T.Errorf("a purchase has waited for %d gifts", k)
		}
	})
}

// The database loses that a grant is settled, and the player has gone on to a game that keeps no receipts.
func TestSimGrantOutlivesARewindInAGameWithoutGrants(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	onFairs(t, nil, func(w *fairWorld) {
		w.Stay("ga", "cellar", "south")
		token := w.give("ga")
		var cellar *simtest.Visitor
		w.GoBack("fair", nil, func() {
			p, _ := w.Stay("ga", "tent", "north")
			w.wantTokens("ga", time.Second, token)
			w.leave(p)
			_, cellar = w.Stay("ga", "cellar", "north")
			time.Sleep(30 * time.Second)
		})
		time.Sleep(1100 * time.Millisecond)
		askFair(w, cellar, fillBags, false)
		w.Stay("ga", "fair", "north")
		w.wantTokens("ga", 2*time.Second, token)
	})
}

func TestSimGrantKindsBelongToOneSave(t *testing.T) {
	games := new(fairWorld).version(1)
	simtest.Run(t, 1, func(w *simtest.World) { openFair(w, 1, false, nil) }) // unchanged, they start
	games[1].SaveName = "other"
	if _, err := cluster.Start(cluster.Config{Games: games}); err == nil || !strings.Contains(err.Error(),
		"the same Def.SaveName") {
		t.Errorf("two saves for one kind: %v", err)
	}
}

func TestSimWorldsAndRoutesWriteBoards(t *testing.T) {
	onFairs(t, func(c *cluster.Config) { c.Boards = map[string]cluster.Board{"race": {LowerIsBetter: true}} },
		func(w *fairWorld) {
			ctx := context.Background()
			_, v := w.Stay("ga", "fair", "north")
			w.SetDatabase(func() { w.Flaky = true })
			for i := range int64(10) {
				askFair(w, v, scoreFair, game.BoardWrite{Board: "sum", Player: "ga", Points: 1})
				askFair(w, v, scoreFair, game.BoardWrite{Board: "race", Player: "ga", Points: 50 + i, Best: true})
			}
			askFair(w, v, scoreFair, game.BoardWrite{Board: "", Player: "ga", Points: 1})
			w.Endure(20 * time.Second)
			w.SetDatabase(func() { w.Flaky = false })
			w.Endure(10 * time.Second)
			for range 2 {
				if err := errors.Join(w.node().AddPoints(ctx, "sum", "ga", 100, "a"),
					w.node().BestPoints(ctx, "race", "ga", 55, "b")); err != nil {
					w.T.Fatal(err)
				}
			}
			if err := w.node().AddPoints(ctx, "sum", "ga", 7, "a"); !errors.Is(err, vocab.ErrKeyReused) {
				w.T.Errorf("a key with other points: %v", err)
			}
			for board, points := range map[string]int64{"sum": 110, "race": 50} {
				page, err := nodetest.Inside(w.node()).Progress.Board(ctx, progress.BoardQuery{Board: board, Limit: 5})
				if len(page.Entries) != 1 || page.Entries[0].Points != points || page.Entries[0].Name != "ga" {
					w.T.Errorf("%s: %+v, %v", board, page, err)
				}
			}
			if i := ownerInfo(w, *v.Match.Load()); len(i.Pending.Calls) > 0 {
				w.T.Errorf("%d calls are pending", len(i.Pending.Calls))
			}
		})
}

func (w *fairWorld) wantEnd(p *simtest.Player, within time.Duration) {
	w.T.Helper()
	select {
	case <-p.Done:
	case <-time.After(within):
		w.T.Fatalf("%s plays on", p.ID)
	}
}

func TestSimDeletionEndsSessionsAndRunsTheHook(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	var runs atomic.Int32
	hook := func(c *cluster.Config) {
		c.OnDelete = func(ctx context.Context, n *cluster.Node, ids []string) error {
			if runs.Add(1) == 1 {
				panic("a bug")
			}
			if _, err := n.Lookup(ctx, "fair", "nowhere"); !errors.Is(err, vocab.ErrNotFound) {
				return fmt.Errorf("a world that does not exist: %w", err)
			}
			return n.DeleteWorld(ctx, "fair", ids[0])
		}
	}
	onFairs(t, hook, func(w *fairWorld) {
		ctx := context.Background()
		runs.Store(0)
		w.Stay("ga", "fair", "ga")
		inWorld, world := w.Stay("ga", "fair", "north")
		inTent, _ := w.Stay("gb", "tent", "north")
		w.Stay("gc", "fair", "north")
		w.wantAnswer("DELETE /v1/players/ga", "", "", http.StatusNoContent)
		w.wantEnd(inWorld, time.Second)
		if !w.Eventually(time.Second, func() bool { return runs.Load() == 1 }) {
			w.T.Fatalf("the hook has run %d times", runs.Load())
		}
		if i := ownerInfo(w, *world.Match.Load()); slices.Contains(slices.Concat(i.Present, i.Leavers), "ga") {
			w.T.Errorf("the world remembers %v and %v", i.Present, i.Leavers)
		}
		w.wantAnswer("GET /v1/problems", "", "", http.StatusOK, "OnDelete has failed")
		w.wantAnswer("DELETE /v1/players/gb", "", "", http.StatusNoContent)
		w.wantEnd(inTent, time.Second)
		w.Redeploy(time.Second)
		w.Endure(90 * time.Second)
		if _, err := w.node().Lookup(ctx, "fair", "ga"); !errors.Is(err, vocab.ErrNotFound) {
			w.T.Errorf("the player's world after %d runs of the hook: %v", runs.Load(), err)
		}
		if answer := w.wantAnswer("GET /v1/players/ga", "", "", http.StatusOK); strings.Contains(answer, "seen") {
			w.T.Errorf("the store has %s", answer)
		}

		done := runs.Load()
		w.Stay("ga", "fair", "north")
		w.wantTokens("ga", 10*time.Second, w.give("ga"))
		if runs.Load() != done {
			w.T.Error("the hook runs again after a success")
		}
	})
}

func TestSimDeletedPlayerWaitsForTheHook(t *testing.T) {
	var broken atomic.Bool
	hook := func(c *cluster.Config) {
		c.OnDelete = func(context.Context, *cluster.Node, []string) error {
			if broken.Load() {
				return errors.New("a service is down")
			}
			return nil
		}
	}
	onFairs(t, hook, func(w *fairWorld) {
		broken.Store(true)
		w.Stay("ga", "fair", "north")
		w.wantAnswer("DELETE /v1/players/ga", "", "", http.StatusNoContent)
		_, v := w.Stay("gb", "fair", "north")
		var err error
		for _, n := range w.Alive() {
			if m := n.Host.Get(*v.Match.Load()); m != nil {
				err = n.Progress.Admit(context.Background(), m.Match, &loop.Attach{Who: journal.Join{ID: "ga"}})
			}
		}
		if lockout.Of(err) != lockout.Deleting {
			w.T.Errorf("while the hook fails: %v", err)
		}
		n := w.AnyNode(w.Rand)
		if _, err := w.EnterAs(n.Machine, n, "ga", "fair", "home"); err == nil {
			w.T.Error("the player API has created a world for the player")
		}
		broken.Store(false)
		time.Sleep(10 * time.Second)
		w.Stay("ga", "fair", "north")
	})
}

func TestSimFailingHookNeitherLocksOutNorErasesANewWorld(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	var runs atomic.Int32
	hook := func(c *cluster.Config) {
		c.OnDelete = func(ctx context.Context, n *cluster.Node, ids []string) error {
			defer runs.Add(1)
			return errors.Join(n.DeleteWorld(ctx, "fair", ids[0]), errors.New("a service is down"))
		}
	}
	onFairs(t, hook, func(w *fairWorld) {
		_, v := w.Stay("ga", "fair", "ga")
		old := *v.Match.Load()
		w.wantAnswer("DELETE /v1/players/ga", "", "", http.StatusNoContent)
		time.Sleep(5*time.Minute + time.Second)
		p, v := w.Stay("ga", "fair", "ga")
		home := *v.Match.Load()
		w.leave(p)
		before := runs.Load()
		time.Sleep(3 * time.Minute)
		id, err := w.node().Lookup(context.Background(), "fair", "ga")
		if id != home || id == old || runs.Load() == before {
			w.T.Errorf("world %q after %d more runs, want %s: %v", id, runs.Load()-before, home, err)
		}
	})
}

// deleteSilently deletes a player as a node of v0.4.0 does, which tells no match.
func (w *fairWorld) deleteSilently(player string) {
	query := func(ctx context.Context, db *store.Store) error { return db.Delete(ctx, player) }
	if err := nodetest.Inside(w.node()).Progress.DB.Query(context.Background(), false, 0, query); err != nil {
		w.T.Fatal(err)
	}
}

// holdSeats lets the worlds sleep with held seats.
func holdSeats(c *cluster.Config) {
	c.Games = slices.Clone(c.Games)
	c.Games[0].SeatHold = 3600
}

func TestSimSleepingWorldsForgetDeletedPlayers(t *testing.T) {
	onFairs(t, holdSeats, func(w *fairWorld) {
		p, v := w.Stay("ga", "fair", "north")
		w.leave(p)
		w.UntilAllSleep()
		w.wantAnswer("GET /v1/players/ga", "", "", http.StatusOK, `"name":"north","world":true,"sleeping":true`)
		if w.Awake() > 0 {
			w.T.Error("reading a player wakes their world")
		}
		w.wantAnswer("DELETE /v1/players/ga", "", "", http.StatusNoContent)
		time.Sleep(2 * time.Second)
		w.UntilAllSleep()
		w.wantAnswer("GET /v1/players/ga", "", "", http.StatusOK, `"places":[]`)

		p, _ = w.Stay("gb", "fair", "north")
		w.leave(p)
		w.UntilAllSleep()
		w.deleteSilently("gb")
		w.Stay("gc", "fair", "north")
		time.Sleep(2 * time.Second)
		if i := ownerInfo(w, *v.Match.Load()); !slices.Equal(slices.Concat(i.Present, i.Leavers), []string{"gc"}) {
			w.T.Errorf("the world remembers %v and %v", i.Present, i.Leavers)
		}
	})
}

func TestSimTransferOfADeletedPlayerStoresNothing(t *testing.T) {
	onFairs(t, nil, func(w *fairWorld) {
		_, south := w.Stay("gb", "fair", "south")
		p, v := w.Stay("ga", "fair", "north")
		w.leave(p)
		time.Sleep(2 * time.Second) // until the world has been checked for deleted players
		w.deleteSilently("ga")
		askFair(w, v, leadAway, "south")
		time.Sleep(15 * time.Second)
		answer := w.wantAnswer("GET /v1/players/ga", "", "", http.StatusOK)
		i := ownerInfo(w, *south.Match.Load())
		if strings.Contains(answer, "seen") || len(i.Inbound) > 0 || i.Serial == 0 {
			w.T.Errorf("the store has %s, and the receiver %+v", answer, i)
		}
	})
}

func TestSimSupportRepairsAPlayer(t *testing.T) {
	onFairs(t, nil, func(w *fairWorld) {
		const grants, save = "POST /v1/players/ga/grants", "POST /v1/players/ga/saves/fair"
		w.wantAnswer("GET /v1/grant-kinds", "", "", 200,
			`{"kind":"token","save":"fair","games":["fair","tent"],"example":0}`)
		w.wantAnswer(grants, "a", `{"kind":"token","data":1}`, 404, "no-such-player")
		w.wantAnswer(save, "", `{"json":{},"revision":""}`, 404, "no-such-player")
		w.Stay("ga", "cellar", "north")
		w.wantAnswer(grants, "", `{"kind":"token","data":1}`, 400, "Idempotency-Key")
		w.wantAnswer(grants, "a", `{"kind":"sword","data":1}`, 400, "unknown-grant")
		w.wantAnswer(grants, "a", `{"kind":"token","data":"one"}`, 400, "does not fit")
		first := w.wantAnswer(grants, "a", `{"kind":"token","data":1}`, 201)
		w.wantAnswer(grants, "a", `{"data": 1, "kind":"token"}`, 201, first)
		w.wantAnswer(grants, "a", `{"kind":"token","data":2}`, 422, "key-reused")
		w.wantAnswer(grants, "b", `{"kind":"token","data":2}`, 201)
		var player struct {
			Grants []struct {
				ID string `json:"grant_id"`
			}
			Saves map[string]struct{ Revision string } `json:"save_records"`
		}
		read := func(parts ...string) {
			w.T.Helper()
			answer := w.wantAnswer("GET /v1/players/ga", "", "", 200, parts...)
			if err := json.Unmarshal([]byte(answer), &player); err != nil {
				w.T.Fatal(err)
			}
		}
		read(`"kind":"token","save":"fair","data":2`)
		w.wantAnswer("DELETE /v1/players/ga/grants/"+player.Grants[0].ID, "", "", 204)
		w.wantAnswer("DELETE /v1/players/ga/grants/"+player.Grants[0].ID, "", "", 404, "no-such-grant")

		p, v := w.Stay("ga", "fair", "north")
		time.Sleep(time.Second)
		askFair(w, v, fillBags, false)
		read(`"json":{"Tokens":[2],"Steps":1`, `"game":"fair","name":"north","world":true,"sleeping":false`,
			`"delivered_grants":[{`, `"data":2`)
		correction := func(text, revision string, evict bool) string {
			return fmt.Sprintf(`{"json":%s,"revision":%q,"evict":%t}`, text, revision, evict)
		}
		revision := player.Saves["fair"].Revision
		w.wantAnswer(save, "", correction(`{"Tokens":"many"}`, revision, true), 400, "does not fit")
		w.wantAnswer(save, "", correction(`{"Tokns":[9]}`, revision, true), 400, "Tokns")
		w.wantAnswer("POST /v1/players/ga/saves/other", "", correction(`{}`, "", true), 400, "no game has")
		w.wantAnswer(save, "", correction(`{"Tokens":[9]}`, revision, false), 409, "save-held", `world \"north\"`)
		for range 2 {
			w.wantAnswer(save, "", correction(`{"Tokens":[9]}`, revision, true), 200)
		}
		w.wantEnd(p, time.Second)
		w.wantAnswer(save, "", correction(`{"Tokens":[8]}`, revision, false), 409, "save-changed")
		w.Stay("ga", "fair", "north")
		w.wantTokens("ga", time.Second, 9)
	})
}

func ownerInfo(w *fairWorld, match string) *loop.Info {
	w.T.Helper()
	for _, n := range w.Alive() {
		if m := n.Host.Get(match); m != nil {
			return m.Info()
		}
	}
	w.T.Fatalf("%s does not run", match)
	return nil
}

func TestSimSupportSeesWhyAGrantWaits(t *testing.T) {
	onFairs(t, nil, func(w *fairWorld) {
		p, v := w.Stay("ga", "fair", "north")
		askFair(w, v, fillBags, true)
		w.wantAnswer("POST /v1/players/ga/grants", "a", `{"kind":"token","data":1}`, 201)
		time.Sleep(2 * time.Second)
		w.leave(p)
		w.wantAnswer("GET /v1/players/ga", "", "", 200, `"declined":"the bag is full"`)
		w.wantAnswer("GET /v1/audit?player=ga", "", "", 200, `"operation":"sendGrant"`, `"reason":"a test"`)
	})
}
