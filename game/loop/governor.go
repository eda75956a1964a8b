package loop

import (
	"cmp"
	"runtime"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game"
)

const (
	governorWindow = 200 * time.Millisecond
	starvedWait    = 15 * time.Millisecond  // mean wait of ticks for a core from which a standing queue is an overload
	calmWait       = 5 * time.Millisecond   // a tick that waits less is on time
	standingAfter  = 300 * time.Millisecond // of running time in which the queue of late ticks never emptied
	maxStretch     = 8                      // a match runs at no less than this fraction of its tick rate

	burstGrowth   = 1.4              // of the allowance in each calm window after an isolated overload
	isolatedAfter = 15 * time.Second // without a stretched tick, the next overload counts as isolated
	releaseAfter  = time.Second      // without a stretched tick, the governor is inactive again
	futileAfter   = 10               // windows at the greatest slowdown without a shorter wait, before it is undone
	overloadAfter = time.Second      // of slowing down most players or starving, before the node counts as overloaded
	overloadFor   = 2 * time.Second  // and for so long afterwards
)

// A Governor slows the matches of a process down while they need more CPU than it gets. Without one, overloaded matches
// try to catch up, and starve the goroutines that keep links and connections alive.
//
// Late ticks alone do not make it act, because a stalled process (steal time, busy neighbours, SIGSTOP) has them too.
// It acts when the process never catches up: see tickQueue and coreUse. A node that is only full is reported, but not
// slowed down: see cpuBudget.
//
// It limits the CPU time per player, so the matches that cost the most per player leave out ticks first. The zero value
// is ready to use, and a nil Governor slows nothing. Safe for concurrent use.
type Governor struct {
	mu     sync.Mutex // guards the following
	cores  int        // for tests; 0: GOMAXPROCS
	quota  float64    // see SetQuota
	start  time.Time  // of the current window
	jitter game.Rand
	window tickSums
	signs  *pressure // a pointer, so that a Governor stays comparable; see pressure

	late      time.Duration // greatest lateness in the last window
	starved   time.Time     // since when every window has been overloaded; zero if the last one was not
	isolated  bool          // the latest overload came long after the one before it, so it may be only a burst
	calm      int           // calm windows in a row
	allowance float64       // share of a core per player; 0: unlimited
	since     time.Time     // when the allowance was introduced
	before    time.Duration // mean wait at that time
	futile    int           // windows in a row in which the greatest slowdown has not shortened it
	slowed    time.Time     // when a tick was last stretched
	until     time.Time     // end of the overload
}

// SetQuota tells the governor how many cores' worth of CPU time the process may use; 0 is no limit.
func (g *Governor) SetQuota(cores float64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.quota = cores
}

// pressure returns the signs of overload. The caller holds mu.
func (g *Governor) pressure() *pressure {
	if g.signs == nil {
		g.signs = &pressure{}
	}
	return g.signs
}

// tickSample is what a match tells the governor before a tick.
type tickSample struct {
	wait    time.Duration // for a core, from when the tick could have started
	late    time.Duration // behind the schedule
	demand  float64       // share of a core per player at the full tick rate
	players int           // at least 1

	// Since the last sample:
	ran, dropped int64         // ticks; those that the governor has left out are neither
	busy         time.Duration // duration of the ticks that ran
	need         time.Duration // estimated CPU time for both kinds
	awaited      bool          // the match has left out a tick to wait for its standby
	losing       bool          // the match has had no break, and is not catching up
}

// pace is the governor's answer to a sample.
type pace struct {
	intervals float64 // that each tick is to last: on average 1 to maxStretch
	limited   bool    // the process is short of CPU
	starved   bool    // and no match may catch up
}

// tickSums adds up the samples of a window.
type tickSums struct {
	ticks           int
	wait            time.Duration
	late, standing  time.Duration // maxima
	work, demand    float64       // the sums of w and of w times the demand, where w is the demand of all players
	players, slowed float64       // each counted for every interval that their tick lasts
}

