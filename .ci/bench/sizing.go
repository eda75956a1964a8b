//go:build linux

package main

import (
	"fmt"
	"math"
)

// This file computes the tables of docs/operations/capacity.md, which also states the assumptions below.

const (
	admittedShare = 0.9  // of a node's CPU time, up to which it starts matches; see docs/operations/capacity.md
	memoryShare   = 0.7  // likewise of its memory
	mostMatches   = 1000 // that a node takes by default for each core, and for each GiB; see docs/reference/limits.md
	headerBytes   = 52   // of TCP with timestamps and IPv4, for each frame
)

// usableShare returns the share of their CPU time that so many nodes fill, beside the reserve for a failover.
func usableShare(nodes float64) float64 {
	if nodes == 1 {
		return admittedShare
	}
	heirs := min(max(nodes-1, 2), 4)
	return admittedShare * heirs / (heirs + 1)
}

// cost is what one player takes of a cluster.
type cost struct {
	cores, matches     float64
	traffic, links     float64 // bytes a second: to the player with all headers, and between the nodes
	memory, nodeMemory float64 // bytes: for the player, and for a node without players
}

func costOf(all results, name string) cost {
	r, _ := parseRow(name)
	got := all[name]
	return cost{
		cores:      got.median("cpu") / 1e6,
		matches:    1 / float64(r.players),
		traffic:    got.median("bytes") + headerBytes*got.median("frames"),
		links:      got.median("standby") / float64(r.players),
		memory:     got.median("memory"),
		nodeMemory: got.median("nodememory"),
	}
}

// machines returns the smallest cluster for so many players: three nodes up to 16 cores each, and then more of those.
func (c cost) machines(players float64) (nodes, cores float64) {
	const mostCores = 16
	busy := c.cores * players
	if math.IsNaN(busy) {
		return busy, busy
	}
	nodes, cores = 3, 1
	for nodes*cores*usableShare(nodes) < busy {
		if cores < mostCores {
			cores *= 2
		} else {
			nodes++
		}
	}
	return nodes, cores
}

func machinesTable(c cost) string {
	t := newTable("players", "nodes", "cores of each", "memory of each", "to players", "between nodes")
	for _, players := range []float64{1e3, 1e4, 1e5, 1e6} {
		nodes, cores := c.machines(players)
		memory := (c.nodeMemory + c.memory*players/nodes) / memoryShare
		giB := math.Ceil(max(memory/(1<<30), c.matches*players/nodes/mostMatches))
		t.add(exact(players), exact(nodes), exact(cores), exact(giB)+" GiB",
			bandwidth(c.traffic*players), bandwidth(c.links*players))
	}
	return t.String()
}

// bandwidth prints bytes a second as bits a second, with two significant digits.
func bandwidth(bytes float64) string {
	if mbit := 8 * bytes / 1e6; mbit < 995 {
		return number(mbit) + " Mbit/s"
	}
	return number(8*bytes/1e9) + " Gbit/s"
}

func perPlayerTable(all results) string {
	t := newTable("per player", "matches of 16", "duels")
	teams, duels := costOf(all, teamsRow), costOf(all, duelsRow)
	add := func(title, unit string, of func(cost) float64) {
		t.add(title, number(of(teams))+unit, number(of(duels))+unit)
	}
	add("CPU time", " ms/s", func(c cost) float64 { return 1000 * c.cores })
	add("traffic to the player, with TCP and IP headers", " kB/s", func(c cost) float64 { return c.traffic / 1000 })
	add("traffic between the nodes", " kB/s", func(c cost) float64 { return c.links / 1000 })
	add(fmt.Sprintf("resident memory, beyond %s for each node", whole(teams.nodeMemory/1e6, " MB")), " kB",
		func(c cost) float64 { return c.memory / 1000 })
	return t.String()
}

// kindsTable says how many players of each game a core takes.
func kindsTable(all results) string {
	t := newTable("game", "players of a match", "players for each core")
	add := func(title, name string) {
		r, _ := parseRow(name)
		most := min(usableShare(3)/costOf(all, name).cores, mostMatches*float64(r.players))
		t.add(title, fmt.Sprint(r.players), number(most))
	}
	add("a card game in which nobody acts", "idle/3")
	add("the arena", "arena/30x16/3")
	add("the arena", "arena/100x2/3")
	for _, g := range realGames {
		add(g.title, "games/"+g.name+"/3")
	}
	for _, w := range shownWorlds() {
		add(w.content, w.row())
	}
	return t.String()
}
