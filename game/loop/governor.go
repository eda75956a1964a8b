package loop

import (
	"sync"
	"time"

	"github.com/overtime-server/overtime/game"
)

const (
	governorWindow = 200 * time.Millisecond
	starvedWait    = 15 * time.Millisecond  // mean wait of ticks for a core from which a window counts as overloaded
	calmWait       = 5 * time.Millisecond   // and below which it counts as calm
	longestWait    = 100 * time.Millisecond // a longer wait counts as this
	leastWork      = governorWindow / 10    // with less tick time in a window, slowing down would not help
	maxStretch     = 8                      // a match runs at no less than this fraction of its tick rate

	releaseAfter  = time.Second     // without a stretched tick, the governor is inactive again
	overloadAfter = time.Second     // of slowing down most players, before the node counts as overloaded
	overloadFor   = 2 * time.Second // and for so long afterwards
)

// A Governor slows the matches of a process down while they need more CPU than it gets. Without one, overloaded matches
// try to catch up, and starve the goroutines that keep links and connections alive.
//
// It limits the CPU time per player, so the matches that cost the most per player leave out ticks first. The zero value
// is ready to use, and a nil Governor slows nothing. Safe for concurrent use.
type Governor struct {
	mu        sync.Mutex // guards the following
	start     time.Time  // of the current window
	jitter    game.Rand
	window    tickSums
	starved   int       // overloaded windows in a row
	calm      int       // calm windows in a row
	allowance float64   // share of a core per player; 0: unlimited
	since     time.Time // when the allowance was introduced
	slowed    time.Time // when a tick was last stretched
	until     time.Time // end of the overload
}

// tickSample is what a match tells the governor before a tick.
type tickSample struct {
	wait    time.Duration // for a core, from when the tick could have started
	took    time.Duration // by the last tick, preemptions included
	demand  float64       // share of a core per player at the full tick rate
	players int           // at least 1
}

// tickSums adds up the samples of a window.
type tickSums struct {
	ticks           int
	wait, took      time.Duration
	work, demand    float64 // the sums of w and of w times the demand, where w is the demand of all players
	players, slowed float64 // each counted for every interval that their tick lasts
}

// stretch takes a sample, and returns for how many intervals that tick is to last: on average 1 to maxStretch.
// limited reports whether the process is short of CPU, so that no match should catch up.
func (g *Governor) stretch(now time.Time, s tickSample) (intervals float64, limited bool) {
	if g == nil {
		return 1, false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.advanceLocked(now)
	intervals = 1
	if g.allowance > 0 {
		intervals = min(max(s.demand/g.allowance, 1), maxStretch)
	}
	w, players := &g.window, float64(s.players)
	w.ticks++
	w.wait += min(s.wait, longestWait)
	w.took += s.took
	w.work += s.demand * players
	w.demand += s.demand * players * s.demand
	if w.players += players * intervals; intervals > 1 {
		w.slowed += players * intervals
		g.slowed = now
	}
	// Without jitter, matches that were slowed down together would go on ticking together, and wait for each other.
	intervals += (intervals - 1) * (float64(g.jitter.Uint64()>>11)/(1<<53) - 0.5)
	return intervals, g.allowance > 0 || g.starved > 0
}

// advanceLocked ends the current window if its time is up, and adjusts the allowance.
func (g *Governor) advanceLocked(now time.Time) {
	length := now.Sub(g.start)
	if length < governorWindow {
		return
	}
	w := g.window
	g.start, g.window = now, tickSums{}
	if g.allowance > 0 && 2*w.slowed > w.players && now.Sub(g.since) >= overloadAfter && length < overloadFor {
		g.until = now.Add(overloadFor)
	}
	wait := w.wait / time.Duration(max(1, w.ticks))
	if wait > starvedWait && w.took >= leastWork && w.work > 0 {
		g.starved, g.calm = g.starved+1, 0
		typical := w.demand / w.work
		switch {
		case g.allowance > 0:
			g.allowance = max(min(g.allowance, typical)*0.75, typical/maxStretch)
		case g.starved > 1: // one window may be a pause of the process
			g.allowance, g.since = typical*0.5, now
		}
		return
	}
	if g.starved, g.calm = 0, g.calm+1; wait >= calmWait {
		g.calm = 1
	}
	g.allowance *= 1 + 0.02*float64(g.calm) // faster the longer it has been calm
	if now.Sub(g.slowed) > releaseAfter {
		g.allowance = 0
	}
}

// Overloaded reports whether most players' matches are being slowed down, and have been for a second. It stays true for
// 2 s after that ends. A node should then take no new matches.
func (g *Governor) Overloaded() bool {
	if g == nil {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	now := time.Now()
	g.advanceLocked(now)
	return now.Before(g.until)
}
