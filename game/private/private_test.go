package private

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestTheRule(t *testing.T) {
	var names struct{ Public, Private, PublicInAPage []string }
	text, err := os.ReadFile("testdata/names.json")
	check(t, err)
	check(t, json.Unmarshal(text, &names))
	all := fstest.MapFS{}
	for _, name := range slices.Concat(names.Public, names.Private, names.PublicInAPage) {
		all[name] = &fstest.MapFile{}
	}
	var listed []string
	check(t, fs.WalkDir(Without(all), ".", func(name string, _ fs.DirEntry, err error) error {
		listed = append(listed, name)
		return err
	}))
	for name := range all {
		_, err := fs.Stat(Without(all), name)
		if want := !slices.Contains(names.Private, name); (err == nil) != want || slices.Contains(listed, name) != want {
			t.Errorf("%s in a page: opened with %v, listed %v", name, err, slices.Contains(listed, name))
		}
		want := !slices.Contains(names.Public, name)
		if InSource(name) != want || InSource("../../"+name) != want || InSource("node_modules/kit/"+name) {
			t.Errorf("%s in the source: want private = %v, and false in a package", name, want)
		}
	}
}

func TestCause(t *testing.T) {
	for file, want := range map[string]string{
		"src/Server/a/b.ts": "the folder src/Server", "../a.server/server.ts": "the folder ../a.server",
		"server.v2/a.server.ts": "the file server.v2/a.server.ts", "node_modules/a/server/b.ts": "", "../a.ts": "",
	} {
		if got := Cause(file); got != want {
			t.Errorf("%s: got %q, want %q", file, got, want)
		}
	}
}

// linked returns a folder with files, and with symbolic links to their targets.
func linked(t *testing.T, links map[string]string, files ...string) string {
	dir := t.TempDir()
	for _, name := range files {
		check(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		check(t, os.WriteFile(filepath.Join(dir, name), nil, 0o644))
	}
	for name, target := range links {
		if err := os.Symlink(target, filepath.Join(dir, name)); err != nil {
			t.Skip(err)
		}
	}
	return dir
}

func TestLinksInAPage(t *testing.T) {
	dir := linked(t, map[string]string{
		"server/page/config.txt": "../.env", "server/page/chain.txt": "config.txt", "server/page/up": "..",
		"server/page/..data": "..2026_01_31.1", "server/page/index.html": "..data/index.html",
		"server/page/lib": "../node_modules/.pnpm/lib",
	}, "server/.env", "server/server.js", "server/logo.png", "server/page/..2026_01_31.1/index.html",
		"server/page/server.js", "server/node_modules/.pnpm/lib/server.js")
	page := Without(os.DirFS(filepath.Join(dir, "server/page")))
	for name, want := range map[string]bool{
		"config.txt": false, "chain.txt": false, "up/server.js": false,
		"up/logo.png": true, "index.html": true, "server.js": true, "lib/server.js": true,
	} {
		if _, err := fs.ReadFile(page, name); (err == nil) != want {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestLinksInTheSource(t *testing.T) {
	names, err := Names(linked(t, map[string]string{
		"a.server.ts": "a.ts", "b.ts": "b.server.ts", "server": "lib", "c.ts": "library.ts", "lost.server.ts": "none",
	}, "a.ts", "b.server.ts", "lib/index.ts", "library.ts"))
	check(t, err)
	for file, want := range map[string][]string{
		"a.ts": {"a.ts", "a.server.ts"}, "b.server.ts": {"b.server.ts", "b.ts"},
		"lib/index.ts": {"lib/index.ts", "server/index.ts"}, "library.ts": nil,
	} {
		if got := names(file); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", file, got, want)
		}
	}
}
