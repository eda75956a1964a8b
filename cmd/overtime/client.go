package main

import (
	"fmt"
	"path/filepath"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/develop"
	"github.com/overtime-server/overtime/cmd/overtime/internal/engines"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter"
)

// setUpClient runs overtime client: it installs the client and a game's types into an engine project.
func setUpClient(c *server.Call) error {
	name := c.Flags.String("game", "", "`NAME` of the game; by default the program's first")
	program := c.Flags.String("program", ".", "`FOLDER` of the game's program")
	sample := c.Flags.Bool("sample", false, "add the sample also to a project that exists")
	args, err := c.Parse(2, 2)
	if err != nil {
		return err
	}
	target := engines.Project{Dir: args[1], Sample: *sample}
	if target.Engine, err = engines.Find(args[0]); err != nil {
		return err
	}
	isNew, err := target.IsNew(target.Dir)
	if err != nil {
		return err
	}
	p, err := openToBuild(c, *program)
	if err != nil {
		return err
	}
	if target.Types, err = develop.Types(c.Context, p, "", *name, target.Lang); err != nil {
		return err
	}
	if target.Overtime, err = dependedOn(c, p); err != nil {
		return err
	}
	done, err := target.Install()
	if err != nil {
		return err
	}
	dir, err := filepath.Abs(target.Dir)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err == nil && !project.Within(p.RealRoot(), dir) {
		err = engines.AddToList(p.RealRoot(), dir)
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(c.Stdout, "Set up %s:\n\n  client  %s\n  types   %s\n", target.Dir, done.Client, done.Types)
	if done.Sample != "" {
		fmt.Fprintf(c.Stdout, "  sample  %s\n", done.Sample)
	}
	fmt.Fprintf(c.Stdout, "\n\"%s dev\" serves the game, and rewrites the types at every save.\n", invocation())
	if isNew {
		fmt.Fprintln(c.Stdout, "While it runs, open the folder in the editor and press Play.")
	}
	return nil
}

// dependedOn returns the folder with the source of the Overtime that a game depends on. Its clients fit the types that
// the game generates, whichever version this command has.
func dependedOn(c *server.Call, p *project.Project) (string, error) {
	// A vendor folder has only Go packages, so the module itself is asked for.
	list := func(format string) (string, error) {
		return p.Run(c.Context, "list", "-mod=readonly", "-m", "-f", format, project.Overtime)
	}
	if dir, err := list("{{.Dir}}"); dir != "" || err != nil {
		return dir, err
	}
	version, err := list("{{.Version}}")
	if err != nil {
		return "", err
	}
	var g starter.Game
	err = download(c, p.Go, version, &g)
	return g.Source, err
}
