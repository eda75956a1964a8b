// Package pages cuts lists of matches that many nodes have into pages, by count and by bytes. Each node gives what it has behind the last page, in the
// order of the list, and says whether there was room for all of it (Cut). Merge makes one page of theirs, which ends where the first of them ends that
// has more: so nobody who reads page by page misses a match, however large some are.
package pages

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// MaxBytes is how many bytes a page has at most, unless its first match is larger: two of them fit into an answer from node to node.
const MaxBytes = 2 << 20

// Page is what one node has of a list, in its order.
type Page struct {
	Matches []vocab.Match
	More    bool // others follow, for which there was no room
}

// Size is how many bytes a match has as JSON, at most.
func Size(m *vocab.Match) int {
	short, size := *m, encoded(m.Result)
	short.Result, short.Rounds = nil, nil
	for i := range m.Rounds {
		size += encoded(m.Rounds[i].Result) + 64
	}
	b, _ := json.Marshal(short) // what is left always encodes
	return size + len(b)
}

// encoded is how many bytes JSON has once it is part of other JSON, where package json escapes what HTML would take for its own.
func encoded(b []byte) int {
	count := func(c byte) int { return bytes.Count(b, []byte{c}) }
	return len(b) + 5*(count('<')+count('>')+count('&')) + 3*count(0xe2) // with which two line separators begin
}

// Cut returns the first matches of a list, at most so many.
func Cut(list []vocab.Match, most int) Page {
	n, bytes := 0, 0
	for ; n < min(most, len(list)); n++ {
		if bytes += Size(&list[n]); n > 0 && bytes > MaxBytes {
			break
		}
	}
	return Page{list[:n], n < len(list)}
}

// Merge returns the first matches of all pages, at most limit, each once, and whether there are more. A node that has more than limit may leave that
// unsaid if its page has one match above it.
func Merge(all []Page, limit int, order func(a, b vocab.Match) int) (list []vocab.Match, more bool) {
	return MergeBest(all, limit, order, func(_, _ vocab.Match) bool { return false })
}

// MergeBest is Merge, but of two entries for one match it keeps the later one if that beats the first.
func MergeBest(all []Page, limit int, order func(a, b vocab.Match) int,
	beats func(a, b vocab.Match) bool) (list []vocab.Match, more bool) {
	var end *vocab.Match // where the first page ends whose node has more
	for _, p := range all {
		list = append(list, p.Matches...)
		if last := len(p.Matches) - 1; p.More && last >= 0 {
			more = true
			if end == nil || order(p.Matches[last], *end) < 0 {
				end = &p.Matches[last]
			}
		}
	}
	slices.SortStableFunc(list, order)
	if end != nil {
		list = slices.DeleteFunc(list, func(m vocab.Match) bool { return order(m, *end) > 0 })
	}
	best := map[string]int{} // two nodes may have one match: on its way, or after its end
	for i, m := range list {
		if j, seen := best[m.ID]; !seen || beats(m, list[j]) {
			best[m.ID] = i
		}
	}
	once := list[:0]
	for i, m := range list {
		if best[m.ID] == i {
			once = append(once, m)
		}
	}
	page := Cut(once, limit)
	return page.Matches, more || page.More
}
