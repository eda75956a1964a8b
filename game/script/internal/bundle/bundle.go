// Package bundle compiles a game in TypeScript with esbuild, which the game has from npm.
package bundle

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/overtime-server/overtime/game/script/internal/js"
)

// The files of a bundle.
const (
	Logic  = "logic.js"   // the game with all that it imports, beside its source map
	Engine = "engine.cjs" // the program that runs it
)

// errNoEsbuild is the error for a game that has not installed esbuild.
var errNoEsbuild = errors.New("a game in TypeScript needs esbuild: run npm install --save-dev esbuild in its folder")

// Write compiles the module entry, whose default export is the game's rules, into the folder out. An error has the
// compiler's messages.
func Write(ctx context.Context, entry, out string) error {
	entry, entryErr := filepath.Abs(entry)
	out, outErr := filepath.Abs(out)
	if err := errors.Join(entryErr, outErr); err != nil {
		return err
	}
	dir := filepath.Dir(entry)
	esbuild, err := findEsbuild(dir)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "overtime-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	// By this path, engines tell the library from the author's code.
	library := filepath.Join(scratch, "node_modules", "overtime")
	if err := os.CopyFS(library, js.Source); err != nil {
		return err
	}
	run := func(input string, args ...string) error {
		cmd := exec.CommandContext(ctx, esbuild, append(args, "--bundle", "--log-level=error", "--color=false")...)
		var messages bytes.Buffer
		cmd.Dir, cmd.Stdin = dir, strings.NewReader(input)
		cmd.Stderr = &messages
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("esbuild: %w\n%s", err, advise(messages.Bytes()))
		}
		return nil
	}
	// The module's variables become those of the global object, where an engine makes them read-only. An async function
	// becomes a call of Promise, which then throws at the author's line.
	err = run(fmt.Sprintf("import rules from %q; globalThis.overtimeRules = rules;", "./"+filepath.Base(entry)),
		"--sourcefile=node_modules/overtime/entry.js", "--outfile="+filepath.Join(out, Logic), "--format=esm",
		"--platform=browser", "--target=es2022", "--supported:async-await=false", "--supported:top-level-await=false",
		`--banner:js="use strict";`, `--define:process.env.NODE_ENV="production"`,
		"--sourcemap=external", "--sources-content=false",
		"--alias:overtime/game="+filepath.Join(library, "game", "index.ts"))
	if err == nil {
		err = checkRefusals(filepath.Join(out, Logic))
	}
	if err == nil {
		err = relocate(filepath.Join(out, Logic+".map"), dir)
	}
	if err == nil {
		err = writeServer(run, entry, library, out)
	}
	if err != nil {
		return err
	}
	return run("", filepath.Join(library, "node", "engine.ts"), "--outfile="+filepath.Join(out, Engine),
		"--format=cjs", "--platform=node", "--target=node20")
}

// findEsbuild looks where Node.js looks for a package.
func findEsbuild(dir string) (string, error) {
	name := "esbuild"
	if runtime.GOOS == "windows" {
		name += ".cmd"
	}
	for {
		path := filepath.Join(dir, "node_modules", ".bin", name)
		if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
			return path, err
		}
		if filepath.Dir(dir) == dir {
			return "", errNoEsbuild
		}
		dir = filepath.Dir(dir)
	}
}
