package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/disk"
	"github.com/overtime-server/overtime/game"
)

// diskWorld is a simulation whose nodes have data folders and a webhook.
type diskWorld struct {
	*simWorld
	single bool
	adjust func(*Config)
	next   string   // data folder of the next node; "": a new one
	away   []string // data folders that no node uses

	refusing atomic.Bool // the webhook's receiver is down

	hookMu sync.Mutex
	hooked []hookBody
}

type hookBody struct {
	ID, Type, Name, Outcome string
	Match                   string `json:"match_id"`
	Data                    json.RawMessage
	Labels                  map[string]string
}

// RoundTrip is the webhook's receiver.
func (w *diskWorld) RoundTrip(r *http.Request) (*http.Response, error) {
	if w.refusing.Load() {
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

// delivered returns what the webhook has received of a match, as a receiver does that drops repeated ids.
func (w *diskWorld) delivered(match string) (list []hookBody) {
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

// wantOutcomes checks the results that the webhook has received of a match.
func (w *diskWorld) wantOutcomes(match string, want ...string) {
	w.t.Helper()
	if got := w.outcomes(match); !slices.Equal(got, want) {
		w.fail("match %s: the webhook got the outcomes %q, want %q", match, got, want)
	}
}

// boot starts a node on a data folder, "" for a new one.
func (w *diskWorld) boot(data string) *simNode {
	w.next = data
	w.change = w.configure
	return w.add()
}

// configure gives a node that starts its data folder and webhook.
func (w *diskWorld) configure(c *Config) {
	if c.Data, c.Durable = w.next, true; c.Data == "" {
		c.Data = w.t.TempDir()
	}
	w.next, w.atEnd = "", w.checkReceiver
	name := fmt.Sprint("n", w.started)
	c.Webhook = Webhook{URL: "http://backend.test/", SecretFile: w.secret, Events: true}
	c.Webhook.transport = transport(func(r *http.Request) (*http.Response, error) {
		if !w.runs(name) {
			return nil, errors.New("the process does not run")
		}
		return w.RoundTrip(r)
	})
	if w.single {
		c.Gossip, c.Link, c.Join = "", "", nil
	}
	if w.adjust != nil {
		w.adjust(c)
	}
}

// runs reports whether a node is neither killed nor frozen.
func (w *simWorld) runs(name string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !slices.ContainsFunc(w.nodes, func(n *simNode) bool { return n.name == name && (n.dead || n.paused) })
}

// backup copies a data folder.
func (w *diskWorld) backup(data string) string {
	w.t.Helper()
	synctest.Wait()
	dir := w.t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(data)); err != nil {
		w.t.Fatal(err)
	}
	return dir
}

// crash kills nodes at the same moment, and returns their data folders as kill -9 leaves them.
func (w *diskWorld) crash(nodes ...*simNode) (data []string) {
	for _, n := range nodes {
		data = append(data, w.backup(n.cfg.Data))
	}
	for _, n := range nodes {
		w.kill(n)
	}
	return data
}

// shutDown stops nodes within a time of each other, and returns their data folders.
func (w *diskWorld) shutDown(spread time.Duration, nodes ...*simNode) (data []string) {
	for _, n := range nodes {
		w.stop(n, 30*time.Second)
		data = append(data, n.cfg.Data)
		time.Sleep(time.Duration(w.rng.Int64N(int64(spread) + 1)))
	}
	w.quiet.Wait()
	return data
}

// call makes a request of a node's admin API.
func (w *simWorld) call(n *simNode, method, path, key, body string) (status int, answer map[string]any) {
	w.t.Helper()
	r, _ := http.NewRequest(method, "http://"+n.host.Addr(8081)+path, strings.NewReader(body))
	r.Header.Set("Authorization", "Bearer key")
	r.Header.Set("Content-Type", "application/json")
	if key != "" {
		r.Header.Set("Idempotency-Key", key)
	}
	resp, err := (&http.Client{Transport: &http.Transport{DialContext: n.host.Dial, DisableKeepAlives: true}}).Do(r)
	if err != nil {
		w.t.Fatal(err)
	}
	defer resp.Body.Close()
	b, _ := io.ReadAll(resp.Body)
	_ = json.Unmarshal(b, &answer) // some answers are empty
	return resp.StatusCode, answer
}

func (w *diskWorld) checkAllPlay() {
	for _, m := range w.matches {
		if hosts := len(w.hosts(m)); hosts != 1 {
			w.fail("match %s runs on %d nodes", m.id, hosts)
		}
		w.checkPlaying(m, true)
		w.wantOutcomes(m.id)
	}
}

func matchFile(data, match string) string { return filepath.Join(data, "matches", match+".match") }

func singleNode(t *testing.T, few uint64, f func(w *diskWorld)) {
	seeds(t, few, func(w *simWorld) {
		w.exact = w.seed%2 == 1
		f(&diskWorld{simWorld: w, single: true})
	})
}

// Stops, crashes and new versions of the game take nothing back, and apply every command once.
func TestSimDurableRestarts(t *testing.T) {
	singleNode(t, 2, func(w *diskWorld) {
		n := w.boot("")
		w.create(n, 3)
		w.create(n, 1)
		for i := range uint32(6) {
			time.Sleep(2*time.Second + time.Duration(w.rng.Int64N(int64(3*time.Second))))
			var data []string
			if i%3 == 0 {
				data = w.shutDown(0, n)
			} else {
				data = w.crash(n)
			}
			time.Sleep(time.Duration(w.rng.Int64N(int64(3 * time.Second))))
			w.adjust = func(c *Config) {
				if g := &c.Games[0]; i >= 4 {
					g.Version, g.Loads = g.Version+1, []uint32{g.Version}
				}
			}
			n = w.boot(data[0])
			time.Sleep(time.Second)
			for _, p := range w.players {
				if f, _ := p.last(); f.epoch != i+2 {
					w.fail("restart %d: player %s is not back within a second", i, p.id)
				}
			}
		}
		time.Sleep(6 * time.Second)
		w.checkAllPlay()
		w.checkHistories()
	})
}

// A file that has lost its end puts the server behind its clients. They play on, and their commands are answered.
func TestSimDurablePowerLoss(t *testing.T) {
	singleNode(t, 2, func(w *diskWorld) {
		n := w.boot("")
		m := w.create(n, 3)
		time.Sleep(3 * time.Second)
		old := w.backup(n.cfg.Data)
		w.joinLate(m, n)
		time.Sleep(40 * time.Second) // more than 1,000 samples
		w.crash(n)
		file, err := os.ReadFile(matchFile(old, m.id))
		if err != nil || os.WriteFile(matchFile(old, m.id), file[:len(file)-w.rng.IntN(200)], 0o600) != nil {
			w.t.Fatal(err)
		}
		w.boot(old)
		time.Sleep(3 * time.Second)
		missing := func(p *simPlayer) (given, unanswered int) {
			p.mu.Lock()
			defer p.mu.Unlock()
			return p.given, p.given - p.replies
		}
		for _, p := range m.players {
			given, open := missing(p)
			time.Sleep(10 * time.Second)
			givenNow, openNow := missing(p)
			f, _ := p.last()
			if time.Since(f.at) > time.Second || givenNow < given+3 || openNow > open+1 || p.client.Stats().Closes[4007] > 0 {
				w.fail("player %s is stranded: %d commands given, %d more unanswered, closes %v",
					p.id, givenNow-given, openNow-open, p.client.Stats().Closes)
			}
		}
	})
}

func (w *diskWorld) joinLate(m *simMatch, n *simNode) {
	signed, err := n.Node.host.Sign(m.id, admin.Player{ID: "late"}, time.Hour)
	if err != nil {
		w.t.Fatal(err)
	}
	w.enter(m, "late", n.url(), signed)
}

func TestDurableTicketsAndKeys(t *testing.T) {
	singleNode(t, 1, func(w *diskWorld) {
		n := w.boot("")
		for i, end := range []func() []string{
			func() []string { return w.crash(n) }, func() []string { return w.shutDown(0, n) },
		} {
			key := fmt.Sprint("key", i)
			_, made := w.call(n, "POST", "/v1/matches", key, `{"labels":{"a":"<b>"}}`)
			_, first := w.call(n, "POST", "/v1/tickets", "", fmt.Sprintf(`{"queue":"q","players":[{"id":"a%d"}]}`, i))
			n = w.boot(end()[0])
			n = w.boot(w.crash(n)[0]) // what was restored is stored again
			if _, again := w.call(n, "POST", "/v1/matches", key, `{"labels":{"a":"<b>"}}`); again["match_id"] != made["match_id"] {
				w.fail("the key made %v, and then %v", made, again)
			}
			if status, _ := w.call(n, "POST", "/v1/matches", key, `{}`); status != http.StatusUnprocessableEntity {
				w.fail("the key with another body: status %d", status)
			}
			w.call(n, "POST", "/v1/tickets", "", fmt.Sprintf(`{"queue":"q","players":[{"id":"b%d"}]}`, i))
			if _, got := w.call(n, "GET", fmt.Sprint("/v1/tickets/", first["ticket_id"], "?wait=20s"), "", ""); got["state"] != "assigned" {
				w.fail("the ticket %v became %v", first, got)
			}
		}
	})
}

// Whatever keeps a match from continuing, the node starts, and the backend gets a result.
func TestLostMatchesGetResults(t *testing.T) {
	rewrite := func(change func([]byte) []byte) func(*diskWorld, string) {
		return func(w *diskWorld, path string) {
			b, err := os.ReadFile(path)
			if err != nil || os.WriteFile(path, change(b), 0o600) != nil {
				w.t.Fatal(err)
			}
		}
	}
	withGame := func(change func(*game.Def)) func(*diskWorld, string) {
		return func(w *diskWorld, _ string) { w.adjust = func(c *Config) { change(&c.Games[0]) } }
	}
	for name, c := range map[string]struct {
		notDurable, aside, nameless, waits bool
		harm                               func(w *diskWorld, path string)
	}{
		"not durable":   {notDurable: true, harm: func(*diskWorld, string) {}},
		"down too long": {harm: func(*diskWorld, string) { time.Sleep(11 * time.Minute) }},
		"empty file":    {nameless: true, harm: rewrite(func([]byte) []byte { return nil })},
		"flipped bit":   {aside: true, nameless: true, harm: rewrite(func(b []byte) []byte { b[30] ^= 1; return b })},
		"other version": {aside: true, waits: true, harm: withGame(func(g *game.Def) { g.Version++ })},
		"panic": {aside: true, waits: true, harm: withGame(func(g *game.Def) {
			g.New = func(game.Setup) (game.Match, error) { panic("boom") }
		})},
		"three crashes": {aside: true, harm: func(_ *diskWorld, path string) {
			_ = os.WriteFile(path+".attempts", make([]byte, 3), 0o600)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			singleNode(t, 1, func(w *diskWorld) {
				w.adjust = func(cfg *Config) { cfg.Durable = !c.notDurable }
				n := w.boot("")
				_, made := w.call(n, "POST", "/v1/matches", "", `{"labels":{"order":"17"}}`)
				id := made["match_id"].(string)
				data := w.crash(n)[0]
				c.harm(w, matchFile(data, id))
				n = w.boot(data)
				if c.waits { // for a rollback
					time.Sleep(9 * time.Minute)
					w.wantOutcomes(id)
					time.Sleep(time.Minute)
				}
				time.Sleep(time.Second)
				w.wantOutcomes(id, "lost")
				if got := w.delivered(id); len(got) == 1 && !c.nameless && got[0].Labels["order"] != "17" {
					w.fail("the result has the labels %v", got[0].Labels)
				}
				_, err := os.Stat(filepath.Join(data, "damaged", id+".match"))
				if left, _ := os.ReadDir(filepath.Join(data, "matches")); len(left) > 0 || (err == nil) != c.aside {
					w.fail("files left: %v; set aside: %v", left, err == nil)
				}
				n = w.boot(w.crash(n)[0])
				if _, got := w.call(n, "GET", "/v1/matches/"+id, "", ""); got["outcome"] != "lost" {
					w.fail("after another restart: %v", got)
				}
			})
		})
	}
}

// A file that outlasts its match, as after a crash between the result and the removal, does not revive it.
func TestEndedMatchStaysEnded(t *testing.T) {
	singleNode(t, 1, func(w *diskWorld) {
		n := w.boot("")
		m := w.create(n, 0)
		stale := w.backup(n.cfg.Data)
		w.call(n, "DELETE", "/v1/matches/"+m.id, "", "")
		data := w.crash(n)[0]
		if err := os.Rename(matchFile(stale, m.id), matchFile(data, m.id)); err != nil {
			w.t.Fatal(err)
		}
		if n = w.boot(data); n.Node.host.Count() > 0 {
			w.fail("the match runs again")
		}
	})
}

// faultyDisk fails or stalls on demand.
type faultyDisk struct {
	full, syncFails      atomic.Bool
	stalled, syncStalled atomic.Pointer[chan struct{}]
}

type faultyFile struct {
	*os.File
	disk *faultyDisk
}

func (d *faultyDisk) create(path string) (disk.File, error) {
	_ = os.MkdirAll(filepath.Dir(path), 0o700)
	f, err := os.Create(path)
	return faultyFile{f, d}, err
}

func (f faultyFile) Write(b []byte) (int, error) {
	if until := f.disk.stalled.Load(); until != nil {
		<-*until
	}
	if f.disk.full.Load() {
		n, _ := f.File.Write(b[:len(b)/2])
		return n, syscall.ENOSPC
	}
	return f.File.Write(b)
}

func (f faultyFile) Sync() error {
	if until := f.disk.syncStalled.Load(); until != nil {
		<-*until
	}
	if f.disk.syncFails.Load() {
		return syscall.EIO
	}
	return nil
}

func TestFailingDiskDoesNotStopPlay(t *testing.T) {
	for name, fault := range map[string]func(d *faultyDisk) (mend func()){
		"full":       func(d *faultyDisk) func() { d.full.Store(true); return func() { d.full.Store(false) } },
		"sync fails": func(d *faultyDisk) func() { d.syncFails.Store(true); return func() { d.syncFails.Store(false) } },
		"stalled": func(d *faultyDisk) func() {
			until := make(chan struct{})
			d.stalled.Store(&until)
			return func() { close(until) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			singleNode(t, 1, func(w *diskWorld) {
				var disk faultyDisk
				w.adjust = func(c *Config) { c.disk.Create = disk.create }
				n := w.boot("")
				m := w.create(n, 2)
				wantProtected := func(want bool) {
					_, got := w.call(n, "GET", "/v1/matches/"+m.id, "", "")
					counted := operator{n.Node, n.Node.host}.Counters().Unprotected["disk"]
					if got["protected"] != want || (got["unprotected"] == nil) != want || (counted == 0) != want {
						w.fail("want protected %v, got %v and a count of %d", want, got, counted)
					}
				}
				time.Sleep(2 * time.Second)
				wantProtected(true)
				mend := fault(&disk)
				time.Sleep(12500 * time.Millisecond)
				wantProtected(false)
				if status, got := w.call(n, "POST", "/v1/tickets", "", `{"queue":"q","players":[{"id":"a"}]}`); status != 201 {
					w.fail("a ticket: %d %v", status, got)
				}
				p := m.players[0]
				p.mu.Lock()
				for i, f := range p.frames[1:] {
					if gap := f.at.Sub(p.frames[i].at); gap > 400*time.Millisecond {
						w.fail("a gap of %v", gap)
					}
				}
				p.mu.Unlock()
				mend()
				time.Sleep(3 * time.Second)
				wantProtected(true)
				w.boot(w.crash(n)[0])
				time.Sleep(6 * time.Second)
				w.checkAllPlay()
				w.checkHistories()
			})
		})
	}
}

// A match is protected again only when the disk has all that players saw, not when the oldest write is done.
func TestProtectedOnlyWhenWrittenUp(t *testing.T) {
	singleNode(t, 1, func(w *diskWorld) {
		var disk faultyDisk
		w.adjust = func(c *Config) { c.disk.Create = disk.create }
		n := w.boot("")
		w.create(n, 2)
		time.Sleep(2 * time.Second)
		protected := func() bool {
			time.Sleep(time.Millisecond)
			return operator{n.Node, n.Node.host}.Counters().Unprotected["disk"] == 0
		}
		writes := make(chan struct{})
		disk.stalled.Store(&writes)
		for protected() {
		}
		writes <- struct{}{}
		if protected() {
			w.fail("protected, although ticks that players saw are not written")
		}
		close(writes)
		if !protected() {
			w.fail("not protected, although all is written")
		}
	})
}

// bootCluster starts nodes on data folders, and waits until they know each other.
func (w *diskWorld) bootCluster(data ...string) []*simNode {
	for _, dir := range data {
		w.boot(dir)
		time.Sleep(time.Duration(w.rng.Int64N(int64(time.Second))))
	}
	w.grow(0)
	return w.alive()
}

func (w *diskWorld) populateCluster(size int) []*simNode {
	w.exact = w.rng.IntN(4) > 0
	nodes := w.bootCluster(make([]string, size)...)
	for range 3 {
		w.create(w.anyNode(w.rng), 2)
	}
	time.Sleep(4 * time.Second)
	return nodes
}

// Every match of a cluster that stops as a whole is parked exactly once, and continues.
func TestSimParking(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	seeds(t, 4, func(sim *simWorld) {
		w := &diskWorld{simWorld: sim}
		nodes := w.populateCluster([]int{2, 3, 3, 4}[w.seed%4])
		for _, spread := range []time.Duration{0, []time.Duration{5, 50, 500}[w.rng.IntN(3)] * time.Millisecond} {
			data := w.shutDown(spread, nodes...)
			time.Sleep(2 * time.Second)
			w.rng.Shuffle(len(data), func(i, j int) { data[i], data[j] = data[j], data[i] })
			nodes = w.bootCluster(data...)
			time.Sleep(10 * time.Second)
			w.checkAllPlay()
			if err := w.allProtected(); err != nil && len(nodes) > 2 {
				w.fail("%v", err)
			}
		}
		if len(nodes) > 2 { // the matches are ordinary ones again
			w.crash(w.hosts(w.matches[0])...)
			time.Sleep(10 * time.Second)
			w.checkAllPlay()
		}
		w.checkHistories()
	})
}

// No file brings a match back that has continued elsewhere or has ended: neither what a crash leaves, also in the middle
// of a stop, nor a parked file that was copied back.
func TestSimStaleFiles(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	seeds(t, 3, func(sim *simWorld) {
		w := &diskWorld{simWorld: sim}
		data := w.shutDown(0, w.populateCluster(3)...)
		var stale []string
		for _, dir := range data {
			stale = append(stale, w.backup(dir))
		}
		w.bootCluster(data...)
		time.Sleep(10 * time.Second)
		w.boot("")
		w.grow(0)
		stale = append(stale, w.crash(w.hosts(w.matches[0])...)...)
		time.Sleep(10 * time.Second)
		ended := w.matches[w.rng.IntN(2)]
		ended.asked = true
		w.call(w.anyNode(w.rng), "DELETE", "/v1/matches/"+ended.id, "", "")
		w.bootCluster(stale...)
		time.Sleep(20 * time.Second)
		for _, m := range w.matches {
			if m != ended {
				w.checkPlaying(m, true)
				w.wantOutcomes(m.id)
			}
			if hosts := len(w.hosts(m)); m == ended && hosts > 0 || m != ended && hosts != 1 {
				w.fail("match %s (ended: %v) runs on %d nodes", m.id, m == ended, hosts)
			}
		}
		w.wantOutcomes(ended.id, "finished")
		for _, dir := range stale {
			if _, err := os.Stat(matchFile(dir, ended.id)); !errors.Is(err, fs.ErrNotExist) {
				w.fail("a stale file stays: %v", err)
			}
		}
		w.checkHistories()
	})
}

// If nodes are killed or cut off while the cluster stops, each match continues on one node or gets one result.
func TestSimParkingUnderFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	seeds(t, 4, func(sim *simWorld) {
		w := &diskWorld{simWorld: sim}
		nodes := w.populateCluster(3)
		victim := nodes[w.rng.IntN(3)]
		others := slices.DeleteFunc(slices.Clone(nodes), func(n *simNode) bool { return n == victim })
		var data []string
		if w.seed%2 == 0 {
			w.part(victim.id)
			time.Sleep(time.Duration(w.rng.Int64N(int64(2 * time.Second))))
			data = w.shutDown(20*time.Millisecond, nodes...)
			w.net.Heal()
		} else {
			for _, n := range others {
				w.stop(n, 30*time.Second)
				data = append(data, n.cfg.Data)
			}
			time.Sleep(time.Duration(w.rng.Int64N(int64(60 * time.Millisecond))))
			data = append(data, w.crash(victim)...)
			w.quiet.Wait()
		}
		w.bootCluster(data...)
		time.Sleep(20 * time.Second)
		for _, m := range w.matches {
			if hosts, results := len(w.hosts(m)), w.delivered(m.id); hosts+len(results) != 1 {
				w.fail("match %s runs on %d nodes, and has the results %+v", m.id, hosts, results)
			}
		}
		w.checkHistories()
	})
}

func TestCrashOfAllNodesIsReported(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := &diskWorld{simWorld: sim}
		data := w.crash(w.populateCluster(3)...)
		w.bootCluster(data[:2]...)
		time.Sleep(30 * time.Second)
		for _, m := range w.matches {
			w.wantOutcomes(m.id) // the third node might have it
		}
		n := w.bootCluster(data[2])[0]
		time.Sleep(15 * time.Second)
		for _, m := range w.matches {
			w.wantOutcomes(m.id, "lost")
			if owner, err := n.router.Owner(context.Background(), m.id); err != nil || len(w.hosts(m)) > 0 {
				w.fail("match %s: owner %q, %v", m.id, owner, err)
			}
		}
	})
}
