package starter

import (
	"bytes"
	"cmp"
	"embed"
	"errors"
	"fmt"
	"go/format"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/engines"
	"github.com/overtime-server/overtime/cmd/overtime/internal/npm"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

//go:embed all:common all:mygame all:cards all:arena all:turns all:physics all:dungeon all:shooter
//go:embed all:common-ts all:mygame-ts all:party all:dungeon-ts all:local all:local-ts
var files embed.FS

// Template is a game to start from.
type Template struct {
	Name    string
	Summary string
	Dir     string // folder of this package with the game in Go; optional
	Example string // package below game/ that is copied into the module, from the Overtime that it uses; optional
	Vite    bool   // the web client is a Vite project in the folder web; it gets a copy of the npm package
	Godot   bool   // the client is a Godot project in the folder GodotDir, which "overtime client" completes
	Local   bool   // its page can run a local game; see Game.Local

	ScriptDir string   // folder of this package with the game in TypeScript; optional
	Shared    []string // the files and folders of Dir that ScriptDir is laid over
}

// GodotDir is the folder of a game's module that holds its Godot project.
const GodotDir = "godot"

// Templates lists the templates. The first is the default.
var Templates = []Template{
	{Name: "coins", Summary: "real-time, with prediction", Dir: "mygame", ScriptDir: "mygame-ts",
		Shared: []string{"page"}, Local: true},
	{Name: "party", Summary: "a party game for phones, in TypeScript with React", ScriptDir: "party"},
	{Name: "turns", Summary: "turn-based, with React", Dir: "turns", Vite: true},
	{Name: "physics", Summary: "Box2D, with Phaser", Dir: "physics", Vite: true},
	{Name: "dungeon", Summary: "a whole game: a lasting town, parties and saves", Dir: "dungeon", Vite: true,
		ScriptDir: "dungeon-ts", Shared: []string{"level/maps", "web/index.html", "web/src", "web/tsconfig.json"}},
	{Name: "shooter", Summary: "3D, teams and ranked, with Godot", Dir: "shooter", Godot: true},
	{Name: "cards", Summary: "turn-based, on rows", Dir: "cards", Example: "cards"},
	{Name: "arena", Summary: "the built-in shooter", Dir: "arena", Example: "arena"},
}

// TemplateList describes the templates in one line.
func TemplateList() string {
	var list []string
	for _, t := range Templates {
		list = append(list, fmt.Sprintf("%s (%s)", t.Name, t.Summary))
	}
	return strings.Join(list, ", ")
}

// CopyDir is the folder of a game's module that holds its copy of Overtime.
const CopyDir = "third_party/overtime"

// goVersion is the minimum that Overtime needs.
const goVersion = "1.27.0"

// Game describes the game to write. In Go, exactly one of Version, Replace and Copy says how it depends on Overtime. In
// TypeScript, it depends on the npm packages of Version, or else on tarballs in TarballDir.
type Game struct {
	Dir      string // absolute; must have no [Contents] if it exists
	Name     string
	Module   string // path of the module; see ModulePath
	Template string
	Script   bool   // the game is in TypeScript; Check sets it for a template that has no other language
	Local    bool   // it gets a local game, which makes its logic public
	Source   string // folder with the source of Overtime
	Version  string // Source is this published version
	Replace  string // go.mod refers to Source by this path
	Copy     bool   // Source is copied to CopyDir
}

var validName = regexp.MustCompile(`^[a-z]([a-z0-9-]{0,30}[a-z0-9])?$`)

// windowsDevice matches names that Windows cannot give to a folder, and that Go therefore refuses in module paths.
var windowsDevice = regexp.MustCompile(`^(aux|con|nul|prn|com\d|lpt\d)$`)

// Check validates the name, the template and the folder.
func (g *Game) Check() error {
	if !validName.MatchString(g.Name) {
		return fmt.Errorf(
			"invalid name %q: use up to 32 lower-case letters, digits and hyphens, starting with a letter", g.Name)
	}
	if windowsDevice.MatchString(g.Name) {
		return fmt.Errorf("the name %q is reserved on Windows: choose another, such as %s-game", g.Name, g.Name)
	}
	if g.template() == nil {
		return fmt.Errorf("unknown template %q: choose from %s", g.Template, TemplateList())
	}
	if g.Script = g.Script || g.template().Dir == ""; g.Script && g.template().ScriptDir == "" {
		var names []string
		for _, t := range Templates {
			if t.ScriptDir != "" {
				names = append(names, t.Name)
			}
		}
		return fmt.Errorf("the template %s is only in Go: for TypeScript, choose from %s", g.Template,
			strings.Join(names, ", "))
	}
	if g.Local && !g.template().Local {
		return fmt.Errorf(`--local needs the template %s: to add a local game to %s, see "Play without a server" in `+
			"the manual", Templates[0].Name, g.Template)
	}
	entries, err := Contents(g.Dir)
	if len(entries) > 0 || err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s already exists and is not an empty folder", g.Dir)
	}
	return nil
}

