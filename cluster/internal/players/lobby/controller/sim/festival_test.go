package sim

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/memory"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// A festival keeps a line before full nodes for some minutes, with every way in, and with a restart in the middle. Its
// visitors are in festival_visitors_test.go, and the rules that it checks in festival_checks_test.go.

// The limits of a node.
const (
	byMatches = "matches"
	byPlayers = "players"
	byCPU     = "cpu"
	byMemory  = "memory"
)

const (
	festivalTime = 200 * time.Second // while visitors come
	lineLength   = 9                 // that they keep up
	worldLine    = 3                 // who wait for the world besides, at most
	matchSeats   = 4
	matchLife    = 16 * time.Second
	allMatches   = 6 // for which the nodes have capacity together, roughly
)

// By default, each limit is tried on one node or on three. With -simseeds, it is tried on both.
func TestSimFestival(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for i, limit := range []string{byMatches, byPlayers, byCPU, byMemory} {
		for _, nodes := range []int{1, 3} {
			t.Run(fmt.Sprint(limit, " ", nodes), func(t *testing.T) {
				if *simtest.SeedCount == 0 && nodes != 1+2*(i%2) {
					t.Skip("long simulation: use -simseeds")
				}
				simtest.Share(t, 1, 4, func(w *simtest.World) {
					for _, fault := range newFestival(w, limit, nodes, "").run() {
						w.Fail("%s", fault)
					}
				})
			})
		}
	}
}

// Each of these variants breaks one rule.
const (
	forgetsToken   = "a client forgets its token"
	forgetsLine    = "a restart forgets the line"
	hidesLoss      = "a lost seat is not reported"
	backdates      = "a used position counts again"
	skipsLine      = "a backend skips the line"
	hoardsCapacity = "capacity is kept for nobody"
	breaksPromise  = "a promised seat is given away"
	neverFreesSeat = "a world never frees a seat"
	staysOutside   = "a client waits outside the line"
)

// faultOf says what each variant must be caught by.
var faultOf = map[string]string{
	forgetsToken: isPassed, forgetsLine: isPassed, hidesLoss: isPassed, backdates: isPassed, skipsLine: isPassed,
	hoardsCapacity: waitsBesideCapacity, breaksPromise: losesSeat, neverFreesSeat: isStuck, staysOutside: starves,
}

func TestSimFestivalCatchesBrokenVariants(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for variant, want := range faultOf {
		t.Run(variant, func(t *testing.T) {
			limit, caught := byMatches, false
			if variant == breaksPromise {
				limit = byPlayers
			}
			for seed := uint64(1); seed <= 4 && !caught; seed++ {
				simtest.Run(t, seed, func(w *simtest.World) {
					faults := newFestival(w, limit, 1, variant).run()
					t.Log(faults)
					caught = slices.ContainsFunc(faults, func(s string) bool { return strings.Contains(s, want) })
				})
			}
			if !caught {
				t.Errorf("no run has found that somebody %s", want)
			}
		})
	}
}

type festival struct {
	*crowd
	limit, variant string
	nodes          int
	lounge         string     // a room that stays
	data           string     // the folder of a single node
	partying       sync.Mutex // held by a party; it is only tried

	broken atomic.Pointer[error] // the first invariant of the line that has not held

	// guarded by crowd.mu
	wishes  []*wish
	inside  map[string][]*simtest.Visitor // by match
	closed  map[string]bool               // matches that the festival has ended or locked
	kept    map[string]bool               // rooms that it does not end
	outage  time.Time                     // when a node was last down; in the future while it is
	leaders int                           // so far
	checked time.Time                     // by checkProgress
	active  int                           // visits
	faults  []string
}

// heap has a fixed size for each match.
type heap struct{ live, cycles atomic.Int64 }

func (h *heap) Collect() { h.cycles.Add(1) }

func (h *heap) Read() memory.Reading {
	return memory.Reading{Limit: 1000 << 20, Live: h.live.Load(), Cycles: h.cycles.Load()}
}

// lockable is a match that locks at a player's command.
type lockable struct{ game.Match }

func (m lockable) Step(t *game.Tick) {
	if slices.ContainsFunc(t.Events, func(e game.Event) bool { return e.Kind == game.EventCommand }) {
		t.Lock(true)
	}
	m.Match.Step(t)
}

func newFestival(w *simtest.World, limit string, nodes int, variant string) *festival {
	f := &festival{limit: limit, variant: variant, nodes: nodes, data: w.T.TempDir(),
		inside: map[string][]*simtest.Visitor{}, closed: map[string]bool{}, kept: map[string]bool{}}
	w.Conditions.Hz, w.Conditions.Load = 5, 0
	if limit == byCPU {
		w.Conditions.Load = map[int]float64{1: 0.14, 3: 0.08}[nodes]
	}
	f.crowd = newCrowd(w, 100, f.configure)
	f.current = true
	return f
}

