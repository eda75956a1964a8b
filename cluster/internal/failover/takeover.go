package failover

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"time"

	"github.com/overtime-server/overtime/cluster/directory"
	"github.com/overtime-server/overtime/cluster/guard"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/member"
	"github.com/overtime-server/overtime/cluster/replica"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// takeOver makes this node the owner of a match that it stood by for, at the tick after the last one that it holds.
func (g *group) takeOver(a *guard.Action) {
	start := time.Now()
	h, err := g.continueMatch(a.Record)
	if err != nil {
		level := slog.LevelError
		if g.f.scheduler.Draining() {
			level = slog.LevelInfo // all nodes stop: there is none to continue it
		}
		g.f.log.Log(context.Background(), level, "failover failed: cannot take over the match",
			"match", g.match, "epoch", a.Record.Epoch, "err", err)
		g.finished = true
		g.inbox.put(event{kind: eventMatchOver})
		g.f.router.Announce(directory.Record{Match: g.match, Epoch: a.Record.Epoch, Since: a.Record.Since, State: directory.Ended})
		return
	}
	g.running, g.ownerTerm = h, ownerTerm{}
	g.handedOver.Store(nil)
	if !g.f.scheduler.Draining() {
		g.inbox.put(event{kind: eventMemberDraining}) // the previous owner may be one of several that leave
	}
	g.show()
	g.f.log.Info("match taken over", "match", g.match, "epoch", a.Record.Epoch, "tick", a.Index, "took", time.Since(start))
}

// stepDown stops a match that this node does not own any more.
func (g *group) stepDown(a *guard.Action) {
	h := g.running
	g.running, g.source = nil, nil
	g.moveDone(nil) // wherever it is now, it is not here
	if h == nil {
		return
	}
	g.guard.Dropped(g.now()) // the state goes with the match: as a standby this node needs a new copy to take over
	if r := a.Record; a.Why != guard.Over && r.Owner != g.f.self {
		// The new owner may die before it has told anybody: then the directory must know whose death it is that ends the match.
		g.handedOver.Store(&handedOver{owner: r.Owner, epoch: r.Epoch, at: time.Now()})
		g.f.router.Relay(directory.Record{Match: g.match, Epoch: r.Epoch, Since: r.Since, Seq: 1, Owner: r.Owner, Standby: r.Standby, Witness: r.Witness})
	}
	switch a.Why {
	case guard.Moved: // as planned
	case guard.Over: // others ended it while this node was away, or it is just ending by itself, which this does not change
		h.Retire(loop.OverMoved, "over")
		return
	default:
		g.f.log.Warn("match is now owned by another node: stepping down",
			"match", g.match, "epoch", a.Record.Epoch, "owner", a.Record.Owner)
	}
	h.MoveTo(g.f.peers.DirectURL(a.Record.Owner))
	h.Retire(loop.OverMoved, "moved")
}

// giveUp ends a match of which too many members are lost.
func (g *group) giveUp() {
	g.f.log.Error("match lost: no quorum, two of its three nodes are gone", "match", g.match)
	g.finished = true
	g.idle.Store(true)
	g.dropCopy()
	switch {
	case g.running == nil: // endOrphaned says that it is over
	case g.f.peers.Isolated(): // most likely it is this node that is cut off, and the others go on
		g.running.Retire(loop.OverMoved, "the server lost contact with its cluster")
	default:
		g.running.Retire(loop.OverFailed, "the match was lost: too many servers failed")
	}
}

// resolveDuplicates stops matches that the directory has had as another node's for duplicateGrace. A guard hears of a new owner sooner; but where a match was
// made twice under one key, the two owners' guards know nothing of each other.
func (f *Failover) resolveDuplicates() {
	rivals := map[*host.Match]time.Time{}
	for _, h := range f.host.All() {
		r, ok := f.router.Record(h.ID())
		g := f.get([]byte(h.ID()))
		if g == nil || !ok || !r.Live() || r.Owner == f.self {
			continue
		}
		since, ok := f.rivals[h]
		if !ok {
			since = time.Now()
		}
		rivals[h] = since
		if time.Since(since) > duplicateGrace {
			h.MoveTo(f.peers.DirectURL(r.Owner))
			g.inbox.put(event{kind: eventEndedElsewhere, tick: math.MaxUint32})
		}
	}
	f.rivals = rivals
}

