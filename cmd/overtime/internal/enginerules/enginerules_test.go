package enginerules

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/gdextension"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/ir"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasmtest"
)

func rules(t *testing.T, game string, version int) *Rules {
	t.Helper()
	module, err := wasmtest.Module(fmt.Sprintf(`(func $version (result i32) %d)`, version))
	if err != nil {
		t.Fatal(err)
	}
	program, err := ir.Build(module)
	if err != nil {
		t.Fatal(err)
	}
	return &Rules{Game: game, Program: program}
}

func TestLibraries(t *testing.T) {
	types := filepath.Join(t.TempDir(), "Types.cs")
	for i, step := range []struct {
		game    string
		version int
		changed bool
	}{{"town", 1, true}, {"crypt", 1, true}, {"town", 1, false}, {"town", 2, true}, {"shop", 1, true}} {
		changed, err := rules(t, step.game, step.version).WriteLibrary(types)
		if changed != step.changed || err != nil {
			t.Errorf("step %d: changed %v, error %v", i, changed, err)
		}
	}
	if err := errors.Join(RemoveLibrary(types, "shop"), RemoveLibrary(types, "cards")); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Dir(LibraryPath(types, "town"))
	files, _ := os.ReadDir(dir)
	link, _ := os.ReadFile(filepath.Join(dir, "link.xml"))
	if len(files) != 3 || strings.Count(string(link), `"Overtime.Rules.`) != 2 {
		t.Errorf("got %v with\n%s", files, link)
	}
}

func TestNothingIsWrittenToThePage(t *testing.T) {
	dir, r := t.TempDir(), rules(t, "town", 1)
	r.Server = []project.Package{{Dir: dir, EmbedPatterns: []string{"all:page"}}}
	_, err := r.WriteLibrary(filepath.Join(dir, "page", "unity", "Types.cs"))
	build := Build{Platforms: gdextension.Platforms}
	for _, err := range []error{err, r.WriteExtension(t.Context(), filepath.Join(dir, "page"), build, t.Logf)} {
		if err == nil || !strings.Contains(err.Error(), "go:embed all:page") || exists(filepath.Join(dir, "page")) {
			t.Errorf("got %v", err)
		}
	}
	if _, err := r.WriteLibrary(filepath.Join(dir, "pages", "Types.cs")); err != nil {
		t.Error(err)
	}
}

func TestExtensionIsBuiltWhenNeeded(t *testing.T) {
	if testing.Short() || gdextension.FindCompiler() != nil {
		t.Skip("needs zig, and some seconds")
	}
	dir, quick := t.TempDir(), Build{Quick: true, Interim: true}
	android, _ := gdextension.ParsePlatforms("android")
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	for i, step := range []struct {
		version int
		build   Build
		said    string
	}{
		{1, quick, "a quick"}, {1, quick, ""}, {1, Build{}, "an optimized"}, {1, quick, ""},
		{1, Build{Platforms: android, Quick: true}, "for android.arm64:"}, {1, Build{}, "for android.arm64:"},
		{1, Build{Platforms: android}, "wrote"}, {1, Build{}, ""}, {2, Build{}, "for android.arm64:"},
	} {
		said := ""
		say := func(format string, args ...any) { said += fmt.Sprintf(format, args...) }
		err := rules(t, "town", step.version).WriteExtension(t.Context(), dir, step.build, say)
		if err != nil || !strings.Contains(said, step.said) || step.said == "" && said != "" {
			t.Errorf("step %d: said %q, error %v", i, said, err)
		}
		if err := rules(t, "town", 9).WriteExtension(cancelled, dir, quick, t.Logf); !errors.Is(err, context.Canceled) {
			t.Errorf("a cancelled build: %v", err)
		}
	}
	types := filepath.Join(dir, "scripts", "town.gd")
	if ProjectWithExtension(types, "town") != dir || ProjectWithExtension(types, "crypt") != "" {
		t.Error("the extension is not found for exactly its game")
	}
}
