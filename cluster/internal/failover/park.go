package failover

import (
	"context"
	"errors"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/directory"
	"github.com/overtime-server/overtime/cluster/guard"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/game/loop"
)

// parkTime bounds how long the nodes of a cluster that stops as a whole wait for each other's votes.
const parkTime = 10 * time.Second

var errNotParked = errors.New("the match is not parked yet")

// parkAll parks the matches of this node when no other node stays, and meanwhile votes so that the others can park
// theirs. A match is parked only when no other node can continue it, so its file is the only copy.
func (f *Failover) parkAll(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, parkTime)
	defer cancel()
	for !f.parkRound(ctx) {
		select {
		case <-ctx.Done():
			return
		case <-time.After(moveAgain):
		}
	}
}

// parkRound reports whether nothing is left to wait for.
func (f *Failover) parkRound(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second) // a group that is just ending does not answer
	defer cancel()
	groups, asked := f.list(), 0
	answers := make(chan error, len(groups))
	for _, g := range groups {
		if g.inbox.put(event{kind: eventPark, done: answers}) {
			asked++
		}
	}
	done := true
	for range asked {
		select {
		case err := <-answers:
			done = done && err == nil
		case <-ctx.Done():
			return false
		}
	}
	return done && f.host.Count() == 0
}

// park takes the next step towards parking. It returns errNotParked while the match needs this node.
func (g *group) park() error {
	l, role := g.guard.List(), g.guard.Role()
	switch {
	case g.finished || role == guard.RoleNone:
		return nil
	case role != guard.RoleOwner:
		if g.f.peers.Status(l.Owner) == peers.Exited && !g.guard.Pending() {
			return nil
		}
		return errNotParked
	case g.running == nil || g.move != nil:
		return errNotParked
	case l.Witness != "": // the standby and the witness could outvote this node, until they have agreed to leave the list
		g.guard.Shrink(g.now())
		return errNotParked
	}
	g.f.cfg.Park(g.match, l.Epoch+2) // others may declare the match lost in the next epoch
	g.running.Retire(loop.OverShutdown, "the cluster is restarting")
	g.finished = true
	g.guard.End(g.now())
	g.f.log.Info("match parked", "match", g.match, "epoch", l.Epoch)
	return nil
}

// Unpark continues a match that no other node has, in cfg.Epoch.
func (f *Failover) Unpark(cfg loop.Config, core *loop.Core, spec admin.MatchSpec, key []byte) (h *host.Match, err error) {
	err = f.scheduler.Use(cfg.ID, func() error {
		if f.scheduler.Draining() {
			return admin.ErrDraining
		}
		g, err := f.newOwnerGroup(cfg.ID, cfg.Epoch)
		if err != nil {
			return err
		}
		g.config = matchConfig{spec, key}
		header := core.Header()
		header.Epoch = cfg.Epoch
		if err = g.newSource(header, g.guard.List(), cfg.Game.Exact, nil); err == nil {
			out := &journalSink{group: g, ready: make(chan struct{})}
			out.begin(g.source)
			h, err = f.host.Continue(cfg, core, spec, host.Hooks{Replica: out, Over: g.over, Key: key})
		}
		if err != nil {
			f.forget(g)
			return err
		}
		g.running = h
		g.source.Bind(h.Snapshot)
		f.router.Announce(directory.Record{Match: cfg.ID, Epoch: cfg.Epoch, Since: cfg.Epoch})
		f.peers.Go(g.run)
		return nil
	})
	return h, err
}
