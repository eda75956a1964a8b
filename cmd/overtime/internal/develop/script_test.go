package develop

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

func TestDataThatAFailedBuildLacksIsWatched(t *testing.T) {
	esbuild, _ := filepath.Abs("../../../../game/script/node_modules/esbuild")
	if _, err := os.Stat(esbuild); err != nil {
		t.Skip("needs Node.js and esbuild: make test")
	}
	root := filepath.Join(t.TempDir(), "Zoë's game")
	succeed := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	save := func(name, text string) { succeed(os.WriteFile(filepath.Join(root, name), []byte(text), 0o644)) }
	succeed(os.MkdirAll(filepath.Join(root, "node_modules"), 0o755))
	succeed(os.Symlink(esbuild, filepath.Join(root, "node_modules", "esbuild")))
	save("game.ts", "export { default } from './größe.json';")
	d := &developer{Config: Config{Log: io.Discard}, script: newScriptBuilds(&project.Project{Root: root})}
	defer d.script.compiler.Close()
	w := newWatcher(d.script.sources)
	defer w.close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	for i, step := range []struct {
		builds bool
		next   string
	}{{false, "{"}, {false, "{}"}, {true, "[1, 2]"}} {
		if err := d.compileScript(ctx, t.TempDir()); (err == nil) != step.builds {
			t.Fatalf("build %d: %v", i, err)
		}
		save("größe.json", step.next) // before the watcher knows of the build
		w.update(d.script.sources)
		if _, ok := w.wait(ctx); !ok {
			t.Fatalf("the change after build %d is not noticed", i)
		}
	}
	if role := d.script.sources.role(filepath.Join(root, "scores.json")); role != unused {
		t.Errorf("a file that a working game may write has role %d", role)
	}
}
