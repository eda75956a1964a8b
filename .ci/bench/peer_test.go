//go:build linux

package main

import (
	"strings"
	"testing"
)

func TestPeerTablesAlsoShowLosses(t *testing.T) {
	all := results{}
	for _, r := range peerRows() {
		got := sample{"cpu": 400 * float64(r.nodes), "frames": 30, "received": 440, "packets": 30}
		if r.durable {
			got["cpu"] = 700
		}
		if r.role == "colyseus" {
			got["cpu"], got["received"] = 1000, 2440
		}
		all[r.name] = &result{samples: []sample{got}}
	}
	all["peer/duels/ts/3"].samples[0] = sample{"cpu": 2500, "frames": 28, "received": 1880, "packets": 60}
	tables := peerTable(all) + headlineTable(all)
	for _, want := range []string{
		"| duels | 100 × 2 | Colyseus | 1,000 | - | 1.00 | 30.0 | 2,440 | 4,000 | 1.00 |",
		"| duels | 100 × 2 | Go, one node | 400 | - | 0.40 | 30.0 | 440 | 2,000 | 0.50 |",
		"| duels | 100 × 2 | TypeScript, three nodes | 2,500 | - | 2.50 | 28.0 | 1,880 | 5,000 | 1.25 |",
		"| duels | 100 × 2 | Go, one node with `--data` | 700 | - | 0.70 |",
		"| duels, in TypeScript | 100 × 2 | 0.40 | 0.70 | **2.50** | 0.50 |",
		"| a crowd with 500 monsters, in Go | 1 × 200 | 0.40 | 0.70 | **1.20** | 0.50 |",
		"where a figure is bold: a crowd with 500 monsters, in Go;",
	} {
		if !strings.Contains(tables, want) {
			t.Errorf("no %q in\n%s", want, tables)
		}
	}
	delete(all, "peer/duels/ts/3")
	if table := headlineTable(all); !strings.Contains(table, "| 0.40 | 0.70 | not measured |") {
		t.Errorf("a missing row is not named:\n%s", table)
	}
}
