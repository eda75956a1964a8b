package cluster

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/worlds"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// checkWorlds reports a game with worlds that the node has no place for. The store must have been opened.
func (n *Node) checkWorlds() error {
	i := slices.IndexFunc(n.cfg.Games, func(g game.Def) bool { return g.Worlds })
	switch {
	case i < 0:
	case n.cfg.Gossip == "" && n.cfg.Data == "":
		return fmt.Errorf("game %s has worlds, which require --data DIR", n.cfg.Games[i].Name)
	case n.cfg.Gossip != "" && n.progress == nil:
		return fmt.Errorf("game %s has worlds, which in a cluster require --store with a postgres:// URL",
			n.cfg.Games[i].Name)
	}
	return nil
}

func (n *Node) newWorlds() *worlds.Service {
	return worlds.New(worlds.Config{
		Peers: n.peers, Router: n.router, Host: n.host, Scheduler: n.scheduler, Failover: n.failover,
		Durable: n.durable,
		Lobby:   n.lobby, Progress: n.progress, Log: n.cfg.Log, MaxWorlds: cmp.Or(n.cfg.MaxWorlds, 100_000),
		MaxAwake: int(math.Ceil(max(n.cfg.Rooms, 0.5) * float64(n.cfg.MaxMatches))),
	})
}

// onward is netcode.Config.Onward.
func (n *Node) onward(ctx context.Context, match, player string) (loop.Onward, journal.Join, bool) {
	where := n.host.Whereabouts(ctx, host.PlayerQuery{Player: player, Inbound: n.worlds.Transfers()})
	for _, to := range where.Inbound {
		if to.From.Match == match && to.Who.ID == player {
			return loop.Onward{Match: to.Match, Game: to.Game}, to.Who, true
		}
	}
	return loop.Onward{}, journal.Join{}, false
}
