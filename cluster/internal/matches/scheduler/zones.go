package scheduler

import (
	"cmp"
	"net"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
)

// siteOf returns a node's zone and machine. A node that has not named its zone shares one only with its machine.
func siteOf(m member.Meta) (zone, host string) {
	host, _, _ = net.SplitHostPort(m.Link) // "" of a node alone
	return cmp.Or(m.Zone, host), host
}

// SharesZone reports whether another node is in the region and the zone of this one, and whether it is known at all.
func (s *Scheduler) SharesZone(node string) (same, known bool) {
	view := s.peers.View()
	self, _ := view.Node(s.peers.ID())
	other, known := view.Node(node)
	here, _ := siteOf(self.Meta)
	there, _ := siteOf(other.Meta)
	return known && self.Meta.Region == other.Meta.Region && here == there, known
}

// Respread says which member of a match of this node shares a zone with another one, and returns the nodes that could
// replace it from a zone that the match does not use. The standby comes first. better is empty if nothing can be
// gained, and if this node has not named its zone.
func (s *Scheduler) Respread(standbyID, witnessID string) (standby bool, better []string) {
	self, _ := s.peers.Node(s.peers.ID())
	if self.Meta.Zone == "" || standbyID == "" {
		return false, nil
	}
	nodes := slices.DeleteFunc(s.nodes(), func(x place.Node) bool { return x.Region != self.Meta.Region })
	zoneOf := func(id string) string {
		if i := slices.IndexFunc(nodes, func(x place.Node) bool { return x.ID == id }); i >= 0 {
			return nodes[i].Zone
		}
		return "" // it is gone, and is replaced for that reason
	}
	used := []string{self.Meta.Zone, zoneOf(standbyID), zoneOf(witnessID)}
	standby = used[1] == used[0]
	if !standby && (used[2] == "" || used[2] != used[0] && used[2] != used[1]) {
		return false, nil
	}
	others := func(avoid []string) (ids []string) {
		for _, x := range nodes {
			if !x.Draining && !slices.Contains(avoid, x.Zone) {
				ids = append(ids, x.ID)
			}
		}
		return ids
	}
	if better = others(used); better == nil && standby { // with two zones, the state should still be in both
		better = others(used[:1])
	}
	return standby, better
}
