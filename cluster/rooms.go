package cluster

import (
	"cmp"
	"context"
	"fmt"
	"math"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
	"github.com/overtime-server/overtime/cluster/internal/players/playerapi"
	"github.com/overtime-server/overtime/game/structs"
)

// openSelfService opens what players need to do without a backend: the settings for queues and sign-in, and the store.
func (n *Node) openSelfService() error {
	if !(n.cfg.Rooms <= 1) { // NaN too
		return fmt.Errorf("--rooms %v: want a fraction of --max-matches, up to 1", n.cfg.Rooms)
	}
	settings, err := n.cfg.readPlayers(&n.providerKeys)
	if err != nil {
		return err
	}
	n.playerSettings.Store(settings)
	if n.progress, err = n.openProgress(); err != nil {
		return err
	}
	return n.openIdentities()
}

// withSelfService completes the configuration of the player API.
func (n *Node) withSelfService(c playerapi.Config) playerapi.Config {
	n.progress.Connect(n.host, n.router, n.identities)
	c.Settings, c.Progress, c.Players = n.playerSettings.Load, n.progress, n.identities
	n.lobby.UseBans(func(player string) bool { return n.progress.Banned(player) != nil })
	n.lobby.UseAliases(func(player string) []string { return n.identities.Related(player)[1:] })
	c.Queue = func(name string) matchmaker.QueueRules { return n.queues.Load().For(name) }
	c.UnpolledTickets, c.ShownSave = n.cfg.UnpolledTickets, structs.ShownSave
	c.MaxRooms = int(math.Ceil(max(0, cmp.Or(n.cfg.Rooms, 0.5)) * float64(n.cfg.MaxMatches)))
	c.Limits = playerapi.Limits{
		PlayerRate: n.cfg.PlayerRate, AddressRate: n.cfg.AddressRate, AddressCodes: n.cfg.AddressCodes,
		AddressMatches: n.cfg.AddressMatches, MaxMatches: n.cfg.MaxMatches,
	}
	c.Create = func(ctx context.Context, match string, spec vocab.MatchSpec, regions []string) error {
		_, err := n.failover.Create(ctx, failover.Order{Match: match, Spec: spec, Regions: regions, Players: 1})
		return err
	}
	if n.cfg.OnAuth != nil {
		c.OnAuth = n.cfg.onAuth
	}
	return c
}
