package enginerules

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"

	"github.com/overtime-server/overtime/cmd/overtime/internal/gdextension"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

const manifestName = "rules.gdextension"

// ExtensionDir returns the folder of a game's extension in a Godot project, with forward slashes. It is not in that of
// the addon, which an update replaces.
func ExtensionDir(game string) string { return "addons/overtime_rules/" + game }

// ProjectWithExtension returns the Godot project that a file is in, if that has a game's extension, and otherwise "".
func ProjectWithExtension(file, game string) string {
	dir := filepath.Dir(file)
	switch {
	case exists(filepath.Join(dir, ExtensionDir(game), manifestName)):
		return dir
	case dir == file || exists(filepath.Join(dir, "project.godot")):
		return ""
	}
	return ProjectWithExtension(dir, game)
}

// Build says how to build an extension.
type Build struct {
	Platforms []gdextension.Platform // nil is this machine
	Quick     bool                   // do not optimize
	Interim   bool                   // an optimized build follows, so say nothing about exports
}

// WriteExtension builds the libraries that are not up to date. It tells say what it does, and which libraries should
// not be exported.
func (r *Rules) WriteExtension(ctx context.Context, project string, b Build, say func(string, ...any)) error {
	dir, platforms, optimized := filepath.Join(project, ExtensionDir(r.Game)), b.Platforms, !b.Quick
	kind := map[bool]string{false: "a quick", true: "an optimized"}[optimized]
	if platforms == nil {
		host, err := gdextension.Host(optimized)
		if err != nil {
			return err
		}
		platforms = []gdextension.Platform{host}
	}
	source, err := gdextension.NewSource(r.Game, r.Program)
	if err != nil {
		return err
	}
	for _, p := range platforms {
		file := filepath.Join(dir, p.Library(r.Game))
		if err := r.checkPrivate(file); err != nil {
			return err
		}
		library, _ := os.ReadFile(file)
		if !source.Matches(library, p, optimized) {
			say("compiling %s Godot extension of %s for %s", kind, r.Game, p)
			if library, err = compile(ctx, source, p, optimized, say); err != nil {
				return err
			}
		}
		changed, err := replace(file, library)
		if err == nil {
			err = r.register(project, source)
		}
		if err != nil {
			return err
		}
		if changed {
			say("wrote %s, %s build; it is used from the next Play on", file, kind)
		}
	}
	if unfit := r.unfitForExport(dir, source); unfit != nil && !b.Interim {
		say("the extension is out of date or not optimized for %s: run \"overtime client\" with --platforms before "+
			"you export", strings.Join(unfit, ", "))
	}
	return nil
}

// compile builds one library, and reports its progress.
func compile(ctx context.Context, source *gdextension.Source, p gdextension.Platform, optimized bool,
	say func(string, ...any),
) ([]byte, error) {
	var done atomic.Int32
	defer project.ReportProgress(func() {
		say("still building the Godot extension for %s: %d of %d files", p, done.Load(), source.Steps(p))
	})()
	return source.Build(ctx, p, optimized, &done)
}

// unfitForExport names the platforms whose library in a folder is not an optimized build of a source.
func (r *Rules) unfitForExport(dir string, source *gdextension.Source) (names []string) {
	for _, p := range r.builtIn(dir) {
		if library, _ := os.ReadFile(filepath.Join(dir, p.Library(r.Game))); !source.Matches(library, p, true) {
			names = append(names, p.String())
		}
	}
	return names
}

// builtIn returns the platforms that a folder has a library for.
func (r *Rules) builtIn(dir string) (platforms []gdextension.Platform) {
	for _, p := range gdextension.Platforms {
		if exists(filepath.Join(dir, p.Library(r.Game))) {
			platforms = append(platforms, p)
		}
	}
	return platforms
}

// register writes the manifest, and adds it to Godot's list of extensions. A headless editor that finds a new extension
// by itself crashes as it exits (godotengine/godot#111048).
func (r *Rules) register(project string, source *gdextension.Source) error {
	dir := filepath.Join(project, ExtensionDir(r.Game))
	manifest := gdextension.Manifest(r.Game, r.builtIn(dir), r.unfitForExport(dir, source))
	if _, err := replace(filepath.Join(dir, manifestName), manifest); err != nil {
		return err
	}
	file := filepath.Join(project, ".godot", "extension_list.cfg")
	entry := "res://" + ExtensionDir(r.Game) + "/" + manifestName
	list, _ := os.ReadFile(file) // a new project has none
	if strings.Contains(string(list), entry) {
		return nil
	}
	_, err := replace(file, append([]byte(entry+"\n"), list...))
	return err
}
