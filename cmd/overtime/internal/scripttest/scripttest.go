// Package scripttest does for a game in TypeScript what go test does for one in Go.
package scripttest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/game/script"
)

// versionsDir is the folder of a game that has its recorded versions.
const versionsDir = "testdata"

// devVariable is set by overtime dev. Test then only prints what its checks find, and records no version.
const devVariable = "OVERTIME_GAMETEST_REPORT"

// ErrFailed is the error for a game that has not passed. The output says why.
var ErrFailed = errors.New("the game has not passed its tests")

// Options say what the automatic checks play.
type Options = script.CheckOptions

// A Run tests the games of one folder.
type Run struct {
	Dir            string // the game's absolute folder
	Log            *slog.Logger
	Stdout, Stderr io.Writer
	Env            []string // of the author's tests
	Executable     string   // the overtime command, which those start
}

// Test checks the game, and then runs the author's tests. The error is ErrFailed, or says why it could not be tested.
func (r *Run) Test(ctx context.Context, o Options) error {
	var checked bool
	var status atomic.Value
	status.Store("still starting the game")
	o.Progress = func(game, stage string) { status.Store("still checking game " + game + ": " + stage) }
	underDev := os.Getenv(devVariable) != ""
	stop := project.ReportProgress(func() {
		if r.Stderr != nil && !underDev {
			fmt.Fprintln(r.Stderr, status.Load())
		}
	})
	err := r.with(ctx, func(p *script.Program, built string) (err error) {
		if !r.buildPredictions(ctx, p, o.Game) {
			return ctx.Err()
		}
		checked, err = p.Check(r.Dir, built, nearby(filepath.Join(r.Dir, versionsDir)), o, r.Stdout)
		return err
	})
	stop()
	if err != nil {
		return err
	}
	if underDev {
		return nil
	}
	r.verdict(checked, project.ScriptEntry)
	passed, err := r.runFiles(ctx)
	if err == nil && (!checked || !passed) {
		return ErrFailed
	}
	return err
}

// TestFiles is Test without the check. It is an error if the author has no tests.
func (r *Run) TestFiles(ctx context.Context) error {
	if names, err := findTests(r.Dir); len(names) == 0 {
		return cmp.Or(err, fmt.Errorf("%s has no *.test.ts file", r.Dir))
	}
	passed, err := r.runFiles(ctx)
	if err == nil && !passed {
		return ErrFailed
	}
	return err
}

// buildPredictions reports whether browsers can get each game that predicts, or only one, and otherwise prints why not.
func (r *Run) buildPredictions(ctx context.Context, p *script.Program, only string) (ok bool) {
	compiler := r.compiler()
	defer compiler.Close()
	ok = true
	for _, def := range p.Games() {
		if !script.Predicts(def) || only != "" && def.Name != only {
			continue
		}
		if _, err := compiler.ForBrowsers(ctx, def.Name); err != nil && ctx.Err() == nil {
			fmt.Fprintf(r.Stdout, "error: game %s cannot be predicted: %v\n", def.Name, err)
			ok = false
		}
	}
	return ok && ctx.Err() == nil
}

func (r *Run) compiler() *script.Compiler {
	return &script.Compiler{Entry: filepath.Join(r.Dir, project.ScriptEntry), Node: script.FindNode, WatchPrivate: true}
}

// Drive is script.Program.Drive for the game, with the responses on Stdout.
func (r *Run) Drive(ctx context.Context, in io.Reader) error {
	return r.with(ctx, func(p *script.Program, _ string) error { return p.Drive(in, r.Stdout) })
}

// with compiles and starts the game for f. It does not wait for f once ctx is done.
func (r *Run) with(ctx context.Context, f func(p *script.Program, built string) error) error {
	built, err := os.MkdirTemp("", "overtime-test-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(built)
	compiler := r.compiler()
	_, err = compiler.Write(ctx, built)
	compiler.Close()
	if err != nil {
		return err
	}
	p, err := script.Start(built, script.Options{Log: r.Log, Stderr: r.Stderr, Single: true})
	if err != nil {
		return err
	}
	defer p.Close()
	done := make(chan error, 1)
	go func() { done <- f(p, built) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (r *Run) verdict(passed bool, name string) {
	word := "FAIL"
	if passed {
		word = "ok"
	}
	fmt.Fprintf(r.Stdout, "%-4s %s\n", word, name)
}

// nearby returns a path from the working directory if it is below that, for messages.
func nearby(path string) string {
	here, _ := os.Getwd() // without it, Rel fails
	if rel, err := filepath.Rel(here, path); err == nil && filepath.IsLocal(rel) {
		return rel
	}
	return path
}
