package simtest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/marks"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
)

// DiskWorld is a simulation whose nodes have data folders and a webhook.
type DiskWorld struct {
	*World
	Single bool
	Adjust func(*cluster.Config)
	next   string   // data folder of the next node; "": a new one
	Away   []string // data folders that no node uses

	Refusing atomic.Bool // the webhook's receiver is down

	hookMu sync.Mutex
	hooked []hookBody
}

const (
	Day      = 24 * time.Hour
	SlowGame = `{"settings":{"turn_seconds":259200},"seat_hold_seconds":1209600,"labels":{"open":"true"}}`
)

// CountSleeping counts the matches that sleep on a node.
func CountSleeping(n *cluster.Node) int {
	list, _ := nodetest.Inside(n).Durable.Sleeping(context.Background(), host.ThisNode,
		vocab.MatchQuery{Limit: math.MaxInt})
	return len(list)
}

type hookBody struct {
	ID, Type, Name, Outcome string
	Match                   string `json:"match_id"`
	Data                    json.RawMessage
	Labels                  map[string]string
}

// RoundTrip is the webhook's receiver.
func (w *DiskWorld) RoundTrip(r *http.Request) (*http.Response, error) {
	if w.Refusing.Load() {
		return nil, errors.New("the receiver is down")
	}
	var body hookBody
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
		return nil, err
	}
	w.hookMu.Lock()
	defer w.hookMu.Unlock()
	w.hooked = append(w.hooked, body)
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}

// Delivered returns what the webhook has received of a match, as a receiver does that drops repeated ids.
func (w *DiskWorld) Delivered(match string) (list []hookBody) {
	w.hookMu.Lock()
	defer w.hookMu.Unlock()
	for _, b := range w.hooked {
		repeat := func(x hookBody) bool { return x.ID == b.ID }
		if b.Match == match && !slices.ContainsFunc(list, repeat) {
			list = append(list, b)
		}
	}
	return list
}

// WantOutcomes checks the results that the webhook has received of a match.
func (w *DiskWorld) WantOutcomes(match string, want ...string) {
	w.T.Helper()
	if got := w.Outcomes(match); !slices.Equal(got, want) {
		w.Fail("match %s: the webhook got the outcomes %q, want %q", match, got, want)
	}
}

// Boot starts a node on a data folder, "" for a new one.
func (w *DiskWorld) Boot(data string) *Node {
	w.next = data
	w.Change = w.configure
	return w.Add()
}

// configure gives a node that starts its data folder and webhook.
func (w *DiskWorld) configure(c *cluster.Config) {
	if c.Data, c.Durable = w.next, true; c.Data == "" {
		c.Data = w.T.TempDir()
	}
	w.next, w.atEnd = "", w.checkReceiver
	name := fmt.Sprint("n", w.Started)
	c.Webhook = cluster.Webhook{URL: "http://backend.test/", SecretFile: w.Secret, Events: true}
	nodetest.Env(c).Webhook = nodetest.Transport(func(r *http.Request) (*http.Response, error) {
		if !w.Runs(name) {
			return nil, errors.New("the process does not run")
		}
		return w.RoundTrip(r)
	})
	if w.Single {
		c.Gossip, c.Link, c.Join = "", "", nil
	}
	if w.Adjust != nil {
		w.Adjust(c)
	}
}

// Backup copies a data folder.
func (w *DiskWorld) Backup(data string) string {
	w.T.Helper()
	synctest.Wait()
	dir := w.T.TempDir()
	if err := os.CopyFS(dir, os.DirFS(data)); err != nil {
		w.T.Fatal(err)
	}
	return dir
}

// Crash kills nodes at the same moment, and returns their data folders as kill -9 leaves them.
func (w *DiskWorld) Crash(nodes ...*Node) (data []string) {
	for _, n := range nodes {
		dir := w.Backup(n.Config.Data)
		// With the anchor, the copy is the same folder. A single node has none.
		_ = os.Rename(filepath.Join(n.Config.Data, marks.Anchor), filepath.Join(dir, marks.Anchor))
		data = append(data, dir)
	}
	for _, n := range nodes {
		w.Kill(n)
	}
	return data
}

// ShutDown stops nodes within a time of each other, and returns their data folders.
func (w *DiskWorld) ShutDown(spread time.Duration, nodes ...*Node) (data []string) {
	for _, n := range nodes {
		w.Stop(n, 30*time.Second)
		data = append(data, n.Config.Data)
		time.Sleep(time.Duration(w.Rand.Int64N(int64(spread) + 1)))
	}
	w.Stopping.Wait()
	return data
}

// CheckAllPlay checks that every match runs on one node with all its players, and has no result.
func (w *DiskWorld) CheckAllPlay() {
	for _, m := range w.Matches {
		if hosts := len(w.Hosts(m)); hosts != 1 {
			w.Fail("match %s runs on %d nodes", m.ID, hosts)
		}
		w.CheckPlaying(m, true)
		w.WantOutcomes(m.ID)
	}
}

