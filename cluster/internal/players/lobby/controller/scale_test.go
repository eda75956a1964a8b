package controller

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"runtime/pprof"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
)

var (
	million     = flag.Duration("million", 0, "virtual time for which TestSimMillion measures; 0 skips it")
	directories = flag.Int("directories", 2, "nodes of TestSimMillion that hold the whole directory, of 100")
)

// scale describes a cluster in which duels end and start at a steady rate.
type scale struct {
	nodes, matches int           // matches of each node
	life           time.Duration // of a match
	measure        time.Duration
	tickets        bool // players come through a queue, and not by quickplay
	directories    int  // nodes that know the matches from before the start; others only hear of changes
}

type scaleWorld struct {
	scale
	t    *testing.T
	net  *simnet.Net
	rng  *rand.Rand
	all  []*scaleNode
	byID map[string]*scaleNode

	mu    sync.Mutex // guards the following
	waits []time.Duration
	pairs map[[2]string]int // new matches, by owner and standby
	links map[[2]string]bool
}

// figures are what a simulation measures.
type figures struct {
	joins, commits     float64 // a second
	p99                time.Duration
	calls, leaderCalls float64 // for each join: in the cluster, and to or from the leader
	packets, writes    float64 // of a node that is no voter, a second: gossip, and to links
	bytes              float64 // of both
	askedAll           uint64
	standbys, watched  int // the most of any node
	directory, locator int // records and keys of one node
	// The heap of a node: for the records of the other nodes' matches, and the average for all the rest.
	directoryMB, restMB float64
}

// A join takes no more calls in a cluster with three times the nodes and fifteen times the matches.
func TestSimScale(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	for _, tickets := range []bool{false, true} {
		small := scale{12, 100, 25 * time.Second, 3 * time.Second, tickets, 12}.run(t)
		large := scale{36, 500, 125 * time.Second, 3 * time.Second, tickets, 36}.run(t)
		// Calls of a node to itself do not count, and the small cluster has more of those.
		if large.calls > 1.25*small.calls || large.leaderCalls > 1.25*small.leaderCalls || large.askedAll > 0 {
			t.Errorf("a join costs more in the larger cluster, or asks all nodes")
		}
		if large.packets > 250 || large.standbys > 4 || large.p99 > 2*time.Second {
			t.Errorf("want at most 250 packets a second, 4 standbys for each node, and waits of 2 s")
		}
	}
}

// TestSimMillion is the benchmark of a million players; it needs virtual time, which only tests have. With -cpuprofile,
// "go tool pprof -tags" shows the CPU time of each node. The first node leads the lobby.
func TestSimMillion(t *testing.T) {
	if *million == 0 {
		t.Skip("a benchmark: run it with -million 8s")
	}
	for name, tickets := range map[string]bool{"quickplay": false, "tickets": true} {
		t.Run(name, func(t *testing.T) { scale{100, 5000, 10 * time.Minute, *million, tickets, *directories}.run(t) })
	}
}

func (s scale) run(t *testing.T) (f figures) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // faster in virtual time
	synctest.Test(t, func(t *testing.T) {
		w := &scaleWorld{
			scale: s, t: t, net: simnet.New(1), rng: rand.New(rand.NewPCG(1, 0)), byID: map[string]*scaleNode{},
			pairs: map[[2]string]int{}, links: map[[2]string]bool{},
		}
		w.net.Latency(simnet.Between(200*time.Microsecond, time.Millisecond))
		defer time.Sleep(time.Minute) // whatever still has a timer ends
		for i := range s.nodes {
			pprof.Do(t.Context(), pprof.Labels("node", fmt.Sprint(i)), func(context.Context) {
				w.all = append(w.all, w.start(i))
			})
			w.byID[w.all[i].peers.ID()] = w.all[i]
			defer w.all[i].kill()
			time.Sleep(time.Millisecond)
		}
		time.Sleep(6 * time.Second)
		standing, records := w.populate()
		before := heapMB()
		for _, n := range w.all[w.nodes-w.directories:] {
			recs, _ := directory.Parse(records)
			n.routes.Learn(recs)
		}
		copies := heapMB() - before
		runtime.KeepAlive(records)
		time.Sleep(time.Second)
		f = w.play(standing)
		f.directoryMB, f.restMB = copies/float64(s.directories), (heapMB()-copies)/float64(s.nodes)
	})
	t.Logf("%+v\n%+v", s, f)
	return f
}

func heapMB() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc) / 1e6
}

// protect notes the companions of a new match.
func (w *scaleWorld) protect(n *scaleNode, m *idleMatch, standby, witness string) {
	if standby == "" || witness == "" {
		w.t.Errorf("%s has the standby %q and the witness %q", m.id, standby, witness)
		return
	}
	w.byID[standby].with(func() { w.byID[standby].copies[m.id] = true })
	w.mu.Lock()
	defer w.mu.Unlock()
	w.pairs[[2]string{n.peers.ID(), standby}]++
	for _, a := range []string{n.peers.ID(), standby, witness} {
		for _, b := range []string{n.peers.ID(), standby, witness} {
			w.links[[2]string{a, b}] = a != b
		}
	}
}

