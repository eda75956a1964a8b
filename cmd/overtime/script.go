package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/scripted"
)

// buildScript is overtime build for a game in TypeScript.
func buildScript(c *server.Call, p *project.Project, out string) (err error) {
	c.Flags.Visit(func(f *flag.Flag) {
		if f.Name == "os" || f.Name == "arch" {
			err = fmt.Errorf("--%s is for games in Go: the folder of a game in TypeScript runs on any platform", f.Name)
		}
	})
	if err != nil {
		return err
	}
	log, err := c.Logger()
	if err != nil {
		return err
	}
	var self string
	if runtime.GOOS == "linux" {
		if self, err = os.Executable(); err != nil {
			return err
		}
	}
	out = cmp.Or(out, "dist")
	if err := scripted.Build(c.Context, p.Root, out, self, scripted.Options{Log: log, Stderr: c.Stderr}); err != nil {
		return server.Failure(err)
	}
	if self == "" {
		fmt.Fprintf(c.Stderr, "for the Dockerfile, save the overtime command for Linux as %s\n",
			filepath.Join(out, scripted.ServerFile))
	}
	_, err = fmt.Fprintln(c.Stdout, out)
	return err
}

// serveScript is overtime serve DIR.
func serveScript(c *server.Call, dir string) error {
	log, err := c.Logger()
	if err != nil {
		return err
	}
	g, err := scripted.Open(dir, scripted.Options{Log: log, Stderr: c.Stderr})
	if err != nil {
		return err
	}
	defer g.Close()
	return runWith(c, g.Config)
}

// runWith runs the call's command as the program of a game in Go with that configuration would.
func runWith(c *server.Call, cfg cluster.Config) error {
	ended, end := context.WithCancel(context.Background())
	defer end()
	signals := make(chan os.Signal)
	go func() { // ends with the command
		for _, stage := range []context.Context{c.Context, c.Force} {
			select {
			case <-stage.Done():
			case <-ended.Done():
				return
			}
			select {
			case signals <- os.Interrupt:
			case <-ended.Done():
			}
			time.Sleep(time.Second) // or the next signal would count as a duplicate
		}
	}()
	process := c.Process
	process.Signals, cfg.Version = signals, built
	program := server.Program{Name: "overtime", Config: cfg}
	if code := program.Run(process, append([]string{c.Flags.Name()}, c.Args...)); code != 0 {
		return &server.ExitError{Code: code} // it has said why
	}
	return nil
}

// nodeCommands take the flags of serve, and work on the node that those describe.
var nodeCommands = []string{"health", "migrate", "backup", "verify", "restore"}

// builtProgram returns the program for one of nodeCommands in a built folder, as in its image; otherwise nil.
func builtProgram(args []string) *server.Program {
	if len(args) == 0 || !slices.Contains(nodeCommands, args[0]) || !scripted.IsBuilt(".") {
		return nil
	}
	return &server.Program{
		Name: "overtime", Config: cluster.Config{Version: built},
		Setup: func(_ context.Context, cfg *cluster.Config) error {
			g, err := scripted.Open(".", scripted.Options{Log: cfg.Log, Stderr: os.Stderr}) // ends with this process
			if err == nil {
				cfg.Games = g.Config.Games
			}
			return err
		},
	}
}
