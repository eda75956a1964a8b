// Repeatable writes an overlay for go test, with which a simulation's run depends only on its seed.
//
//	repeatable FOLDER
//
// FOLDER/overlay.json replaces some files of the Go runtime with patched copies; GOROOT is only read. The patched
// runtime has predictable random numbers, so it is for test binaries alone. .ci/sim builds them.
//
// With a Go that the patches are not for, it says so, writes nothing, and succeeds.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "repeatable:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 1 {
		return errors.New("usage: repeatable FOLDER")
	}
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return fmt.Errorf("go env GOROOT: %w", err)
	}
	source := filepath.Join(strings.TrimSpace(string(root)), "src")
	if reason := obstacle(runtime.Version(), source); reason != "" {
		fmt.Fprintf(os.Stderr, "repeatable: simulations will not repeat from their seeds: %s\n", reason)
		return nil
	}
	files, err := apply(os.DirFS(source), patches)
	if err != nil {
		return err
	}
	maps.Copy(files, additions)
	folder, err := filepath.Abs(args[0])
	if err != nil {
		return err
	}
	return write(folder, source, files)
}

// obstacle says why the runtime of a Go, whose source is in a folder, cannot be patched, or returns "".
func obstacle(goVersion, source string) string {
	switch {
	case version.Lang(goVersion) != release:
		return fmt.Sprintf("the patches are for %s, not %s", release, goVersion)
	case strings.Contains(source, "toolchain@"):
		return "go allows no overlay for a toolchain that it has downloaded; install " + release
	}
	return ""
}

// apply returns the patched files by their names in source.
func apply(source fs.FS, patches []patch) (map[string]string, error) {
	files := map[string]string{}
	for _, p := range patches {
		if _, read := files[p.file]; !read {
			text, err := fs.ReadFile(source, p.file)
			if err != nil {
				return nil, err
			}
			files[p.file] = string(text)
		}
		if n := strings.Count(files[p.file], p.old); n == 0 || n > 1 && !p.every {
			return nil, fmt.Errorf("a patch does not apply: %s has %q %d times", p.file, p.old, n)
		}
		files[p.file] = strings.ReplaceAll(files[p.file], p.old, p.new)
	}
	return files, nil
}

// write puts the files into a folder, with the overlay that makes them part of source.
func write(folder, source string, files map[string]string) error {
	replaced := map[string]string{}
	for name, text := range files {
		path := filepath.Join(folder, strings.ReplaceAll(name, "/", "-")+".txt")
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			return err
		}
		replaced[filepath.Join(source, name)] = path
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replaced})
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, "overlay.json"), overlay, 0o644)
}
