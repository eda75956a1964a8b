package develop

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// ErrNotRun says that a game's program did not run a command: it lacks the game, or its Overtime is too old.
var ErrNotRun = errors.New("not using the game's program")

// noSuchGameCode is the exit code of a program that lacks the game; see cluster/internal/tools/devtools/develop.
const noSuchGameCode = 4

// Command is a command of package cluster/server for a game's program.
type Command struct {
	Args           []string // including the command's name
	Game           string   // if set, the command runs only if the program has this game
	Built          string   // the program as "overtime dev" has built it, with package cluster/server; "": Run builds it
	Stdout, Stderr io.Writer
}

// Run builds the game, runs the command in the current directory and returns its exit code. It also works for a
// program that calls cluster.Run. The output of types gets the game's enums and constants.
func (c Command) Run(ctx context.Context, p *project.Project) (exitCode int, err error) {
	if c.Built != "" {
		return c.run(ctx, p, c.Built)
	}
	if !canHaveCommands(ctx, p) {
		return 0, fmt.Errorf("%w: it depends on an older version of Overtime", ErrNotRun)
	}
	tmp, err := os.MkdirTemp("", "overtime-command-")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(tmp)
	exe := filepath.Join(tmp, project.Executable("game", runtime.GOOS))
	var overlay map[string][]byte
	if !hasCommands(ctx, p) { // otherwise the main package is compiled once, for this and for overtime dev
		source := fmt.Appendf(nil, "package main\n\nimport _ %q\n", project.ServerPackage)
		overlay = map[string][]byte{filepath.Join(p.Main, "overtime_command.go"): source}
	}
	if err := compile(ctx, p, exe, overlay); err != nil {
		return 0, err
	}
	return c.run(ctx, p, exe)
}

func canHaveCommands(ctx context.Context, p *project.Project) bool {
	if p.Script {
		return true
	}
	list, err := p.List(ctx, project.ServerPackage)
	return err == nil && len(list) == 1 && list[0].Error == nil
}

// hasCommands reports whether a program has package cluster/server. One that calls cluster.Run does not.
func hasCommands(ctx context.Context, p *project.Project) bool {
	if p.Script {
		return true
	}
	list, err := p.List(ctx, p.Main)
	return err == nil && len(list) == 1 && slices.Contains(list[0].Deps, project.ServerPackage)
}

func (c Command) run(ctx context.Context, p *project.Project, exe string) (exitCode int, err error) {
	dir, err := os.Getwd() // the arguments may name files
	if err != nil {
		return 0, err
	}
	order := map[string]any{"Command": c.Args, "Game": c.Game}
	config := launchConfig{project: p, exe: exe, dir: dir, order: order, stdout: c.Stdout, stderr: c.Stderr}
	var types bytes.Buffer
	if c.Args[0] == "types" {
		config.stdout = &types
	}
	running, err := launch(config)
	if err != nil {
		return 0, err
	}
	select {
	case <-running.gone:
	case <-ctx.Done():
		limit, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		defer cancel()
		running.end(limit)
	}
	if exitCode = running.cmd.ProcessState.ExitCode(); exitCode == noSuchGameCode {
		return 0, fmt.Errorf("%w: it has no game %q", ErrNotRun, c.Game)
	}
	if types.Len() == 0 {
		return exitCode, nil
	}
	file, err := resolve(ctx, p, exe, types.Bytes())
	if err == nil {
		_, err = c.Stdout.Write(file)
	}
	return exitCode, err
}
