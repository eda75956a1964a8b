package failover

import (
	"math"

	"github.com/overtime-server/overtime/cluster/replica"
)

// A node has to catch up with a running match before it can become its standby or its owner. It never does if it
// replays ticks no faster than the owner steps them, as in an overloaded cluster. This file helps it.

const (
	trendPeriod = 1000   // ms in which a follower has to cut its lag by a quarter
	seriesGap   = 2000   // ms after a failed attempt to move within which the next one continues its series
	skipEvery   = 10_000 // ms between two snapshots for a candidate that is not the target of a move
	replayLimit = 4      // ticks that a slow follower replays; further behind, it gets a snapshot

	noLimit = math.MaxUint32
)

// lagTrend says whether a follower catches up. Times are in ms. Pure; the zero value is ready to use.
type lagTrend struct {
	measured int64 // when lag was measured; 0: not yet
	lag      uint32
}

// stuck takes the lag in ticks of a follower that has a state. At the end of a period it reports whether the lag has
// failed to shrink.
func (t *lagTrend) stuck(now int64, lag uint32) bool {
	if t.measured != 0 && now-t.measured < trendPeriod {
		return false
	}
	stuck := t.measured != 0 && 4*lag > 3*t.lag
	t.measured, t.lag = now, lag
	return stuck
}

// helpCandidate sends the next standby a new snapshot if it is stuck behind. Its first one may have been 2 s old.
func (g *group) helpCandidate() {
	id, _ := g.guard.Candidates()
	if id == "" || g.source == nil || g.move != nil {
		g.candidateLag = lagTrend{}
		return
	}
	now := g.now()
	if at, _ := g.source.Progress(id); at.Phase != replica.Streaming {
		g.candidateLag = lagTrend{}
	} else if g.candidateLag.stuck(now, at.Lag) && at.Lag > replayLimit && now >= g.nextSkip {
		g.nextSkip = now + skipEvery
		g.source.SkipAhead(id)
	}
}

// pacer holds how far a match may step while it is being moved. If the target is stuck behind, the match waits for its
// followers after each tick until it has moved. Times are in ms.
type pacer struct {
	// of a series of attempts
	failed int64 // when the last attempt failed
	trend  lagTrend
	waits  bool

	// of one attempt
	target  string
	skipped map[string]uint32 // followers that get a snapshot, and the tick by which it is made
	last    uint32            // last tick on this node; noLimit until it is fixed
	limit   uint32            // after which the match is frozen; noLimit if it is not
}

// begin starts an attempt.
func (p *pacer) begin(now int64, target string) {
	if now-p.failed > seriesGap {
		*p = pacer{}
	}
	p.target, p.skipped, p.last, p.limit = target, map[string]uint32{}, noLimit, noLimit
}

// pace freezes a moving match at its last tick here, or earlier if it has to wait for a follower. The guard ends the
// attempt, and with it the wait, if a follower makes no progress.
func (g *group) pace() {
	if g.move == nil || g.running == nil {
		return
	}
	p := &g.pacer
	if at, _ := g.source.Progress(p.target); at.Phase == replica.Streaming && p.trend.stuck(g.now(), at.Lag) {
		p.waits = true
	}
	limit := p.last
	if p.waits {
		limit = min(limit, g.reach(p.target), g.reach(g.guard.List().Standby))
	}
	if limit == p.limit {
		return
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

// reach returns the tick up to which a match may step that waits for a follower. If that is far behind, it gets a
// snapshot. Players do not wait for a follower's first snapshot, which may be large.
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
