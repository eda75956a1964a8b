package loop

import (
	"cmp"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

const (
	governorWindow = 500 * time.Millisecond // over which CPU use is measured
	spareShare     = 0.15                   // of the available CPU time, or of two cores, that counts as idle
	overloadAfter  = time.Second            // of being short of CPU, before the node can count as overloaded
	overloadFor    = 2 * time.Second        // and for so long afterwards
)

// A CPUMeter measures a process for a Governor.
type CPUMeter interface {
	// Measure returns the cores that the process has used since the last call, and how many it could have used: its
	// quota, or what other programs have left. Calls come from any goroutine, and may overlap.
	Measure() (used, available float64)
}

// A Governor shares the CPU among the matches of a process that needs more than it gets. Without one, overloaded
// matches catch up in bursts, and starve the goroutines that keep links and connections alive.
//
// It never holds a tick back while a core is idle. Late ticks only take turns: see tickQueue. While matches stay behind
// and no CPU time is left over, each turn is one tick, and matches wait for their standbys. A stalled process (steal
// time, busy neighbours, SIGSTOP) has late ticks too, but it catches up, and is then idle.
//
// The zero value is ready to use, and a nil Governor does nothing. Safe for concurrent use.
type Governor struct {
	short atomic.Bool // matches are behind, and the CPU is used up; all that a punctual tick reads here

	mu     sync.Mutex // guards the following
	meter  CPUMeter
	debts  *debts       // see waste.go
	quota  float64      // see SetQuota
	cores  int          // for tests; 0: GOMAXPROCS
	queues *[]tickQueue // one for each core; a pointer, so that a Governor stays comparable
	joined int          // matches so far
	load   headcount    // of all matches
	since  time.Time    // when it became short of CPU
	judged time.Time    // start of the current window
	until  time.Time    // end of the overload
}

// headcount is what a Governor knows about one or more matches.
type headcount struct {
	players       int
	behind        int // of those, in matches that are behind; see throttle.count
	matchesBehind int
}

// SetQuota tells the governor how many cores' worth of CPU time the process may use; 0 is no limit.
func (g *Governor) SetQuota(cores float64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.quota = cores
}

// SetMeter tells the governor how to measure CPU use. Without a meter, each match that is behind counts as a busy core.
func (g *Governor) SetMeter(m CPUMeter) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.meter = m
}

// join returns the queue for another match.
func (g *Governor) join() *tickQueue {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.queues == nil {
		g.queues = new(make([]tickQueue, cmp.Or(g.cores, runtime.GOMAXPROCS(0))))
	}
	g.joined++
	return &(*g.queues)[g.joined%len(*g.queues)]
}

// sharedDebts returns the debts of the players of all matches.
func (g *Governor) sharedDebts() *debts {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.debts == nil {
		g.debts = new(debts)
	}
	return g.debts
}

// update replaces what a match has reported before.
func (g *Governor) update(was, is headcount) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.load.players += is.players - was.players
	g.load.behind += is.behind - was.behind
	if g.load.matchesBehind += is.matchesBehind - was.matchesBehind; g.load.matchesBehind == 0 && g.short.Load() {
		g.short.Store(false)
	}
}

// judge ends the current window if its time is up, and decides whether CPU is short. It measures nothing while no match
// is behind.
func (g *Governor) judge(now time.Time) {
	g.mu.Lock()
	if g.load.matchesBehind == 0 || now.Sub(g.judged) < governorWindow {
		g.mu.Unlock()
		return
	}
	g.judged = now
	cores := float64(cmp.Or(g.cores, runtime.GOMAXPROCS(0)))
	used, available := float64(g.load.matchesBehind), min(cores, cmp.Or(g.quota, cores))
	meter, queues := g.meter, *g.queues
	g.mu.Unlock()

	if meter != nil {
		var left float64
		used, left = meter.Measure()
		available = min(available, left)
	}
	full := available-used <= spareShare*min(available, 2)
	for i := range queues { // which also shows limits that the meter does not know of
		full = full || queues[i].standing(now) >= governorWindow
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	short := full && g.load.matchesBehind > 0
	if !g.short.Swap(short) {
		g.since = now
	}
	if short && 2*g.load.behind > g.load.players && (now.Sub(g.since) >= overloadAfter || now.Before(g.until)) {
		g.until = now.Add(overloadFor)
	}
}

// Overloaded reports whether matches have been behind their schedule for about two seconds with no CPU time left over,
// and those have most of the players. It stays true for 2 s after that ends. A node should then take no new matches.
func (g *Governor) Overloaded() bool {
	if g == nil {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return time.Now().Before(g.until)
}
