//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
)

// This file has the rows peer/LOAD/colyseus and peer/LOAD/LANGUAGE/NODES: one game on Colyseus and on Overtime.

const colyseusFolder = ".ci/bench/colyseus"

// peerLoad is a game of subject/world.go, with the sizes that make colyseus/server.ts the same game.
type peerLoad struct {
	name, title       string
	world, script     string // the games in Go and in TypeScript
	matches, players  int
	monsters, objects int
}

var peerLoads = []peerLoad{
	{"teams", "matches of 16", "empty", "movers", 30, 16, 0, 0},
	{"duels", "duels", "empty", "movers", 100, 2, 0, 0},
	{"monsters", "100 monsters and 2,000 objects", "2k-collection", "monsters", 30, 4, 100, 2000},
}

// rows returns the row of Colyseus, and then those of Overtime.
func (p peerLoad) rows() []row {
	peer := workload{role: "colyseus", matches: p.matches, players: p.players}
	rows := []row{{name: "peer/" + p.name + "/colyseus", workload: peer, measure: p.colyseus(peer)}}
	add := func(language string, w workload) {
		w.role = "bots"
		w.matches, w.players = p.matches, p.players
		for _, w.nodes = range []int{1, 3} {
			name := fmt.Sprintf("peer/%s/%s/%d", p.name, language, w.nodes)
			rows = append(rows, row{name: name, workload: w, measure: w.measure, compared: p.objects == 0})
		}
	}
	add("go", workload{game: "world-" + p.world})
	add("ts", workload{game: p.script, script: true})
	return rows
}

func peerRows() (rows []row) {
	for _, p := range peerLoads {
		rows = append(rows, p.rows()...)
	}
	return rows
}

// colyseus returns the measurement of the peer.
func (p peerLoad) colyseus(w workload) func(context.Context, *lab, *side) (sample, error) {
	return func(ctx context.Context, l *lab, s *side) (sample, error) {
		dir := filepath.Join(l.root, colyseusFolder)
		buns, _ := filepath.Glob(filepath.Join(dir, "node_modules/@oven/*/bin/bun")) // npm installs this machine's
		if len(buns) == 0 {
			return nil, fmt.Errorf("npm has installed no Bun for this machine in %s", dir)
		}
		return w.measureOther(ctx, l, s, buns[0], filepath.Join(dir, "server.ts"),
			strconv.Itoa(p.players), strconv.Itoa(p.monsters), strconv.Itoa(p.objects))
	}
}

// describePeer says which versions the rows run.
func (l *lab) describePeer(ctx context.Context) (string, error) {
	text, err := os.ReadFile(filepath.Join(l.root, colyseusFolder, "package.json"))
	if err != nil {
		return "", err
	}
	var pinned struct{ Dependencies map[string]string }
	if err := json.Unmarshal(text, &pinned); err != nil {
		return "", err
	}
	v := pinned.Dependencies
	node, err := output(ctx, l.root, nil, "node", "-e", "process.stdout.write(process.versions.node)")
	return fmt.Sprintf("Colyseus %s ran on Bun %s, with `@colyseus/schema` %s and `@colyseus/ws-transport` %s.\n"+
		"Overtime ran TypeScript on Node.js %s.",
		v["@colyseus/core"], v["bun"], v["@colyseus/schema"], v["@colyseus/ws-transport"], node), err
}

// withHeaders returns the bytes per second of the packets that a player receives.
func (r *result) withHeaders() float64 { return r.median("received") + headerBytes*r.median("packets") }

func (r *result) cpuTime() float64 { return r.median("cpu") }

func peerTable(all results) string {
	t := newTable("game", "matches × players", "server", "CPU per player, µs/s", "range", "CPU × Colyseus",
		"frames/s", "to a player, B/s", "with packet headers", "traffic × Colyseus")
	for _, p := range peerLoads {
		rows := p.rows()
		peer := all[rows[0].name]
		for _, r := range rows {
			got, server := all[r.name], "Colyseus"
			if r.script {
				server = "TypeScript, " + r.setup()
			} else if r.nodes > 0 {
				server = "Go, " + r.setup()
			}
			t.add(p.title, r.size(), server, got.cpu(1), got.cpuRange(), number(got.cpuTime()/peer.cpuTime()),
				number(got.median("frames")), whole(got.median("received"), ""), whole(got.withHeaders(), ""),
				number(got.withHeaders()/peer.withHeaders()))
		}
	}
	return t.String()
}

// overPeer prints the lowest and the highest ratio of a figure to the peer's, among some of Overtime's rows.
func overPeer(all results, figure func(*result) float64, among func(row) bool) string {
	var ratios []float64
	for _, p := range peerLoads {
		rows := p.rows()
		for _, r := range rows[1:] {
			if among(r) {
				ratios = append(ratios, figure(all[r.name])/figure(all[rows[0].name]))
			}
		}
	}
	if slices.ContainsFunc(ratios, math.IsNaN) {
		return "not measured"
	}
	return number(slices.Min(ratios)) + " to " + number(slices.Max(ratios)) + " times"
}

// addPeerHeadlines adds the lines of the README's table that compare all games of the rows.
func addPeerHeadlines(t *table, all results) {
	cpu := func(script bool, nodes int) string {
		return overPeer(all, (*result).cpuTime, func(r row) bool { return r.script == script && r.nodes == nodes })
	}
	t.add("CPU time against Colyseus on Bun, on one node", "Go: "+cpu(false, 1)+"; TypeScript: "+cpu(true, 1))
	t.add("the same with failover, which Colyseus lacks", "Go: "+cpu(false, 3)+"; TypeScript: "+cpu(true, 3))
	t.add("traffic against Colyseus, with packet headers",
		overPeer(all, (*result).withHeaders, func(row) bool { return true }))
}
