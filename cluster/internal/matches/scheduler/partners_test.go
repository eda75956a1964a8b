package scheduler

import (
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
)

func TestSoleHeir(t *testing.T) {
	for zones, want := range map[string]bool{"a": false, "ab": true, "abc": false, "abb": true, "aab": false} {
		var nodes []place.Node
		for i, zone := range zones {
			nodes = append(nodes, place.Node{ID: string(rune('1' + i)), Zone: string(zone)})
		}
		var p partners
		p.of("1", nodes)
		if p.soleHeir() != want {
			t.Errorf("the first node of the zones %s is a sole heir: %t", zones, !want)
		}
	}
}
