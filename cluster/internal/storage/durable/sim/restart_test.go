package sim

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// Stops, crashes and new versions of the game take nothing back, and apply every command once.
func TestSimDurableRestarts(t *testing.T) {
	simtest.SingleNode(t, 2, func(w *simtest.DiskWorld) {
		n := w.Boot("")
		w.Create(n, 3)
		w.Create(n, 1)
		for i := range uint32(6) {
			time.Sleep(2*time.Second + time.Duration(w.Rand.Int64N(int64(3*time.Second))))
			var data []string
			down := time.Now()
			if i%3 == 0 {
				data = w.ShutDown(0, n)
			} else {
				data = w.Crash(n)
			}
			time.Sleep(time.Duration(w.Rand.Int64N(int64(3 * time.Second))))
			w.Adjust = func(c *cluster.Config) {
				if g := &c.Games[0]; i >= 4 {
					g.Version, g.Loads = g.Version+1, []uint32{g.Version}
				}
			}
			n = w.Boot(data[0])
			// A client tries again within 0.5 s and an eighth of the outage. Then it connects, and awaits a tick.
			const connecting = 200 * time.Millisecond
			limit := time.Second/2 + time.Since(down)/8 + connecting + time.Second/time.Duration(w.Conditions.Hz)
			time.Sleep(limit)
			for _, p := range w.Players {
				if f, _ := p.Last(); f.Epoch != i+2 {
					w.Fail("restart %d: player %s is not back within %v", i, p.ID, limit)
				}
			}
		}
		time.Sleep(6 * time.Second)
		w.CheckAllPlay()
		w.CheckHistories()
	})
}

// A file that has lost its end puts the server behind its clients. They play on, and their commands are answered.
func TestSimDurablePowerLoss(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.SingleNode(t, 2, func(w *simtest.DiskWorld) {
		n := w.Boot("")
		m := w.Create(n, 3)
		time.Sleep(3 * time.Second)
		old := w.Backup(n.Config.Data)
		joinLate(w, m, n)
		time.Sleep(40 * time.Second) // more than 1,000 samples
		w.Crash(n)
		file, err := os.ReadFile(simtest.MatchFile(old, m.ID))
		if err != nil || os.WriteFile(simtest.MatchFile(old, m.ID), file[:len(file)-w.Rand.IntN(200)], 0o600) != nil {
			w.T.Fatal(err)
		}
		w.Boot(old)
		time.Sleep(3 * time.Second)
		missing := func(p *simtest.Player) (given, unanswered int) {
			p.Mu.Lock()
			defer p.Mu.Unlock()
			return p.Given, p.Given - p.Replies
		}
		for _, p := range m.Players {
			given, open := missing(p)
			time.Sleep(10 * time.Second)
			givenNow, openNow := missing(p)
			f, _ := p.Last()
			if time.Since(f.At) > time.Second || givenNow < given+3 || openNow > open+1 ||
				p.Client.Stats().Closes[4007] > 0 {
				w.Fail("player %s is stranded: %d commands given, %d more unanswered, closes %v",
					p.ID, givenNow-given, openNow-open, p.Client.Stats().Closes)
			}
		}
	})
}

func joinLate(w *simtest.DiskWorld, m *simtest.Match, n *simtest.Node) {
	signed, err := n.Host.Sign(m.ID, admin.Player{ID: "late"}, time.Hour)
	if err != nil {
		w.T.Fatal(err)
	}
	w.Enter(m, "late", n.PlayURL(), signed)
}

