package cluster

import (
	"context"

	"github.com/overtime-server/overtime/bots/seatbots"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game/loop"
)

// standingKey is noted in the locator by the node that has the bots' standing match. No player has that key.
const standingKey = "standing match"

// reportStanding answers standingMethod.
func (n *Node) reportStanding(context.Context, string, peers.Nothing) (string, error) {
	return n.seatBots.Standing(), nil
}

// botSite implements seatbots.Site.
type botSite struct{ *Node }

func (s botSite) Open() (list []*loop.Match) {
	for _, m := range s.host.All() {
		i, plain := m.Info(), m.Labels[host.SettingsLabel] == ""
		if m.Open() && plain && i.Game == s.cfg.Games[0].Name && i.Outcome == 0 && !m.Superseded() {
			list = append(list, m.Match.Match)
		}
	}
	return list
}

// Elsewhere also lets the other nodes find this one. A node that does not answer has no standing match.
func (s botSite) Elsewhere(ctx context.Context) []string {
	if s.seatBots.Standing() != "" {
		s.locator.Note(standingKey)
	}
	ask := func(ctx context.Context, node string, _ []string) (string, error) {
		if node == s.peers.ID() {
			return "", nil
		}
		return peers.Call(ctx, s.peers, node, standingMethod, peers.Nothing{})
	}
	matches, _ := locator.Ask(ctx, s.locator, []string{standingKey}, ask)
	return matches
}

func (s botSite) State() seatbots.SiteState {
	state := seatbots.SiteState{
		Absent: s.scheduler.Draining() || !s.peers.Joined(), Crowded: s.crowded.Load(), Alone: s.peers.Alone(),
	}
	for _, node := range s.peers.Others() {
		if node < s.peers.ID() {
			state.Rank++
		}
	}
	return state
}

func (s botSite) Create(ctx context.Context) (string, error) {
	spec := vocab.MatchSpec{Game: s.cfg.Games[0].Name, Labels: map[string]string{host.OpenLabel: "true"}}
	order := failover.Order{Match: peers.NewID("m"), Spec: spec}
	return order.Match, s.failover.Host(ctx, order)
}

func (s botSite) End(match string) {
	if m := s.host.Get(match); m != nil {
		m.StopUnlessAwaited()
	}
}
