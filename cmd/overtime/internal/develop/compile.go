package develop

import (
	"context"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/scripted"
)

// compile builds a game with what it needs to be developed. The error is what the compiler says.
func compile(ctx context.Context, p *project.Project, exe string, overlay map[string][]byte) error {
	if p.Script {
		return scripted.Compile(ctx, p.Root, exe)
	}
	packages, err := p.Packages(ctx)
	if err != nil {
		return err
	}
	return goBuild(ctx, p, needsCgo(packages), exe, overlay)
}

// recompile is compile for a program whose packages are being listed meanwhile; needsCgo waits for that. Only the first
// build waits before it starts. The others assume that the answer has not changed, and start again if it has.
func (d *developer) recompile(ctx context.Context, exe string, needsCgo func() bool) error {
	if d.Project.Script {
		return d.compileScript(ctx, exe)
	}
	if d.playing() != nil {
		err := goBuild(ctx, d.Project, d.cgo, exe, nil)
		if needsCgo() == d.cgo {
			return err
		}
	}
	d.cgo = needsCgo()
	return goBuild(ctx, d.Project, d.cgo, exe, nil)
}

func goBuild(ctx context.Context, p *project.Project, cgo bool, exe string, overlay map[string][]byte) error {
	return goFor(p, cgo).Build(ctx, overlay,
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
