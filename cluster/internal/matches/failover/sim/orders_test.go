package sim

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// heeded is what operators told a match, by the state that it led to.
type heeded struct {
	mu   sync.Mutex // guards the following
	seen map[uint64][]string
}

// obedient is a ledger that notes what operators tell it.
type obedient struct {
	*simtest.Ledger
	notes *heeded
}

func (m obedient) Step(t *game.Tick) {
	var told []string
	for _, e := range t.Events {
		if e.Kind == game.EventAdmin {
			told = append(told, string(e.Data))
		}
	}
	m.Ledger.Step(t)
	if len(told) > 0 {
		m.notes.mu.Lock()
		defer m.notes.mu.Unlock()
		m.notes.seen[m.Chain] = told
	}
}

// withNotes has nodes play obedient ledgers from now on.
func withNotes(w *simtest.World) *heeded {
	notes := &heeded{seen: map[uint64][]string{}}
	w.Change = func(c *cluster.Config) {
		def := c.Games[0]
		make := def.New
		def.New = func(s game.Setup) (game.Match, error) {
			m, err := make(s)
			return obedient{m.(*simtest.Ledger), notes}, err
		}
		c.Games = []game.Def{def}
	}
	return notes
}

// of returns how often what was told is in the history of a match as its player sees it.
func (h *heeded) of(w *simtest.World, m *simtest.Match) map[string]int {
	f, _ := m.Players[0].Last()
	_, states, err := w.Book.History(m.Seed, f.Chain)
	if err != nil {
		w.Fail("match %s: %v", m.ID, err)
	}
	count := map[string]int{}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, chain := range states {
		for _, told := range h.seen[chain] {
			count[told]++
		}
	}
	return count
}

// operatorCalls calls the API of random nodes about matches until the time is over, and returns what was told to which
// match and how that was answered.
type operatorCall struct {
	match, told string
	answer      *httptest.ResponseRecorder
	took        time.Duration
}

func operatorCalls(w *simtest.World, rngs []*rand.Rand, d time.Duration) (all []operatorCall) {
	var mu sync.Mutex
	var callers sync.WaitGroup
	end := time.Now().Add(d)
	for c, rng := range rngs {
		callers.Go(func() {
			for i := 0; time.Now().Before(end); i++ {
				n := w.AnyNode(rng)
				m := w.Matches[rng.IntN(len(w.Matches))]
				x := operatorCall{m.ID, fmt.Sprintf(`"event-%d-%d."`, c, i), httptest.NewRecorder(), 0}
				uri, body := "/v1/matches/"+m.ID+"/admin", x.told
				if rng.IntN(4) == 0 {
					x.told = fmt.Sprintf("say-%d-%d.", c, i)
					uri, body = "/v1/messages", fmt.Sprintf(`{"match":%q,"text":%q}`, m.ID, x.told)
				}
				ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
				r := httptest.NewRequestWithContext(ctx, "POST", uri, strings.NewReader(body))
				r.Header.Set("Content-Type", "application/json")
				r.Header.Set("Authorization", "Bearer key")
				began := time.Now()
				n.API.ServeHTTP(x.answer, r)
				cancel()
				x.took = time.Since(began)
				w.Mu.Lock()
				died := n.Dead || n.Paused
				w.Mu.Unlock()
				if !died {
					mu.Lock()
					all = append(all, x)
					mu.Unlock()
				}
				time.Sleep(time.Duration(rng.Int64N(int64(60 * time.Millisecond))))
			}
		})
	}
	callers.Wait()
	return all
}

// caughtUp waits until every match's player has seen it as it is now: one who has just been sent from node to node may
// be on their way.
func caughtUp(w *simtest.World) {
	for _, m := range w.Matches {
		hosts := w.Hosts(m)
		if len(hosts) == 0 {
			w.Fail("match %s is nowhere", m.ID)
			continue
		}
		now, _ := hosts[0].Host.Get(m.ID).Clock()
		if !w.Eventually(15*time.Second, func() bool { f, ok := m.Players[0].Last(); return ok && f.Tick >= now }) {
			f, _ := m.Players[0].Last()
			w.Fail("the player of match %s, which is in tick %d on %s, has seen tick %d of %s", m.ID, now,
				hosts[0].Name, f.Tick, f.Node)
		}
	}
}