// Contents lists a folder without what Git and the Finder put into one that its owner takes for empty.
func Contents(dir string) ([]fs.DirEntry, error) {
	entries, err := os.ReadDir(dir)
	isImplicit := func(e fs.DirEntry) bool { return e.Name() == ".git" || e.Name() == ".DS_Store" }
	return slices.DeleteFunc(entries, isImplicit), err
}

// ModulePath returns the module path for a game: its name, unless that means something else to the go command, as
// the packages in goroot do.
func ModulePath(name, goroot string) string {
	_, err := os.Stat(filepath.Join(goroot, "src", name))
	if err == nil || slices.Contains([]string{"all", "main", "std", "tool", "toolchain", "work"}, name) {
		return "example.com/" + name
	}
	return name
}

func (g *Game) template() *Template {
	if i := slices.IndexFunc(Templates, func(t Template) bool { return t.Name == g.Template }); i >= 0 {
		return &Templates[i]
	}
	return nil
}

// UsesVite reports whether the game's web client needs npm. The game must have passed Check.
func (g *Game) UsesVite() bool { return g.template().Vite }

// UsesGodot reports whether the game has a project in GodotDir. The game must have passed Check.
func (g *Game) UsesGodot() bool { return g.template().Godot }

// SourceIsTooOld reports whether Source lacks what the template needs. The game must have passed Check.
func (g *Game) SourceIsTooOld() bool {
	needed := "cluster/server"
	if g.Script {
		needed = npm.SourceDir
	} else if g.UsesVite() {
		needed = "netcode/web/dist/overtime-vite.js"
	} else if g.UsesGodot() {
		needed = "netcode/godot/addons/overtime/level/level.gd"
	}
	_, err := os.Stat(filepath.Join(g.Source, filepath.FromSlash(needed)))
	return err != nil
}

// Write writes the game, which must have passed Check. The caller then completes its go.mod, or packs its tarballs.
func (g *Game) Write() error {
	if g.Script {
		return g.writeScript()
	}
	t := g.template()
	for _, dir := range []string{"common", t.Dir} {
		if err := g.lay(dir); err != nil {
			return err
		}
	}
	if err := g.addLocalGame("local"); err != nil {
		return err
	}
	if t.Vite {
		web := filepath.Join(g.Source, "netcode", "web")
		if _, err := engines.InstallPackage(web, filepath.Join(g.Dir, "web", engines.PackageDir)); err != nil {
			return err
		}
	}
	if t.Example != "" {
		if err := g.copy(path.Join("game", t.Example), t.Example); err != nil {
			return err
		}
	}
	if g.Copy {
		parts := []string{"bots", "cluster", "cmd", "game", "netcode", "schema", "go.mod", "go.sum", "LICENSE"}
		if _, err := os.Stat(filepath.Join(g.Source, npm.ManualDir)); err == nil { // earlier releases have none
			parts = append(parts, npm.ManualDir)
		}
		for _, name := range parts {
			if err := g.copy(name, path.Join(CopyDir, name)); err != nil {
				return err
			}
		}
		keep := "# Commit all of this folder, whatever the game ignores. Its dist folder is part of the server.\n!*\n"
		if err := g.write(path.Join(CopyDir, ".gitignore"), []byte(keep)); err != nil {
			return err
		}
	}
	if err := g.copy("go.sum", "go.sum"); err != nil { // so that no checksum database has to be reached
		return err
	}
	own, err := os.ReadFile(filepath.Join(g.Source, "go.mod"))
	if err != nil {
		return err
	}
	return g.write("go.mod", append(g.goMod(), indirectRequirements(own)...))
}

