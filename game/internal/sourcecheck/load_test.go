package sourcecheck

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/internal/finding"
)

// project is a workspace with a copy of Overtime, cgo, a build tag, and a game in an external test.
var project = map[string]string{
	"go.work": "go 1.27.0\nuse ./app\nuse ./lib\n",
	"app/go.mod": "module app\ngo 1.27.0\nrequire " + overtime + " v0.0.0\n" +
		"replace " + overtime + " => ./third_party/overtime\n",
	"app/third_party/overtime/go.mod": "module " + overtime + "\ngo 1.27.0\n",
	"app/third_party/overtime/game/structs/rules.go": `package structs
type Rules[S any] struct{ Step func(*S) }
func Print() { println() }`,
	"app/app.go": "package app\nimport \"C\"\nfunc Native() { println(C.int(1)) }",
	"app/app_test.go": `package app_test
import ("app"; "lib"; "` + structsPath + `")
type Match struct{}
var _ = structs.Rules[Match]{Step: func(*Match) { app.Native(); lib.Step(); structs.Print() }}`,
	"lib/go.mod":      "module lib\ngo 1.27.0\n",
	"lib/disabled.go": "//go:build extra\n\npackage lib\nfunc Step() {}",
	"lib/lib.go": `//go:build !extra

package lib
func Step() {
	println() // overtime:ignore log
	println()
	//overtime:ignore clock,log it is rare,
	// and short
	//overtime:ignore io
	println()
	println() //overtime:ignore clock log is no rule here
	println() //overtime:ignore
}`,
}

func TestLoadAndSilence(t *testing.T) {
	t.Setenv("CGO_ENABLED", "1")
	t.Setenv("GOWORK", "")
	t.Setenv("GOPROXY", "off")
	dir := filepath.Join(t.TempDir(), "my games")
	for name, content := range project {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(strings.ReplaceAll(content, "\n", "\r\n")), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	check := func(t *testing.T) {
		s, err := Load(filepath.Join(dir, "app"))
		if err != nil {
			t.Fatal(err)
		}
		var got []line
		report, err := s.Check(Game{State: finding.Symbol{Package: "app_test", Type: "Match"}, Exact: true})
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range report.Findings {
			if !s.Silenced(f) {
				got = append(got, line{filepath.Base(f.File), f.Line})
			}
		}
		want := []line{{"app.go", 3}, {"lib.go", 6}, {"lib.go", 11}}
		if len(report.Findings) != 6 || !slices.Equal(got, want) {
			t.Errorf("got %v of %d findings, want %v of 6", got, len(report.Findings), want)
		}
	}
	t.Run("replaced", check)
	if out, err := exec.Command("go", "-C", dir, "work", "vendor").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Run("vendored", check)
}

func TestLoadWithoutPackage(t *testing.T) {
	for _, dir := range []string{t.TempDir(), "testdata", "missing"} {
		if _, err := Load(dir); err == nil {
			t.Errorf("Load(%q) succeeds", dir)
		}
	}
}
