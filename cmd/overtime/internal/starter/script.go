package starter

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/npm"
)

// TarballDir is the folder of a game in TypeScript that holds its copies of Overtime's npm packages.
const TarballDir = npm.CopiesDir

// CopiedPlatforms returns the platforms whose programs belong in TarballDir: this machine, its containers, and those of
// most servers.
func CopiedPlatforms() []npm.Platform {
	return slices.Compact([]npm.Platform{npm.Host, {OS: "linux", Arch: npm.Host.Arch}, {OS: "linux", Arch: "amd64"}})
}

// A rootSetting is a file of the templates that a package manager wants only at the root of a workspace.
type rootSetting struct {
	file    string
	markers []string // files of which such a root has one
	text    string   // what the game needs of it, on one line
}

var rootSettings = []rootSetting{
	{"pnpm-workspace.yaml", []string{"pnpm-workspace.yaml"}, "allowBuilds: { esbuild: false }"},
	{".yarnrc.yml", []string{".yarnrc.yml", "yarn.lock"}, "nodeLinker: node-modules"},
}

// root returns the folder of the workspace around a game's folder, or "".
func (s rootSetting) root(game string) string {
	for dir, last := filepath.Dir(game), game; dir != last; dir, last = filepath.Dir(dir), dir {
		has := func(name string) bool {
			_, err := os.Stat(filepath.Join(dir, name))
			return err == nil
		}
		if slices.ContainsFunc(s.markers, has) && (has("package.json") || has("pnpm-workspace.yaml")) {
			return dir
		}
	}
	return ""
}

// WorkspaceAdvice says what a game in TypeScript needs of the workspace that it is in.
func (g *Game) WorkspaceAdvice() (lines []string) {
	for _, s := range rootSettings {
		if root := s.root(g.Dir); root != "" {
			lines = append(lines, fmt.Sprintf("the game is in a workspace: make sure that %s has %q",
				filepath.Join(root, s.file), s.text))
		}
	}
	return lines
}

// writeScript writes a game in TypeScript, but for the tarballs.
func (g *Game) writeScript() error {
	t := g.template()
	if err := g.lay("common-ts"); err != nil {
		return err
	}
	for _, s := range rootSettings {
		if s.root(g.Dir) == "" {
			continue
		}
		if err := os.Remove(filepath.Join(g.Dir, s.file)); err != nil {
			return err
		}
	}
	if len(t.Shared) > 0 {
		if err := g.lay(t.Dir, t.Shared...); err != nil {
			return err
		}
	}
	if err := g.lay(t.ScriptDir); err != nil {
		return err
	}
	if err := g.addLocalGame("local-ts"); err != nil {
		return err
	}
	manifest, err := os.ReadFile(filepath.Join(g.Dir, "package.json"))
	if err != nil {
		return err
	}
	return g.write("package.json", g.withVersions(manifest))
}

// withVersions edits a template's package.json as text, which keeps the order of its fields.
func (g *Game) withVersions(manifest []byte) []byte {
	dependency := func(name string) string {
		if g.Version == "" {
			return fmt.Sprintf(`"%s": "file:%s/%s"`, name, TarballDir, npm.Tarball(name))
		}
		return fmt.Sprintf("%q: %q", name, strings.TrimPrefix(g.Version, "v"))
	}
	for _, name := range []string{npm.Main, npm.Client} {
		manifest = bytes.ReplaceAll(manifest, fmt.Appendf(nil, `%q: "*"`, name), []byte(dependency(name)))
	}
	if g.Version != "" {
		return manifest
	}
	var programs []string
	for _, platform := range CopiedPlatforms() {
		programs = append(programs, "    "+dependency(platform.Package()))
	}
	return fmt.Appendf(bytes.TrimSuffix(manifest, []byte("\n}\n")), ",\n  \"optionalDependencies\": {\n%s\n  }\n}\n",
		strings.Join(programs, ",\n"))
}