// checkOrders compares what was answered with what the matches know. It returns how many orders were refused for now.
func checkOrders(w *simtest.World, notes *heeded, calls []operatorCall) (again int) {
	byMatch := map[string]map[string]int{}
	said := map[string][]string{}
	for _, m := range w.Matches {
		byMatch[m.ID] = notes.of(w, m)
		m.Players[0].Mu.Lock()
		said[m.ID] = slices.Clone(m.Players[0].Wrong) // messages are no replies to its commands
		m.Players[0].Mu.Unlock()
	}
	for _, x := range calls {
		count := byMatch[x.match][x.told]
		if strings.HasPrefix(x.told, "say") && slices.ContainsFunc(said[x.match],
			func(s string) bool { return strings.Contains(s, x.told) }) {
			count = 1
		}
		switch code := x.answer.Code; {
		case count > 1:
			w.Fail("match %s was told %s %d times (%d)", x.match, x.told, count, code)
		case (code == http.StatusOK || code == http.StatusAccepted) && count != 1:
			w.Fail("match %s does not know of %s, which was answered with %d after %v", x.match, x.told, code, x.took)
		case code == http.StatusServiceUnavailable:
			if x.answer.Header().Get("Retry-After") == "" || !strings.Contains(x.answer.Body.String(),
				"urn:overtime:problem:") {
				w.Fail("%s: %v %s", x.told, x.answer.Header(), x.answer.Body)
			}
			again++
		case code > 299:
			w.Fail("%s for match %s: %d %s", x.told, x.match, code, x.answer.Body)
		}
	}
	return again
}

// move hands matches over to other nodes until the time is over. It returns how many it moved.
func moveOften(w *simtest.World, rng *rand.Rand, d time.Duration) (moves int) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Duration(rng.Int64N(int64(400 * time.Millisecond)))) {
		m := w.Matches[rng.IntN(len(w.Matches))]
		for _, n := range w.Hosts(m) {
			ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
			if h := n.Host.Get(m.ID); h != nil && n.Failover.MoveAway(ctx, h) == nil {
				moves++
			}
			cancel()
		}
	}
	return moves
}

// What operators want of matches while these are handed over from node to node is done once each, and nobody is asked
// to try again.
func TestSimOrdersDuringMoves(t *testing.T) {
	simtest.Seeds(t, 2, func(w *simtest.World) {
		w.Conditions.Hz = max(w.Conditions.Hz, simtest.Easy.Hz) // an order takes some ticks, and has a second
		notes := withNotes(w)
		w.Grow(4)
		for range 3 {
			w.Create(w.AnyNode(w.Rand), 1)
		}
		if !w.Eventually(3*time.Second, func() bool { return w.AllProtected() == nil }) {
			t.Fatal(w.AllProtected())
		}
		caughtUp(w) // an announcement reaches only those who have joined
		var mover sync.WaitGroup
		moves, rng := 0, w.Fork()
		mover.Go(func() { moves = moveOften(w, rng, 15*time.Second) })
		calls := operatorCalls(w, []*rand.Rand{w.Fork(), w.Fork(), w.Fork(), w.Fork(), w.Fork(), w.Fork()},
			15*time.Second)
		mover.Wait()
		time.Sleep(2 * time.Second)
		caughtUp(w)
		again := checkOrders(w, notes, calls)
		longest := slices.MaxFunc(calls, func(a, b operatorCall) int { return int(a.took - b.took) }).took
		if moves < 15 || len(calls) < 200 || again > 0 || longest > time.Second {
			w.Fail("%d moves, %d calls, %d were to try again, the longest took %v", moves, len(calls), again, longest)
		}
		t.Logf("%d moves, %d calls, the longest took %v", moves, len(calls), longest)
	})
}

// What was answered is not lost either when owners die or stand still.
func TestSimOrdersDuringFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(w *simtest.World) {
		notes := withNotes(w)
		w.Grow(6)
		for range 4 {
			w.Create(w.AnyNode(w.Rand), 1)
		}
		if !w.Eventually(3*time.Second, func() bool { return w.AllProtected() == nil }) {
			t.Fatal(w.AllProtected())
		}
		rngs := []*rand.Rand{w.Fork(), w.Fork(), w.Fork(), w.Fork()}
		var faults sync.WaitGroup
		faults.Go(func() {
			for i := range 4 { // one at a time, each of a node that owns a match
				time.Sleep(3 * time.Second)
				n := w.Hosts(w.Matches[i])[0]
				if i%2 == 0 {
					w.Kill(n)
					continue
				}
				w.Pause(n, true)
				time.Sleep(2 * time.Second)
				w.Pause(n, false)
			}
		})
		calls := operatorCalls(w, rngs, 18*time.Second)
		faults.Wait()
		time.Sleep(5 * time.Second)
		caughtUp(w)
		again := checkOrders(w, notes, calls)
		if again > len(calls)/4 {
			w.Fail("%d of %d were to try again", again, len(calls))
		}
		t.Logf("%d calls, %d were to try again", len(calls), again)
	})
}