// addLocalGame lays a folder with a local game over the template, if one is wanted, and has the page offer it.
func (g *Game) addLocalGame(from string) error {
	if !g.Local {
		return nil
	}
	const script = "page/game.js"
	code, err := os.ReadFile(filepath.Join(g.Dir, script))
	if err != nil {
		return err
	}
	code = bytes.Replace(code, []byte("const hasLocalGame = false;"), []byte("const hasLocalGame = true;"), 1)
	return errors.Join(g.write(script, code), g.lay(from))
}

// lay writes a folder of this package to the game, with the game's name in it. If any parts of it are named, it writes
// only those.
func (g *Game) lay(from string, parts ...string) error {
	rename := strings.NewReplacer(
		project.Overtime+"/cmd/overtime/internal/starter/"+from, g.Module,
		`"mygame/`, `"`+cmp.Or(g.Module, g.Name)+"/",
		"mygame", g.Name,
		"Mygame", strings.ToUpper(g.Name[:1])+g.Name[1:],
		"\r\n", "\n",
	)
	tree, _ := fs.Sub(files, from) // the name is valid
	return walk(tree, nil, func(name string, content []byte) error {
		hasIt := func(part string) bool { return strings.HasPrefix(name+"/", part+"/") }
		if isCurrentVersion(tree, name) || len(parts) > 0 && !slices.ContainsFunc(parts, hasIt) {
			return nil
		}
		if isText(content) {
			content = []byte(rename.Replace(string(content)))
		}
		if name = strings.TrimSuffix(name, ".tmpl"); path.Ext(name) == ".go" {
			var err error
			if content, err = format.Source(content); err != nil { // the module's name changes the order of imports
				return err
			}
		}
		return g.write(name, content)
	})
}

// isCurrentVersion reports whether a file is gametest.CheckVersions' record of a template's newest version. A new game
// has not been deployed, so its first test writes that file for what the author has made of the template by then.
func isCurrentVersion(tree fs.FS, name string) bool {
	var version int
	if _, err := fmt.Sscanf(path.Base(name), "v%d.json", &version); err != nil || !strings.HasPrefix(name, "testdata/") {
		return false
	}
	_, err := fs.Stat(tree, fmt.Sprintf("%s/v%d.json", path.Dir(name), version+1))
	return err != nil
}

var requirement = regexp.MustCompile(`(?m)^(?:\t|require )([^\s/]\S* v\S+)(?: //.*)?\r?$`)

// indirectRequirements returns what a go.mod requires, as a block for a module that depends on it. The go command
// would add only the modules that this platform imports, and go mod vendor needs those of all platforms.
func indirectRequirements(goMod []byte) []byte {
	block := []byte("\nrequire (\n")
	for _, m := range requirement.FindAllSubmatch(goMod, -1) {
		block = fmt.Appendf(block, "\t%s // indirect\n", m[1])
	}
	return append(block, ")\n"...)
}

func (g *Game) goMod() []byte {
	version, replace := g.Version, filepath.ToSlash(g.Replace)
	if g.Copy {
		replace = CopyDir
	}
	if replace != "" {
		version = "v0.0.0"
	}
	mod := fmt.Appendf(nil, "module %s\n\ngo %s\n\ntool %s/cmd/overtime\n\nrequire %[3]s %s\n",
		g.Module, goVersion, project.Overtime, version)
	if replace == "" {
		return mod
	}
	if !filepath.IsAbs(replace) && !strings.HasPrefix(replace+"/", "../") {
		replace = "./" + replace
	}
	if !plainPath.MatchString(replace) {
		replace = strconv.Quote(replace)
	}
	return fmt.Appendf(mod, "\nreplace %s => %s\n", project.Overtime, replace)
}

// plainPath matches the paths that go.mod takes without quotes.
var plainPath = regexp.MustCompile(`^[\w.:-]*(/[\w.-]+)*$`)

func (g *Game) write(name string, content []byte) error {
	file := filepath.Join(g.Dir, filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, content, 0o644)
}