func TestSimDurableTicketsAndKeys(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		n := w.Boot("")
		for i, end := range []func() []string{
			func() []string { return w.Crash(n) }, func() []string { return w.ShutDown(0, n) },
		} {
			key := fmt.Sprint("key", i)
			_, made := w.Call(n, "POST", "/v1/matches", key, `{"labels":{"a":"<b>"}}`)
			_, first := w.Call(n, "POST", "/v1/tickets", "", fmt.Sprintf(`{"queue":"q","players":[{"id":"a%d"}]}`, i))
			n = w.Boot(end()[0])
			n = w.Boot(w.Crash(n)[0]) // what was restored is stored again
			if _, again := w.Call(n, "POST", "/v1/matches", key,
				`{"labels":{"a":"<b>"}}`); again["match_id"] != made["match_id"] {
				w.Fail("the key made %v, and then %v", made, again)
			}
			if status, _ := w.Call(n, "POST", "/v1/matches", key, `{}`); status != http.StatusUnprocessableEntity {
				w.Fail("the key with another body: status %d", status)
			}
			w.Call(n, "POST", "/v1/tickets", "", fmt.Sprintf(`{"queue":"q","players":[{"id":"b%d"}]}`, i))
			if _, got := w.Call(n, "GET", fmt.Sprint("/v1/tickets/", first["ticket_id"], "?wait=20s"), "",
				""); got["state"] != "assigned" {
				w.Fail("the ticket %v became %v", first, got)
			}
		}
	})
}

// Whatever keeps a match from continuing, the node starts, and the backend gets a result.
func TestSimLostMatchesGetResults(t *testing.T) {
	rewrite := func(change func([]byte) []byte) func(*simtest.DiskWorld, string) {
		return func(w *simtest.DiskWorld, path string) {
			b, err := os.ReadFile(path)
			if err != nil || os.WriteFile(path, change(b), 0o600) != nil {
				w.T.Fatal(err)
			}
		}
	}
	withGame := func(change func(*game.Def)) func(*simtest.DiskWorld, string) {
		return func(w *simtest.DiskWorld, _ string) { w.Adjust = func(c *cluster.Config) { change(&c.Games[0]) } }
	}
	for name, c := range map[string]struct {
		notDurable, aside, nameless, waits bool
		harm                               func(w *simtest.DiskWorld, path string)
	}{
		"not durable":   {notDurable: true, harm: func(*simtest.DiskWorld, string) {}},
		"down too long": {harm: func(*simtest.DiskWorld, string) { time.Sleep(11 * time.Minute) }},
		"empty file":    {nameless: true, harm: rewrite(func([]byte) []byte { return nil })},
		"flipped bit":   {aside: true, nameless: true, harm: rewrite(func(b []byte) []byte { b[30] ^= 1; return b })},
		"other version": {aside: true, waits: true, harm: withGame(func(g *game.Def) { g.Version++ })},
		"panic": {aside: true, waits: true, harm: withGame(func(g *game.Def) {
			g.New = func(game.Setup) (game.Match, error) { panic("boom") }
		})},
		"three crashes": {aside: true, harm: func(_ *simtest.DiskWorld, path string) {
			_ = os.WriteFile(path+".attempts", make([]byte, 3), 0o600)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
				w.Adjust = func(cfg *cluster.Config) { cfg.Durable = !c.notDurable }
				n := w.Boot("")
				_, made := w.Call(n, "POST", "/v1/matches", "", `{"labels":{"order":"17"}}`)
				id := made["match_id"].(string)
				data := w.Crash(n)[0]
				c.harm(w, simtest.MatchFile(data, id))
				n = w.Boot(data)
				if c.waits { // for a rollback
					time.Sleep(9 * time.Minute)
					w.WantOutcomes(id)
					time.Sleep(time.Minute)
				}
				time.Sleep(time.Second)
				w.WantOutcomes(id, "lost")
				if got := w.Delivered(id); len(got) == 1 && !c.nameless && got[0].Labels["order"] != "17" {
					w.Fail("the result has the labels %v", got[0].Labels)
				}
				_, err := os.Stat(filepath.Join(data, "damaged", id+".match"))
				if left, _ := os.ReadDir(filepath.Join(data, "matches")); len(left) > 0 || (err == nil) != c.aside {
					w.Fail("files left: %v; set aside: %v", left, err == nil)
				}
				n = w.Boot(w.Crash(n)[0])
				if _, got := w.Call(n, "GET", "/v1/matches/"+id, "", ""); got["outcome"] != "lost" {
					w.Fail("after another restart: %v", got)
				}
			})
		})
	}
}

