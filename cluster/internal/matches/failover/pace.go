package failover

import (
	"math"

	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
)

// A node has to catch up with a running match before it can become its standby or its owner. It never does if it
// replays ticks no faster than the owner steps them, as in an overloaded cluster. Such a follower gets a new snapshot,
// and a match that is being moved waits for it.

const (
	trendPeriod = 1000 // ms between two measurements of a follower's lag
	seriesGap   = 2000 // ms after a failed attempt to move within which the next one continues its series
	firstHold   = 2000 // ms for which a match stands still for a follower; during a stop, it doubles twice

	closeLag    = 2 // ticks that a follower may be behind for the guard to count it as caught up
	replayLimit = 4 // ticks that a slow follower replays; further behind, it gets a snapshot

	noLimit = math.MaxUint32
)

// lagTrend measures a follower's lag once per period. Times are in ms. Pure; the zero value is ready to use.
type lagTrend struct {
	measured int64 // when lag was measured; 0: not yet
	lag      uint32
}

// stuck takes the lag in ticks. At the end of a period it reports whether the lag is still at least the given share of
// what it was at the start.
func (t *lagTrend) stuck(now int64, lag uint32, share float64) bool {
	if t.measured != 0 && now-t.measured < trendPeriod {
		return false
	}
	stuck := t.measured != 0 && float64(lag) >= share*float64(t.lag)
	t.measured, t.lag = now, lag
	return stuck
}

// candidateHelp is what helpCandidate knows about the next standby.
type candidateHelp struct {
	id      string
	trend   lagTrend
	skipped bool
}

// helpCandidate sends the next standby a new snapshot if it gains only slowly on the match, because its first one may
// have been 2 s old. It does so once: a further snapshot would be no newer on arrival.
func (g *group) helpCandidate() {
	h := &g.help
	if id, _ := g.guard.Candidates(); id != h.id {
		*h = candidateHelp{id: id}
	}
	if h.id == "" || h.skipped || g.source == nil || g.move != nil {
		return
	}
	at, _ := g.source.Progress(h.id)
	if at.Phase == replica.Streaming && h.trend.stuck(g.now(), at.Lag, 0.5) && at.Lag > closeLag {
		h.skipped = true
		g.source.SkipAhead(h.id)
	}
}

// waitForLoading keeps a match still that has shown nothing here, while its next standby loads the state. Players would
// miss those ticks, and would then wait for the standby to replay them.
func (g *group) waitForLoading() {
	if g.running == nil || g.released > 0 && !g.awaitsLoad {
		return
	}
	candidate, _ := g.guard.Candidates()
	at, _ := g.source.Progress(candidate)
	wait := g.released == 0 && g.move == nil && at.Phase == replica.Loading
	switch {
	case wait && !g.awaitsLoad:
		g.running.Freeze(0, func(uint32) {})
	case !wait && g.awaitsLoad:
		g.running.Thaw()
	}
	g.awaitsLoad = wait
}

// pacer holds how far a match may step while it is being moved. If the target is stuck behind, the match waits for its
// followers after each tick until it has moved. Times are in ms.
type pacer struct {
	// of a series of attempts
	failed   int64 // when the last attempt failed
	trend    lagTrend
	waits    bool
	timeouts int  // waits that took too long
	over     bool // the node has given up moving the match

	// of one attempt
	target  string
	skipped map[string]uint32 // followers that get a snapshot, and the tick by which it is made
	last    uint32            // last tick on this node; noLimit until it is fixed
	limit   uint32            // after which the match is frozen; noLimit if it is not
	until   int64             // when a limit before the last tick is given up
}

// begin starts an attempt.
func (p *pacer) begin(now int64, target string) {
	if now-p.failed > seriesGap {
		*p = pacer{}
	}
	p.target, p.skipped, p.last, p.limit = target, map[string]uint32{}, noLimit, noLimit
}

// paceDeadline returns when pace has to be called at the latest, or math.MaxInt64. The guard's timers do not end a
// wait, and a frozen match causes no events.
func (g *group) paceDeadline() int64 {
	if g.move == nil || g.running == nil || g.pacer.limit >= g.pacer.last {
		return math.MaxInt64
	}
	return g.pacer.until
}

// pace freezes a moving match at its last tick here, or earlier if it has to wait for a follower. After a wait that
// took too long the match runs on, which also repairs lost messages. It waits again only if this node is stopping,
// because a longer pause is then better than a lost match.
func (g *group) pace() {
	if g.move == nil || g.running == nil {
		return
	}
	p, now := &g.pacer, g.now()
	if now >= g.paceDeadline() {
		p.waits, p.trend, p.timeouts = false, lagTrend{}, p.timeouts+1
		clear(p.skipped)
	}
	at, _ := g.source.Progress(p.target)
	if at.Phase != replica.Streaming { // the lag after loading a state says nothing about the speed of replay
		p.trend = lagTrend{}
	}
	stuck := at.Phase == replica.Streaming && p.trend.stuck(now, at.Lag, 0.75) && at.Lag > closeLag
	if stuck && !p.over && (p.timeouts == 0 || g.f.leaving.Load()) {
		p.waits = true
	}
	limit := p.last
	if p.waits {
		limit = min(limit, g.reach(p.target), g.reach(g.guard.List().Standby))
	}
	if limit == p.limit {
		return
	}
	if tick, _, _ := g.source.Last(); p.limit >= p.last || limit > tick { // a wait begins, or the match steps again
		twoTicks := 2000 / int64(g.running.Config().Hz) // that it may step before it stands still
		p.until = now + twoTicks + firstHold<<min(p.timeouts, 2)
	}
	switch p.limit = limit; limit {
	case noLimit:
		g.running.Thaw()
	case p.last:
		g.running.Freeze(limit, func(at uint32) { g.inbox.put(event{kind: eventFrozen, tick: at}) })
	default:
		g.running.Freeze(limit, func(uint32) {})
	}
}

// freezeAtLast fixes the match's last tick on this node. A wait before that tick keeps its deadline.
func (g *group) freezeAtLast(tick uint32) {
	if g.pacer.last = tick; g.pacer.limit >= tick {
		g.pacer.limit = noLimit // so that pace calls Freeze again, with the callback that notifies the guard
	}
	g.pace()
}

// reach returns the tick up to which a match may step that waits for a follower. If that is far behind, it gets a
// snapshot. A follower that has no state yet is not waited for.
func (g *group) reach(follower string) uint32 {
	p := &g.pacer
	tick, _, _ := g.source.Last() // before the lag, so that a tick in between cannot raise the result
	at, ok := g.source.Progress(follower)
	if !ok || at.Phase != replica.Streaming && p.skipped[follower] == 0 {
		return noLimit
	}
	if at.Lag > replayLimit && p.skipped[follower] == 0 && p.last == noLimit {
		p.skipped[follower] = g.source.SkipAhead(follower)
	}
	return max(tick-min(tick, at.Lag)+1, p.skipped[follower])
}
