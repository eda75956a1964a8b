package scripttest

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/script"
)

// isOtherRunner reports whether a module is a test runner that has its own command.
func isOtherRunner(module string) bool {
	return slices.Contains([]string{"vitest", "@jest/globals", "@playwright/test", "bun:test"}, module)
}

// findTests returns the files named *.test.ts that are the author's own.
func findTests(dir string) (names []string, err error) {
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (d.Name() == "node_modules" || strings.HasPrefix(d.Name(), ".")):
			return fs.SkipDir
		case !d.IsDir() && strings.HasSuffix(name, ".test.ts"):
			names = append(names, name)
		}
		return nil
	})
	return names, err
}

// runFiles runs the author's tests for node:test, one file at a time.
func (r *Run) runFiles(ctx context.Context) (passed bool, err error) {
	names, err := findTests(r.Dir)
	if err != nil {
		return false, err
	}
	compiler := r.compiler()
	defer compiler.Close()
	passed = true
	for _, name := range names {
		modules, _ := compiler.Imports(ctx, name) // runFile reports what does not compile
		if i := slices.IndexFunc(modules, isOtherRunner); i >= 0 {
			fmt.Fprintf(r.Stdout, "skip %s: run it with %s\n", name, modules[i])
			continue
		}
		err = r.runFile(ctx, compiler, name)
		if ctx.Err() != nil {
			return false, ctx.Err()
		}
		if err != nil && !errors.Is(err, ErrFailed) {
			fmt.Fprintln(r.Stdout, err)
		}
		r.verdict(err == nil, name)
		passed = passed && err == nil
	}
	return passed, nil
}

func (r *Run) runFile(ctx context.Context, compiler *script.Compiler, name string) error {
	scratch, err := os.MkdirTemp(r.Dir, ".overtime-test-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	module := filepath.Join(scratch, strings.TrimSuffix(filepath.Base(name), ".ts")+".mjs")
	if err := compiler.WriteTest(ctx, filepath.Join(r.Dir, name), module); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "node", "--enable-source-maps", "--test-reporter=spec", module)
	cmd.Dir, cmd.Env = r.Dir, append(slices.Clip(r.Env), "OVERTIME_EXECUTABLE="+r.Executable)
	cmd.Stdout, cmd.Stderr = r.Stdout, r.Stderr
	if err = cmd.Run(); errors.As(err, new(*exec.ExitError)) {
		return ErrFailed
	}
	return err
}
