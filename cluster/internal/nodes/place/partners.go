package place

import (
	"cmp"
	"slices"
)

// partnerCount is the number of a node's partners. With fewer, replication is batched better. With more, each takes a
// smaller share of the matches of a node that fails. An even number divides evenly between two other zones.
const partnerCount = 4

// Partners returns, by node, the few nodes that should stand by for its matches: up to four of those that Standbys
// prefers, spread over their zones. Draining nodes have none. Only the ids, places and Draining of the nodes count, in
// any order. It takes time for each pair of nodes, so keep the result.
//
// Pairs are taken greedily in the order of their hashes, while both nodes have room. So all nodes compute the same
// partners, each node serves about as many as it has, and a node that joins or leaves changes few pairs. Most pairs
// are mutual, and then one write carries the journals and the acknowledgements of both.
func Partners(nodes []Node) map[string][]string {
	pairs := rankedPairs(nodes)
	partners, serves := map[string][]string{}, map[string]int{}
	hasIn, servesIn := map[[2]string]int{}, map[[2]string]int{} // by node and zone
	for pass := 0; len(pairs) > 0; pass++ {
		// Balance counts for more than zones: a node serves one more only when ignoring the zones has not helped.
		most, spread := partnerCount+pass/2, pass%2 == 0
		pairs = slices.DeleteFunc(pairs, func(p pair) (done bool) {
			to, from := [2]string{p.owner, p.to}, [2]string{p.partner, p.from}
			switch {
			case len(partners[p.owner]) == partnerCount:
				return true
			case serves[p.partner] >= most, spread && max(hasIn[to], servesIn[from]) >= p.perZone:
				return false
			}
			partners[p.owner] = append(partners[p.owner], p.partner)
			serves[p.partner]++
			hasIn[to]++
			servesIn[from]++
			return true
		})
	}
	return partners
}

// pair is a node that may become a partner of another one.
type pair struct {
	owner, partner string
	from, to       string // their zones
	perZone        int    // the owner's partners in one zone, if they are spread evenly
	weight         uint64 // the same in both directions
}

func rankedPairs(nodes []Node) (pairs []pair) {
	zoneOf := map[string]string{}
	for _, n := range nodes {
		zoneOf[n.ID] = cmp.Or(n.Zone, n.ID)
	}
	for _, n := range nodes {
		if n.Draining {
			continue
		}
		ids, near := Standbys(nodes, n.ID, "")
		if len(ids) == 0 {
			ids = near
		}
		zones := map[string]bool{}
		for _, id := range ids {
			zones[zoneOf[id]] = true
		}
		for _, id := range ids {
			perZone := (partnerCount + len(zones) - 1) / len(zones)
			pairs = append(pairs, pair{n.ID, id, zoneOf[n.ID], zoneOf[id], perZone, mix(hash(n.ID) ^ hash(id))})
		}
	}
	slices.SortFunc(pairs, func(a, b pair) int {
		return cmp.Or(cmp.Compare(a.weight, b.weight), cmp.Compare(a.owner, b.owner), cmp.Compare(a.partner, b.partner))
	})
	return pairs
}

// PartnerWitnesses returns the nodes that may be the witness of a match, best first: in a zone of its own, then in
// another zone than one of the two, then the rest of the region, then other regions, each with other hosts first. A
// witness only votes, so no node is asked for its load. Owner, standby and draining nodes are never among them.
//
// It keeps the number of an owner's links small. Among nodes that are equally far away, its partners come first,
// and the others in the same order for all its matches.
func PartnerWitnesses(nodes []Node, owner, standby, match string, partners []string) (out []string) {
	isPartner := func(id string) bool { return slices.Contains(partners, id) }
	for _, ids := range witnessTiers(nodes, owner, standby) {
		own := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !isPartner(id) })
		out = slices.Concat(out, Rendezvous(match, own), Rendezvous(owner, slices.DeleteFunc(ids, isPartner)))
	}
	return out
}
