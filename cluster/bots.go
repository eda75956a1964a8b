package cluster

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/bots/seatbots"
	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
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
	cfg.AnyGame = n.cfg.devURL != ""
	runner := seatbots.New(cfg)
	n.locator.Keep(func(key string) bool { return key == standingKey && runner.Standing() != "" })
	return runner
}

// playgroundBots returns how many bots the playground of overtime dev has asked for. They wait until its players have
// entered, because a game may begin, and lock the match, as soon as it has enough.
func playgroundBots(labels map[string]string, entered uint32) int {
	var bots, players uint16
	_, err := fmt.Sscanf(labels["overtime.playground.bots"], "%d after %d", &bots, &players)
	if err != nil || entered < uint32(players) {
		return 0
	}
	return int(bots)
}

// botQuota is seatbots.Config.Quota.
func (n *Node) botQuota(i *loop.Info) (q seatbots.Quota, known bool) {
	m := n.host.Get(i.ID)
	if m == nil || m.Labels[controller.QueueLabel] != "" {
		return q, m != nil
	}
	q.Bots = i.WantedBots
	if n.cfg.devURL != "" {
		q.Bots += playgroundBots(m.Labels, i.Entered)
	}
	pending, _ := m.Reservations(i)
	for _, r := range pending {
		if !loop.IsFiller(r.Player) {
			q.Awaited++
		}
	}
	yields := n.crowded.Load() && !i.Locked // they could not return to a locked match
	if m.Open() && i.Game == n.cfg.Games[0].Name && !yields {
		q.Bots += n.cfg.Bots
	}
	return q, true
}

// botArrival is how long a seat is reserved for a bot that has connected.
const botArrival = 5 * time.Second

// reserveForBot reserves the seat of a new bot that will not give way, so that no person is promised the same one.
func (n *Node) reserveForBot(match, id string) error {
	if !loop.IsFiller(id) {
		return nil
	}
	m := n.host.Get(match)
	if m == nil || m.Config().Game.Bots != nil || m.Info().Seated(id) {
		return nil
	}
	return m.Admit([]host.Reservation{{Player: id, Until: time.Now().Add(botArrival)}}, nil)
}

// startBots starts the goroutines of Config.Bots.
func (n *Node) startBots() {
	if n.cfg.Bots == 0 {
		return
	}
	n.peers.Go(n.watchLine)
	if first := n.cfg.Games[0]; first.Bots == nil && !first.Worlds { // players would enter an unnamed copy of a world
		n.peers.Go(func() { n.seatBots.Keep(botSite{n}) })
	}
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
