package results

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/overtime-server/overtime/cluster/internal/base/pages"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// Whatever the sizes and wherever they ended: page by page everybody gets every result once, in order, and no page is much too large.
func TestPagesAreWhole(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		nodes := make([]*Store, rapid.IntRange(1, 4).Draw(rt, "nodes"))
		for i := range nodes {
			nodes[i] = &Store{}
		}
		var want []vocab.Match
		for i := range rapid.IntRange(0, 30).Draw(rt, "results") {
			m := match(fmt.Sprintf("m%02d", rapid.IntRange(0, 9).Draw(rt, "id")*100+i))
			m.Ended = time.UnixMilli(int64(rapid.IntRange(1, 5).Draw(rt, "end")))
			m.Match.Result = fmt.Appendf(nil, `"%s"`, strings.Repeat("x", rapid.SampledFrom([]int{10, pages.MaxBytes / 5, pages.MaxBytes + 1}).Draw(rt, "size")))
			for range rapid.IntRange(1, 2).Draw(rt, "copies") {
				nodes[rapid.IntRange(0, len(nodes)-1).Draw(rt, "node")].recent.put(m)
			}
			want = append(want, m.Match)
		}
		slices.SortFunc(want, byEnd)
		q := vocab.ResultQuery{Limit: rapid.IntRange(1, 12).Draw(rt, "limit")}
		var got []vocab.Match
		for more := true; more; {
			var parts []Page
			for _, s := range nodes {
				parts = append(parts, s.Page(q))
			}
			var list []vocab.Match
			if list, more = merge(parts, q.Limit); more && len(list) == 0 || len(list) > q.Limit {
				rt.Fatalf("a page of %d results, more: %v", len(list), more)
			}
			bytes := 0
			for i := range list {
				bytes += pages.Size(&list[i])
			}
			if len(list) > 1 && bytes > pages.MaxBytes {
				rt.Fatalf("a page of %d results and %d bytes", len(list), bytes)
			}
			if got = append(got, list...); len(list) > 0 {
				last := list[len(list)-1]
				q.After, q.AfterID = last.Ended.UnixMilli(), last.ID
			}
		}
		if !slices.EqualFunc(got, want, func(a, b vocab.Match) bool { return a.ID == b.ID }) {
			rt.Fatalf("%d results, want %d", len(got), len(want))
		}
	})
}
