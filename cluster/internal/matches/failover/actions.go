package failover

import (
	"fmt"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/marks"
)

// runActions does what the guard says.
func (g *group) runActions() {
	g.shareList()
	for _, a := range g.guard.Actions() {
		g.runAction(&a)
	}
}

// shareList shows the guard's list to other goroutines.
func (g *group) shareList() {
	l := g.guard.List()
	g.since.Store(l.Since)
	g.orphaned.Store(g.guard.Orphaned())
	switch shared := g.members.Load(); {
	case g.guard.Role() == guard.RoleNone:
		g.members.Store(nil)
		g.setRetired(g.retired || shared != nil)
	case shared == nil || shared.Epoch != l.Epoch:
		g.members.Store(new(l))
		g.setRetired(false)
	}
}

func (g *group) setRetired(retired bool) {
	switch {
	case retired && !g.retired:
		g.f.retired.Add(1)
	case g.retired && !retired:
		g.f.retired.Add(-1)
	}
	g.retired = retired
}

// releaseTicks lets players see the ticks up to one.
func (g *group) releaseTicks(now int64, tick uint32) {
	if g.running != nil {
		g.running.Release(tick)
	}
	l := g.guard.List()
	awaited := g.released == 0 && l.Since != l.Epoch // the first standby has just caught up, as a candidate
	g.released = tick
	if awaited || tick+g.patience() >= g.logged {
		g.caughtUpAt = now
		g.delay.caughtUp(now)
	}
}

func (g *group) runAction(a *guard.Action) {
	switch a.Kind {
	case guard.ActSend:
		g.send(a.Peer, &a.Message)
	case guard.ActRelease:
		g.releaseTicks(g.now(), a.Index)
	case guard.ActHold:
		if g.running != nil {
			g.running.Hold()
		}
	case guard.ActOwn:
		g.takeOver(a)
	case guard.ActStop:
		g.stepDown(a)
	case guard.ActFollow:
		g.startFollowing(a.Index)
	case guard.ActDrop:
		g.dropCopy()
		if a.Why == guard.Forsaken { // it may have been made the owner without hearing of it: then only it can say that the match is over
			g.idle.Store(true)
		}
	case guard.ActFeed:
		if g.source != nil {
			g.source.Add(a.Peer)
		}
	case guard.ActUnfeed:
		if g.source != nil {
			g.source.Remove(a.Peer)
			g.noteMode()
		}
	case guard.ActNeed:
		g.findCandidates(a.Standby, a.Witness)
	case guard.ActPublish:
		g.publish(a.Record)
	case guard.ActFreeze:
		g.freezeAtLast(a.Index)
	case guard.ActThaw:
		g.thaw()
	case guard.ActMoveReady:
		g.moveReady(a.Peer)
	case guard.ActMoveFailed:
		g.moveFailed(a.Peer)
	case guard.ActFail:
		g.giveUp()
	case guard.ActWatch:
		g.keepLinks()
	case guard.ActMark:
		g.mark(a.Peer, marks.Mark{Epoch: a.Message.Epoch, Next: a.Message.Value})
	}
}

// keepLinks keeps links to those who have a part in the match.
func (g *group) keepLinks() {
	peers := g.guard.Peers(nil)
	keep := make(map[string]func(), len(peers))
	for _, p := range peers {
		if p == g.f.self {
			continue
		}
		if release := g.watched[p]; release != nil {
			keep[p] = release
			delete(g.watched, p)
			continue
		}
		keep[p] = g.f.peers.Watch(p)
		if g.f.peers.Linked(p) {
			g.inbox.put(event{kind: eventLinkUp, from: p})
		}
	}
	for _, release := range g.watched {
		release()
	}
	g.watched = keep
}

// publish tells everybody who has which part in the match now.
func (g *group) publish(r guard.Record) {
	g.record.Store(&r)
	g.show()
	g.noteMembers()
	g.forgetOffers(r)
	if g.source != nil {
		g.source.Enter(r.Epoch, g.encodeOrigin())
	}
	if g.finished {
		return
	}
	g.f.router.Announce(directory.Record{Match: g.match, Epoch: r.Epoch, Since: r.Since, Standby: r.Standby, Witness: r.Witness})
	if g.running == nil {
		return
	}
	url := ""
	imminent := r.Need == guard.NeedCatchUp && (r.Witness != "" || g.f.cfg.Available) // for the first welcome
	if r.Protected || imminent {
		url = g.f.peers.DirectURL(r.Standby)
	}
	g.running.SetStandby(url)
}

// send sends a guard's message. One that is lost is said again.
func (g *group) send(peer string, m *guard.Message) {
	g.buf = guard.Append(g.buf[:0], g.match, m)
	_ = g.f.peers.Send(peer, KindOwnership, g.buf)
}

// thaw lets a frozen match run on.
func (g *group) thaw() {
	if g.running != nil {
		g.running.Thaw()
	}
}

// show tells the match which nodes protect it.
func (g *group) show() {
	r := g.record.Load()
	if r == nil || g.running == nil {
		return
	}
	g.noteReach(r.Standby)
	p := host.Protection{
		Standby: r.Standby, Witness: r.Witness, Epoch: r.Epoch, Protected: r.Protected, Reason: needText(r.Need),
		Mode: g.mode,
	}
	if r.Need == guard.NeedStandby && g.anyExcluded {
		p.Reason = ReasonSlowStandby
	}
	if p.Text = p.Reason; r.Need == guard.NeedStandby && g.unfit {
		i := g.running.Header()
		p.Text = fmt.Sprintf("%s: no other node has game %s version %d, unless it drains", needText(r.Need),
			i.Game, i.Version)
	}
	p.Copied = r.Standby != "" && (r.Protected || r.Need == guard.NeedWitness)
	g.running.SetProtection(p.AfterCheck(g.failedCheck))
}

// needText says why a match is not protected. The texts are values of a metric's label, so they must not change.
func needText(n guard.Need) string {
	switch n {
	case guard.NeedNothing:
		return ""
	case guard.NeedStandby:
		return "no standby"
	case guard.NeedCatchUp:
		return "the standby catches up"
	case guard.NeedWitness:
		return "no witness: two nodes cannot decide by themselves"
	case guard.NeedAnswer:
		return "the standby does not answer"
	}
	return "two of three nodes are lost"
}
