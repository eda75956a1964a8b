package develop

import (
	"context"
	"maps"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// compile builds a game with what it needs to be developed. The error is what the Go command says.
func compile(ctx context.Context, p *project.Project, exe string, overlay map[string][]byte) error {
	packages, err := p.Packages(ctx)
	if err != nil {
		return err
	}
	return goBuild(ctx, p, planBuild(packages, ownSource()), exe, overlay)
}

// plan says how to build a program so that the go command finds the most in its cache.
type plan struct {
	cgo      bool // the program needs it
	original original
}

// planBuild takes the program's packages, and the result of ownSource.
func planBuild(packages []project.Package, source string) plan {
	return plan{needsCgo(packages), findOriginal(packages, source)}
}

// recompile is compile for a program whose packages are being listed meanwhile; planned waits for that. Only the first
// build waits before it starts. The others assume that the plan has not changed, and start again if it has.
func (d *developer) recompile(ctx context.Context, exe string, planned func() plan) error {
	if d.playing() != nil {
		err := goBuild(ctx, d.Project, d.plan, exe, nil)
		if planned() == d.plan {
			return err
		}
	}
	d.plan = planned()
	return goBuild(ctx, d.Project, d.plan, exe, nil)
}

func goBuild(ctx context.Context, p *project.Project, how plan, exe string, overlay map[string][]byte) error {
	files := how.original.overlay(p.Root)
	maps.Copy(files, overlay)
	return goFor(p, how.cgo).Build(ctx, files,
		"-tags", "overtimedev", "-buildvcs=false", "-ldflags=-s -w", "-o", exe, p.Main)
}

// goFor returns the go command for a program. Switching cgo recompiles package net and all that depends on it, such as
// SQLite. So unless the program or the environment decides, cgo is as it was for this command, whose installation has
// compiled those packages.
func goFor(p *project.Project, cgo bool) project.Go {
	g := p.ForHost()
	chosen := ""
	for _, e := range g.Env {
		if value, ok := strings.CutPrefix(e, "CGO_ENABLED="); ok {
			chosen = value // the last one counts
		}
	}
	if !cgo && chosen == "" && !installedWithCgo {
		g = g.With("CGO_ENABLED=0")
	}
	return g
}

var installedWithCgo = func() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "CGO_ENABLED", Value: "1"})
}()

// cgoOnly holds the standard packages that do not work without cgo. GOFLAGS=-race and its like add the last three.
var cgoOnly = []string{"plugin", "runtime/race", "runtime/msan", "runtime/asan"}

// needsCgo reports whether a program with these packages, which are not standard ones, uses cgo.
func needsCgo(packages []project.Package) bool {
	return slices.ContainsFunc(packages, func(p project.Package) bool {
		return len(p.CgoFiles) > 0 ||
			slices.ContainsFunc(p.Deps, func(path string) bool { return slices.Contains(cgoOnly, path) })
	})
}
