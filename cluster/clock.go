package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game"
)

func hasClock(def game.Def) bool { return def.Clock }

// startClock is called when the node has begun to look for its cluster.
func (n *Node) startClock() {
	if !slices.ContainsFunc(n.cfg.Games, hasClock) {
		return
	}
	n.peers.CompareClocks()
	if n.cfg.env.Ahead != nil {
		n.peers.PutAhead(<-n.cfg.env.Ahead)
		n.peers.Go(n.followJumps)
	}
}

// followJumps puts the clock ahead as overtime dev says. The deadlines of sleeping worlds are in real time, so they all
// wake, do what is due, and get new ones.
func (n *Node) followJumps() {
	ctx := n.peers.Life()
	for {
		select {
		case <-ctx.Done():
			return
		case lead := <-n.cfg.env.Ahead:
			n.peers.PutAhead(lead)
		}
		for _, def := range n.cfg.Games {
			if !def.Clock || !def.Worlds {
				continue
			}
			if err := n.wakeWorlds(ctx, def.Name); err != nil && ctx.Err() == nil {
				n.cfg.Log.Warn("some worlds were not woken, so their dates are late", "game", def.Name, "err", err)
			}
		}
	}
}

func (n *Node) wakeWorlds(ctx context.Context, game string) (failed error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute) // those that do not fit wait for others to fall asleep
	defer cancel()
	for after := ""; ; {
		list, err := n.durable.Worlds(ctx, game, after, 100)
		if err != nil || len(list) == 0 {
			return errors.Join(failed, err)
		}
		for _, m := range list {
			for n.host.Count() >= n.cfg.MaxMatches && n.host.Get(m.ID) == nil && ctx.Err() == nil {
				time.Sleep(100 * time.Millisecond)
			}
			_, err = n.router.Running(ctx, m.ID)
			after = m.ID
			if err != nil && !errors.Is(err, vocab.ErrNotFound) {
				failed = err
			}
		}
	}
}

func (n *Node) clockProblems(add func(kind, format string, args ...any)) {
	skew, how := n.peers.Skew(), "ahead of"
	if skew < 0 {
		how = "behind"
	}
	if skew.Abs() > peers.MaxSkew {
		add("clock", "this node's clock is %v %s the cluster's time; check its time service",
			skew.Abs().Round(time.Second), how)
	}
}
