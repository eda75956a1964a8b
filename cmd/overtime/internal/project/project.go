// Package project finds a game's program in a Go module and runs the go command on it.
package project

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Import paths of Overtime.
const (
	Overtime       = "github.com/overtime-server/overtime"
	ClusterPackage = Overtime + "/cluster"
	ServerPackage  = ClusterPackage + "/server"
)

// Errors of Open.
var (
	errNoGame       = errors.New("no game found")
	ErrSeveralGames = errors.New("the module has several game programs")
)

// Project is a game's program. It does not change after Open.
type Project struct {
	Go          // runs in Root
	Root string // absolute folder of go.mod
	Main string // absolute folder of the main package

	// HasSiblings says that the module has other game programs too, to which some of its clients may belong.
	HasSiblings bool

	// InOvertime says that the module is Overtime's own, as for the README's game.
	InOvertime bool

	// Script says that the game is written in TypeScript. Root and Main are then its folder, and Go must not be run.
	Script bool
}

// WithProgress returns a copy of p with Go.Progress set.
func (p *Project) WithProgress(say func(format string, args ...any)) *Project {
	q := *p
	q.Progress = say
	return &q
}

// RealRoot returns Root without symbolic links, for walking and watching it.
func (p *Project) RealRoot() string {
	if resolved, err := filepath.EvalSymlinks(p.Root); err == nil {
		return resolved
	}
	return p.Root
}

// OwnRoot returns the folder with the files that belong to the game: RealRoot, or Main in Overtime's own module.
func (p *Project) OwnRoot() string {
	if p.InOvertime {
		return p.Main
	}
	return p.RealRoot()
}

// Root returns the folder of the go.mod that dir belongs to, or "".
func Root(dir string) string {
	for {
		if info, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil && !info.IsDir() {
			return dir
		}
		parent := filepath.Dir(dir)
		if parent == dir {
			return ""
		}
		dir = parent
	}
}

// Open finds the program that dir stands for: the main package in dir, or else the only main package that uses
// Overtime below dir, or else the only one in dir's module.
func Open(ctx context.Context, dir string, env []string) (*Project, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	resolved, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return nil, err
	}
	p, err := open(ctx, resolved, env)
	if err != nil && resolved != dir { // a go.work knows its modules only under the paths that it names
		if linked, errLinked := open(ctx, dir, env); errLinked == nil {
			return linked, nil
		}
	}
	return p, err
}

func open(ctx context.Context, dir string, env []string) (*Project, error) {
	p := &Project{Root: Root(dir)}
	if p.Root == "" {
		return nil, fmt.Errorf("%w: %s is not in a Go module (overtime new creates a game)", errNoGame, dir)
	}
	p.Go = Go{Dir: p.Root, Env: env}.With("PWD=" + p.Root)
	packages, err := p.List(ctx, "./...")
	if err != nil {
		return nil, err
	}
	var all, below []string
	for _, pkg := range packages {
		if pkg.Name != "main" ||
			!slices.Contains(pkg.Deps, ClusterPackage) && !slices.Contains(pkg.Deps, ServerPackage) {
			continue
		}
		p.InOvertime = pkg.Module != nil && pkg.Module.Path == Overtime
		if all = append(all, pkg.Dir); Within(dir, pkg.Dir) {
			below = append(below, pkg.Dir)
		}
	}
	p.HasSiblings = len(all) > 1
	switch {
	case slices.Contains(all, dir):
		p.Main = dir
	case len(below) == 1:
		p.Main = below[0]
	case len(all) == 1:
		p.Main = all[0]
	case len(all) == 0:
		return nil, noProgram(p.Root, packages)
	default:
		for i := range all {
			all[i], _ = filepath.Rel(dir, all[i]) // both are in Root
		}
		return nil, fmt.Errorf("%w; name or change to one of these folders: %s",
			ErrSeveralGames, strings.Join(all, ", "))
	}
	return p, nil
}

// noProgram explains why no game was found. A main package whose imports do not parse hides its dependencies.
func noProgram(root string, packages []Package) error {
	for _, pkg := range packages {
		switch {
		case pkg.Error == nil:
		case strings.Contains(pkg.Error.Err, "listed in go.work"):
			return fmt.Errorf(`%w in %s: a go.work does not list that module; run "go work use ." there`,
				errNoGame, root)
		default:
			return fmt.Errorf("%w in %s: %s", errNoGame, root, pkg.Error.Err)
		}
	}
	return fmt.Errorf("%w: no main package in %s calls server.Main or cluster.Run", errNoGame, root)
}

// Within reports whether path is dir or lies below it. Both are absolute.
func Within(dir, path string) bool {
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}

// Packages returns the packages that the program is built from, without the standard library. The main package is last.
func (p *Project) Packages(ctx context.Context) ([]Package, error) {
	list, err := p.List(ctx, "-deps", p.Main)
	return slices.DeleteFunc(list, func(pkg Package) bool { return pkg.Standard }), err
}

// WorkDir is where the program runs: the current directory, as with go run, unless that is outside the module.
func (p *Project) WorkDir() string {
	dir, err := os.Getwd()
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil || !Within(p.Root, dir) || !Within(dir, p.Main) {
		return p.Root
	}
	return dir
}
