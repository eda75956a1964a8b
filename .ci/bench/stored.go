//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
)

// This file has the rows stored/LOAD/SERVER: one game on Durable Objects and on a durable node, which both store it.

const workerdFolder = ".ci/bench/workerd"

// storedLoad is a size of the game movers. It has so few matches that workerd does not fill its core.
type storedLoad struct {
	name, title      string
	matches, players int
}

var storedLoads = []storedLoad{{"duels", "duels", 30, 2}, {"teams", "matches of 16", 15, 16}}

// storedServers are the servers of a load. The others are compared with the first.
var storedServers = []struct {
	name, title, stores string
	every               int // ticks after which Durable Objects store
	workload
}{
	{"tick", "Durable Objects", "each tick", 1, workload{role: "workerd"}},
	{"second", "Durable Objects", "once a second", arenaHz, workload{role: "workerd"}},
	{"go", "Overtime, in Go", "each tick", 0, workload{role: "bots", game: "world-empty", nodes: 1, durable: true}},
	{"ts", "Overtime, in TypeScript", "each tick", 0,
		workload{role: "bots", game: "movers", script: true, nodes: 1, durable: true}},
}

// rows returns a row for each of the storedServers.
func (load storedLoad) rows() (rows []row) {
	for _, server := range storedServers {
		w := server.workload
		w.matches, w.players = load.matches, load.players
		r := row{name: "stored/" + load.name + "/" + server.name, workload: w, measure: w.measure, compared: true}
		if w.role == "workerd" {
			r.measure, r.compared = workerd(w, server.every), false
		}
		rows = append(rows, r)
	}
	return rows
}

func storedRows() (rows []row) {
	for _, load := range storedLoads {
		rows = append(rows, load.rows()...)
	}
	return rows
}

// workerd returns the measurement of Durable Objects that store their state every so many ticks.
func workerd(w workload, every int) func(context.Context, *lab, *side) (sample, error) {
	return func(ctx context.Context, l *lab, s *side) (sample, error) {
		dir, data := filepath.Join(l.root, workerdFolder), l.path("data")
		programs, _ := filepath.Glob(filepath.Join(dir, "node_modules/@cloudflare/*/bin/workerd")) // this machine's
		if len(programs) == 0 {
			return nil, fmt.Errorf("npm has installed no workerd for this machine in %s", dir)
		}
		if err := os.Mkdir(data, 0o700); err != nil {
			return nil, err
		}
		defer os.RemoveAll(data)
		return w.measureOther(ctx, l, s, "env", "EVERY="+strconv.Itoa(every), programs[0], "serve",
			filepath.Join(dir, "config.capnp"), "--directory-path", "disk="+data, "--control-fd", "1")
	}
}

// describeStored says which versions the rows run.
func (l *lab) describeStored(ctx context.Context) (string, error) {
	var pinned struct{ OptionalDependencies map[string]string }
	if err := readJSON(filepath.Join(l.root, workerdFolder, "package.json"), &pinned); err != nil {
		return "", err
	}
	node, err := l.describeNode(ctx)
	return fmt.Sprintf("Durable Objects ran on workerd %s. %s",
		pinned.OptionalDependencies["@cloudflare/workerd-linux-64"], node), err
}

func storedTable(all results) string {
	t := newTable("game", "matches × players", "server", "stores", "CPU per player, µs/s", "range",
		"× Durable Objects, each tick", "frames/s")
	for _, load := range storedLoads {
		rows := load.rows()
		for i, r := range rows {
			got := all[r.name]
			t.add(load.title, r.size(), storedServers[i].title, storedServers[i].stores, got.cpu(number),
				got.cpuRange(number), number(got.cpuTime()/all[rows[0].name].cpuTime()), number(got.median("frames")))
		}
	}
	return t.String()
}
