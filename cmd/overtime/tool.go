package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/develop"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// tool implements [server.Tool] by building the game and running its program.
type tool struct{}

func (tool) Find(c *server.Call) string {
	if c.Flags.Name() == "serve" {
		return builtFolder()
	}
	wd, err := os.Getwd()
	if err != nil {
		return ""
	}
	if project.ScriptRoot(wd) != "" {
		return "."
	}
	if root := project.Root(wd); root == "" || isCheckout(root) {
		return ""
	}
	_, err = project.Open(c.Context, ".", c.Env)
	if err != nil && !errors.Is(err, project.ErrSeveralGames) { // which the command then reports
		return ""
	}
	return "."
}

func (tool) Delegate(c *server.Call, dir, optional string) (done bool, err error) {
	if c.Flags.Name() == "serve" {
		return true, serveScript(c, dir)
	}
	p, err := openToBuild(c, dir)
	if err != nil {
		return false, err
	}
	args := append([]string{c.Flags.Name()}, c.Args...)
	command := develop.Command{Args: args, Game: optional, Stdout: c.Stdout, Stderr: c.Stderr}
	code, err := command.Run(c.Context, p)
	switch {
	case errors.Is(err, develop.ErrNotRun):
		fmt.Fprintln(c.Stderr, err)
		return false, nil
	case code != 0:
		err = &server.ExitError{Code: max(code, 1)} // the program has said why
	}
	return true, err
}

func (tool) Replay(c *server.Call, dir, file string) (report *cluster.ReplayReport, err error) {
	p, err := openToBuild(c, dir)
	if err == nil {
		err = develop.Report(c.Context, p, file, c.Stderr, &report)
	}
	return report, err
}

func (tool) ServeReplay(c *server.Call, dir, file, listen string, ready func(url string)) error {
	p, err := openToBuild(c, dir)
	if err != nil {
		return err
	}
	return develop.Replay(c.Context, p, file, listen, c.Stderr, ready)
}

func openToBuild(c *server.Call, dir string) (*project.Project, error) {
	p, err := findProject(c, dir)
	if err == nil {
		fmt.Fprintf(c.Stderr, "building the game in %s\n", p.Main)
	}
	return p, err
}

// findProject opens a game in Go or TypeScript, whose long builds say what they are doing.
func findProject(c *server.Call, dir string) (*project.Project, error) {
	p, err := project.Find(c.Context, dir, c.Env)
	if err != nil {
		return nil, err
	}
	return p.WithProgress(lineWriter(c)), nil
}

// lineWriter returns a function that prints a line to standard error.
func lineWriter(c *server.Call) func(format string, args ...any) {
	return func(format string, args ...any) { fmt.Fprintf(c.Stderr, format+"\n", args...) }
}