// A file that outlasts its match, as after a crash between the result and the removal, does not revive it.
func TestSimEndedMatchStaysEnded(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		n := w.Boot("")
		m := w.Create(n, 0)
		stale := w.Backup(n.Config.Data)
		w.Call(n, "DELETE", "/v1/matches/"+m.ID, "", "")
		data := w.Crash(n)[0]
		if err := os.Rename(simtest.MatchFile(stale, m.ID), simtest.MatchFile(data, m.ID)); err != nil {
			w.T.Fatal(err)
		}
		if n = w.Boot(data); n.Host.Count() > 0 {
			w.Fail("the match runs again")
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

func TestSimFailingDiskDoesNotStopPlay(t *testing.T) {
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
			simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
				var disk faultyDisk
				w.Adjust = func(c *cluster.Config) { nodetest.Env(c).Create = disk.create }
				n := w.Boot("")
				m := w.Create(n, 2)
				wantProtected := func(want bool) {
					_, got := w.Call(n, "GET", "/v1/matches/"+m.ID, "", "")
					counted := n.Operator.Counters().Unprotected["disk"]
					if got["protected"] != want || (got["unprotected"] == nil) != want || (counted == 0) != want {
						w.Fail("want protected %v, got %v and a count of %d", want, got, counted)
					}
				}
				time.Sleep(2 * time.Second)
				wantProtected(true)
				mend := fault(&disk)
				time.Sleep(12500 * time.Millisecond)
				wantProtected(false)
				if status, got := w.Call(n, "POST", "/v1/tickets", "",
					`{"queue":"q","players":[{"id":"a"}]}`); status != 201 {
					w.Fail("a ticket: %d %v", status, got)
				}
				p := m.Players[0]
				p.Mu.Lock()
				for i, f := range p.Frames[1:] {
					if gap := f.At.Sub(p.Frames[i].At); gap > 300*time.Millisecond+w.Conditions.Tick() {
						w.Fail("a gap of %v", gap)
					}
				}
				p.Mu.Unlock()
				mend()
				time.Sleep(3 * time.Second)
				wantProtected(true)
				w.Boot(w.Crash(n)[0])
				time.Sleep(6 * time.Second)
				w.CheckAllPlay()
				w.CheckHistories()
			})
		})
	}
}

// A match is protected again only when the disk has all that players saw, not when the oldest write is done.
func TestSimProtectedOnlyWhenWrittenUp(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		var disk faultyDisk
		w.Adjust = func(c *cluster.Config) { nodetest.Env(c).Create = disk.create }
		n := w.Boot("")
		w.Create(n, 2)
		time.Sleep(2 * time.Second)
		protected := func() bool {
			time.Sleep(time.Millisecond)
			return n.Operator.Counters().Unprotected["disk"] == 0
		}
		writes := make(chan struct{})
		disk.stalled.Store(&writes)
		for protected() {
		}
		writes <- struct{}{}
		if protected() {
			w.Fail("protected, although ticks that players saw are not written")
		}
		close(writes)
		if !protected() {
			w.Fail("not protected, although all is written")
		}
	})
}

func populateCluster(w *simtest.DiskWorld, size int) []*simtest.Node {
	w.Exact = w.Rand.IntN(4) > 0
	nodes := w.BootCluster(make([]string, size)...)
	for range 3 {
		w.Create(w.AnyNode(w.Rand), 2)
	}
	time.Sleep(4 * time.Second)
	return nodes
}

// Every match of a cluster that stops as a whole is parked exactly once, and continues.
func TestSimParking(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 4, func(sim *simtest.World) {
		w := &simtest.DiskWorld{World: sim}
		nodes := populateCluster(w, []int{2, 3, 3, 4}[w.Seed%4])
		for _, spread := range []time.Duration{0, []time.Duration{5, 50, 500}[w.Rand.IntN(3)] * time.Millisecond} {
			data := w.ShutDown(spread, nodes...)
			time.Sleep(2 * time.Second)
			w.Rand.Shuffle(len(data), func(i, j int) { data[i], data[j] = data[j], data[i] })
			nodes = w.BootCluster(data...)
			time.Sleep(10 * time.Second)
			w.CheckAllPlay()
			if err := w.AllProtected(); err != nil && len(nodes) > 2 {
				w.Fail("%v", err)
			}
		}
		if len(nodes) > 2 { // the matches are ordinary ones again
			w.Crash(w.Hosts(w.Matches[0])...)
			time.Sleep(10 * time.Second)
			w.CheckAllPlay()
		}
		w.CheckHistories()
	})
}

