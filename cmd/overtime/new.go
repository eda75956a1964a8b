package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/overtime-server/overtime/cluster/server"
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
		if _, err = goTool.Run(c.Context, "list", "-mod=mod", "-deps", "-test", "./...", "tool"); err != nil {
			err = fmt.Errorf("cannot download the game's dependencies:\n%w", err)
		}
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
	if g.UsesVite() {
		_, err = fmt.Fprintf(c.Stdout, "Created %s. To play it at http://localhost:5173 while you edit it, run:\n\n"+
			"  cd %s\n  cd web\n  npm install\n  npm run dev\n", g.Name, cd)
		return err
	}
	_, err = fmt.Fprintf(c.Stdout, "Created %s. To play it at http://127.0.0.1:8080 while you edit it, run:\n\n"+
		"  cd %s\n  %s dev\n", g.Name, cd, invocation())
	return err
}

// removeCreated undoes a failed run. A folder that existed was empty, and stays.
func removeCreated(dir string, existed bool) {
	if !existed {
		_ = os.RemoveAll(dir)
		return
	}
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		_ = os.RemoveAll(filepath.Join(dir, e.Name()))
	}
}
