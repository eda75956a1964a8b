package cluster

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"

	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/listener"
	"github.com/overtime-server/overtime/cluster/internal/base/listener/proxies"
	"github.com/overtime-server/overtime/cluster/internal/players/playerapi"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

// openPlayer opens the player listener and the server for its WebSockets. secure is nil without TLS.
func (n *Node) openPlayer() (origins *netcode.Origins, secure *tls.Config, err error) {
	err = proxies.CheckHeader(n.cfg.ProxyHeader)
	if err != nil {
		return nil, nil, fmt.Errorf("--proxy-header: %w", err)
	}
	secure, err = n.openPlayerTLS()
	if err != nil {
		return nil, nil, err
	}
	if n.player, err = listener.Open(n.cfg.env.Listen, "player listener", n.cfg.Listen); err != nil {
		return nil, nil, err
	}
	origins, err = n.allowedOrigins(secure != nil)
	if err != nil {
		return nil, nil, err
	}
	n.alarm = n.cfg.env.Alarm()
	conn := netcode.DefaultConnConfig()
	conn.NoCompression = n.cfg.NoCompression
	n.edge, err = netcode.New(netcode.Config{
		Conn: conn, Alarm: n.alarm, Keys: n.keys, Origins: origins, PublicURL: publicURL(&n.cfg, n.player),
		NewHold:    func() netcode.Hold { return n.cork.NewHold() },
		MaxMatches: n.cfg.MaxMatches + 2, MaxPlayers: n.cfg.MaxPlayers, Log: n.cfg.Log,
		Promised: n.promised, Behind: n.behindLine, Identify: n.identify, TurnedAway: n.turnedAway, Onward: n.onward,
		Admit: func(ctx context.Context, m *netcode.Match, a *loop.Attach) error {
			err := n.admit(ctx, m, a)
			if err == nil && !a.Who.Spectator {
				n.seatBots.Connecting(m.Match)
			}
			return err
		},
		MaxRedundant: n.cfg.MaxRedundant,
		Ended: func(ctx context.Context, match, player string) (game.Def, *netcode.Ending) {
			return n.players.Ended(ctx, match, player)
		},
		Route: func(ctx context.Context, match string, epoch uint32) (netcode.Route, error) {
			return n.players.Route(ctx, match, epoch)
		},
	})
	return origins, secure, err
}

// servePlayers connects the player listener with the player API.
func (n *Node) servePlayers(secure *tls.Config) {
	n.player.ForPlayers(n.behindProxies(n.players.Handler()), secure, n.cfg.Log)
	if files := n.cfg.env.OpenFiles; files > 0 && uint64(n.cfg.MaxPlayers) > files {
		n.cfg.Log.Warn("open file limit is too low for --max-players: raise ulimit -n or LimitNOFILE",
			"max_players", n.cfg.MaxPlayers, "files", files)
	}
	n.limiter = listener.NewLimiter(n.cfg.env.OpenFiles, proxies.Trusted(n.cfg.TrustedProxies).Has, n.cfg.Log)
	n.player.Limit(n.limiter)
	n.seatBots = n.newSeatBots()
}

// behindProxies gives h the address and scheme of the client rather than those of a trusted proxy.
func (n *Node) behindProxies(h http.Handler) http.Handler {
	return proxies.Trusted(n.cfg.TrustedProxies).Handler(n.cfg.ProxyHeader, n.cfg.Log, h)
}

// allowedOrigins returns the origin check of the player listener: Config.Origins and the pages of the cluster's nodes.
func (n *Node) allowedOrigins(secure bool) (*netcode.Origins, error) {
	listed, err := netcode.NewOrigins(n.cfg.Origins)
	if err != nil {
		return nil, fmt.Errorf("--origins: %w", err)
	}
	names := []string{address.Host(n.cfg.Listen), address.Host(n.cfg.Advertise)}
	names = append(names, n.cfg.Domains...)
	for _, seed := range n.cfg.Join {
		if host, _, err := net.SplitHostPort(seed); err == nil {
			seed = host
		}
		if net.ParseIP(seed) == nil { // a DNS name in the seed list may be this node's
			names = append(names, seed)
		}
	}
	nodes := playerapi.NewNodeOrigins(n.peers, playerapi.OwnOrigins(n.cfg.Public, n.player.Addr, secure, names))
	if n.cfg.Gossip != "" {
		n.peers.Serve(nodes.Methods()...)
		n.peers.Go(func() { nodes.Run(n.peers.Life()) })
	}
	return listed.With(nodes.Has), nil
}
