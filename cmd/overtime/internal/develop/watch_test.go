package develop

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// watched returns the sources of a module in dir/game that has its program in cmd/server, embeds a folder and uses
// the module dir/lib through a replace directive.
func watched(t *testing.T) (dir string, s sources) {
	t.Helper()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	dir = filepath.Join(dir, "my [games]")
	for name, text := range map[string]string{
		"lib/go.mod":              "module lib\n",
		"lib/lib.go":              "package lib\n",
		"game/go.mod":             "module game\n\ngo 1.27.0\n\nrequire lib v0.0.0\n\nreplace lib => ../lib\n",
		"game/cmd/server/main.go": "package main\n\nimport (\n_ \"game/web\"\n_ \"lib\"\n)\n\nfunc main() {}\n",
		"game/web/web.go": "package web\n\nimport \"embed\"\n\n" +
			"//go:embed all:dist *.json\nvar Files embed.FS\n",
		"game/web/dist/a.html": "a",
		"game/web/map.json":    "{}",
	} {
		writeFile(t, filepath.Join(dir, name), text)
	}
	root := filepath.Join(dir, "game")
	main := filepath.Join(root, "cmd", "server")
	p := &project.Project{Go: project.Go{Dir: root}.With("GOWORK=off"), Root: root, Main: main}
	if s, err = findSources(t.Context(), p); err != nil {
		t.Fatal(err)
	}
	return dir, s
}

func TestRoles(t *testing.T) {
	dir, s := watched(t)
	for name, want := range map[string]role{
		"game/go.mod": code, "game/cmd/server/main.go": code, "game/new/new.go": code, "game/physics.c": code,
		"lib/lib.go": code, "lib/go.mod": code,
		"game/web/dist/a.html": embedded, "game/web/dist/_app/new.js": embedded, "game/web/new.json": embedded,
		"game/main_test.go": unused, "game/data/results.jsonl": unused, "game/.git/x.go": unused,
		"game/.#main.go":               unused,
		"game/web/node_modules/x/x.go": unused, "game/web/dist/.a.html.swp": unused, "game/web/src/main.ts": unused,
		"other/other.go": unused,
	} {
		if got := s.role(filepath.Join(dir, name)); got != want {
			t.Errorf("%s has role %d, want %d", name, got, want)
		}
	}
}

func TestWatcher(t *testing.T) {
	dir, s := watched(t)
	at := func(name string) string { return filepath.Join(dir, name) }
	w := newWatcher(sources{root: s.root})
	defer w.close()
	w.update(s)
	quiet := func(what string) {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), 3*settle)
		defer cancel()
		if _, ok := w.wait(ctx); ok {
			t.Errorf("%s counts as a change", what)
		}
	}
	expect := func(what string, embedded bool) {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if c, ok := w.wait(ctx); !ok || c.embedded != embedded {
			t.Fatalf("%s: reported %v, embedded %v", what, ok, c.embedded)
		}
	}
	date := func(name string, when time.Time) {
		t.Helper()
		if err := os.Chtimes(at(name), when, when); err != nil {
			t.Fatal(err)
		}
	}
	writeFile(t, at("game/data/results.jsonl"), "{}")
	quiet("learning the sources, or the program's output,")

	future := time.Now().Add(time.Hour)
	writeFile(t, at("game/web/dist/hero.svg"), "<svg/>")
	date("game/web/dist/hero.svg", future)
	expect("a file from the future", true)
	writeFile(t, at("lib/lib.go"), "package lib // 1\n")
	date("lib/lib.go", future)
	expect("a replaced module", false)
	writeFile(t, at("lib/lib.go"), "package lib // 2\n")
	date("lib/lib.go", future)
	expect("the same size and date", false)
	writeFile(t, at("game/rules/more/more.go"), "package more\n")
	expect("a new package", false)

	if err := os.RemoveAll(at("game/web/dist")); err != nil { // as a bundler does
		t.Fatal(err)
	}
	writeFile(t, at("game/web/dist/a.html"), "new")
	expect("a rebuilt folder", true)
	quiet("a change that was reported")

	w.close()
	w.notify = nil
	writeFile(t, at("game/web/dist/a.html"), "without notifications")
	expect("polling", true)
}

func TestOnlyFoldersWithSourcesAreWatched(t *testing.T) {
	dir, s := watched(t)
	writeFile(t, filepath.Join(dir, "game/godot/assets/crate.glb"), "")
	w := newWatcher(s)
	defer w.close()
	expect := func(more ...string) {
		t.Helper()
		want := append(more, "game", "game/cmd/server", "game/web", "game/web/dist", "lib")
		for i := range want {
			want[i] = filepath.Join(dir, want[i])
		}
		slices.Sort(want)
		if got := slices.Sorted(slices.Values(w.notify.WatchList())); !slices.Equal(got, want) {
			t.Errorf("watching %q, want %q", got, want)
		}
	}
	expect()

	source := filepath.Join(dir, "game/godot/assets/assets.go")
	writeFile(t, source, "package assets\n")
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if _, ok := w.wait(ctx); !ok {
		t.Fatal("the first source file of a folder is not found")
	}
	expect("game/godot/assets")

	if err := os.Remove(source); err != nil {
		t.Fatal(err)
	}
	w.scan()
	expect()
}