// stretch takes a sample, and returns how the match is to go on.
func (g *Governor) stretch(now time.Time, s tickSample) pace {
	if g == nil {
		return pace{intervals: 1}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.advanceLocked(now)
	intervals := 1.0
	if g.allowance > 0 {
		intervals = min(max(s.demand/g.allowance, 1), maxStretch)
	}
	g.pressure().budget.add(s)
	if s.losing {
		g.pressure().use.add(now, s.busy)
	}
	w, players := &g.window, float64(s.players)
	w.ticks++
	w.wait += s.wait
	w.late, w.standing = max(w.late, s.late), max(w.standing, g.pressure().queue.add(now, s.late))
	w.work += s.demand * players
	w.demand += s.demand * players * s.demand
	if w.players += players * intervals; intervals > 1 {
		w.slowed += players * intervals
		g.slowed = now
	} else if s.awaited { // a slowdown too, but it must not keep the governor active: the standby may be slow for good
		w.slowed += 2 * players // the interval that was left out, and that of the tick
	}
	if s.awaited { // the calm is no sign that a burst is over
		g.isolated = false
	}
	// Without jitter, matches that were slowed down together would go on ticking together, and wait for each other.
	intervals += (intervals - 1) * (float64(g.jitter.Uint64()>>11)/(1<<53) - 0.5)
	starved := !g.starved.IsZero()
	return pace{intervals, g.allowance > 0 || starved, starved}
}

// advanceLocked ends the current window if its time is up, and adjusts the allowance.
func (g *Governor) advanceLocked(now time.Time) {
	length := now.Sub(g.start)
	if length < governorWindow || g.window.ticks == 0 && length < releaseAfter {
		return
	}
	w := g.window
	g.start, g.window = now, tickSums{}
	cores := cmp.Or(g.cores, runtime.GOMAXPROCS(0))
	if g.quota > 0 && g.quota <= 1 { // GOMAXPROCS follows a quota, but never goes below 2
		cores = 1
	}
	g.pressure().use.cores = cores
	saturated := g.pressure().use.endWindow(now)
	wait := w.wait / time.Duration(max(1, w.ticks))
	draining := w.late < g.late-calmWait && g.starved.IsZero() // the backlog of a stall
	g.late = w.late
	limit := standingAfter
	if g.allowance > 0 { // the overload is known, so the governor reacts faster
		limit /= 2
	}
	if w.standing > limit && wait > starvedWait && !draining || saturated {
		g.tightenLocked(now, w, wait, saturated)
	} else {
		g.relaxLocked(now, w.standing > longestStep && wait >= calmWait)
	}
	few := w.slowed > 0 && 2*w.slowed <= w.players // expensive matches give way, and the others have room
	slowing := g.allowance > 0 && 2*w.slowed > w.players && now.Sub(g.since) >= overloadAfter
	starving := !g.starved.IsZero() && now.Sub(g.starved) >= overloadAfter
	exceeded := g.pressure().budget.advance(now, min(float64(cores), cmp.Or(g.quota, float64(cores))))
	full := exceeded > 1 || exceeded == 1 && now.Before(g.until) // one period may hold the backlog of a stall
	if (slowing || starving || full && !few) && length < overloadFor {
		g.until = now.Add(overloadFor)
	}
}

// tightenLocked follows an overloaded window.
func (g *Governor) tightenLocked(now time.Time, w tickSums, wait time.Duration, saturated bool) {
	if g.calm = 0; g.starved.IsZero() {
		g.starved, g.isolated = now, now.Sub(g.slowed) > isolatedAfter
	}
	if w.work == 0 { // all ticks are longer than the window
		return
	}
	typical := w.demand / w.work
	switch least := typical / maxStretch; {
	case g.futile >= futileAfter: // undone until the queue has emptied
	case g.allowance == 0:
		g.allowance, g.before = typical*0.5, wait
		if now.Sub(g.until) > overloadFor { // else the same overload continues
			g.since = now
		}
	case g.allowance*0.75 > least || wait < g.before*3/4 || saturated:
		g.allowance, g.futile = max(min(g.allowance, typical)*0.75, least), 0
	default: // something other than ticks keeps the process busy
		if g.futile++; g.futile >= futileAfter {
			g.allowance = 0
		}
	}
}

// relaxLocked follows a window that was not overloaded. tight says that it nearly was.
func (g *Governor) relaxLocked(now time.Time, tight bool) {
	g.starved, g.futile = time.Time{}, 0
	if g.calm++; tight {
		g.calm = 1
	} else if g.isolated { // if the load is still there, the next overload is not isolated
		g.allowance *= burstGrowth
	}
	g.allowance *= 1 + 0.02*float64(g.calm) // faster the longer it has been calm
	if now.Sub(g.slowed) > releaseAfter {
		g.allowance = 0
	}
}

// Overloaded reports whether for a second most players' matches have been slowed down or ticks have been queuing
// without a break, or whether for two seconds the matches have needed all cores or the whole CPU quota and have dropped
// ticks. It stays true for 2 s after that ends. A node should then take no new matches.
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
