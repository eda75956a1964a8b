package results

import (
	"cmp"
	"context"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/pages"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// Page is a part of what a node has.
type Page struct {
	Results []vocab.Match `json:"results"`        // in the order of vocab.ResultQuery, at most one more than was asked for
	More    bool          `json:"more,omitempty"` // others follow, for which there was no room
}

// Page returns what this node has of a list.
func (s *Store) Page(q vocab.ResultQuery) Page {
	var list []vocab.Match
	for _, m := range s.recent.all() {
		at := m.Ended.UnixMilli()
		if (at > q.After || at == q.After && m.ID > q.AfterID) && (q.Game == "" || m.Game == q.Game) && !m.Unused {
			list = append(list, m.Match)
		}
	}
	slices.SortFunc(list, byEnd)
	p := pages.Cut(list, max(0, q.Limit)+1)
	return Page{p.Matches, p.More}
}

// Results lists what all nodes have, and says whether there is more and who did not answer. It implements a method of admin.Node.
func (s *Store) Results(ctx context.Context, q vocab.ResultQuery) (list []vocab.Match, more bool, silent []string) {
	parts := []Page{s.Page(q)}
	if s.peers != nil {
		parts, silent = s.peers.Results(ctx, q)
	}
	list, more = merge(parts, q.Limit)
	return list, more, silent
}

func merge(parts []Page, limit int) (list []vocab.Match, more bool) {
	all := make([]pages.Page, len(parts))
	for i, p := range parts {
		all[i] = pages.Page{Matches: p.Results, More: p.More}
	}
	return pages.MergeBest(all, limit, byEnd, func(a, b vocab.Match) bool { return rankOf(a).Beats(rankOf(b)) })
}

// byEnd is the order of results: by the millisecond of the end, as the clock of the node says on which it was, and then by id, since several
// may end in one. Pages begin after such a pair.
func byEnd(a, b vocab.Match) int {
	return cmp.Or(cmp.Compare(a.Ended.UnixMilli(), b.Ended.UnixMilli()), cmp.Compare(a.ID, b.ID))
}
