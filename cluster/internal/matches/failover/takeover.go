package failover

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/game/loop"
)

// takeOver makes this node the owner of a match that it stood by for, at the tick after the last one that it holds.
func (g *group) takeOver(a *guard.Action) {
	start := time.Now()
	if err := g.continueMatch(a.Record); err != nil {
		level := slog.LevelError
		if g.f.scheduler.Draining() && len(g.f.peers.Staying()) == 0 {
			level = slog.LevelInfo // all nodes stop: there is none to continue it
		}
		g.f.log.Log(context.Background(), level, "failover failed: cannot take over the match",
			"match", g.match, "epoch", a.Record.Epoch, "err", err)
		g.finished = true
		g.inbox.put(event{kind: eventStartFailed})
		return
	}
	g.f.host.AwaitStored(g.match) // before any tick is released, so that the previous owner never continues behind it
	g.handedOver.Store(nil)
	if !g.f.scheduler.Draining() {
		g.inbox.put(event{kind: eventMemberDraining}) // the previous owner may be one of several that leave
	}
	g.show()
	g.f.log.Info("match taken over", "match", g.match, "epoch", a.Record.Epoch, "tick", a.Index, "took", time.Since(start))
}

// abdicate leaves a match that has failed to start here to its standby, or else ends it.
func (g *group) abdicate() {
	switch l := g.guard.List(); {
	case g.running != nil || g.guard.Role() != guard.RoleOwner:
	case g.guard.Abdicate(g.now()):
		g.finished = false
	default:
		g.guard.End(g.now())
		g.f.router.Announce(directory.Record{Match: g.match, Epoch: l.Epoch, Since: l.Since, State: directory.Ended})
	}
}

// stepDown stops a match that this node does not own any more.
func (g *group) stepDown(a *guard.Action) {
	h, source := g.running, g.source
	g.running, g.source = nil, nil
	g.moveDone(nil) // wherever it is now, it is not here
	if h == nil {
		return
	}
	g.setMarksWait(g.f.marksWaitFor(h)) // until the new owner has introduced itself
	if a.Why != guard.Moved || a.Record.Standby != g.f.self || !g.keepCopy(source) {
		g.guard.Dropped(g.now())
	}
	if r := a.Record; a.Why != guard.Over && r.Owner != g.f.self {
		// The new owner may die before it has told anybody: then the directory must know whose death it is that ends the match.
		g.handedOver.Store(&handedOver{owner: r.Owner, epoch: r.Epoch, at: time.Now()})
		g.f.router.Relay(directory.Record{Match: g.match, Epoch: r.Epoch, Since: r.Since, Seq: 1, Owner: r.Owner, Standby: r.Standby, Witness: r.Witness})
	}
	switch a.Why {
	case guard.Moved:
		h.MoveTo(g.f.peers.DirectURL(a.Record.Owner))
		h.Leave(host.Migrated)
	case guard.Over: // says the directory, which may be wrong
		h.Leave(host.GivenUp)
	default:
		g.f.log.Warn("match is now owned by another node: stepping down",
			"match", g.match, "epoch", a.Record.Epoch, "owner", a.Record.Owner)
		h.MoveTo(g.f.peers.DirectURL(a.Record.Owner))
		h.Leave(host.Outvoted)
	}
}

// giveUp stops a match that has had no quorum for too long.
func (g *group) giveUp() {
	g.finished = true
	g.idle.Store(true)
	g.dropCopy()
	h := g.running
	g.running, g.source = nil, nil
	switch {
	case h == nil: // endOrphaned says that it is over
		g.f.log.Warn("match given up: it was handed to this node without its state", "match", g.match)
	case g.f.host.Stores() || h.Lasts() || g.f.peers.Isolated(): // the other two may have continued it
		g.f.log.Warn("match given up: no quorum, its standby and witness are unreachable",
			"match", g.match, "state_kept", g.f.host.Stores() || h.Lasts())
		h.Leave(host.GivenUp)
	default:
		g.f.log.Error("match lost: no quorum, two of its three nodes are gone", "match", g.match)
		h.Leave(host.Lost)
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
		if !r.Live() || f.host.Get(r.Match) != nil || f.router.Stored(r.Match) {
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
		f.log.Warn("match removed from the directory: this node is listed as its owner but does not have it",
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
func (g *group) continueMatch(r guard.Record) error {
	if g.standby == nil {
		return errors.New("this node has no copy of the match")
	}
	defer g.dropCopy() // last, so that this node never seems to have neither a copy nor the match
	held, was := g.standby, g.standby.Version()
	var core *loop.Core
	var over replica.Handover
	err := g.f.host.Load(g.match, g.config.Spec.Game, "takeover", func() (err error) {
		core, over, err = held.Promote()
		return err
	})
	if err != nil {
		return err
	}
	def, err := g.f.host.Games().Find(over.Header.Game)
	if err != nil {
		return err
	}
	cfg := loop.Config{ID: g.match, Epoch: r.Since, Game: def, LastTick: g.stepped, OwnerLost: g.ownerLost}
	// The match has not run meanwhile, and the marks may be those of a snapshot, after which players have seen more.
	cfg.Restored = g.inherited
	g.config = g.config.WithToken()
	over.ResumeMode(g.mode)
	from := &over
	if cfg.Restored { // it may get a new key, so its standbys must begin with a snapshot
		from = nil
	}
	err = g.own(from, func(hooks host.Hooks) (*host.Match, error) {
		return g.f.host.Continue(cfg, core, g.config, hooks)
	})
	if err == nil && was != def.Version {
		g.f.log.Info("match continues with another version of the game",
			"match", g.match, "game", def.Name, "version", def.Version, "was", was)
	}
	return err
}

// Lost stops a match that another node owns, or that has ended there. Its players are told where it went. A match that
// was declared lost only because this node was silent goes on, unless the store may have revived it.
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
		kind := eventEndedElsewhere // its guard has the match stopped, unless it went on
		if r.State == directory.Lost && r.Owner == f.self && !h.Revives() {
			kind = eventDeclaredLost
		}
		g.inbox.put(event{kind: kind, tick: epoch})
		return
	}
	f.log.Warn("ownership of a match lost: stopping the local copy",
		"match", r.Match, "epoch", r.Epoch, "owner", r.Owner, "state", r.State)
	if r.Live() {
		h.MoveTo(f.peers.DirectURL(r.Owner))
		h.Leave(host.Outvoted)
		return
	}
	h.Leave(host.GivenUp)
}
