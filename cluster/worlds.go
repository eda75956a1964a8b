package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/worlds"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress"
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
	var repeatDeletions func(context.Context, []string) error
	if n.progress != nil && n.cfg.OnDelete != nil {
		repeatDeletions = n.progress.RepeatDeletions
	}
	return worlds.New(worlds.Config{
		Peers: n.peers, Router: n.router, Host: n.host, Failover: n.failover,
		Durable: n.durable, RepeatDeletions: repeatDeletions,
		Lobby: n.lobby, Saves: n.saves(), Log: n.cfg.Log, MaxWorlds: cmp.Or(n.cfg.MaxWorlds, 100_000),
		MaxAwake: int(math.Ceil(max(n.cfg.Rooms, 0.5) * float64(n.cfg.MaxMatches))),
	})
}

// Lookup returns the id of a game's match or world with a name, as for [Invoke]. Unlike [Node.Create], it creates none:
// the error then wraps admin.ErrNotFound. Other errors are for an unknown game, and admin.ErrUnreachable.
func (n *Node) Lookup(ctx context.Context, game, name string) (match string, err error) {
	m, err := n.findNamed(ctx, game, name)
	return m.ID, err
}

// findNamed returns only the id of a match that is no world.
func (n *Node) findNamed(ctx context.Context, game, name string) (m vocab.Match, err error) {
	def, err := n.host.Games().Find(game)
	if err != nil {
		return m, err
	}
	if name, err = names.Normalize(name); err != nil {
		return m, fmt.Errorf("%w: %w", vocab.ErrNotFound, err)
	}
	if def.Worlds {
		return n.storedWorld(ctx, def.Name, names.Prefix(def, name))
	}
	rec, err := n.router.Named(ctx, names.Prefix(def, name), true)
	return vocab.Match{ID: rec.Match}, err
}

// storedWorld returns the world whose id has a prefix, and does not wake it.
func (n *Node) storedWorld(ctx context.Context, game, prefix string) (vocab.Match, error) {
	list, err := n.durable.Worlds(ctx, game, prefix, 1)
	if len(list) == 1 && names.PrefixOf(list[0].ID) == prefix {
		return list[0], nil
	}
	return vocab.Match{}, cmp.Or(err, vocab.ErrNotFound)
}

// worldName is progress.Config.WorldName.
func (n *Node) worldName(ctx context.Context, game, match string) string {
	world, _ := n.storedWorld(ctx, game, names.PrefixOf(match))
	return world.Name
}

// DeleteWorld ends a game's world with a name, and deletes its state and history for good, with the histories of
// ended worlds of that name. Its players keep their saves, and first get the answers that they await. Other calls and
// timers are lost.
//
// It returns nil once there is no such world, so it can be repeated after an error. With the context of
// Config.OnDelete, it spares a world that is so new that the player may have made it after their return.
func (n *Node) DeleteWorld(ctx context.Context, game, name string) error {
	if def, err := n.host.Games().Find(game); err == nil && !def.Worlds {
		return fmt.Errorf("%w: game %s has no worlds", vocab.ErrInvalid, def.Name)
	}
	if err := n.deleteLiveWorld(ctx, game, name); err != nil {
		return err
	}
	return n.eraseEndedWorlds(ctx, game, name)
}

func (n *Node) eraseEndedWorlds(ctx context.Context, game, name string) error {
	def, _ := n.host.Games().Find(game) // the caller has found it
	name, err := names.Normalize(name)
	if err != nil { // no world can have had it
		return nil
	}
	ended, err := n.durable.EndedWorlds(ctx, def.Name, names.Prefix(def, name), "", math.MaxInt)
	for _, world := range ended {
		if err == nil && !progress.Spares(ctx, world.Started) {
			_, err = n.durable.EraseHistory(ctx, world.ID)
		}
	}
	return err
}

func (n *Node) deleteLiveWorld(ctx context.Context, game, name string) error {
	world, err := n.findNamed(ctx, game, name)
	if errors.Is(err, vocab.ErrNotFound) || progress.Spares(ctx, world.Started) {
		return nil
	}
	if err != nil {
		return err
	}
	id, owner := world.ID, n.id // any node can delete a world that does not run
	if rec, live := n.router.Live(ctx, id); live {
		owner = rec.Owner
	}
	request := admin.Request{Method: http.MethodDelete, URI: "/v1/worlds/" + id, Slow: true}
	if _, err = (operator{n, n.host}).Forward(ctx, owner, request); err != nil {
		return err
	}
	switch now, err := n.Lookup(ctx, game, name); {
	case now == id:
		return peers.Unavailable("world %s has not been deleted yet", id)
	case !errors.Is(err, vocab.ErrNotFound):
		return err
	}
	return nil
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
