// Overtime is the command of the game session server. It creates, develops and builds games, and it serves the
// built-in example games.
//
// The commands that a game's own program has too, and the conventions for flags, variables and exit codes, are those of
// package [github.com/overtime-server/overtime/cluster/server].
package main

import (
	"fmt"
	"os"
	"slices"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/develop"
)

// built is the version that the linker was given, if any: -X main.built=...
var built string

func main() {
	p, err := chooseProgram()
	if err != nil {
		fmt.Fprintln(os.Stderr, "overtime:", err)
		os.Exit(2)
	}
	p.Main()
}

// chooseProgram returns the overtime command, or the program of a game in TypeScript that this process stands in for.
func chooseProgram() (*server.Program, error) {
	switch args, dir := os.Args[1:], builtFolder(); {
	case len(args) >= 6 && args[0] == develop.ScriptCommand:
		os.Args = slices.Concat(os.Args[:1], args[6:])
		return developedProgram(args[1], args[2], args[3], args[4], args[5])
	case dir != "" && lacksCommand(args):
		os.Args = slices.Insert(os.Args, 1, "serve")
	case dir != "" && slices.Contains(builtCommands, args[0]):
		return builtProgram(dir, args[0])
	}
	return overtime(), nil
}

func overtime() *server.Program {
	return &server.Program{
		Name:   "overtime",
		Config: cluster.Config{Games: games(), Version: built},
		Tool:   tool{},
		Commands: []server.Command{
			{
				Name: "new", Args: "NAME [flags]", Example: "mygame --template cards", Run: newGame,
				Summary: "create a game with its server, web client, test and Dockerfile",
			},
			{
				Name: "client", Args: "ENGINE DIR [flags]", Example: "godot ../mygame-godot", Run: setUpClient,
				Summary: "set up a Godot, Unity, .NET or npm project for the game in this folder",
			},
			{
				Name: "dev", Args: "[DIR] [flags]",
				Example: "--phones -- --bots 0    (flags after -- go to the game's program)", Run: dev,
				Summary: "run a game and hot-reload it on every save, without disconnecting players",
			},
			testCommand,
			{
				Name: "build", Args: "[DIR] [flags]", Example: "--os linux --arch arm64", Run: build,
				Summary: "compile a game and its web client into one executable, or for TypeScript into a folder",
			},
			{
				Name: "zip", Args: "[DIR] [--server URL] [flags]", Example: "--server https://play.example.com",
				Summary: "pack a game's web client for itch.io and similar portals", Run: zipClient,
			},
			{
				Name: "page", Args: "PACKAGE... [flags]", Example: "--out rules .", Run: makeRules,
				Summary: "compile only the prediction modules (WebAssembly) of games",
			},
			{
				Name: "demo", Args: "[flags]", Example: "--fault stop", Run: showDemo,
				Summary: "run three nodes with bots, break one node, and verify that every match continues",
			},
			conformanceCommand,
		},
	}
}