func (f *festival) configure(c *cluster.Config) {
	def, env := &c.Games[0], nodetest.Env(c)
	start := def.New
	def.Seats = matchSeats
	def.Watchable = true
	def.New = func(s game.Setup) (game.Match, error) {
		m, err := start(s)
		return lockable{m}, err
	}
	world := *def
	world.Name = "world"
	world.Seats = 2
	world.Worlds = true
	world.WorldLine = true
	c.Games = append(c.Games, world)
	c.SeatHold = 20 * time.Second
	c.AddressRate = 10_000
	env.BrokenLine = func(err error) { f.broken.CompareAndSwap(nil, &err) }
	if f.nodes == 1 {
		c.Gossip = ""
		c.Link = ""
		c.Data = f.data
		c.Durable = true
	} else {
		c.Store, env.SharedFile = filepath.Join(f.data, "players.db"), true
	}
	switch f.limit {
	case byMatches:
		c.MaxMatches = allMatches / f.nodes
	case byPlayers:
		c.MaxPlayers = f.maxPlayers()
	case byCPU:
		env.Cores = 1
	case byMemory:
		env.Heap = new(heap)
	}
}

func (f *festival) maxPlayers() int { return map[int]int{1: 18, 3: 8}[f.nodes] }

// run returns what has gone wrong. It stops at the first fault.
func (f *festival) run() []string {
	f.Grow(f.nodes)
	time.Sleep(5 * time.Second)
	f.open()
	if f.variant == staysOutside {
		f.start((*visitor).outsider)
	}
	began, restartAt := time.Now(), time.Now().Add(60*time.Second+time.Duration(f.Rand.IntN(60))*time.Second)
	seen, idle := map[string]time.Time{}, map[*wish]time.Time{}
	var next []visit
	for over := false; !over; time.Sleep(500 * time.Millisecond) {
		coming := time.Since(began) < festivalTime
		if coming && f.waiting(false) < lineLength {
			if len(next) == 0 {
				next = slices.Clone(visits)
				f.Rand.Shuffle(len(next), func(i, j int) { next[i], next[j] = next[j], next[i] })
			}
			f.start(next[0])
			next = next[1:]
		}
		if !restartAt.IsZero() && time.Now().After(restartAt) {
			restartAt = time.Time{}
			f.restart()
		}
		f.operate(seen)
		nodes := f.survey()
		f.mu.Lock()
		f.checkInvariants()
		f.checkProgress()
		f.checkOrder()
		f.checkCapacity(nodes, idle)
		over = len(f.faults) > 0 || !coming && f.active == 0
		f.mu.Unlock()
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.faults) == 0 {
		f.checkCoverage()
	}
	return slices.Clone(f.faults)
}

// operate ends the matches whose time is over, and lets the heaps follow.
func (f *festival) operate(seen map[string]time.Time) {
	for _, n := range f.Alive() {
		for _, m := range n.Host.All() {
			if seen[m.ID()].IsZero() {
				seen[m.ID()] = time.Now()
			}
			f.mu.Lock()
			kept := f.kept[m.ID()] || m.Config().World
			f.mu.Unlock()
			if !kept && time.Since(seen[m.ID()]) > matchLife {
				f.finish(m.ID())
			}
		}
		if h, ok := nodetest.Env(n.Config).Heap.(*heap); ok { // a new match needs less than 70%
			h.live.Store(int64(n.Host.Count()*f.nodes) * (710 << 20) / allMatches)
		}
		if f.variant == hoardsCapacity {
			f.takeCapacity(n, false)
		}
	}
}

// finish ends a match, unless its node is down.
func (f *festival) finish(match string) {
	f.mu.Lock()
	f.closed[match] = true
	f.mu.Unlock()
	for _, n := range f.Alive() {
		if n.Host.Get(match) != nil {
			_ = f.End(n, match, "{}") // it may have ended by itself
		}
	}
}

// restart replaces the only node, or the leader of three. Newcomers are the first to reach the new node.
func (f *festival) restart() {
	disks, n := &simtest.DiskWorld{World: f.World}, lobbyOwner(f.World)
	f.mu.Lock()
	f.outage, f.leaders = time.Now().Add(time.Hour), f.leaders+1
	f.mu.Unlock()
	switch crash := f.Rand.IntN(2) == 0; {
	case crash && f.nodes == 1:
		f.data = disks.Crash(n)[0]
	case crash:
		f.Kill(n)
	default:
		disks.ShutDown(0, n)
	}
	time.Sleep(8 * time.Second)
	if f.variant == forgetsLine {
		_ = os.Remove(filepath.Join(f.data, "line")) // if it is missing, the sound variant fails
	}
	f.Add()
	f.mu.Lock()
	f.outage = time.Now()
	for _, x := range f.wishes {
		if x.way.path == backendPath { // which has no token
			x.came = time.Now()
		}
		if x.usedUp != nil && x.ended.IsZero() { // the new leader knows no used tokens
			x.earliest = x.usedUp.earliest
		}
	}
	f.mu.Unlock()
	for range 2 {
		f.start((*visitor).group)
	}
}
