package main

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/engines"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// A go.mod in a web client's folder keeps the go command out of node_modules, and overtime dev too.
func TestListIfOutside(t *testing.T) {
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"game/go.mod": "", "game/web/package.json": "", "game/fenced/go.mod": "", "beside/package.json": "",
	})
	p := &project.Project{Root: filepath.Join(dir, "game")}
	for _, client := range []string{"game", "game/web", "game/fenced", "beside"} {
		if err := listIfOutside(p, filepath.Join(dir, client)); err != nil {
			t.Fatal(err)
		}
	}
	root := p.RealRoot()
	want := []string{filepath.Join(root, "fenced"), filepath.Join(root, "..", "beside")}
	if got, _ := engines.Listed(root); !slices.Equal(got, want) {
		t.Errorf("listed %q, want %q", got, want)
	}
}
