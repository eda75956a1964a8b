//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// This file has the rows games/NAME/SETUP: the templates of a checkout, and a game with heavy logic.

// realGame is the workload of such rows, without their setup.
type realGame struct {
	name, title string
	workload
}

var realGames = []realGame{
	{"shooter", "shooter", workload{game: "shooter", matches: 4, players: 10, hz: 60, template: true, data: true}},
	{"physics", "physics", workload{game: "physics", matches: 15, players: 8, template: true}},
	{"dungeon", "dungeon", workload{game: "crypt", matches: 20, players: 4, template: true, data: true}},
	{"heavy", "heavy logic", workload{game: "world-heavy", matches: 8, players: 4}},
}

// setups are the ways to run a game.
var setups = []struct {
	name, title string
	nodes       int
	durable     bool
}{{"1", "unprotected", 1, false}, {"durable", "durable", 1, true}, {"3", "three nodes", 3, false}}

func gameRows() (names []string) {
	for _, g := range realGames {
		for _, s := range setups {
			names = append(names, "games/"+g.name+"/"+s.name)
		}
	}
	return names
}

// gameWorkload returns the workload of one of gameRows.
func gameWorkload(name string) (w workload, ok bool) {
	for _, g := range realGames {
		for _, s := range setups {
			if name == "games/"+g.name+"/"+s.name {
				w = g.workload
				w.role = "bots"
				w.nodes, w.durable = s.nodes, s.durable
				return w, true
			}
		}
	}
	return w, false
}

// buildTemplates compiles a second subject, which has the templates of a side. The first stays without their packages,
// whose heap would change the cost of the other games.
func (l *lab) buildTemplates(ctx context.Context, s *side) error {
	replace := map[string]string{}
	for _, name := range []string{"shooter", "physics"} {
		dir := filepath.Join(s.checkout, "cmd/overtime/internal/starter", name)
		files, err := os.ReadDir(dir)
		if err != nil {
			return fmt.Errorf("the rows of games need the template %s (%s); select other rows: %w", name, s.name, err)
		}
		for _, f := range files {
			file := strings.TrimSuffix(f.Name(), ".tmpl")
			if filepath.Ext(file) != ".go" {
				continue
			}
			source, err := os.ReadFile(filepath.Join(dir, f.Name()))
			if err != nil {
				return err
			}
			if file == "main.go" {
				source = []byte("package main\n")
			}
			copied := l.path(s.name + "-" + name + "-" + file)
			source = bytes.Replace(source, []byte("package main\n"), []byte("package "+name+"\n"), 1)
			if err := os.WriteFile(copied, source, 0o600); err != nil {
				return err
			}
			replace[filepath.Join(dir, file)] = copied
		}
	}
	overlay := l.path(s.name + "-overlay.json")
	if err := os.WriteFile(overlay, []byte(toJSON(map[string]any{"Replace": replace})), 0o600); err != nil {
		return err
	}
	s.templates = l.path(s.name + "-templates")
	return l.compile(ctx, s, "-overlay", overlay, "-tags", "structs,templates", "-o", s.templates)
}

func gamesTable(all results) string {
	t := newTable("game", "matches × players", "setup", "CPU per player, µs/s", "range", "× unprotected",
		"to a player, B/s", "to the standby, B/s", "to disk, B/s", "delay, ms")
	for _, g := range realGames {
		for _, s := range setups {
			got, unprotected := all["games/"+g.name+"/"+s.name], all["games/"+g.name+"/1"]
			t.add(g.title, g.size(), s.title, got.cpu(1), got.cpuRange(),
				number(got.median("cpu")/unprotected.median("cpu")),
				whole(got.median("bytes"), ""), whole(got.median("standby"), ""), whole(got.median("disk"), ""),
				number(got.median("delay")))
		}
	}
	return t.String()
}
