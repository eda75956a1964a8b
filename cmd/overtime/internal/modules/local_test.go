package modules

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

func TestALocalGameHasNoPrivateFileOfAnyOwnModule(t *testing.T) {
	const overtime = project.Overtime
	const manifest = "module mygame\ngo 1.27.0\nrequire " + overtime + " v0.0.0\n" +
		"replace " + overtime + " => ../overtime\n"
	const replaced = manifest + "require words v0.0.0\nreplace words => ../words\n"
	const embeds = "package words\nimport _ \"embed\"\n//go:embed list.server.txt\nvar List string"
	for private, more := range map[string]map[string]string{
		"mygame/own.server.go":  {"mygame/go.mod": replaced, "mygame/own.server.go": "package main"},
		"words/list.server.txt": {"mygame/go.mod": replaced, "words/words.go": embeds, "words/list.server.txt": ""},
		"words/list.server.go": {
			"go.work": "go 1.27.0\nuse ./mygame\nuse ./words", "words/list.server.go": "package words",
		},
	} {
		files := fstest.MapFS{}
		for _, texts := range []map[string]string{{
			"overtime/go.mod":                 "module " + overtime,
			"overtime/game/game.go":           "package game; type Def struct{}",
			"overtime/cluster/local/local.go": "package local; func Serve(interface{}) {}",
			"words/go.mod":                    "module words\ngo 1.27.0",
			"words/words.go":                  "package words",
			"mygame/go.mod":                   manifest,
			"mygame/game.go": `package main; import (_ "words"; "` + overtime + `/game")
				func LocalGame() game.Def { return game.Def{} }`,
		}, more} {
			for name, text := range texts {
				files[name] = &fstest.MapFile{Data: []byte(text)}
			}
		}
		home := t.TempDir()
		if err := os.CopyFS(home, files); err != nil {
			t.Fatal(err)
		}
		pkg := &project.Package{Name: "main", Dir: filepath.Join(home, "mygame"), GoFiles: []string{"game.go"}}
		b := Builder{project.Go{Dir: pkg.Dir}.With("GOFLAGS=", "GOWORK=", "GOPROXY=off")}
		err := b.CompileLocal(t.Context(), pkg, filepath.Join(home, "out.wasm"))
		if err == nil || !strings.Contains(err.Error(), filepath.FromSlash(private)+" is private") {
			t.Errorf("%s: %v", private, err)
		}
	}
}
