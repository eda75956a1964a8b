package engines

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// PackageDir is the folder of an npm project that holds the TypeScript client. npm links it into node_modules, so
// neither a lock file nor a bundler's cache knows its contents, and it can be replaced without npm.
const PackageDir = "overtime-client"

// packageMark is the description of such a package, by which it is found again.
const packageMark = "A copy of the client in the game's version of Overtime. The overtime command rewrites it."

// InstallPackage makes a folder the npm package whose source is in the folder web, and reports whether that has changed
// it. It leaves equal files untouched, and refuses a folder that has anything else than such a package.
func InstallPackage(web, dir string) (changed bool, err error) {
	files, err := packageFiles(os.DirFS(web), packageMark)
	if err != nil {
		return false, fmt.Errorf("the source of the client: %w", err)
	}
	files[".gitignore"] = []byte("# Commit all of this folder, even if the game ignores dist.\n!*\n")
	if entries, _ := os.ReadDir(dir); len(entries) > 0 && !hasMark(dir) {
		return false, fmt.Errorf("%s already exists: move it away, and try again", dir)
	}
	write := func(name string) error {
		path := filepath.Join(dir, filepath.FromSlash(name))
		if old, err := os.ReadFile(path); err == nil && bytes.Equal(withLF(old), withLF(files[name])) {
			return nil
		}
		changed = true
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		return os.WriteFile(path, files[name], 0o644)
	}
	errs := []error{write("package.json")} // first, so that a folder which is left incomplete has the mark
	for name := range files {
		errs = append(errs, write(name))
	}
	old, _ := fs.Glob(os.DirFS(dir), "dist/*") // the pattern is valid
	for _, name := range slices.DeleteFunc(old, func(name string) bool { return files[name] != nil }) {
		changed, errs = true, append(errs, os.Remove(filepath.Join(dir, filepath.FromSlash(name))))
	}
	return changed, errors.Join(errs...)
}

func withLF(text []byte) []byte { return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")) }

// PackageFiles returns the files of the published client by their paths, given its source.
func PackageFiles(web fs.FS) (map[string][]byte, error) { return packageFiles(web, "") }

// packageFiles reads the files that the source's package.json lists. A mark, unless empty, replaces the description.
func packageFiles(web fs.FS, mark string) (fileSet, error) {
	const source = "package.json"
	text, err := fs.ReadFile(web, source)
	if err != nil {
		return nil, err
	}
	var manifest map[string]json.RawMessage // which keeps the order of the conditions in exports
	var names []string
	if err = json.Unmarshal(text, &manifest); err == nil {
		err = json.Unmarshal(manifest["files"], &names)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", source, err)
	}
	files := fileSet{}
	for _, name := range names {
		if files[name], err = fs.ReadFile(web, name); err != nil {
			return nil, err
		}
	}
	delete(manifest, "scripts")
	delete(manifest, "devDependencies") // npm installs those of a linked folder
	if mark != "" {
		manifest["description"] = json.RawMessage(`"` + mark + `"`)
	}
	var b bytes.Buffer
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	err = encoder.Encode(manifest)
	files["package.json"] = b.Bytes()
	return files, err
}

func hasMark(dir string) bool {
	manifest, _ := os.ReadFile(filepath.Join(dir, "package.json"))
	return bytes.Contains(manifest, []byte(packageMark))
}

// FindPackages returns the folders that InstallPackage has written, where FindGenerated would look.
func FindPackages(root string) (dirs []string) {
	walkOwn(root, func(path string, d fs.DirEntry) {
		if d.IsDir() && d.Name() == PackageDir && hasMark(path) {
			dirs = append(dirs, path)
		}
	})
	return dirs
}
