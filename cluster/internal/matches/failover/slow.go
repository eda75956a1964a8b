package failover

import (
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

const (
	redirectAfter = 450 // ms after which an owner that may show nothing, since nobody answers it, sends its players to the standby
	slowLimit     = 500 // ms for which a match may always be a tick or more ahead of what its standby has acknowledged
	stallPause    = 150 // ms without a tick after which a match stands still, if that is 3 ticks or more
)

// dropSlowStandby replaces a standby that acknowledges each tick only after the next one was stepped, or some later where that is due to the rules
// (patience): players would see the match late, or not at all. The standby is treated like a silent one: the match continues alone, and takes another standby.
func (g *group) dropSlowStandby() {
	now, standby := g.now(), g.guard.List().Standby
	if g.running == nil {
		return
	}
	delay := g.lookAtStandby(now)
	if !g.overdue(now) || g.guard.Role() != guard.RoleOwner {
		return
	}
	switch need := g.guard.Record().Need; {
	case need == guard.NeedAnswer || need == guard.NeedMajority:
		if g.guard.List().Witness != "" { // else the standby cannot take over, and the owner only waits for its mark
			g.redirectPlayers(standby)
		}
		return
	case delay < slowLimit || need != guard.NeedNothing && need != guard.NeedWitness: // it does not count yet, or is given up already
		return
	}
	g.f.slowStandbys.Add(1)
	g.pauseRespread(now)
	shun := g.standbyBackoff.add(standby, now)
	g.f.log.Warn("standby is too slow", "match", g.match, "standby", standby, "excluded_for", time.Duration(shun)*time.Millisecond)
	g.caughtUpAt = now
	g.delay.caughtUp(now)
	g.guard.Down(now, standby, guard.Silence)
	g.runActions()
}

// lookAtStandby returns for how long the standby of the running match has been behind.
func (g *group) lookAtStandby(now int64) (delay int64) {
	return g.delay.look(now, max(stallPause, (3*g.interval).Milliseconds()))
}

// allowance is how much longer this node waits for others, in ms, because it is short of CPU itself.
func (g *group) allowance() int64 {
	if g.f.peers.Strained() {
		return peers.Patience.Milliseconds()
	}
	return 0
}

// overdue reports whether frames have been waiting for the standby for so long that the owner may have to act.
func (g *group) overdue(now int64) bool {
	return g.caughtUpAt != 0 && now-g.caughtUpAt >= redirectAfter+g.allowance() && g.guard.List().Standby != ""
}

// noteCaughtUp keeps the time in which the standby owed nothing from counting against it: a quiet match sends it
// nothing for seconds.
func (g *group) noteCaughtUp(now int64) {
	if g.caughtUpAt != 0 && (g.released >= g.logged || g.waitsForCandidate()) {
		g.caughtUpAt = now
		g.delay.restart(now)
	}
}

// waitsForCandidate reports whether the standby is on time while a candidate may be holding releases back.
func (g *group) waitsForCandidate() bool {
	if candidate, _ := g.guard.Candidates(); candidate == "" || g.source == nil {
		return false
	}
	at, _ := g.source.Progress(g.guard.List().Standby)
	return at.InEpoch && at.Acked+g.patience() >= g.logged
}

// patience is how many ticks the standby may be behind though it is as fast as this node.
func (g *group) patience() uint32 {
	if g.running == nil {
		return 0
	}
	return g.running.Patience()
}

// redirectPlayers sends the players of a match whose owner is cut off to its standby, once until the owner is answered again. The standby lets them
// wait until it has taken over, or sends them back.
func (g *group) redirectPlayers(standby string) {
	if g.redirectedAt == g.caughtUpAt {
		return
	}
	g.redirectedAt = g.caughtUpAt
	if url := g.f.peers.DirectURL(standby); url != "" {
		g.f.log.Warn("node is cut off: redirecting players to the standby", "match", g.match, "standby", standby)
		g.running.SendAway(url)
	}
}

// ReasonSlowStandby is why a match has no standby while those that could be were too slow.
const ReasonSlowStandby = "no standby: the last one was too slow, and is tried again in a while"

// How long a standby that was too slow is left alone, ms. A standby costs its players a gap of about slowLimit when it turns out to be too slow. Most are slow
// once, since their machine or the network had a hiccup, and where there is nobody else the match is unprotected meanwhile: so the first time is short. One
// that is slow for good costs few gaps more than if it had been left alone for BackoffMax each time: it is tried again after 5, 10, 20, and then every 30 s.
const (
	BackoffFirst  = 5_000  // the first time; it doubles
	BackoffMax    = 30_000 // at most
	backoffForget = 60_000 // who was not too slow for this long since is taken as new
)

// standbyBackoff says which nodes were too slow as standbys of a match, and until when these are not chosen again. Times are in ms. Pure.
type standbyBackoff map[string]penalty

type penalty struct {
	times uint  // that it was too slow, lately
	till  int64 // when it may be chosen again
}

// add notes that a node was too slow, and returns for how long it is left alone. Until another node takes its place, which a bad network delays, it is slow
// again and again: that counts once.
func (l standbyBackoff) add(id string, now int64) (long int64) {
	x := l[id]
	switch {
	case now < x.till:
		return x.till - now
	case now-x.till >= backoffForget:
		x.times = 0
	}
	long = min(int64(BackoffFirst)<<min(x.times, 8), BackoffMax)
	l[id] = penalty{x.times + 1, now + long}
	return long
}

// excluded returns the nodes that are left alone, and forgets those that were not too slow for long. The others are at most as many as nodes.
func (l standbyBackoff) excluded(now int64) (ids []string) {
	for id, x := range l {
		switch {
		case now < x.till:
			ids = append(ids, id)
		case now-x.till >= backoffForget:
			delete(l, id)
		}
	}
	return ids
}

// standbyDelay measures for how long frames have been waiting for a standby. Time in which the owner itself stood still does not count: on a
// starved machine each would blame the other. Times are in ms. Pure.
type standbyDelay struct {
	since  int64 // when all that was stepped had been acknowledged, last, and what does not count; 0: it was never
	looked int64 // when the owner looked last
}

// caughtUp notes that all that was stepped is acknowledged.
func (x *standbyDelay) caughtUp(now int64) { x.since = now }

// restart notes that the standby has owed nothing until now.
func (x *standbyDelay) restart(now int64) { x.since, x.looked = now, now }

// look returns for how long the standby has been behind. It is called at least with every tick that is stepped; if that takes longer than pause, the owner
// stood still.
func (x *standbyDelay) look(now, pause int64) (delay int64) {
	gap := now - x.looked
	x.looked = now
	if x.since == 0 {
		return 0
	}
	if gap > pause {
		x.since = min(now, x.since+gap)
	}
	return now - x.since
}
