package admission

import (
	"cmp"
	"slices"
)

// Surplus returns the open matches that should run empty, because the node has more than it can run: they have become
// more expensive, it has taken them over, or a crowd's requests need their time. They are the emptiest, and never the
// last of a class. Call it after Measure. The result must not be changed.
func (l *Ledger) Surplus(n *Node) map[string]bool {
	share := ceilingShare
	if len(l.surplus) > 0 { // they cost less as they lose players, which must not open them again: wait for about 93%
		share = (targetShare + ceilingShare) / 2
	}
	limit, least := l.limit(n, share, Owed)
	running := demand{matches: n.Matches, online: int(l.connected)}
	var open []*entry
	left := map[Class]int{}
	for _, e := range l.entries {
		running.ticks += e.cores
		if e.Open && e.readings > 0 {
			open = append(open, e)
			left[e.Class]++
		}
	}
	process, matches := l.cores(n, running, Owed)
	excess := min(process-limit, matches-least)
	l.surplus = nil
	if n.Cores == 0 || excess <= 0 {
		return nil
	}
	slices.SortFunc(open, func(a, b *entry) int { return cmp.Or(a.Players-b.Players, cmp.Compare(a.ID, b.ID)) })
	l.surplus = map[string]bool{}
	for _, e := range open {
		if excess > 0 && left[e.Class] > 1 {
			left[e.Class]--
			l.surplus[e.ID] = true
			excess -= e.cores + l.playerCores()*float64(e.Online)
		}
	}
	return l.surplus
}
