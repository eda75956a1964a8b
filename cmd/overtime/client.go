package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/develop"
	"github.com/overtime-server/overtime/cmd/overtime/internal/enginerules"
	"github.com/overtime-server/overtime/cmd/overtime/internal/engines"
	"github.com/overtime-server/overtime/cmd/overtime/internal/enums"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter"
)

// setUpClient runs overtime client: it installs the client, and a game's types and logic, into an engine project.
func setUpClient(c *server.Call) error {
	name := c.Flags.String("game", "", "`NAME` of the game; by default the program's first")
	program := c.Flags.String("program", ".", "`FOLDER` of the game's program")
	sample := c.Flags.Bool("sample", false, "add the sample also to a project that exists")
	list := c.Flags.String("platforms", "", "`LIST` to build Godot's extension for: all, none, or some of "+
		"linux,windows,macos,android; by default this machine")
	quick := c.Flags.Bool("quick", false, "do not optimize Godot's extension, so that it builds sooner and runs slower")
	args, err := c.Parse(2, 2)
	if err != nil {
		return err
	}
	if project.ScriptRoot(*program) != "" && (*quick || *list != "" && *list != noPlatforms) {
		return errors.New("--platforms and --quick are for games in Go: one in TypeScript has no extension")
	}
	platforms, err := parsePlatforms(args[0], *list)
	if err != nil {
		return err
	}
	if strings.EqualFold(args[0], "npm") {
		return setUpPackage(c, *program, args[1])
	}
	target := engines.Project{Dir: args[1], Sample: *sample}
	if target.Engine, err = engines.Find(args[0]); err != nil {
		return err
	}
	isNew, err := target.IsNew(target.Dir)
	if err != nil {
		return err
	}
	p, done, err := installClient(c, *program, *name, &target)
	if err != nil {
		return err
	}
	var rules string
	if *list != noPlatforms && !p.Script { // engines cannot run logic in TypeScript
		rules, err = installRules(c, p, &target, done, enginerules.Build{Platforms: platforms, Quick: *quick})
	}
	if err != nil && (platforms != nil || c.Context.Err() != nil) {
		return server.Failure(err)
	}
	fmt.Fprintf(c.Stdout, "Set up %s:\n\n  client  %s\n  types   %s\n", target.Dir,
		cmp.Or(done.Client, "add the NuGet package Overtime.Client"), done.Types)
	if rules != "" && err == nil {
		fmt.Fprintf(c.Stdout, "  logic   %s\n", rules)
	}
	if done.Sample != "" {
		fmt.Fprintf(c.Stdout, "  sample  %s\n", done.Sample)
	}
	if err != nil { // the client works without prediction
		fmt.Fprintf(c.Stderr, "\nwarning: the game's logic, which the client predicts with, was not written: %v\n", err)
	}
	command := "npx overtime"
	if !p.Script {
		command = invocation()
	}
	fmt.Fprintf(c.Stdout, "\n\"%s dev\" serves the game, and rewrites the types at every save.\n", command)
	if isNew {
		fmt.Fprintln(c.Stdout, "While it runs, open the folder in the editor and press Play.")
	}
	if done.World != "" {
		fmt.Fprintf(c.Stdout, "The sample enters the world %q. If the game has none of that name, change it at the top "+
			"of the sample's script.\n", done.World)
	}
	return nil
}

// installClient writes the client, and the types of a game of the program in a folder, into an engine project.
func installClient(c *server.Call, program, game string, target *engines.Project,
) (p *project.Project, done engines.Installed, err error) {
	if p, err = openToBuild(c, program); err != nil {
		return nil, done, err
	}
	if target.Types, err = develop.Types(c.Context, p, game, target.Lang); err != nil {
		return nil, done, err
	}
	if !p.Script { // a game in TypeScript runs on this command, and so gets its clients
		if target.Overtime, err = dependedOn(c, p); err != nil {
			return nil, done, err
		}
	}
	if done, err = target.Install(); err != nil {
		return nil, done, err
	}
	return p, done, listIfOutside(p, target.Dir)
}

// setUpPackage installs the client into an npm project, and rewrites the generated types that the project has. The Vite
// plugin runs it before each build, and shows only its standard error.
func setUpPackage(c *server.Call, program, dir string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(dir, "package.json")); err != nil {
		return fmt.Errorf("%s is no npm project: it has no package.json", dir)
	}
	p, err := findProject(c, program)
	if err != nil {
		return err
	}
	client := filepath.Join(dir, engines.PackageDir)
	if !p.Script { // whose package manager installs the client
		updated, err := develop.InstallPackage(c.Context, p, client)
		if err != nil {
			return err
		}
		if updated {
			fmt.Fprintln(c.Stderr, "updated the client in", client)
		}
	}
	if err := listIfOutside(p, dir); err != nil {
		return err
	}
	changed, err := develop.RewriteTypes([]string{dir}, func(game, lang string) ([]byte, error) {
		return develop.Types(c.Context, p, game, lang)
	})
	for _, path := range changed {
		fmt.Fprintln(c.Stderr, "wrote the types in", path)
	}
	if errors.Is(err, enums.ErrShown) { // the server would build, and have other values than its client
		return err
	}
	if err != nil { // not fatal: a game that embeds its web client may not compile until that is built
		fmt.Fprintln(c.Stderr, "warning: the types may be out of date:", err)
	}
	if p.Script {
		return nil
	}
	_, err = fmt.Fprintf(c.Stdout, "Set up the client in %s. Unless that project depends on it already, run there:\n\n"+
		"  npm install ./%s\n", dir, engines.PackageDir)
	return err
}

// listIfOutside lets overtime dev find a client's project that is outside the game's module, or has its own go.mod.
func listIfOutside(p *project.Project, dir string) error {
	dir, err := filepath.Abs(dir)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	inside := project.Root(dir) == p.RealRoot() || p.Script && project.Within(p.Root, dir)
	if err == nil && !inside {
		err = engines.AddToList(p.RealRoot(), dir)
	}
	return err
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
