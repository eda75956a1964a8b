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
	Stdout, Stderr io.Writer
}

// Run builds the game, runs the command in the current directory and returns its exit code. It also works for a
// program that calls cluster.Run. The output of types gets the game's enums and constants.
func (c Command) Run(ctx context.Context, p *project.Project) (exitCode int, err error) {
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
	order := map[string]any{"Command": c.Args, "Game": c.Game}
	if c.Args[0] == "types" && !p.Script {
		return c.runTypes(ctx, p, exe, order)
	}
	return c.run(ctx, p, exe, order)
}

// runTypes is run for the command types of a game in Go, whose program asks for the constants in its source.
func (c Command) runTypes(ctx context.Context, p *project.Project, exe string, order map[string]any) (int, error) {
	url, stop, err := serveLiterals(p)
	if err != nil {
		return 0, err
	}
	var types bytes.Buffer
	stdout := c.Stdout
	order["Literals"], c.Stdout = url, &types
	exitCode, err := c.run(ctx, p, exe, order)
	answered := stop()
	if err != nil || types.Len() == 0 && answered == errOtherGenerators { // it has not got as far as asking
		return exitCode, err
	}
	if answered != nil {
		return exitCode, answered
	}
	_, err = stdout.Write(types.Bytes())
	return exitCode, err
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

func (c Command) run(ctx context.Context, p *project.Project, exe string, order map[string]any) (int, error) {
	dir, err := os.Getwd() // the arguments may name files
	if err != nil {
		return 0, err
	}
	config := launchConfig{project: p, exe: exe, dir: dir, order: order, stdout: c.Stdout, stderr: c.Stderr}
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
	exitCode := running.cmd.ProcessState.ExitCode()
	if exitCode == noSuchGameCode {
		return 0, fmt.Errorf("%w: it has no game %q", ErrNotRun, c.Game)
	}
	return exitCode, nil
}
