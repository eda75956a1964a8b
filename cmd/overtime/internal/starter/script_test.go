package starter

import (
	"io/fs"
	"os"
	"path"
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

func TestTwinsShareTheirClients(t *testing.T) {
	for _, template := range Templates {
		if template.Dir == "" || template.ScriptDir == "" {
			continue
		}
		g := Game{Dir: t.TempDir(), Name: "mygame", Template: template.Name, Script: true, Version: "v1.0.0"}
		if err := g.Write(); err != nil {
			t.Fatal(err)
		}
		shared := 0
		err := walk(os.DirFS(g.Dir), nil, func(name string, content []byte) error {
			inGo, err := fs.ReadFile(files, path.Join(template.Dir, name))
			_, inScript := fs.Stat(files, path.Join(template.ScriptDir, name))
			switch {
			case path.Ext(name) == ".go" || name == "web/package.json":
				t.Errorf("%s in TypeScript has %s", template.Name, name)
			case err == nil && inScript == nil && !strings.Contains(name, ".gen."):
				t.Errorf("%s has its own %s in each language", template.Name, name)
			case err == nil && string(inGo) == string(content):
				shared++
			}
			return nil
		})
		if err != nil || shared < len(template.Shared) || shared == 0 {
			t.Errorf("%s shares %d files: %v", template.Name, shared, err)
		}
	}
}
