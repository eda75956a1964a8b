package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/enginerules"
	"github.com/overtime-server/overtime/cmd/overtime/internal/engines"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter"
)

// newGame runs overtime new: it creates the module of a game that is ready to run.
func newGame(c *server.Call) error {
	template := c.Flags.String("template", starter.Templates[0].Name, "`GAME` to start from: "+starter.TemplateList())
	from := c.Flags.String("overtime", "",
		"`SOURCE` of Overtime: a version, a folder or a git URL; by default what this command was built from")
	args, err := c.Parse(1, 1)
	if err != nil {
		return err
	}
	dir, err := filepath.Abs(args[0])
	if err != nil {
		return err
	}
	g := &starter.Game{Dir: dir, Name: filepath.Base(dir), Template: *template}
	if err := g.Check(); err != nil {
		return err
	}
	goTool := project.Go{Env: c.Env}.With("GOWORK=off").ForHost()
	goroot, err := goTool.Run(c.Context, "env", "GOROOT")
	if err != nil {
		return err
	}
	g.Module = starter.ModulePath(g.Name, goroot)
	cleanup, err := findOvertime(c, goTool, *from, g)
	if err != nil {
		return err
	}
	defer cleanup()
	if g.SourceIsTooOld() {
		return fmt.Errorf("--overtime %s is too old for these templates: use the overtime command of that version",
			*from)
	}

	existed := isDir(dir)
	if err = g.Write(); err == nil {
		fmt.Fprintln(c.Stderr, "downloading dependencies")
		goTool.Dir = dir
		// With -mod=mod, listing the packages adds their modules to go.mod and upgrades none.
		_, err = goTool.Run(c.Context, "list", "-mod=mod", "-buildvcs=false", "-deps", "-test", "./...", "tool")
		if err != nil {
			err = fmt.Errorf("cannot download the game's dependencies:\n%w", err)
		}
	}
	if err == nil && g.UsesGodot() {
		err = completeGodotProject(c, dir)
	}
	if err != nil {
		removeCreated(dir, existed)
		return err
	}
	if g.Copy {
		fmt.Fprintf(c.Stderr, "copied the source of Overtime to %s, so that the game builds anywhere\n",
			starter.CopyDir)
	}
	cd := args[0]
	if strings.ContainsAny(cd, " \t") {
		cd = `"` + cd + `"`
	}
	if g.UsesGodot() {
		_, err = fmt.Fprintf(c.Stdout, "Created %s. To serve it while you edit it, run:\n\n  cd %s\n  %s dev\n\n"+
			"Then open its folder %s in Godot, and press Play.\n", g.Name, cd, invocation(), starter.GodotDir)
		return err
	}
	if g.UsesVite() {
		_, err = fmt.Fprintf(c.Stdout, "Created %s. To play it at http://localhost:5173 while you edit it, run:\n\n"+
			"  cd %s\n  cd web\n  npm install\n  npm run dev\n", g.Name, cd)
		return err
	}
	_, err = fmt.Fprintf(c.Stdout, "Created %s. To play it at http://127.0.0.1:8080 while you edit it, run:\n\n"+
		"  cd %s\n  %s dev\n", g.Name, cd, invocation())
	return err
}

// completeGodotProject does what overtime client does for the project of a new game. overtime dev optimizes its logic.
func completeGodotProject(c *server.Call, dir string) error {
	fmt.Fprintln(c.Stderr, "compiling the game for its Godot project")
	c.Env = append(slices.Clip(c.Env), "GOWORK=off") // a workspace around it does not list the new module
	target := engines.Project{Engine: engines.Godot, Dir: filepath.Join(dir, starter.GodotDir)}
	p, done, err := installClient(c, dir, "", &target)
	if err != nil {
		return err
	}
	if _, err := installRules(c, p, &target, done, enginerules.Build{Quick: true}); err != nil {
		fmt.Fprintf(c.Stderr, "\nwarning: the client will not predict until you run \"%s client godot %s\" in the "+
			"game's folder: %v\n\n", invocation(), starter.GodotDir, err)
	}
	return c.Context.Err()
}

// removeCreated undoes a failed run. A folder that existed stays, and so does its repository.
func removeCreated(dir string, existed bool) {
	if !existed {
		_ = os.RemoveAll(dir)
		return
	}
	entries, _ := starter.Contents(dir)
	for _, e := range entries {
		_ = os.RemoveAll(filepath.Join(dir, e.Name()))
	}
}
