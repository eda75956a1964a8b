package modules

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/private"
)

// localFunc is the function with which an author asks for local matches.
const localFunc = "LocalGame"

// The generated programs for a local game; see nameProgram.
const (
	outlineProgram = `package main

import (
	overtimeJSON "encoding/json"
	overtimeFmt "fmt"
	overtimeOS "os"

	%s
)

func main() {
	d := %s.WithDefaults()
	if err := d.Validate(); err != nil {
		overtimeFmt.Fprintln(overtimeOS.Stderr, err)
		overtimeOS.Exit(1)
	}
	grants := []map[string]string{}
	for _, g := range d.Grants {
		grants = append(grants, map[string]string{"Name": g.Name})
	}
	outline, _ := overtimeJSON.Marshal(map[string]any{
		"Name": d.Name, "Worlds": d.Worlds, "Services": d.Services, "Arrivals": d.Arrivals, "Grants": grants,
	})
	if err := overtimeOS.WriteFile(overtimeOS.Getenv("OVERTIME_ANSWER_FILE"), outline, 0o600); err != nil {
		panic(err)
	}
}
`
	localProgram = `package main

import (
	overtimeLocal "github.com/overtime-server/overtime/cluster/local"
	%s
)

func main() { overtimeLocal.Serve(%s) }
`
)

// LocalGames returns those of a program's packages that have a func LocalGame() game.Def. Those of other modules do not
// count: only the author makes logic public.
func LocalGames(packages []project.Package) []project.Package {
	return slices.DeleteFunc(withFunc(packages, localFunc), func(pkg project.Package) bool {
		return pkg.Module == nil || !pkg.Module.Main
	})
}

// Outline returns the Name, Worlds, Services, Arrivals and the names of the Grants of a package's local game. It builds
// and runs a program to find out.
func (b Builder) Outline(ctx context.Context, pkg *project.Package) (def game.Def, err error) {
	text, err := b.ask(ctx, pkg, localFunc, outlineProgram)
	if err == nil {
		err = json.Unmarshal(text, &def)
	}
	return def, err
}

// CompileLocal writes the module of a package's local game to the file out. It refuses one with private files.
func (b Builder) CompileLocal(ctx context.Context, pkg *project.Package, out string) error {
	wasm := b.With("GOOS=js", "GOARCH=wasm", "CGO_ENABLED=0")
	overlay, dir, err := generate(wasm, pkg, localFunc, localProgram)
	if err != nil {
		return err
	}
	// The author's modules are those of the workspace, and those that are replaced by a folder.
	const format = `{{with $m := .Module}}{{if and .Dir (or .Main (and .Replace (not .Replace.Version)))}}` +
		`{{range $.GoFiles}}{{$m.Dir}}{{"\t"}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}` +
		`{{range $.EmbedFiles}}{{$m.Dir}}{{"\t"}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}{{end}}`
	files, err := wasm.RunWithOverlay(ctx, "list", overlay, "-deps", "-f", format, dir)
	if err != nil {
		return err
	}
	for line := range strings.Lines(files) {
		module, file, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		file = filepath.Clean(file)
		name, err := filepath.Rel(module, file)
		if err != nil || !filepath.IsLocal(name) || overlay[file] != nil {
			continue
		}
		if _, err := fs.Stat(private.Without(os.DirFS(module)), filepath.ToSlash(name)); err != nil {
			return fmt.Errorf("%s is private, but players would get it with func %s: begin its Go file with "+
				"//go:build !js, and give the local game a public substitute in a file that ends in _js.go",
				file, localFunc)
		}
	}
	return compile(ctx, wasm, pkg, localFunc, localProgram, "-trimpath", "-o", out)
}