// MatchFile returns the path of a match's file in a data folder.
func MatchFile(data, match string) string { return filepath.Join(data, "matches", match+".match") }

// SingleNode is Seeds for one durable node without a cluster.
func SingleNode(t *testing.T, few uint64, f func(w *DiskWorld)) {
	Seeds(t, few, func(w *World) {
		w.Exact = w.Seed%2 == 1
		f(&DiskWorld{World: w, Single: true})
	})
}

// BootCluster starts nodes on data folders, and waits until they know each other.
func (w *DiskWorld) BootCluster(data ...string) []*Node {
	for _, dir := range data {
		w.Boot(dir)
		time.Sleep(time.Duration(w.Rand.Int64N(int64(time.Second))))
	}
	w.Grow(0)
	return w.Alive()
}

// UseDisks gives all nodes a data folder and a webhook, and lets the faults of the schedule restart nodes on them.
func (w *World) UseDisks(durable bool) *DiskWorld {
	w.Disks = &DiskWorld{World: w, Adjust: func(c *cluster.Config) { c.Durable = durable }}
	w.Change = w.Disks.configure
	return w.Disks
}

// replace starts a node in place of one that used a data folder: usually on that folder, and else on a new one.
func (w *DiskWorld) replace(data string) {
	if w.Rand.IntN(4) == 0 {
		w.Away, data = append(w.Away, data), ""
	}
	w.Boot(data)
}

// Outcomes returns the distinct results that the webhook has received of a match.
func (w *DiskWorld) Outcomes(match string) (list []string) {
	for _, b := range w.Delivered(match) {
		if b.Type == "" {
			list = append(list, b.Outcome)
		}
	}
	return list
}

// Stored reports whether any data folder has a file of a match, or its result.
func (w *DiskWorld) Stored(match string) bool {
	folders := slices.Clone(w.Away)
	for _, n := range w.Alive() {
		folders = append(folders, n.Config.Data)
	}
	return slices.ContainsFunc(folders, func(data string) bool {
		_, err := os.Stat(MatchFile(data, match))
		results, _ := os.ReadFile(data + "/results.jsonl")
		return err == nil || slices.Contains(w.Away, data) && bytes.Contains(results, []byte(match))
	})
}

// Unaccounted says which match is not in exactly one place: on a node, or at the webhook. With orStored it may be in a
// data folder instead.
func (w *DiskWorld) Unaccounted(orStored bool) error {
	for _, m := range w.Matches {
		hosts, outcomes := len(w.Hosts(m)), w.Outcomes(m.ID)
		if n := hosts + len(outcomes); n > 1 || n == 0 && !(orStored && w.Stored(m.ID)) {
			return fmt.Errorf("match %s runs on %d nodes, and has the results %q%s", m.ID, hosts, outcomes,
				w.Beliefs(m))
		}
	}
	return nil
}

// CheckAccounts checks, after the last fault, that each match runs, is stored or has one result. It then brings back
// all data folders, after which none may stay stored.
func (w *DiskWorld) CheckAccounts() {
	time.Sleep(30 * time.Second)
	if !w.Eventually(30*time.Second, func() bool { return w.Unaccounted(true) == nil }) {
		w.Fail("a minute after the last fault: %v", w.Unaccounted(true))
	}
	for _, data := range w.Away {
		w.Boot(data)
	}
	w.Away = nil
	time.Sleep(15 * time.Second)
	if !w.Eventually(75*time.Second, func() bool { return w.Unaccounted(false) == nil }) {
		w.Fail("with all data folders back: %v", w.Unaccounted(false))
	}
}

// checkReceiver runs at the end of every simulation with a webhook. A receiver that drops repeated ids and was sent
// lost must also get the real result, if any node has or sent one.
func (w *DiskWorld) checkReceiver() {
	w.hookMu.Lock()
	sent := slices.Clone(w.hooked)
	w.hookMu.Unlock()
	isReal := func(outcome string) bool { return outcome != "" && outcome != vocab.OutcomeLost }
	for _, lost := range sent {
		if lost.Outcome != vocab.OutcomeLost {
			continue
		}
		exists := slices.ContainsFunc(sent, func(b hookBody) bool { return b.Match == lost.Match && isReal(b.Outcome) })
		for _, n := range w.Alive() {
			r, _ := n.Results.Get(lost.Match)
			exists = exists || isReal(r.Outcome)
		}
		received := func() bool { return slices.ContainsFunc(w.Outcomes(lost.Match), isReal) }
		if exists && !w.Eventually(time.Minute, received) {
			w.Fail("match %s has a real result, and the receiver ends with %q", lost.Match, w.Outcomes(lost.Match))
		}
	}
}
