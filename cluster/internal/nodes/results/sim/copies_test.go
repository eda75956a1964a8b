package sim

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// simHook is the receiver of the webhooks of all nodes of a simulated cluster.
type simHook struct {
	w *simtest.World

	mu   sync.Mutex // guards the following
	down bool
	got  map[string][]vocab.Match // by id of the delivery
}

// attach gives all nodes that are started from now on a webhook, and a directory of its own.
func (h *simHook) attach(dir string) {
	secret := filepath.Join(dir, "hook")
	if err := os.WriteFile(secret, []byte(nodetest.HookSecret), 0o600); err != nil {
		h.w.T.Fatal(err)
	}
	h.w.Change = func(c *cluster.Config) {
		name := fmt.Sprint("n", h.w.Started)
		c.Data = filepath.Join(dir, name)
		c.Webhook = cluster.Webhook{URL: "http://game.example/", SecretFile: secret}
		nodetest.Env(c).Webhook = nodetest.Transport(func(q *http.Request) (*http.Response, error) {
			return h.take(name, q)
		})
		if err := os.MkdirAll(c.Data, 0o700); err != nil {
			h.w.T.Fatal(err)
		}
	}
}

func (h *simHook) take(name string, q *http.Request) (*http.Response, error) {
	var in struct {
		ID string `json:"id"`
		vocab.Match
	}
	if err := json.NewDecoder(q.Body).Decode(&in); err != nil {
		h.w.Fail("delivery of %s: %v", name, err)
	}
	dead := false
	h.w.Mu.Lock()
	for _, n := range h.w.Nodes {
		dead = dead || n.Name == name && (n.Dead || n.Paused)
	}
	h.w.Mu.Unlock()
	h.mu.Lock()
	defer h.mu.Unlock()
	if dead || h.down {
		return nil, errors.New("connection refused")
	}
	if in.ID != "result-"+in.Match.ID {
		h.w.Fail("the result of %s has id %s", in.Match.ID, in.ID)
	}
	h.got[in.ID] = append(h.got[in.ID], in.Match)
	return &http.Response{StatusCode: 204, Header: http.Header{}, Body: io.NopCloser(bytes.NewReader(nil))}, nil
}

func (h *simHook) set(down bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.down = down
}

func (h *simHook) count(match string) int { return len(h.of(match)) }

// of returns what was delivered of a match.
func (h *simHook) of(match string) []vocab.Match {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.got["result-"+match])
}

// withHook simulates a cluster with a webhook.
func withHook(t *testing.T, seed uint64, nodes int, f func(w *simtest.World, h *simHook)) {
	dir := t.TempDir()
	simtest.Run(t, seed, func(w *simtest.World) {
		h := &simHook{w: w, got: map[string][]vocab.Match{}}
		h.attach(dir)
		w.Grow(nodes)
		f(w, h)
	})
}

// listed says whether a node lists the result of a match, and shows it.
func listed(w *simtest.World, at *simtest.Node, match string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	list, _, _ := at.Operator.Results(ctx, vocab.ResultQuery{Limit: 1000})
	count := 0
	for _, m := range list {
		if m.ID == match {
			count++
		}
	}
	if count != 1 {
		return fmt.Errorf("%s lists match %s %d times", at.Name, match, count)
	}
	owner, err := at.Operator.Owner(ctx, match)
	if err != nil {
		return fmt.Errorf("%s does not find match %s: %w", at.Name, match, err)
	}
	x := w.ByID(cmp.Or(owner, at.ID))
	if _, err = x.Operator.Match(match); x.Dead || err != nil {
		return fmt.Errorf("%s looks for match %s at %s: %w", at.Name, match, x.Name, err)
	}
	return nil
}

// A result whose node dies while the receiver is away is delivered by another one, and so is it when that one dies too.
// Until then it is listed, once.
func TestSimResultOutlivesItsNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	withHook(t, 1, 5, func(w *simtest.World, h *simHook) {
		h.set(true)
		m := w.Create(w.Nodes[0], 0)
		if !w.Eventually(3*time.Second, func() bool { return w.AllProtected() == nil }) {
			t.Fatal(w.AllProtected())
		}
		owner := w.Hosts(m)[0]
		if err := w.End(w.Nodes[0], m.ID, `{"winner":"b"}`); err != nil {
			t.Fatal(err)
		}
		for range 2 { // the owner, then whoever keeps it
			w.Kill(owner)
			time.Sleep(7 * time.Second)
			pending := 0
			for _, n := range w.Alive() {
				if err := listed(w, n, m.ID); err != nil {
					w.Fail("%v", err)
				}
				if n.Results.Counters().Pending > 0 {
					owner = n
					pending++
				}
			}
			if pending != 1 {
				w.Fail("%d nodes have it to deliver, want 1", pending)
				return
			}
		}
		h.set(false)
		time.Sleep(5 * time.Minute) // as long as a delivery waits at most
		if h.count(m.ID) != 1 {
			w.Fail("delivered %d times", h.count(m.ID))
		}
		for _, n := range w.Alive() {
			if kept, k := n.Results.Backups(), n.Results.Counters(); kept != 0 || k.Pending != 0 {
				w.Fail("%s still keeps %d results, and has %+v", n.Name, kept, k)
			}
		}
	})
}

// Whenever the owner dies around the end of a match, the match goes on or its result arrives; what was answered stays.
// Without faults every result arrives once.
func TestSimResultOfAMatchWhoseNodeDiesWithIt(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for seed := range uint64(6) {
		withHook(t, seed, 4, func(w *simtest.World, h *simHook) {
			var ends sync.WaitGroup
			answers := map[string]error{}
			var mu sync.Mutex
			for range 6 {
				w.Create(w.Nodes[0], 0)
			}
			if !w.Eventually(3*time.Second, func() bool { return w.AllProtected() == nil }) {
				t.Fatal(w.AllProtected())
			}
			victim := w.Hosts(w.Matches[0])[0]
			for _, m := range w.Matches {
				ends.Go(func() {
					err := w.End(w.Nodes[0], m.ID, `{"winner":"b"}`)
					mu.Lock()
					defer mu.Unlock()
					answers[m.ID] = err
				})
			}
			time.Sleep(time.Duration(w.Rand.Int64N(int64(120 * time.Millisecond))))
			w.Kill(victim)
			ends.Wait()
			time.Sleep(20 * time.Second)
			twice, on := 0, 0
			for _, m := range w.Matches {
				got, runs := h.count(m.ID), len(w.Hosts(m))
				if got == 0 && (runs == 0 || answers[m.ID] == nil) || got > 0 && runs > 0 || got > 2 {
					w.Fail("match %s: delivered %d times, runs on %d nodes, the answer was %v", m.ID, got, runs,
						answers[m.ID])
				}
				if twice, on = twice+max(0, got-1), on+runs; got > 0 {
					if r := h.of(m.ID)[0]; string(r.Result) != `{"winner":"b"}` || r.Outcome != "finished" {
						w.Fail("match %s: delivered %+v", m.ID, r)
					}
					for _, n := range w.Alive() {
						if err := listed(w, n, m.ID); err != nil {
							w.Fail("%v", err)
						}
					}
				}
			}
			t.Logf("of %d matches %d go on, %d results came twice", len(w.Matches), on, twice)
		})
	}
}
