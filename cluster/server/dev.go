//go:build overtimedev

package server

import (
	"io"
	"os"
	"slices"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/tools/devtools/develop"
	"github.com/overtime-server/overtime/game"
)

// devBuild is true in programs that the overtime command builds for its own use.
const devBuild = true

func init() {
	develop.RunCommand = func(config any) { Main(config.(cluster.Config)) }
}

// arguments returns the arguments to run the program with: those that the overtime command has ordered, if any. That
// command closes standard input to interrupt the program.
func (p *Program) arguments(signals chan<- os.Signal) []string {
	o, ok, _ := develop.Read() // serve reports an invalid order
	if !ok || o.Command == nil {
		return os.Args[1:]
	}
	if o.Game != "" && !slices.ContainsFunc(p.Config.Games, func(g game.Def) bool { return g.Name == o.Game }) {
		os.Exit(develop.NoSuchGame)
	}
	p.Name, p.Commands = "overtime", nil
	go func() { // ends with the process
		_, _ = io.Copy(io.Discard, os.Stdin)
		signals <- os.Interrupt
	}()
	return o.Command
}

// noteLogLevel keeps overtime dev from overriding a log level that the program was given.
func (c *Call) noteLogLevel() { develop.LevelChosen = c.given("log-level") }
