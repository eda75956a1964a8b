package consensus

import (
	"cmp"
	"slices"
)

// Site is where a node runs. Nodes without a region share one, and each node without a zone has its own.
type Site struct{ Region, Zone string }

// spread returns the nodes that should vote: up to maxVoters of some, spread evenly over regions and then over zones.
// Of nodes that are equally good for that, the earlier ones are taken, and the first one always is.
func spread(nodes []string, sites map[string]Site) (chosen []string) {
	inRegion, inZone := map[string]int{}, map[Site]int{}
	nodes = slices.Clone(nodes)
	for len(chosen) < maxVoters && len(nodes) > 0 {
		best := slices.MinFunc(nodes, func(a, b string) int {
			x, y := sites[a], sites[b]
			return cmp.Or(cmp.Compare(inRegion[x.Region], inRegion[y.Region]), cmp.Compare(inZone[x], inZone[y]))
		})
		chosen, nodes = append(chosen, best), slices.DeleteFunc(nodes, func(id string) bool { return id == best })
		site := sites[best]
		if inRegion[site.Region]++; site.Zone != "" {
			inZone[site]++
		}
	}
	return chosen
}

// wanted returns the nodes that the leader wants as voters. Members keep their places unless that is worse for spread.
func (n *Node) wanted(members []string) []string {
	rank := func(id string) int {
		switch {
		case id == n.cfg.ID:
			return 0
		case slices.Contains(n.self.Voters, id):
			return 1
		case slices.Contains(members, id):
			return 2
		}
		return 3
	}
	nodes := slices.DeleteFunc(append(n.candidates(), n.cfg.ID), func(id string) bool {
		return !n.staying(id) || rank(id) == 3 && n.peers[id].report.Group != n.self.Group
	})
	// Members are ordered by id, because the order of candidates changes with every entry of the log.
	slices.SortStableFunc(nodes, func(a, b string) int {
		if x, y := rank(a), rank(b); x != y || x == 3 {
			return cmp.Compare(x, y)
		}
		return cmp.Compare(a, b)
	})
	return spread(nodes, n.sites)
}
