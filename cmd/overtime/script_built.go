package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/scripted"
)

// builtFolder returns the built game in TypeScript whose program this process is, or "". That is the folder of the
// executable, so that a link to it works like the program of a game in Go, or else the current one.
func builtFolder() string {
	exe, err := os.Executable()
	if err == nil {
		exe, err = filepath.EvalSymlinks(exe)
	}
	if err == nil && scripted.IsBuilt(filepath.Dir(exe)) {
		return filepath.Dir(exe)
	}
	if scripted.IsBuilt(".") {
		return "."
	}
	return ""
}

// lacksCommand reports whether a game's program takes its arguments for those of serve.
func lacksCommand(args []string) bool {
	if len(args) == 0 {
		return true
	}
	name := strings.TrimLeft(args[0], "-")
	return name != args[0] && !slices.Contains([]string{"h", "help", "version"}, name)
}

// builtCommands are those besides serve that work on the game in builtFolder.
var builtCommands = []string{
	"health", "bots", "replay", "types", "check-clients", "check-matches", "migrate", "backup", "verify", "restore",
}

// builtProgram returns the program for one of builtCommands. The game's processes end with this one.
func builtProgram(dir, command string) (*server.Program, error) {
	p := &server.Program{Name: "overtime"}
	if command != "health" { // which runs every few seconds
		g, err := scripted.Open(dir, scripted.Options{Log: warnings(), Stderr: os.Stderr, LogicOnly: true})
		if err != nil {
			return nil, err
		}
		p.Config = g.Config
	}
	p.Config.Version = built
	return p, nil
}
