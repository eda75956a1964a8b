package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

func TestUnbuiltAndStalePages(t *testing.T) {
	const built, builds = `<script src="a.js"></script>`, `{"scripts": {"build": "vite build"}}`
	vite := []string{"web/package.json", builds, "web/vite.config.js", "outDir: '../page'", "page/index.html", built}
	script := []string{"package.json", builds, "vite.config.ts", `outDir: "page"`}
	for _, c := range []struct {
		files             []string
		page, newer, want string
	}{
		{vite, "page", "page/index.html", ""},
		{vite, "page", "web/src/App.tsx", `is older than web/src/App.tsx: run "npm run build" in web first`},
		{vite, "page", "web/public/a.png", "is older than web/public/a.png"},
		{vite, "page", "web/src/a.test.ts", ""},
		{vite, "page", "web/node_modules/x/a.js", ""},
		{vite, "page", "web/README.md", ""},
		{vite, "page", "game.go", ""},
		{append(vite, "page/index.html", "<h1>Not built</h1>"), "page", "page/a.css", "in page is not built"},
		{script, "page", "game.ts", `is not built, so players will not get the game: run "npm run build" first`},
		{append(script, "page/index.html", built), "page", "game.ts", "is older than game.ts"},
		{append(script, "page/index.html", built), "page", "server.ts", ""},
		{append(script, "page/index.html", built, "dist/overtime-build.json", "{}"), "page", "dist/logic.js", ""},
		{[]string{"web/package.json", builds}, "web/dist", "web/dist/.gitkeep", "in web/dist is not built"},
		{[]string{"package.json", `{"scripts": {"build": "esbuild a.ts --outdir=page"}}`, "page/index.html", built},
			"page", "a.ts", "is older than a.ts"},
		{[]string{"package.json", `{"scripts": {"build": "overtime build"}}`, "page/index.html", "by hand",
			"eslint.config.js", "// not for the page"}, "page", "game.ts", ""},
	} {
		root, _ := filepath.EvalSymlinks(t.TempDir())
		putFiles(t, root, c.files...)
		if _, err := os.Stat(filepath.Join(root, c.newer)); err != nil {
			putFiles(t, root, c.newer, "")
		}
		for name, later := range map[string]time.Duration{c.page + "/index.html": time.Minute, c.newer: time.Hour} {
			_ = os.Chtimes(filepath.Join(root, name), time.Time{}, time.Now().Add(later)) // some have no page
		}
		got := filepath.ToSlash(pageProblem(root, filepath.Join(root, c.page)))
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%q with a newer %s: got %q, want %q", c.files, c.newer, got, c.want)
		}
	}
}

func TestEmbeddedPages(t *testing.T) {
	root := t.TempDir()
	putFiles(t, root, "page/index.html", "", "dist/.gitkeep", "", "maps/a.tmj", "", "queues.json", "")
	pkg := project.Package{Dir: root, Module: &project.Module{Main: true},
		EmbedPatterns: []string{"all:page", "dist/*", "maps", "queues.json"}}
	got := embeddedPages(&project.Project{}, []project.Package{pkg})
	if want := []string{filepath.Join(root, "page"), filepath.Join(root, "dist")}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
