package develop

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/engines"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// role is what a file is to the build.
type role uint8

const (
	unused   role = iota // such as a test, or a file that the program writes
	code                 // read by the compiler
	embedded             // matched by go:embed; browsers reload after a change
)

// sources describes the files that a build reads. All paths are absolute.
type sources struct {
	root   string   // the module: every source file below it counts, also of packages that are not imported yet
	dirs   []string // folders outside root with packages, a go.mod or a go.work
	embeds []string // go:embed patterns
	cgo    bool     // the program needs it

	script  bool      // the game is in TypeScript, and embeds has its web client
	imports []string  // the files in its last bundle, and those that have had errors since
	broken  bool      // its last build has failed
	read    time.Time // when that build began
}

// findSources asks the go command what a program is built from.
func findSources(ctx context.Context, p *project.Project) (sources, error) {
	s := sources{root: p.RealRoot()}
	packages, err := p.Packages(ctx)
	if err != nil {
		return s, err
	}
	s.cgo = needsCgo(packages)
	for _, pkg := range packages {
		if !pkg.Editable() {
			continue
		}
		s.dirs = append(s.dirs, pkg.Dir, pkg.Module.Dir)
		for _, pattern := range pkg.EmbedPatterns {
			s.embeds = append(s.embeds, filepath.Join(literal(pkg.Dir), strings.TrimPrefix(pattern, "all:")))
		}
	}
	if work, err := p.Run(ctx, "env", "GOWORK"); err == nil && filepath.IsAbs(work) {
		s.dirs = append(s.dirs, filepath.Dir(work))
	}
	slices.Sort(s.dirs)
	s.dirs = slices.DeleteFunc(slices.Compact(s.dirs), func(dir string) bool { return dir == "" })
	return s, nil
}

// literal escapes a path for use in a pattern of package filepath.
func literal(path string) string {
	escapes := []string{"[", "[[]", "*", "[*]", "?", "[?]"}
	if os.PathSeparator != '\\' {
		escapes = append(escapes, `\`, `\\`)
	}
	return strings.NewReplacer(escapes...).Replace(path)
}

var sourceExtensions = strings.Fields(".go .s .S .c .h .cc .cpp .cxx .hh .hpp .hxx .m .syso")

// role classifies a path, which need not exist.
func (s *sources) role(path string) role {
	dir, name := filepath.Dir(path), filepath.Base(path)
	if isScratchFile(name) {
		return unused
	}
	for _, pattern := range s.embeds {
		for p := path; len(p) > len(filepath.VolumeName(p))+1; p = filepath.Dir(p) {
			if ok, _ := filepath.Match(pattern, p); ok {
				return embedded
			}
		}
	}
	if s.script {
		return s.scriptRole(path)
	}
	source := slices.Contains(sourceExtensions, filepath.Ext(name)) && !strings.HasSuffix(name, "_test.go") &&
		name[0] != '.' && name[0] != '_'
	if !source && name != "go.mod" && name != "go.sum" && name != "go.work" {
		return unused
	}
	if rel, err := filepath.Rel(s.root, dir); err == nil && filepath.IsLocal(rel) &&
		!slices.ContainsFunc(strings.Split(rel, string(os.PathSeparator)), isIgnoredDir) {
		return code
	}
	if slices.Contains(s.dirs, dir) {
		return code
	}
	return unused
}

func isIgnoredDir(name string) bool {
	return name != "." && strings.HasPrefix(name, ".") || name == "node_modules"
}

// isScratchFile reports whether a name is that of an editor's or a file manager's temporary file.
func isScratchFile(name string) bool {
	swap, _ := filepath.Match(".*.sw?", name)
	return swap || name == "4913" || name == ".DS_Store" || strings.HasPrefix(name, ".#") ||
		strings.HasSuffix(name, "~")
}

// stamp is what a scan knows of a file. Times are only compared for equality: they may lie in the future.
type stamp struct {
	role           role
	size, modified int64
}

// scan returns the stamps of all source files, and the folders to watch: those that have such files, or are embedded.
// Others are left to polling, because Windows cannot rename a folder above a watched one, and macOS needs a descriptor
// for each file in one.
func (s *sources) scan() (files map[string]stamp, dirs map[string]bool) {
	files, dirs = map[string]stamp{}, map[string]bool{}
	walked := map[string]bool{}
	walk := func(root string, enter func(name string) bool) {
		_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
			switch {
			case err != nil: // removed meanwhile
			case d.IsDir() && path != root && (!enter(d.Name()) || engines.IsCache(path)):
				return fs.SkipDir
			case d.IsDir():
				walked[path] = true
				if s.role(path) == embedded { // a bundler may have emptied it
					dirs[path] = true
				}
			default:
				if role := s.role(path); role != unused {
					if info, err := os.Stat(path); err == nil { // follows links, as the compiler does
						files[path] = stamp{role, info.Size(), info.ModTime().UnixNano()}
						dirs[filepath.Dir(path)] = true
					}
				}
			}
			return nil
		})
	}
	walk(s.root, func(name string) bool { return !isIgnoredDir(name) })
	for _, dir := range s.dirs {
		if !walked[dir] {
			walk(dir+string(os.PathSeparator), func(string) bool { return false }) // the separator follows a link
		}
	}
	for _, pattern := range s.embeds {
		matches, _ := filepath.Glob(pattern)
		for _, path := range matches {
			walk(path, func(string) bool { return true })
		}
	}
	return files, dirs
}
