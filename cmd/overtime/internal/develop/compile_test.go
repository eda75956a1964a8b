package develop

import (
	"debug/buildinfo"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// module returns a project that has one file.
func module(t *testing.T, source string, env ...string) *project.Project {
	dir := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module example.com/game\ngo 1.27.0\n", "main.go": source} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	g := project.Go{Dir: dir}.With("GOWORK=off").With(env...)
	return &project.Project{Go: g, Root: dir, Main: dir}
}

func TestNeedsCgo(t *testing.T) {
	for _, c := range []struct {
		imports, flags string
		want           bool
	}{
		{`_ "net"; _ "os/user"`, "", false},
		{`"C"`, "", true},
		{`_ "plugin"`, "", true},
		{`_ "net"`, "-race", true},
	} {
		p := module(t, "package main\nimport ("+c.imports+")\nfunc main() {}\n", "CGO_ENABLED=1", "GOFLAGS="+c.flags)
		packages, err := p.Packages(t.Context())
		if err != nil || needsCgo(packages) != c.want {
			t.Errorf("imports %s, flags %q: want %v (%v)", c.imports, c.flags, c.want, err)
		}
	}
}

// Otherwise package net would be compiled again, and all that depends on it.
func TestCgoIsAsInstalledUnlessChosen(t *testing.T) {
	defer func(was bool) { installedWithCgo = was }(installedWithCgo)
	installedWithCgo = true
	if p := module(t, "", "CGO_ENABLED="); !slices.Equal(goFor(p, false).Env, p.ForHost().Env) {
		t.Error("a command that was installed with cgo overrides the go command's default")
	}
	installedWithCgo = false
	for chosen, want := range map[string]string{"": "0", "1": "1"} {
		p := module(t, "package main\nfunc main() {}\n", "CGO_ENABLED="+chosen)
		exe := filepath.Join(p.Root, "game.exe")
		if err := compile(t.Context(), p, exe, nil); err != nil {
			t.Fatal(err)
		}
		info, err := buildinfo.ReadFile(exe)
		if err != nil || !slices.Contains(info.Settings, debug.BuildSetting{Key: "CGO_ENABLED", Value: want}) {
			t.Errorf("CGO_ENABLED=%s: %v (%v)", chosen, info, err)
		}
	}
}
