package pages

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

func byID(a, b vocab.Match) int { return strings.Compare(a.ID, b.ID) }

// Ten times as much as fits into an answer from node to node, all in labels: page by page every match is there once, and no page is too large.
func TestNothingIsLost(t *testing.T) {
	labels := map[string]string{}
	for i := range 16 {
		labels[strings.Repeat("<", 255)+string(rune('a'+i))] = strings.Repeat("\x01", 256)
	}
	const want = 420
	nodes := make([][]vocab.Match, 3)
	for i := range want {
		m := vocab.Match{ID: fmt.Sprintf("m%04d", i), Labels: labels}
		for _, at := range [][]int{{0}, {1, 2}, {0, 1, 2}, {0}}[i%4] { // a match that moves is on two nodes
			nodes[at] = append(nodes[at], m)
		}
	}
	for _, limit := range []int{7, 1000} {
		after, got := "", 0
		for more := true; more; {
			parts := make([]Page, len(nodes))
			for i, all := range nodes {
				from := slices.IndexFunc(all, func(m vocab.Match) bool { return m.ID > after })
				if from >= 0 {
					parts[i] = Cut(all[from:], limit+1)
				}
			}
			var list []vocab.Match
			if list, more = Merge(parts, limit, byID); more && len(list) == 0 || len(list) > limit {
				t.Fatalf("a page of %d, more: %v", len(list), more)
			}
			for _, m := range list {
				if want := fmt.Sprintf("m%04d", got); m.ID != want {
					t.Fatalf("%s comes where %s is due", m.ID, want)
				}
				got++
				after = m.ID
			}
			if b, err := json.Marshal(list); err != nil || len(b) > MaxBytes+len(list)+2 {
				t.Fatalf("a page has %d bytes: %v", len(b), err)
			}
		}
		if got != want {
			t.Errorf("%d matches, want %d", got, want)
		}
	}
}
