//go:build linux

package main

import (
	"strings"
	"testing"
)

func TestMachinesKeepTheReserve(t *testing.T) {
	all := results{teamsRow: {samples: []sample{
		{"cpu": 1000, "bytes": 1940, "frames": 30, "standby": 16_000, "memory": 100_000, "nodememory": 30e6},
	}}}
	table := machinesTable(costOf(all, teamsRow))
	for _, want := range []string{
		"| 1,000 | 3 | 1 | 1 GiB | 28 Mbit/s | 8.0 Mbit/s |",       // one busy core of 1.8
		"| 10,000 | 3 | 8 | 1 GiB | 280 Mbit/s | 80 Mbit/s |",      // ten; 3 × 4 have only 7.2
		"| 100,000 | 9 | 16 | 2 GiB | 2.8 Gbit/s | 800 Mbit/s |",   // a node fills 11.52
		"| 1,000,000 | 87 | 16 | 2 GiB | 28 Gbit/s | 8.0 Gbit/s |", // 86 have 990.7
	} {
		if !strings.Contains(table, want) {
			t.Errorf("no %q in\n%s", want, table)
		}
	}
}

func TestMemoryAllowsTheMatchesOfDuels(t *testing.T) {
	all := results{duelsRow: {samples: []sample{{"cpu": 1000, "memory": 100_000, "nodememory": 30e6}}}}
	const want = "| 100,000 | 9 | 16 | 6 GiB |" // a node has 5,556 matches
	if table := machinesTable(costOf(all, duelsRow)); !strings.Contains(table, want) {
		t.Errorf("no %q in\n%s", want, table)
	}
}
