package starter

import (
	"bytes"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/npm"
)

// TarballDir is the folder of a game in TypeScript that holds its copies of Overtime's npm packages.
const TarballDir = "third_party"

// CopiedPlatforms returns the platforms whose programs belong in TarballDir: this machine, its containers, and those of
// most servers.
func CopiedPlatforms() []npm.Platform {
	return slices.Compact([]npm.Platform{npm.Host, {OS: "linux", Arch: npm.Host.Arch}, {OS: "linux", Arch: "amd64"}})
}

// writeScript writes a game in TypeScript, but for the tarballs.
func (g *Game) writeScript() error {
	t := g.template()
	if err := g.lay("common-ts", ""); err != nil {
		return err
	}
	if t.Dir != "" {
		if err := g.lay(path.Join(t.Dir, "page"), "page"); err != nil {
			return err
		}
	}
	if err := g.lay(t.ScriptDir, ""); err != nil {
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
