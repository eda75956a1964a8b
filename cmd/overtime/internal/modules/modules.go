// Package modules compiles prediction modules: a game's logic with package game/page, as WebAssembly.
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
var ErrNoSee = errors.New("nothing in it is tagged predict, and its match has no See method (see game/STATE.md)")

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
	if err := overtimeOS.WriteFile(overtimeOS.Getenv("PREDICTION_NAME_FILE"), name, 0o600); err != nil {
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
	tmp, err := os.MkdirTemp("", "overtime-name-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(tmp)
	exe := filepath.Join(tmp, project.Executable("name", runtime.GOOS))
	if err := compile(ctx, b.ForHost(), pkg, nameProgram, "-o", exe); err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, exe)
	file := filepath.Join(tmp, "name.txt") // the output is whatever the game prints
	cmd.Dir, cmd.Env = b.Dir, append(os.Environ(), "PREDICTION_NAME_FILE="+file)
	_, err = cmd.Output()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		if exit.ExitCode() == noSeeCode {
			return "", ErrNoSee
		}
		return "", fmt.Errorf("%s (%w)", strings.TrimSpace(string(exit.Stderr)), err)
	}
	if err != nil {
		return "", err
	}
	name, err := os.ReadFile(file)
	return string(name), err
}

// Compile writes a game's module to the file out.
func (b Builder) Compile(ctx context.Context, pkg *project.Package, out string) error {
	wasm := b.With("GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0")
	return compile(ctx, wasm, pkg, moduleProgram, "-buildmode=c-shared", "-trimpath", "-o", out)
}

// compile builds one of the generated programs with a game's package.
func compile(ctx context.Context, g project.Go, pkg *project.Package, program string, args ...string) error {
	s, err := scan(pkg)
	if err != nil {
		return err
	}
	if s.gameFile == "" {
		return fmt.Errorf("package %s has no func Game() game.Def", pkg.ImportPath)
	}
	overlay, dir := map[string][]byte{}, pkg.Dir
	source := fmt.Sprintf(program, "", "Game()")
	if pkg.Name == "main" {
		for _, file := range s.serverFiles {
			if file == s.gameFile {
				return fmt.Errorf(
					"%s has both func Game and the server's code: move Game and the game logic to a file "+
						"without func main that does not import package cluster or a database driver", file)
			}
			overlay[file] = []byte("package main\n")
		}
	} else {
		source = fmt.Sprintf(program, fmt.Sprintf("rules %q", pkg.ImportPath), "rules.Game()")
		if pkg.Module == nil || !pkg.Module.Main { // otherwise below the package, which may be an internal one
			if dir, err = filepath.Abs(g.Dir); err != nil {
				return err
			}
		}
		dir = filepath.Join(dir, "overtime-rules")
	}
	overlay[filepath.Join(dir, "overtime_rules.go")] = []byte(source)
	// Players download the module, and despite -trimpath, Go's build information names the folders of replaced modules.
	return g.Build(ctx, overlay, append(args, "-buildvcs=false", "-ldflags=-s -w -X runtime.modinfo=", dir)...)
}
