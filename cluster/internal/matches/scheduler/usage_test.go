package scheduler

import "testing"

func TestLoadRanksBySeatsAndConnections(t *testing.T) {
	node := func(connections int, matches ...int) usage {
		u := usage{connections: connections}
		for _, seats := range matches {
			u.add(1, seats)
		}
		return u
	}
	// From the best to the worst node for a match of 50 seats, with room for 200 players each.
	ranked := []usage{
		node(0),
		node(4, 2, 2),
		node(100, 100),
		node(20, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2),
		node(10, 160),  // overbooked
		node(160, 160), // 40 connections are free
		node(190, 2),   // 10 are free: it proxies for others
	}
	for i := range ranked[1:] {
		if a, b := ranked[i].load(50, 200), ranked[i+1].load(50, 200); a >= b {
			t.Errorf("%+v has load %v, %+v has %v", ranked[i], a, ranked[i+1], b)
		}
	}
}
