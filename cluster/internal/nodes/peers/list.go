package peers

import (
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
)

// showGone is how long a node that is gone stays in the list.
const showGone = 20 * time.Second

// List returns the nodes as the admin API shows them. Of this one it is told why it is not ready, nil if it is, and where players reach it.
func (p *Peers) List(notReady error, url string) (list []vocab.NodeInfo) {
	for _, x := range p.Nodes() {
		if x.State != member.Alive && time.Since(x.Since) > showGone {
			continue
		}
		i := vocab.NodeInfo{
			ID: x.ID, State: state(x), Region: x.Meta.Region, URL: x.Meta.URL, Version: x.Meta.Build,
			Matches: x.Load.Matches, Players: x.Load.Players, Zone: x.Meta.Zone,
		}
		if all := x.Load.Matches + x.Load.FreeMatches; all > 0 {
			i.Load = float64(x.Load.Matches) / float64(all)
		}
		if all := x.Load.Players + x.Load.FreePlayers; all > 0 {
			i.Load = max(i.Load, float64(x.Load.Players)/float64(all))
		}
		switch {
		case x.ID != p.cfg.ID:
			i.NotReady = p.notReady(x)
		case notReady != nil:
			i.NotReady = notReady.Error()
			if i.State == "ready" {
				i.State = "joining"
			}
		}
		if x.ID == p.cfg.ID && i.URL == "" {
			i.URL = url
		}
		list = append(list, i)
	}
	return list
}

func state(x member.Node) string {
	switch {
	case x.State != member.Alive:
		return x.State.String()
	case x.Load.Draining:
		return "draining"
	}
	return "ready"
}

// notReady says why players should not be sent to another node; "" if they may.
func (p *Peers) notReady(x member.Node) string {
	switch {
	case x.State == member.Left:
		return "the node has left"
	case x.State != member.Alive:
		return "the node is unreachable from all other nodes"
	case p.Status(x.ID) != Alive:
		return "the node is unreachable from this node"
	case x.Load.Draining:
		return ErrStopping.Error()
	}
	return ""
}