// No file brings a match back that has continued elsewhere or has ended: neither what a crash leaves, also in the
// middle of a stop, nor a parked file that was copied back.
func TestSimStaleFiles(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 3, func(sim *simtest.World) {
		w := &simtest.DiskWorld{World: sim}
		data := w.ShutDown(0, populateCluster(w, 3)...)
		var stale []string
		for _, dir := range data {
			stale = append(stale, w.Backup(dir))
		}
		w.BootCluster(data...)
		time.Sleep(10 * time.Second)
		w.Boot("")
		w.Grow(0)
		stale = append(stale, w.Crash(w.Hosts(w.Matches[0])...)...)
		time.Sleep(10 * time.Second)
		ended := w.Matches[w.Rand.IntN(2)]
		ended.Asked = true
		w.Call(w.AnyNode(w.Rand), "DELETE", "/v1/matches/"+ended.ID, "", "")
		w.BootCluster(stale...)
		time.Sleep(20 * time.Second)
		for _, m := range w.Matches {
			if m != ended {
				w.CheckPlaying(m, true)
				w.WantOutcomes(m.ID)
			}
			if hosts := len(w.Hosts(m)); m == ended && hosts > 0 || m != ended && hosts != 1 {
				w.Fail("match %s (ended: %v) runs on %d nodes", m.ID, m == ended, hosts)
			}
		}
		w.WantOutcomes(ended.ID, "finished")
		for _, dir := range stale {
			if _, err := os.Stat(simtest.MatchFile(dir, ended.ID)); !errors.Is(err, fs.ErrNotExist) {
				w.Fail("a stale file stays: %v", err)
			}
		}
		w.CheckHistories()
	})
}

// If nodes are killed or cut off while the cluster stops, each match continues on one node or gets one result.
func TestSimParkingUnderFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 4, func(sim *simtest.World) {
		w := &simtest.DiskWorld{World: sim}
		nodes := populateCluster(w, 3)
		victim := nodes[w.Rand.IntN(3)]
		others := slices.DeleteFunc(slices.Clone(nodes), func(n *simtest.Node) bool { return n == victim })
		var data []string
		if w.Seed%2 == 0 {
			w.Partition(victim.ID)
			time.Sleep(time.Duration(w.Rand.Int64N(int64(2 * time.Second))))
			data = w.ShutDown(20*time.Millisecond, nodes...)
			w.Net.Heal()
		} else {
			for _, n := range others {
				w.Stop(n, 30*time.Second)
				data = append(data, n.Config.Data)
			}
			time.Sleep(time.Duration(w.Rand.Int64N(int64(60 * time.Millisecond))))
			data = append(data, w.Crash(victim)...)
			w.Stopping.Wait()
		}
		w.BootCluster(data...)
		time.Sleep(20 * time.Second)
		for _, m := range w.Matches {
			if hosts, results := len(w.Hosts(m)), w.Delivered(m.ID); hosts+len(results) != 1 {
				w.Fail("match %s runs on %d nodes, and has the results %+v", m.ID, hosts, results)
			}
		}
		w.CheckHistories()
	})
}

func TestSimCrashOfAllNodesIsReported(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := &simtest.DiskWorld{World: sim}
		data := w.Crash(populateCluster(w, 3)...)
		w.BootCluster(data[:2]...)
		time.Sleep(30 * time.Second)
		for _, m := range w.Matches {
			w.WantOutcomes(m.ID) // the third node might have it
		}
		n := w.BootCluster(data[2])[0]
		time.Sleep(15 * time.Second)
		for _, m := range w.Matches {
			w.WantOutcomes(m.ID, "lost")
			if owner, err := n.Router.Owner(context.Background(), m.ID); err != nil || len(w.Hosts(m)) > 0 {
				w.Fail("match %s: owner %q, %v", m.ID, owner, err)
			}
		}
	})
}
