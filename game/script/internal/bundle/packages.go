package bundle

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// maxNesting limits the depth of node_modules, which versions that depend on each other could make endless.
const maxNesting = 16

// findPackage returns the real folder of the package that Node.js finds from a folder, or "".
func findPackage(from, name string) string {
	if !filepath.IsLocal(name) {
		return ""
	}
	for ; ; from = filepath.Dir(from) {
		if at, err := filepath.EvalSymlinks(filepath.Join(from, "node_modules", name)); err == nil {
			return at
		}
		if filepath.Dir(from) == from {
			return ""
		}
	}
}

// copyPackages copies packages, whose folders it gets by name, and all that they depend on into the node_modules of the
// folder out. Each finds the same versions there, whichever package manager has installed them.
func copyPackages(out string, folders map[string]string) error {
	type dependent struct {
		to    string
		needs map[string]string
	}
	sources := map[string]string{} // by the folder of the copy
	// Breadth first, so that a copy never hides one that a package below it has already found.
	for queue := []dependent{{out, folders}}; len(queue) > 0; queue = queue[1:] {
		d := queue[0]
		for _, name := range slices.Sorted(maps.Keys(d.needs)) {
			from, found := d.needs[name], ""
			for at := d.to; found == "" && len(at) >= len(out); at = filepath.Dir(at) {
				found = sources[filepath.Join(at, "node_modules", name)]
			}
			if from == "" || from == found { // the first is optional, or for another platform
				continue
			}
			to := filepath.Join(out, "node_modules", name)
			if found != "" {
				to = filepath.Join(d.to, "node_modules", name)
			}
			if strings.Count(to[len(out):], "node_modules") > maxNesting {
				return fmt.Errorf("the versions of package %s depend on each other in a circle: run npm dedupe", name)
			}
			sources[to] = from
			needs, err := dependencies(from)
			if err == nil {
				err = copyPackage(from, to)
			}
			if err != nil {
				return fmt.Errorf("package %s: %w", name, err)
			}
			queue = append(queue, dependent{to, needs})
		}
	}
	return nil
}

// dependencies returns the folders of the packages that the one in a folder may load, by name.
func dependencies(dir string) (map[string]string, error) {
	var manifest struct{ Dependencies, OptionalDependencies, PeerDependencies any } // old packages have lists there
	if err := readJSON(filepath.Join(dir, "package.json"), &manifest); err != nil && !os.IsNotExist(err) {
		return nil, err
	}
	folders := map[string]string{}
	for _, field := range []any{manifest.Dependencies, manifest.OptionalDependencies, manifest.PeerDependencies} {
		versions, _ := field.(map[string]any)
		for name := range versions {
			folders[name] = findPackage(dir, name)
		}
	}
	return folders, nil
}

// copyPackage copies a package without the packages within it. It makes hard links where it can.
func copyPackage(from, to string) error {
	return filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		target := to + path[len(from):]
		switch {
		case err != nil:
			return err
		case path == filepath.Join(from, "node_modules") && entry.IsDir():
			return filepath.SkipDir
		case entry.IsDir():
			return os.MkdirAll(target, 0o755)
		case entry.Type().IsRegular() && os.Link(path, target) == nil:
			return nil
		}
		info, err := os.Stat(path)
		if err != nil || !info.Mode().IsRegular() { // npm publishes no links, so a build tool has left this one
			return nil
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(target, data, info.Mode().Perm())
	})
}
