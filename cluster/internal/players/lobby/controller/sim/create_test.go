package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// creation is one answered POST /v1/matches with a key.
type creation struct {
	key  string
	seed uint64 // of the match that was answered; 0: it could not be looked at any more
}

// onceModel: whoever creates under a key gets the match that was made first.
var onceModel = porcupine.Model{
	Partition: func(h []porcupine.Operation) (parts [][]porcupine.Operation) {
		byKey := map[string]int{}
		for _, o := range h {
			k := o.Input.(string)
			if _, ok := byKey[k]; !ok {
				byKey[k] = len(parts)
				parts = append(parts, nil)
			}
			parts[byKey[k]] = append(parts[byKey[k]], o)
		}
		return parts
	},
	Init: func() any { return uint64(0) },
	Step: func(state, _, output any) (bool, any) {
		s, got := state.(uint64), output.(creation).seed
		if s == 0 || got == 0 {
			return true, max(s, got)
		}
		return s == got, s
	},
	DescribeOperation: func(in, out any) string { return fmt.Sprintf("%v: %x", in, out.(creation).seed) },
}

// seedAt looks at the match that an answer named.
func seedAt(w *simtest.World, made vocab.Created) uint64 {
	for _, n := range w.Alive() {
		if h := n.Host.Get(made.ID); h != nil && strings.Contains(made.URL, n.Machine.Addr(8080)) {
			return h.Config().Seed
		}
	}
	return 0
}

// keyTime is how long callers use a key before they go on to the next.
const keyTime = 3 * time.Second

// createOften has callers, with a source of chance each, create under a few keys at random nodes until the time is
// over, each again after an error. Where late is set they come again with old keys too.
func createOften(w *simtest.World, callers []*rand.Rand, d time.Duration, late bool) []porcupine.Operation {
	var mu sync.Mutex
	var history []porcupine.Operation
	var all sync.WaitGroup
	end := time.Now().Add(d)
	for c, rng := range callers {
		all.Go(func() {
			for time.Now().Before(end) {
				time.Sleep(time.Duration(rng.Int64N(int64(600 * time.Millisecond))))
				number := int(time.Since(w.Began) / keyTime)
				if late && rng.IntN(3) == 0 {
					number = rng.IntN(number + 1)
				}
				key := fmt.Sprint("key", number)
				n := w.AnyNode(rng)
				w.Mu.Lock()
				paused := n.Paused
				w.Mu.Unlock()
				if paused {
					continue
				}
				ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
				called := time.Since(w.Began)
				made, err := n.Operator.CreateMatch(ctx, vocab.MatchSpec{}, key)
				cancel()
				if err != nil {
					continue // it may have been made all the same: then the next answer names it
				}
				o := porcupine.Operation{ClientId: c, Input: key, Output: creation{key, seedAt(w, made)},
					Call: int64(called), Return: int64(time.Since(w.Began))}
				mu.Lock()
				history = append(history, o)
				mu.Unlock()
			}
		})
	}
	all.Wait()
	return history
}

// massacre kills most of five nodes within some seconds, while others come.
var massacre = simtest.Fault{Name: "massacre", Do: func(w *simtest.World) func() {
	missing := 0
	for range 3 {
		if n := w.Pick(3); n != nil {
			w.Kill(n)
			missing++
		}
		if missing > 0 && w.Rand.IntN(2) == 0 {
			w.Add()
			missing--
		}
		time.Sleep(time.Duration(w.Rand.Int64N(int64(time.Second))))
	}
	return func() {
		for range missing {
			w.Add()
		}
	}
}}

// TestSimCreateOnce: concurrent creations with a key, through all nodes, make one match, whatever breaks.
func TestSimCreateOnce(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(w *simtest.World) { createOnce(w, 20*time.Second) })
}

// TestSimCreateOnceInRuins: the same where most nodes die at once and others take their places. Only a recovery excuses
// a second match.
func TestSimCreateOnceInRuins(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(w *simtest.World) {
		w.Plans = []simtest.Fault{massacre}
		createOnce(w, 40*time.Second, "massacre", "cut", "pause", "loss")
	})
}

// A key makes no other match once its own has died with most of five nodes, also when the others took their records for
// those of a split, and new nodes have come. Other keys make matches again.
func TestSimKeyOfAMatchThatDiedWithMostNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Run(t, 1, func(w *simtest.World) {
		w.Grow(5)
		time.Sleep(simtest.FreshFor)
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
		defer cancel()
		create := func(key string) int { return w.Alive()[0].Call(ctx, "POST", "/v1/matches", "{}", key).Code }
		var made struct {
			ID string `json:"match_id"`
		}
		if a := w.Alive()[0].Call(ctx, "POST", "/v1/matches", "{}", "k"); a.Code != 201 ||
			json.Unmarshal(a.Body.Bytes(), &made) != nil {
			t.Fatalf("first: %d", a.Code)
		}
		time.Sleep(time.Second)
		match, _ := w.Alive()[0].Router.Record(made.ID)
		doomed := []string{match.Owner, match.Standby, match.Witness}
		for _, n := range w.Alive() {
			if slices.Contains(doomed, n.ID) {
				w.Kill(n)
			}
		}
		if code := create("another"); code != 201 { // their processes are known to have ended
			w.Fail("with most of the nodes just gone: %d", code)
		}
		time.Sleep(quorumFor + directory.DropAfter)
		for range 3 {
			w.Add()
		}
		time.Sleep(quorumFor)
		for i := range 20 {
			if code := create("k"); code != 503 && code != 410 {
				w.Fail("again: %d", code)
			}
			if code := create(fmt.Sprint("new", i)); code != 201 {
				w.Fail("new key: %d", code)
			}
			time.Sleep(5 * time.Second)
		}
	})
}

