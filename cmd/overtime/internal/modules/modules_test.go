package modules

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// The commands page, build and dev all get their modules from Compile.
func TestAModuleNamesNoFolderOfItsAuthor(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles Go's runtime to WebAssembly")
	}
	const overtime = "github.com/overtime-server/overtime"
	home := filepath.Join(t.TempDir(), "private-home")
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		"overtime/go.mod":            "module " + overtime,
		"overtime/game/game.go":      "package game; type Def struct{ N int }",
		"overtime/game/page/page.go": "package page; func Play(def interface{}) { println(def) }",
		"private-library/go.mod":     "module library",
		"private-library/n.go":       "package library; var N = 1",
		"mygame/go.mod": fmt.Sprintf("module mygame\ngo 1.27.0\nrequire %s v0.0.0\nrequire library v0.0.0\n"+
			"replace %[1]s => %q\nreplace library => ../private-library\n", overtime, filepath.Join(home, "overtime")),
		"mygame/game.go": `package main; import ("library"; "` + overtime + `/game")
			func Game() game.Def { return game.Def{N: library.N} }`,
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(home, files); err != nil {
		t.Fatal(err)
	}
	pkg := &project.Package{Name: "main", Dir: filepath.Join(home, "mygame"), GoFiles: []string{"game.go"}}
	b, out := Builder{project.Go{Dir: pkg.Dir}.With("GOFLAGS=", "GOWORK=off")}, filepath.Join(home, "out.wasm")
	if err := b.Compile(t.Context(), pkg, out); err != nil {
		t.Fatal(err)
	}
	module, err := os.ReadFile(out)
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range []string{"private-home", "private-library", "overtime-overlay-", "/src/runtime/"} {
		if bytes.Contains(module, []byte(folder)) {
			t.Errorf("the module contains %q", folder)
		}
	}
}
