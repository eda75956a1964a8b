package starter

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A second file of these would make the game a workspace of its own.
func TestAGameLeavesSettingsToItsWorkspace(t *testing.T) {
	for marker, left := range map[string]string{
		"package-lock.json": "", "pnpm-workspace.yaml": "pnpm-workspace.yaml", "yarn.lock": ".yarnrc.yml",
	} {
		root := t.TempDir()
		for _, name := range []string{"package.json", marker} {
			if err := os.WriteFile(filepath.Join(root, name), nil, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		dir := filepath.Join(root, "packages", "g")
		g := Game{Dir: dir, Name: "g", Template: "party", Script: true, Version: "v1.0.0"}
		if err := g.Write(); err != nil {
			t.Fatal(err)
		}
		advice := strings.Join(g.WorkspaceAdvice(), "\n")
		for _, s := range rootSettings {
			_, err := os.Stat(filepath.Join(g.Dir, s.file))
			if isLeft := s.file == left; (err != nil) != isLeft || strings.Contains(advice, s.text) != isLeft {
				t.Errorf("below %s, %s: %v; the advice is %q", marker, s.file, err, advice)
			}
		}
	}
}
