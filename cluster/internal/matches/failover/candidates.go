package failover

import (
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// findCandidates looks for nodes that can stand by and be the witness, and offers them to the guard.
func (g *group) findCandidates(standby, witness bool) {
	g.seek(scheduler.Want{Standby: standby, Witness: witness})
}

// seek is findCandidates with further conditions. It fills in what the group knows.
func (g *group) seek(want scheduler.Want) {
	if g.seeking || g.finished || g.releasing {
		return
	}
	g.seeking, g.sought, g.soughtIn = true, want, g.guard.List().Epoch
	l := g.guard.List()
	nextS, nextW := g.guard.Candidates()
	silent := g.unresponsive(want.Standby, want.Witness)
	taken := append([]string{l.Standby, l.Witness, nextS, nextW}, silent...)
	slow := g.standbyBackoff.excluded(g.now())
	g.anyExcluded = slices.ContainsFunc(slow, func(id string) bool { return g.f.peers.Status(id) < peers.Dead })
	if l.Standby == "" {
		l.Standby = nextS
	}
	want.Current, want.Taken, want.Slow = l.Standby, taken, slow
	if g.running != nil {
		want.Rules, want.Bytes = scheduler.RulesOf(g.running), g.running.StateSize()
	}
	allowed := !want.Partner && (want.Only == nil || slices.Contains(want.Only, l.Witness))
	if allowed && !slices.Contains(silent, l.Witness) {
		want.Fallback = l.Witness
	}
	g.f.peers.Go(func() {
		s, w, unfit := g.f.scheduler.Companions(g.match, want)
		g.inbox.put(event{kind: eventCandidates, text: s, also: w, unfit: unfit})
	})
}

// takeCandidates takes the answer to findCandidates. A standby comes before a witness.
func (g *group) takeCandidates(standby, witness string) {
	if g.seeking = false; g.releasing {
		return
	}
	now := g.now()
	g.offered = [2]string{standby, witness}
	g.guard.Offer(now, standby, witness)
	switch s, w := g.guard.Candidates(); {
	case s == "" && w != "" && g.guard.List().Standby == "":
		g.guard.Spare(now)
	case s == "" && standby == "" && g.sought.Standby && g.allAnswered():
		g.guard.AwaitStandby(now, false)
	}
	if standby == "" && witness == "" && g.soughtIn == g.guard.List().Epoch {
		g.shrinkIfDeserted()
		g.dropResigned()
	}
	g.dropWitness(witness)
}

// allAnswered reports whether a search without a result is conclusive: no node of the region was left out of it for
// being silent or late.
func (g *group) allAnswered() bool {
	return !slices.ContainsFunc(g.f.scheduler.Successors(), func(id string) bool {
		_, late := g.unresponsiveTill[id]
		status := g.f.peers.Status(id)
		return status == peers.Unreachable || status == peers.Alive && late && !slices.Contains(g.refusedBy, id)
	})
}

// noteRefusal remembers that a node cannot load the match, for as long as that node lives.
func (g *group) noteRefusal(node string) {
	stale := func(id string) bool { return id == node || g.f.peers.Status(id) >= peers.Dead }
	g.refusedBy = append(slices.DeleteFunc(g.refusedBy, stale), node)
}

// replaceDraining has standbys and witnesses replaced that are about to leave.
func (f *Failover) replaceDraining() {
	leaving := false
	for _, x := range f.peers.Nodes() {
		leaving = leaving || x.Load.Draining && x.ID != f.self
	}
	if !leaving || f.scheduler.Draining() {
		return
	}
	for _, g := range f.list() {
		g.inbox.put(event{kind: eventMemberDraining})
	}
}

// replaceDraining looks for others in place of members that drain.
func (g *group) replaceDraining() {
	if g.running == nil || g.finished || g.move != nil {
		return
	}
	l := g.guard.List()
	standby, _ := g.f.peers.Node(l.Standby)
	witness, _ := g.f.peers.Node(l.Witness)
	nextS, nextW := g.guard.Candidates()
	s := l.Standby != "" && nextS == "" && (standby.Load.Draining || l.Standby == g.resigned.standby)
	w := l.Witness != "" && nextW == "" && (witness.Load.Draining || l.Witness == g.resigned.witness)
	if s || w {
		g.findCandidates(s, w)
	}
}

const (
	// respreadEvery is how often matches look for better nodes, if theirs share a zone or their standby is no partner.
	respreadEvery = 10 * time.Second

	// Each change to a partner costs a snapshot, so only regroupAtOnce matches and one in regroupShare do it at a time.
	regroupAtOnce = 8
	regroupShare  = 50
)

// respread has the matches of this node check their nodes. A match has a standby that is no partner after it has
// migrated, or after nodes have come or gone.
func (f *Failover) respread() {
	now := time.Now()
	if now.Before(f.nextRespread) || f.scheduler.Draining() {
		return
	}
	f.nextRespread = now.Add(respreadEvery)
	partners, regroup := f.scheduler.SettledPartners(), regroupAtOnce+f.host.Count()/regroupShare
	for _, g := range f.list() {
		r := g.record.Load()
		if r == nil || r.Owner != f.self || !r.Protected {
			continue
		}
		if _, better := f.scheduler.Respread(r.Standby, r.Witness); better != nil {
			g.inbox.put(event{kind: eventSharedZone})
		} else if regroup > 0 && partners != nil && !slices.Contains(partners, r.Standby) {
			g.inbox.put(event{kind: eventSharedZone})
			regroup--
		}
	}
}

// respread looks for a node in another zone in place of a member that shares its zone, or else for a partner in place
// of the standby.
func (g *group) respread() {
	l, paused := g.guard.List(), g.now() < g.respreadPause.till
	standby, better := g.f.scheduler.Respread(l.Standby, l.Witness)
	switch partners := g.f.scheduler.SettledPartners(); {
	case g.running == nil:
	case better != nil && !(standby && paused):
		g.seek(scheduler.Want{Standby: standby, Witness: !standby, Only: better})
	case !paused && partners != nil && !slices.Contains(partners, l.Standby):
		g.seek(scheduler.Want{Standby: true, Partner: true})
	}
}

// pauseRespread keeps a working standby for 1, 4, 16 and then 64 minutes after another one was too slow. Every attempt
// with a zone that is too far away costs the players a gap.
func (g *group) pauseRespread(now int64) {
	if p := &g.respreadPause; now >= p.till {
		*p = penalty{p.times + 1, now + time.Minute.Milliseconds()<<(2*min(p.times, 3))}
	}
}

// shrinkIfDeserted drops the standby and the witness while they still vote, if both leave and nobody replaces them.
// Afterwards the list would have no quorum.
func (g *group) shrinkIfDeserted() {
	l := g.guard.List()
	if s, w := g.guard.Candidates(); s != "" || w != "" || l.Witness == "" {
		return
	}
	draining, gone := 0, 0
	for _, id := range []string{l.Standby, l.Witness} {
		if x, _ := g.f.peers.Node(id); g.f.peers.Status(id) >= peers.Dead {
			gone++
		} else if x.Load.Draining {
			draining++
		}
	}
	if draining > 0 && draining+gone == 2 && !g.f.scheduler.Draining() {
		g.guard.Shrink(g.now())
	}
}

// unresponsiveFor is for how long a node that did not answer an offer gets no other for the same match, in ms: long enough to ask another node. A
// node that had a part in the match before may refuse until it has forgotten that part.
const unresponsiveFor = 2_000

// unresponsive returns the nodes to leave out. It is called when candidates are looked for again: who was offered last and is wanted no more has
// not come in time. There are at most as many as nodes.
func (g *group) unresponsive(standby, witness bool) (ids []string) {
	now := g.now()
	if g.unresponsiveTill == nil {
		g.unresponsiveTill = map[string]int64{}
	}
	l := g.guard.List()
	for i, wanted := range [...]bool{standby, witness} {
		if id := g.offered[i]; wanted && id != "" && id != [...]string{l.Standby, l.Witness}[i] {
			g.unresponsiveTill[id] = now + unresponsiveFor
		}
		if wanted {
			g.offered[i] = ""
		}
	}
	for id, until := range g.unresponsiveTill {
		if now >= until {
			delete(g.unresponsiveTill, id)
			continue
		}
		ids = append(ids, id)
	}
	return ids
}

// forgetOffers forgets the offers that were taken up.
func (g *group) forgetOffers(r guard.Record) {
	for i, id := range g.offered {
		if id != "" && id == [...]string{r.Standby, r.Witness}[i] {
			g.offered[i] = ""
			delete(g.unresponsiveTill, id)
		}
	}
}

// noWitnessFor is how long a match waits for another node in place of a lost witness before it does without one, ms.
const noWitnessFor = 3000

// dropWitness does without a witness where there is no node for one, as in a cluster of three that has lost a node.
// With a lost witness, a list of three survives the crash of neither other member. So those decide on a list of two,
// which an owner changes by itself. It is called after every search for candidates; witness is what was found.
func (g *group) dropWitness(witness string) {
	now, l := g.now(), g.guard.List()
	linkLost := g.running != nil && witness == "" && l.Witness != "" && l.Standby != "" && g.guard.Record().Need == guard.NeedWitness
	switch {
	case !linkLost:
		g.noWitnessSince = 0
	case g.noWitnessSince == 0:
		g.noWitnessSince = now
	case now-g.noWitnessSince >= noWitnessFor:
		g.noWitnessSince = 0
		g.f.log.Info("no witness available: continuing with two nodes", "match", g.match, "witness", l.Witness)
		g.guard.DropWitness(now)
	}
}