// populate gives each node its matches, and the tombstones of the last minute. It returns the matches by node, and
// all records.
func (w *scaleWorld) populate() (standing [][]*idleMatch, records []byte) {
	var nodes []place.Node
	for _, x := range w.all[0].peers.Nodes() {
		nodes = append(nodes, place.Node{ID: x.ID, Zone: x.Meta.Zone})
	}
	partners := place.Partners(nodes)
	for _, n := range w.all {
		var matches []*idleMatch
		self, dir := n.peers.ID(), n.routes.Directory()
		for i := range w.matches {
			m := &idleMatch{id: peers.NewID("m"), standby: partners[self][i%4]}
			m.present = []string{peers.NewID("g"), peers.NewID("g")}
			n.with(func() { n.matches[m.id] = m })
			w.byID[m.standby].with(func() { w.byID[m.standby].copies[m.id] = true })
			n.note(m.present[0], time.Hour)
			n.note(m.present[1], time.Hour)
			dir.Put(time.Now(), directory.Record{Match: m.id, Epoch: 2, Standby: m.standby, Witness: partners[self][(i+1)%4]})
			matches = append(matches, m)
		}
		for i := range int(time.Duration(w.matches) * directory.EndedFor / w.life) {
			dir.Apply(time.Now(), []directory.Record{{
				Match: peers.NewID("m"), Owner: self, Epoch: 2, Since: 1, Seq: 3, State: directory.Ended, Age: uint16(i % 60),
			}})
		}
		standing, records = append(standing, matches), directory.Append(records, dir.Of(self)...)
	}
	return standing, records
}

// play ends matches in turn, and lets their players ask random nodes for the next one.
func (w *scaleWorld) play(standing [][]*idleMatch) (f figures) {
	const warmUp = 2 * time.Second
	every := w.life / time.Duration(w.nodes*w.matches)
	var players sync.WaitGroup
	var before map[string]vocab.ClusterCounters
	count, first := int((warmUp+w.measure)/every), int(warmUp/every)
	for i := range count {
		if i == first {
			before = w.counters()
		}
		if i%int(15*time.Second/every) == first && w.directories < w.nodes { // as often as push/pull among 100 nodes
			w.all[w.nodes-1].routes.SyncWith(w.all[w.nodes-2].peers.ID())
		}
		owner, m := w.all[i%w.nodes], standing[i%w.nodes][i/w.nodes]
		entries := []*scaleNode{w.all[w.rng.IntN(w.nodes)], w.all[w.rng.IntN(w.nodes)]}
		players.Go(func() {
			owner.end(m)
			for k, n := range entries {
				players.Go(func() { w.enter(n, m.present[k]) })
			}
		})
		time.Sleep(every)
	}
	f = w.compare(before, w.counters(), 2*(count-first))
	players.Wait()
	slices.Sort(w.waits)
	if len(w.waits) != 2*count {
		w.t.Fatalf("%d of %d players have got a match", len(w.waits), 2*count)
	}
	f.p99 = w.waits[len(w.waits)*99/100]
	standbys, watched := map[string]int{}, map[string]int{}
	for pair := range w.pairs {
		standbys[pair[0]]++
		f.standbys = max(f.standbys, standbys[pair[0]])
	}
	for pair, linked := range w.links {
		if linked {
			watched[pair[0]]++
			f.watched = max(f.watched, watched[pair[0]])
		}
	}
	w.checkDirectory(w.all[w.nodes-1])
	return f
}

// enter gets a player into a match through a node.
func (w *scaleWorld) enter(n *scaleNode, player string) {
	ctx, began, ask := w.t.Context(), time.Now(), n.quickplay
	if w.tickets {
		ask = n.queue
	}
	match, err := ask(ctx, player)
	var rec directory.Record
	if err == nil {
		rec, err = n.routes.Running(ctx, match)
	}
	if err != nil {
		w.t.Errorf("no match for %s: %v", player, err)
		return
	}
	w.mu.Lock()
	w.waits = append(w.waits, time.Since(began))
	w.mu.Unlock()
	time.Sleep(time.Second) // the page loads
	w.byID[rec.Owner].connect(match, player)
}

// checkDirectory checks that a node has the records of all running matches a moment later.
func (w *scaleWorld) checkDirectory(n *scaleNode) {
	time.Sleep(1100 * time.Millisecond)
	running := 0
	for _, x := range w.all {
		running += scaleHost{n: x}.Count()
	}
	if live, _ := n.routes.Directory().Len(); live != running || running != w.nodes*w.matches {
		w.t.Errorf("%d matches run and a node knows %d, want %d", running, live, w.nodes*w.matches)
	}
}

func (w *scaleWorld) counters() map[string]vocab.ClusterCounters {
	all := map[string]vocab.ClusterCounters{}
	for id, n := range w.byID {
		c := vocab.ClusterCounters{
			Members: map[string]int{}, Gauges: map[string]int{}, Totals: map[string]uint64{}, Errors: map[string]uint64{},
		}
		n.peers.Count(&c)
		n.routes.Count(&c)
		n.locator.Count(&c)
		n.Count(&c)
		all[id] = c
	}
	return all
}

func (w *scaleWorld) compare(before, after map[string]vocab.ClusterCounters, joins int) (f figures) {
	seconds, status := w.measure.Seconds(), w.all[0].Status()
	plain := float64(w.nodes - len(status.Voters))
	for id, c := range after {
		grown := func(name string) float64 { return float64(c.Totals[name] - before[id].Totals[name]) }
		f.calls += grown("link_calls_out") / float64(joins)
		f.commits += grown("lobby_commits") / seconds
		f.askedAll += uint64(grown("locator_asked_all") + grown("directory_asked_all"))
		f.directory = max(f.directory, c.Gauges["directory_live"]+c.Gauges["directory_tombstones"])
		f.locator = max(f.locator, c.Gauges["locator_keys"])
		if id == status.Leader {
			f.leaderCalls = (grown("link_calls_out") + grown("link_calls_in")) / float64(joins)
		}
		if !slices.Contains(status.Voters, id) {
			f.packets += grown("member_packets_out") / seconds / plain
			f.writes += grown("link_writes") / seconds / plain
			f.bytes += (grown("member_packet_bytes_out") + grown("link_bytes_out")) / seconds / plain
		}
	}
	f.joins = float64(joins) / seconds
	return f
}
