package develop

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// original is the clone that this command was installed from, if a game has an unchanged copy of it; otherwise it is
// zero. Go caches packages by their folder, so it would compile all of the copy again. Development builds use the
// original for as long as both are equal.
type original struct {
	dir     string
	version string // of Overtime, in the game's go.mod
}

// ownSource returns the folder that this command was compiled in, or "" if that is gone or was not recorded.
func ownSource() string {
	if _, file, _, _ := runtime.Caller(0); filepath.IsAbs(file) { // not with -trimpath
		return project.Root(filepath.Dir(file))
	}
	return ""
}

// findOriginal compares the Overtime among a program's packages with that in the folder source.
func findOriginal(packages []project.Package, source string) original {
	i := slices.IndexFunc(packages, func(p project.Package) bool { return p.ImportPath == project.ClusterPackage })
	if i < 0 || source == "" {
		return original{}
	}
	m := packages[i].Module
	if m == nil || m.Replace == nil || m.Dir == "" || m.Dir == source || !project.Within(m.Dir, packages[i].Dir) {
		return original{} // downloaded, vendored, or the clone itself
	}
	for _, name := range []string{"go.mod", "bots", "cluster", "game", "netcode", "schema"} { // what games can import
		if !sameSource(filepath.Join(m.Dir, name), filepath.Join(source, name)) {
			return original{}
		}
	}
	return original{source, m.Version}
}

// sameSource reports whether a copied file or folder equals its original, apart from what a copy leaves out: tests,
// hidden files, and whole folders.
func sameSource(copied, original string) bool {
	if !isDir(copied) {
		a, errA := os.ReadFile(copied)
		b, errB := os.ReadFile(original)
		return errA == nil && errB == nil && bytes.Equal(a, b)
	}
	inCopy, errA := os.ReadDir(copied)
	inOriginal, errB := os.ReadDir(original)
	compared := map[string]bool{}
	for _, entry := range slices.Concat(inCopy, slices.DeleteFunc(inOriginal, os.DirEntry.IsDir)) {
		name := entry.Name()
		if compared[name] || name[0] == '.' || strings.HasSuffix(name, "_test.go") || filepath.Ext(name) == ".test" {
			continue
		}
		compared[name] = true
		if !sameSource(filepath.Join(copied, name), filepath.Join(original, name)) {
			return false
		}
	}
	return errA == nil && errB == nil
}

// overlay returns the files with which the module in root uses the original. The map is never nil.
func (o original) overlay(root string) map[string][]byte {
	file := filepath.Join(root, "go.mod")
	mod, _ := os.ReadFile(file) // the go command reports errors
	if o.dir == "" || !bytes.Contains(mod, []byte(project.Overtime+" => ")) {
		return map[string][]byte{}
	}
	// The replacement of one version takes precedence over that of all versions.
	return map[string][]byte{file: fmt.Appendf(mod, "\nreplace %s %s => %q\n", project.Overtime, o.version, o.dir)}
}
