//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// This file has the rows games/NAME/SETUP: the templates of a checkout, a game with heavy logic, and one in TypeScript.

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
	{"wilds", "wilds, in TypeScript", workload{game: "wilds", matches: 1, players: 16, script: true}},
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

// buildTemplates compiles a second subject, which has the templates of a side and runs games in TypeScript. The first
// stays without their packages, whose heap would change the cost of the other games.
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
	tags := "structs,templates"
	if _, err := os.Stat(filepath.Join(s.checkout, "cmd/overtime/internal/scripted")); err == nil {
		tags += ",scripts"
	}
	return l.compile(ctx, s, "-overlay", overlay, "-tags", tags, "-o", s.templates)
}

// scriptTools has the compiler and the libraries of the games in TypeScript.
const scriptTools = "game/script/node_modules"

// scriptFolder returns where a side's build of a game in TypeScript is, and "" for a game in Go.
func (w workload) scriptFolder(l *lab, s *side) string {
	if !w.script {
		return ""
	}
	return l.path(s.name + "-" + w.game)
}

// compileScript fills the scriptFolder once. It is part of a measurement, so that a game which a base cannot compile
// costs only its own rows.
func (w workload) compileScript(ctx context.Context, l *lab, s *side) error {
	out := w.scriptFolder(l, s)
	if _, err := os.Stat(out); !w.script || err == nil {
		return nil
	}
	source, err := l.copyScript(w.game)
	if err != nil {
		return err
	}
	_, err = output(ctx, l.dir, nil, s.templates, "compile", toJSON(map[string]any{"Source": source, "Script": out}))
	if err != nil {
		return errors.Join(err, os.RemoveAll(out))
	}
	return nil
}

// copyScript returns a new folder with the source of a game in TypeScript, and with its packages.
func (l *lab) copyScript(game string) (string, error) {
	source, err := os.MkdirTemp(l.dir, "source-")
	if err != nil {
		return "", err
	}
	return source, errors.Join(
		os.CopyFS(source, os.DirFS(filepath.Join(l.root, ".ci/bench", game))),
		os.Symlink(filepath.Join(l.root, scriptTools), filepath.Join(source, "node_modules")),
	)
}

func gamesTable(all results) string {
	t := newTable("game", "matches × players", "setup", "CPU per player, µs/s", "range", "× unprotected",
		"frames/s", "to a player, B/s", "to the standby, B/s", "to disk, B/s", "delay, ms")
	for _, g := range realGames {
		for _, s := range setups {
			got, unprotected := all["games/"+g.name+"/"+s.name], all["games/"+g.name+"/1"]
			t.add(g.title, g.size(), s.title, got.cpu(number), got.cpuRange(number),
				number(got.median("cpu")/unprotected.median("cpu")), number(got.median("frames")),
				whole(got.median("bytes"), ""), whole(got.median("standby"), ""), whole(got.median("disk"), ""),
				number(got.median("delay")))
		}
	}
	return t.String()
}
