// Package modules compiles a game's logic as WebAssembly: with package game/page for prediction, and with cluster/local
// for local matches.
//
// The logic is found by convention: it is a package with a top-level func Game() game.Def. In package main, the files
// that contain func main, or import the server or a database driver, are left out. The generated programs exist only in
// an overlay.
package modules

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// ErrNoSee says that a game cannot be predicted.
var ErrNoSee = errors.New("nothing in it is tagged predict, and its match has no See method (see docs/logic/state.md)")

// The generated programs. They take the import of the game's package and the call of its Game function. Imports are
// renamed and nothing is declared, because in package main they share a scope with the game.
const (
	nameProgram = `package main

import (
	overtimeFmt "fmt"
	overtimeOS "os"

	overtimeGame "github.com/overtime-server/overtime/game"
	%s
)

func main() {
	d := %s.WithDefaults()
	s := overtimeGame.Setup{Seed: 1, Hz: d.Hz, Seats: d.Seats}
	if d.Static != nil {
		s.Static = d.Static(s)
	}
	m, err := d.New(s)
	if err != nil {
		overtimeFmt.Fprintln(overtimeOS.Stderr, "Def.New fails without settings:", err)
		overtimeOS.Exit(1)
	}
	if _, ok := m.(overtimeGame.Seer); !ok {
		overtimeOS.Exit(3)
	}
	name := overtimeFmt.Appendf(nil, "%%s-%%d.wasm", d.Name, d.Version)
	if err := overtimeOS.WriteFile(overtimeOS.Getenv("OVERTIME_ANSWER_FILE"), name, 0o600); err != nil {
		panic(err)
	}
}
`
	noSeeCode = 3

	moduleProgram = `package main

import (
	overtimePage "github.com/overtime-server/overtime/game/page"
	%s
)

func init() { overtimePage.Play(%s) }

func main() {}
`
)

// Builder compiles the games of one Go module. Any goroutine may use it.
type Builder struct{ project.Go }

// Name returns the file name of a game's module, GAME-VERSION.wasm. It builds and runs a program to find out.
func (b Builder) Name(ctx context.Context, pkg *project.Package) (string, error) {
	name, err := b.ask(ctx, pkg, gameFunc, nameProgram)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == noSeeCode {
		return "", ErrNoSee
	}
	return string(name), err
}

// ask builds and runs one of the generated programs, and returns its answer.
func (b Builder) ask(ctx context.Context, pkg *project.Package, function, program string) ([]byte, error) {
	tmp, err := os.MkdirTemp("", "overtime-ask-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tmp)
	exe := filepath.Join(tmp, project.Executable("ask", runtime.GOOS))
	if err := compile(ctx, b.ForHost(), pkg, function, program, "-o", exe); err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, exe)
	file := filepath.Join(tmp, "answer") // the output is whatever the game prints
	cmd.Dir, cmd.Env = b.Dir, append(os.Environ(), "OVERTIME_ANSWER_FILE="+file)
	_, err = cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return nil, fmt.Errorf("%s (%w)", strings.TrimSpace(string(exit.Stderr)), err)
	} else if err != nil {
		return nil, err
	}
	return os.ReadFile(file)
}

// Compile writes a game's module to the file out.
func (b Builder) Compile(ctx context.Context, pkg *project.Package, out string) error {
	wasm := b.With("GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0")
	return compile(ctx, wasm, pkg, gameFunc, moduleProgram, "-buildmode=c-shared", "-trimpath", "-o", out)
}

// compile builds one of the generated programs with a function of a game's package.
func compile(ctx context.Context, g project.Go, pkg *project.Package, function, program string, args ...string) error {
	overlay, dir, err := generate(g, pkg, function, program)
	if err != nil {
		return err
	}
	// Players download the module, and despite -trimpath, Go's build information names the folders of replaced modules.
	return g.Build(ctx, overlay, append(args, "-buildvcs=false", "-ldflags=-s -w -X runtime.modinfo=", dir)...)
}

// generate returns the overlay with which such a program is the package in the folder dir.
func generate(g project.Go, pkg *project.Package, function, program string) (_ map[string][]byte, dir string, _ error) {
	s, err := scan(pkg, function)
	if err != nil {
		return nil, "", err
	}
	if s.gameFile == "" {
		return nil, "", fmt.Errorf("package %s has no func %s() game.Def", pkg.ImportPath, function)
	}
	overlay, dir := map[string][]byte{}, pkg.Dir
	source := fmt.Sprintf(program, "", function+"()")
	if pkg.Name == "main" {
		for _, file := range s.serverFiles {
			if file == s.gameFile {
				return nil, "", fmt.Errorf(
					"%s has both func %s and the server's code: move %[2]s and the game logic to a file "+
						"without func main that does not import package cluster or a database driver", file, function)
			}
			overlay[file] = []byte("package main\n")
		}
	} else {
		source = fmt.Sprintf(program, fmt.Sprintf("rules %q", pkg.ImportPath), "rules."+function+"()")
		if pkg.Module == nil || !pkg.Module.Main { // otherwise below the package, which may be an internal one
			if dir, err = filepath.Abs(g.Dir); err != nil {
				return nil, "", err
			}
		}
		dir = filepath.Join(dir, "overtime-rules")
	}
	overlay[filepath.Join(dir, "overtime_rules.go")] = []byte(source)
	return overlay, dir, nil
}
