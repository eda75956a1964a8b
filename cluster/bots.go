package cluster

import (
	"context"
	"crypto/tls"
	"net"
	"strings"
	"time"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/cluster/internal/address"
	"github.com/overtime-server/overtime/cluster/internal/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/seatbots"
	"github.com/overtime-server/overtime/game/loop"
)

// newSeatBots sends the bots of this node's matches to the player listener. They never follow a match to another node,
// which starts its own. They do not verify certificates: they come by an address that no certificate names, and their
// tokens give nothing but a bot's seat.
func (n *Node) newSeatBots() *seatbots.Runner {
	local := address.Reachable(n.player.Addr, "")
	cfg := seatbots.Config{Life: n.peers.Life(), Keys: n.keys, Quota: n.botQuota, Seat: bots.Seat{
		URL: "ws" + strings.TrimPrefix(n.localURL(), "http") + address.PlayPath, Log: n.cfg.Log,
		TLS: &tls.Config{InsecureSkipVerify: true},
		Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return n.cfg.env.Dial(ctx, network, local)
		},
	}}
	if n.cfg.Bots > 0 {
		cfg.Game = n.cfg.Games[0].Name
	}
	return seatbots.New(cfg)
}

// botQuota is seatbots.Config.Quota.
func (n *Node) botQuota(i *loop.Info) (q seatbots.Quota, known bool) {
	m := n.host.Get(i.ID)
	if m == nil || m.Labels[controller.QueueLabel] != "" {
		return q, m != nil
	}
	pending, _ := m.Reservations(i)
	q = seatbots.Quota{Bots: i.WantedBots, Awaited: len(pending)}
	yields := n.crowded.Load() && !i.Locked // they could not return to a locked match
	if m.Open() && i.Game == n.cfg.Games[0].Name && !yields {
		q.Bots += n.cfg.Bots
		if seated := i.Taken - i.Claimed(); seated < q.Bots && i.Taken < i.Seats && !i.Locked {
			q.Bots = max(seated, i.WantedBots, q.Bots-n.lockedBots())
		}
	}
	return q, true
}

// lockedBots returns how many of Config.Bots play in locked matches, where they cannot give way. Other matches get that
// many fewer. Otherwise people would never meet in a game that locks as soon as it has enough players.
func (n *Node) lockedBots() (count int) {
	for _, m := range n.host.All() {
		if i := m.Info(); i.Locked && m.Open() && len(i.Playing) > 0 {
			count += max(0, i.Taken-i.Claimed()-i.WantedBots)
		}
	}
	return count
}

// botsYieldAfter is longer than the wait of a burst whose cost a node is still measuring.
const botsYieldAfter = 3 * time.Second

// watchLine is the goroutine that keeps Config.Bots away while players wait for room.
func (n *Node) watchLine() {
	for tick, noLine := time.Tick(time.Second), time.Now(); ; {
		select {
		case <-n.peers.Life().Done():
			return
		case <-tick:
		}
		if n.lobby.Waiting() == 0 {
			noLine = time.Now()
		}
		n.crowded.Store(time.Since(noLine) > botsYieldAfter)
	}
}
