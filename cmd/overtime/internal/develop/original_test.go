package develop

import (
	"debug/buildinfo"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

func TestOnlyAnUnchangedCopyIsBuiltFromItsOriginal(t *testing.T) {
	for written, usesOriginal := range map[string]bool{
		"my clone/game/a_test.go": true, "my clone/netcode/node_modules/a.js": true,
		"my clone/game/a.go": false, "my clone/game/new.go": false,
		"copy/game/a.go": false, "copy/netcode/dist/new.js": false,
	} {
		p := module(t, fmt.Sprintf("package main\nimport _ %q\nfunc main() {}\n", project.ClusterPackage))
		writeFile(t, filepath.Join(p.Root, "go.mod"),
			fmt.Sprintf("module game\ngo 1.26\nrequire %s v0.0.0\nreplace %[1]s => ./copy\n", project.Overtime))
		clone := filepath.Join(p.Root, "my clone")
		for _, dir := range []string{clone, filepath.Join(p.Root, "copy")} {
			writeFile(t, filepath.Join(dir, "go.mod"), "module "+project.Overtime+"\ngo 1.26\n")
			for _, name := range []string{"bots", "cluster", "game", "netcode", "schema"} {
				writeFile(t, filepath.Join(dir, name, "a.go"), "package "+name)
			}
		}
		writeFile(t, filepath.Join(p.Root, written), "package game // changed")

		exe := filepath.Join(p.Root, "game.exe")
		packages, err := p.Packages(t.Context())
		if err == nil {
			err = goBuild(t.Context(), p, planBuild(packages, clone), exe, nil)
		}
		if err != nil {
			t.Fatal(err)
		}
		if info, err := buildinfo.ReadFile(exe); err != nil || (info.Deps[0].Replace.Path == clone) != usesOriginal {
			t.Errorf("after writing %s: %v (%v)", written, info, err)
		}
	}
}