// createOnce has callers create under keys while there is trouble, for longer than quorumFor also under old ones, and
// looks for second matches. Some creation must be answered, but not many: where three of five nodes die within
// quorumFor no key makes a match for a while.
func createOnce(w *simtest.World, d time.Duration, faults ...string) {
	w.Grow(5)
	callers := []*rand.Rand{w.Fork(), w.Fork(), w.Fork(), w.Fork()} // before trouble draws from the same source
	stop := make(chan struct{})
	var chaos sync.WaitGroup
	chaos.Go(func() {
		defer close(stop)
		w.Trouble(d, faults...)
	})
	history := createOften(w, callers, d, d > 2*quorumFor)
	<-stop
	chaos.Wait()
	time.Sleep(10 * time.Second)
	if len(history) == 0 {
		w.Fail("no creation was answered")
	}
	if !porcupine.CheckOperations(onceModel, history) {
		if !recovered(w) {
			w.Fail("a key made two matches:%s", twice(history))
		}
		w.T.Logf("across a recovery a key made two matches:%s", twice(history))
	}
	owners := map[string]string{}
	for _, n := range w.Alive() {
		for _, h := range n.Host.All() {
			if o := owners[h.ID()]; o != "" {
				w.Fail("match %s runs on %s and %s", h.ID(), o, n.Name)
			}
			owners[h.ID()] = n.Name
		}
	}
	keys := map[string]bool{}
	for _, o := range history {
		keys[o.Input.(string)] = true
	}
	w.T.Logf("%d creations of %d keys answered, %d matches", len(history), len(keys), len(owners))
}

// twice lists the answers for keys that made more than one match.
func twice(history []porcupine.Operation) (text string) {
	seeds := map[string]map[uint64]bool{}
	for _, o := range history {
		c := o.Output.(creation)
		if seeds[c.key] == nil {
			seeds[c.key] = map[uint64]bool{}
		}
		if c.seed != 0 {
			seeds[c.key][c.seed] = true
		}
	}
	for _, o := range history {
		if c := o.Output.(creation); len(seeds[c.key]) > 1 {
			text += fmt.Sprintf("\n%s %x, client %d, %v to %v", c.key, c.seed, o.ClientId, time.Duration(o.Call),
				time.Duration(o.Return))
		}
	}
	return text
}

// TestSimSplit: the leader and two more voters of the lobby are cut off from four other nodes for a minute, silently or
// with refused dials. The three stop serving once they notice, and the four recover. So no key makes two matches,
// except one that the three accepted before they noticed.
func TestSimSplit(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Grow(7)
		if _, err := ticketPair(w, w.Nodes[0], "q", 0, time.Minute); err != nil {
			t.Fatal(err)
		}
		time.Sleep(quorumFor)
		r := byRole(w)
		var history []porcupine.Operation
		callers := []*rand.Rand{w.Fork(), w.Fork(), w.Fork(), w.Fork()}
		var all sync.WaitGroup
		all.Go(func() { history = createOften(w, callers, 100*time.Second, true) })
		time.Sleep(5 * time.Second)
		w.Partition(r[0].ID, r[1].ID, r[2].ID)
		cut := int64(time.Since(w.Began))
		w.Net.Reject(w.Seed%2 == 0)
		time.Sleep(time.Minute)
		w.Net.Heal()
		all.Wait()
		during := 0
		for _, o := range history {
			if at := time.Duration(o.Call); at > 60*time.Second && at < 80*time.Second {
				during++
			}
		}
		const notice = int64(2 * time.Second)
		first := map[string]int64{} // when each key was first answered
		for _, o := range history {
			if at, ok := first[o.Input.(string)]; !ok || o.Return < at {
				first[o.Input.(string)] = o.Return
			}
		}
		history = slices.DeleteFunc(history, func(o porcupine.Operation) bool {
			at := first[o.Input.(string)]
			return at > cut && at < cut+notice
		})
		if !porcupine.CheckOperations(onceModel, history) {
			w.Fail("a key made two matches:%s", twice(history))
		}
		t.Logf("%d answers, %d of them late in the split", len(history), during)
	})
}

// A match is made under a key while a node is silent of which membership does not notice that, whichever node is asked.
func TestSimKeyedCreationWhileANodeIsSilent(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		gossipApart(w)
		w.Grow(5)
		time.Sleep(simtest.FreshFor)
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		w.Pause(w.Nodes[4], true)
		var all sync.WaitGroup
		for i := range 8 {
			all.Go(func() {
				began := time.Now()
				code := 0
				for code != 201 && ctx.Err() == nil {
					code = w.Nodes[i%4].Call(ctx, "POST", "/v1/matches", "{}", fmt.Sprint(i)).Code
				}
				if took := time.Since(began); took > 5*time.Second {
					w.Fail("key %d: %d after %v", i, code, took)
				}
			})
		}
		all.Wait()
		if got := len(w.Nodes[0].Peers.Others()); got != 4 {
			w.Fail("%d other nodes are known: membership has noticed", got)
		}
	})
}
