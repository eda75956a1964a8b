// Package engines installs Overtime's client and a game's generated types into a Godot or Unity project, and the
// client into an npm project. It finds generated types and npm packages again.
package engines

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/netcode/godot"
	"github.com/overtime-server/overtime/netcode/unity"
)

// Engine describes the projects of a game engine. Its paths have forward slashes.
type Engine struct {
	Name string
	Lang string // of the generated types, as for --lang

	marker       string   // pattern of a name that exists in every project
	source       string   // folder of Overtime's source
	embedded     fs.FS    // that folder, as this program was built with it
	clientParts  []string // files and folders of source that make up the client
	clientFrom   string   // folder of source that is installed as clientTo
	clientTo     string
	sampleFrom   string // folder of source
	sampleTo     string
	starterTypes string // file in sampleFrom with the types of the starter game
	typesDir     string
	hasWorlds    string                                // the declaration in the types of a game with worlds
	worldName    string                                // what precedes the name of the world in the samples, where it is empty
	newProject   func(p *Project, files fileSet) error // adds the files that make a folder a project
}

// The engines.
var (
	Godot = &Engine{
		Name: "godot", Lang: "gdscript", marker: "project.godot", source: "netcode/godot", embedded: godot.Files,
		clientParts: []string{"."}, clientFrom: "addons/overtime", clientTo: "addons/overtime",
		sampleFrom: "sample", sampleTo: "sample", starterTypes: "mygame.gd", typesDir: ".", newProject: newGodotProject,
		hasWorlds: "\nconst HAS_WORLDS := true", worldName: "var world_name := ",
	}
	Unity = &Engine{
		Name: "unity", Lang: "csharp", marker: "ProjectSettings", source: "netcode/unity", embedded: unity.Files,
		clientParts: []string{"Runtime", "Runtime.meta", "Samples~", "package.json", "package.json.meta"},
		clientFrom:  ".", clientTo: "Packages/com.overtime-server.client",
		sampleFrom: "Samples~/Starter", sampleTo: "Assets/Sample", starterTypes: "Mygame.cs", typesDir: "Assets",
		hasWorlds: "\n    public const bool HasWorlds = true;", worldName: "string worldName = ",
		newProject: newUnityProject,
	}
	// dotNet is any other C# project. It gets its client from NuGet, and has no sample.
	dotNet = &Engine{Name: "dotnet", Lang: "csharp", marker: "*.csproj", starterTypes: "Mygame.cs", typesDir: "."}
)

// Find returns the engine of a name.
func Find(name string) (*Engine, error) {
	for _, e := range []*Engine{Godot, Unity, dotNet} {
		if strings.EqualFold(name, e.Name) {
			return e, nil
		}
	}
	return nil, fmt.Errorf("unknown engine %q: use godot, unity, dotnet or npm", name)
}

// IsNew reports whether a folder is missing or has only hidden files. It fails if the folder is no project either.
func (e *Engine) IsNew(dir string) (bool, error) {
	entries, err := os.ReadDir(dir)
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return false, err
	case slices.ContainsFunc(entries, e.isMarker):
		return false, nil
	case e.newProject == nil:
		return false, fmt.Errorf("%s is no %s project: it has no %s", dir, e.Name, e.marker)
	case slices.ContainsFunc(entries, func(d fs.DirEntry) bool { return d.Name()[0] != '.' }):
		return false, fmt.Errorf("%s is not empty, and is no %s project: it has no %s", dir, e.Name, e.marker)
	}
	return true, nil
}

func (e *Engine) isMarker(d fs.DirEntry) bool {
	ok, _ := path.Match(e.marker, d.Name())
	return ok
}

// Project is an engine project to set up.
type Project struct {
	*Engine
	Dir      string
	Overtime string // folder with the source of the Overtime that the game depends on; "" for this program's own
	Types    []byte // the game's, in Engine.Lang
	Sample   bool   // add a sample also to a project that exists

	game, class string // the game's name, and that of the class in Types
}

// Installed names the game and what Install has written, by paths in the project.
type Installed struct {
	Game, Types    string
	Client, Sample string // "" if there is none
	World          string // the name of the world that the sample enters; "" if the game has none
}

// fileSet has the contents of files by their paths.
type fileSet map[string][]byte

// Install replaces the client's folder and the game's generated types. In a new project, or if asked, it adds a sample.
// It overwrites no other file, and writes nothing if it would have to.
func (p *Project) Install() (done Installed, err error) {
	isNew, err := p.IsNew(p.Dir)
	if err != nil {
		return done, err
	}
	if p.game, p.class = GameOf(p.Types), classOf(p.Types); p.game == "" || p.class == "" {
		return done, errors.New("the game's program printed something else than its types")
	}
	if p.Sample && p.sampleTo == "" {
		return done, fmt.Errorf("there is no sample for %s projects", p.Name)
	}
	client, added := fileSet{}, fileSet{}
	for _, part := range p.clientParts {
		if err := p.read(client, path.Join(p.clientFrom, part), path.Join(p.clientTo, part)); err != nil {
			return done, err
		}
	}
	done = Installed{Game: p.game, Client: p.clientTo, Types: p.findTypes()}
	if done.Types == "" {
		done.Types = path.Join(p.typesDir, p.fileName(p.starterTypes))
		added[done.Types] = p.Types
	}
	if isNew || p.Sample {
		done.Sample, done.World = p.sampleTo, p.world()
		err = p.addSample(added, done.Types)
	}
	if isNew && err == nil {
		err = p.newProject(p, added)
	}
	if err != nil {
		return done, err
	}
	for _, name := range slices.Sorted(maps.Keys(added)) {
		if path.Base(name)[0] == '.' && exists(p.path(name)) { // such as the .gitignore of a new repository
			delete(added, name)
		} else if exists(p.path(name)) {
			return done, fmt.Errorf("%s already exists: move it away, and try again", p.path(name))
		}
	}
	if p.clientTo != "" {
		if err := os.RemoveAll(p.path(p.clientTo)); err != nil { // with the files that the new version lacks
			return done, err
		}
	}
	added[done.Types] = p.Types
	maps.Copy(added, client)
	return done, p.write(added)
}

func (p *Project) path(name string) string { return filepath.Join(p.Dir, filepath.FromSlash(name)) }

// findTypes returns where the project has the game's types, or "".
func (p *Project) findTypes() string {
	for _, f := range FindGenerated(p.Dir) {
		if rel, err := filepath.Rel(p.Dir, f.Path); err == nil && f.Game == p.game && f.Lang == p.Lang {
			return filepath.ToSlash(rel)
		}
	}
	return ""
}

// read adds a file or folder of the engine's source to a set.
func (p *Project) read(files fileSet, from, to string) error {
	if p.Overtime == "" {
		return readTree(files, p.embedded, from, to)
	}
	return readTree(files, os.DirFS(p.Overtime), path.Join(p.source, from), to)
}

func readTree(files fileSet, tree fs.FS, from, to string) error {
	return fs.WalkDir(tree, from, func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files[path.Join(to, strings.TrimPrefix(name, from))], err = fs.ReadFile(tree, name)
		}
		return err
	})
}

func (p *Project) write(files fileSet) error {
	for name, content := range files {
		if err := os.MkdirAll(filepath.Dir(p.path(name)), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(p.path(name), content, 0o644); err != nil {
			return err
		}
	}
	return nil
}
