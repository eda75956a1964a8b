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
	"github.com/overtime-server/overtime/cmd/overtime/internal/npm"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter"
)

// newGame runs overtime new: it creates a game that is ready to run.
func newGame(c *server.Call) error {
	template := c.Flags.String("template", starter.Templates[0].Name, "`GAME` to start from: "+starter.TemplateList())
	script := c.Flags.Bool("typescript", false, "write the game's logic in TypeScript, not in Go")
	local := c.Flags.Bool("local", false, "add practice in the browser, which makes the game's logic public")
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
	g := &starter.Game{Dir: dir, Name: filepath.Base(dir), Template: *template, Script: *script, Local: *local}
	if err := g.Check(); err != nil {
		return err
	}
	goTool := project.Go{Env: c.Env}.With("GOWORK=off").ForHost()
	if g.Script {
		return newScript(c, goTool, *from, g, args[0])
	}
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
	if command := invocation(); command != "overtime" {
		fmt.Fprintf(c.Stderr, "this command is not in your PATH, so type %q where the manual says overtime\n", command)
	}
	cd := shellWord(args[0])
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

// newScript creates a game in TypeScript, whose folder the user has called typed. Only one that gets its own copies of
// the packages needs Go.
func newScript(c *server.Call, goTool project.Go, from string, g *starter.Game, typed string) error {
	var packer *npm.Packer
	if g.Version = publishedVersion(from); g.Version == "" {
		cleanup, err := findOvertime(c, goTool, from, g)
		if err != nil {
			return err
		}
		defer cleanup()
		goTool.Dir, goTool.Progress = g.Source, lineWriter(c)
		packer = &npm.Packer{Go: goTool, Version: g.Version, Platforms: starter.CopiedPlatforms(), Game: g.Dir}
		g.Version = ""
	}
	if beforeNpm.MatchString(g.Version) || packer != nil && g.SourceIsTooOld() {
		return fmt.Errorf("--overtime %s is too old for games in TypeScript", from)
	}
	existed := isDir(g.Dir)
	err := g.Write()
	if err == nil && packer != nil {
		fmt.Fprintf(c.Stderr, "packing Overtime into %s, so that the game needs no Go; the first time, this takes "+
			"a minute or more\n", starter.TarballDir)
		err = packer.Pack(c.Context, filepath.Join(g.Dir, starter.TarballDir))
	}
	if err != nil {
		removeCreated(g.Dir, existed)
		return err
	}
	for _, line := range g.WorkspaceAdvice() {
		fmt.Fprintln(c.Stderr, line)
	}
	manager, _, _ := strings.Cut(c.Getenv("npm_config_user_agent"), "/") // of the one that runs create-overtime
	if !slices.Contains([]string{"pnpm", "yarn", "bun"}, manager) {
		manager = "npm"
	}
	_, err = fmt.Fprintf(c.Stdout, "Created %s. To play it while you edit it, run:\n\n"+
		"  cd %s\n  %s install\n  %[3]s run dev\n", g.Name, shellWord(typed), manager)
	return err
}

// shellWord returns a path as it is typed in a shell.
func shellWord(path string) string {
	if strings.ContainsAny(path, " \t") {
		return `"` + path + `"`
	}
	return path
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
