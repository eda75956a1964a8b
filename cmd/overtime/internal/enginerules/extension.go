package enginerules

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/gdextension"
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

// WriteExtension builds the libraries that are not up to date: optimized ones for some platforms, or without any, a
// quick one for this machine. It tells say what it does, and of other libraries that are out of date.
func (r *Rules) WriteExtension(ctx context.Context, project string, platforms []gdextension.Platform,
	say func(format string, args ...any),
) error {
	dir, optimized := filepath.Join(project, ExtensionDir(r.Game)), len(platforms) > 0
	if !optimized {
		host, err := gdextension.Host()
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
		if !source.Matches(library, optimized) {
			say("compiling the Godot extension of %s for %s", r.Game, p)
			if library, err = source.Build(ctx, p, optimized); err != nil {
				return err
			}
		}
		changed, err := replace(file, library)
		if err == nil {
			err = r.register(project)
		}
		if err != nil {
			return err
		}
		if changed {
			say("wrote %s; it is used from the next Play on", file)
		}
	}
	var stale []string
	for _, p := range r.builtIn(dir) {
		if library, _ := os.ReadFile(filepath.Join(dir, p.Library(r.Game))); !source.Matches(library, false) {
			stale = append(stale, p.String())
		}
	}
	if stale != nil {
		say("the extension is out of date for %s: run \"overtime client\" with --platforms before you export",
			strings.Join(stale, ", "))
	}
	return nil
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
func (r *Rules) register(project string) error {
	dir := filepath.Join(project, ExtensionDir(r.Game))
	if _, err := replace(filepath.Join(dir, manifestName), gdextension.Manifest(r.Game, r.builtIn(dir))); err != nil {
		return err
	}
	file, entry := filepath.Join(project, ".godot", "extension_list.cfg"), "res://"+ExtensionDir(r.Game)+"/"+manifestName
	list, _ := os.ReadFile(file) // a new project has none
	if strings.Contains(string(list), entry) {
		return nil
	}
	_, err := replace(file, append([]byte(entry+"\n"), list...))
	return err
}