const duplicateGrace = 3 * time.Second

// endOrphaned declares matches over that this node is named as the owner of but neither runs nor will run.
func (f *Failover) endOrphaned() {
	if f.peers.Isolated() {
		return // another node may own them by now
	}
	for _, r := range f.router.Owned(f.self) {
		if !r.Live() || f.host.Get(r.Match) != nil {
			continue
		}
		g := f.get([]byte(r.Match))
		if g != nil && !g.idle.Load() {
			c := g.handedOver.Load()
			if !f.ownerVanished(c) {
				continue
			}
			r.Epoch = max(r.Epoch, c.epoch)
			g.inbox.put(event{kind: eventEndedElsewhere, tick: r.Epoch})
		}
		f.log.Warn("match lost: this node is listed as its owner but no longer runs it",
			"match", r.Match, "epoch", r.Epoch)
		r.State, r.Standby, r.Witness = directory.Ended, "", ""
		f.router.Announce(r)
	}
}

// handedOver says for whom a node stepped down.
type handedOver struct {
	owner string
	epoch uint32
	at    time.Time
}

// ownerVanished reports whether a match was handed over to a node that exited before it told any other that it had the match. Directories do not take
// the record of such an owner, and keep that of the one before. A node that had continued the match since would have announced it.
func (f *Failover) ownerVanished(c *handedOver) bool {
	if c == nil || time.Since(c.at) < directory.DropAfter {
		return false
	}
	x, ok := f.peers.Node(c.owner)
	return !ok || x.State != member.Alive
}

// continueMatch makes a running match of the copy.
func (g *group) continueMatch(r guard.Record) (*host.Match, error) {
	if g.standby == nil {
		return nil, errors.New("this node has no replica of the match")
	}
	was := g.standby.Version()
	core, over, err := g.standby.Promote()
	if err != nil {
		return nil, err
	}
	g.dropCopy()
	def, ok := g.f.host.Loading(over.Header.Game, over.Header.Version)
	if !ok {
		return nil, replica.ErrGame
	}
	if err := g.newSource(over.Header, g.guard.List(), def.Exact, &over); err != nil {
		return nil, err
	}
	h, err := g.f.adopt(g, def, r.Since, core)
	if err != nil {
		g.source = nil
		return nil, err
	}
	if was != def.Version {
		g.f.log.Info("match continues with another version of the game",
			"match", g.match, "game", def.Name, "version", def.Version, "was", was)
	}
	g.source.Bind(h.Snapshot)
	return h, nil
}

// adopt goes on with a match of another node.
func (f *Failover) adopt(g *group, def game.Def, epoch uint32, core *loop.Core) (*host.Match, error) {
	out := &journalSink{group: g, ready: make(chan struct{})}
	out.begin(g.source)
	cfg := loop.Config{ID: g.match, Epoch: epoch, Game: def, LastTick: g.stepped}
	return f.host.Continue(cfg, core, g.config.Spec, host.Hooks{Replica: out, Over: g.over, Key: g.config.Key})
}

// Lost stops a match that another node owns, or that was declared lost while this node was not heard of. Its players are told
// where it went, or that it is over.
func (f *Failover) Lost(r directory.Record) {
	h, g := f.host.Get(r.Match), f.get([]byte(r.Match))
	if h == nil || g != nil && r.Live() {
		return // where there is a guard, it decides who owns what runs
	}
	if g != nil {
		epoch := r.Epoch
		if r.State == directory.Lost { // as of the epoch before
			epoch--
		}
		g.inbox.put(event{kind: eventEndedElsewhere, tick: epoch}) // its guard has the match stopped, unless it went on
		return
	}
	f.log.Warn("ownership of a match lost: stopping the local copy",
		"match", r.Match, "epoch", r.Epoch, "owner", r.Owner, "state", r.State)
	if r.Live() {
		h.MoveTo(f.peers.DirectURL(r.Owner))
		h.Retire(loop.OverMoved, "moved")
		return
	}
	h.Retire(loop.OverMoved, "the match was declared lost while this server was unreachable")
}
