package sourcecheck

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
)

const (
	overtime    = "github.com/overtime-server/overtime"
	gamePath    = overtime + "/game"
	structsPath = gamePath + "/structs"
)

// examples has the prefixes of the packages in Overtime's own module that are games.
var examples = []string{
	gamePath + "/arena", gamePath + "/cards", gamePath + "/tag", structsPath + "/internal/sketch",
	structsPath + "/internal/tag", overtime + "/cmd/overtime/internal/starter/",
}

// A Source is the type-checked code of an author. It is safe for concurrent use.
type Source struct {
	fset     *token.FileSet
	info     *types.Info // of the author's packages; types from packages that were not read are invalid
	root     *pkg
	packages map[string]*pkg
	ignored  map[line][]string // the silenced rules
	index
}

// A pkg is a package. Its exported fields are those of "go list".
type pkg struct {
	ImportPath, Dir                              string
	GoFiles, CgoFiles, TestGoFiles, XTestGoFiles []string

	Module struct {
		Path string
		Main bool
	}

	own   bool // the author's
	files []*ast.File
	types *types.Package
}

// Load reads the package in dir, its tests, and what they import from the same module or workspace, with the build tags
// of the running program. It fails if the go command does, if dir has no Go files, or if they do not parse.
//
// Load compiles nothing. Of other packages it reads the declarations, and only if the author imports them directly.
// Type errors are therefore expected, and ignored.
func Load(dir string) (_ *Source, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("reading the source in %s: %v", dir, p)
		}
	}()
	listed, err := list(dir, []string{".", "cmp", "io", "iter"}) // those three are in many signatures
	if err != nil {
		return nil, err
	}
	root := listed[0]
	root.GoFiles = slices.Concat(root.GoFiles, root.TestGoFiles)
	if len(root.GoFiles)+len(root.CgoFiles)+len(root.XTestGoFiles) == 0 {
		return nil, fmt.Errorf("%s has no Go package", dir)
	}
	tests := &pkg{ImportPath: root.ImportPath + "_test", Dir: root.Dir, GoFiles: root.XTestGoFiles}
	s := &Source{fset: token.NewFileSet(), root: root, packages: map[string]*pkg{}, ignored: map[line][]string{}}
	var own []*pkg
	for listed = append(listed, tests); len(listed) > 0; {
		for _, p := range listed {
			s.packages[p.ImportPath] = p
			if p.own = p == root || p == tests || s.owns(p); p.own {
				own = append(own, p)
			}
			if err := s.parse(p); err != nil && p.own {
				return nil, err
			}
		}
		if listed, err = list(dir, s.newImports(own)); err != nil {
			return nil, err
		}
	}
	s.info = &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Instances: map[*ast.Ident]types.Instance{},
		Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
		Selections: map[*ast.SelectorExpr]*types.Selection{},
	}
	for _, p := range own {
		importer{s}.check(p)
	}
	for _, p := range s.packages {
		if p != nil && !p.own {
			p.files = nil // or each garbage collection of the test would scan their syntax
		}
	}
	s.buildIndex(own)
	return s, nil
}

func (s *Source) owns(p *pkg) bool {
	if p.Module.Path == overtime {
		return s.isExample(p.ImportPath)
	}
	return p.Module.Main && !strings.Contains(p.ImportPath, "/third_party/")
}

// isExample reports whether a package of Overtime is game logic that is being tested in Overtime's own module.
func (s *Source) isExample(path string) bool {
	return s.root.Module.Path == overtime && (strings.Contains(path, "/testdata/") ||
		slices.ContainsFunc(examples, func(prefix string) bool { return strings.HasPrefix(path, prefix) }))
}

// newImports returns the imports that are needed and have not been returned before. The server is not needed.
func (s *Source) newImports(packages []*pkg) (paths []string) {
	add := func(path string) {
		if _, known := s.packages[path]; !known && path != "C" {
			s.packages[path] = nil
			paths = append(paths, path)
		}
	}
	for _, p := range packages {
		for _, file := range p.files {
			for _, spec := range file.Imports {
				switch path, _ := strconv.Unquote(spec.Path.Value); {
				case path == gamePath || path == structsPath:
					add(gamePath)
					add(path)
				case !strings.HasPrefix(path, overtime+"/") || s.isExample(path):
					add(path)
				}
			}
		}
	}
	return paths
}

// list finds the files of packages, without their dependencies.
func list(dir string, paths []string) (packages []*pkg, err error) {
	if len(paths) == 0 {
		return nil, nil
	}
	args := []string{"list", "-e", "-find", "-json=ImportPath,Dir,GoFiles,CgoFiles,TestGoFiles,XTestGoFiles,Module"}
	cmd := exec.Command("go", slices.Concat(args, tagFlags(), []string{"--"}, paths)...)
	var stderr bytes.Buffer
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list in %s: %w: %s", dir, err, bytes.TrimSpace(stderr.Bytes()))
	}
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		p := new(pkg)
		if err := d.Decode(p); err != nil {
			return nil, fmt.Errorf("go list in %s: %w", dir, err)
		}
		packages = append(packages, p)
	}
	return packages, nil
}

// tagFlags returns the flags that select the files of the running program.
func tagFlags() []string {
	var tags []string
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, setting := range info.Settings {
			switch setting.Key {
			case "-tags":
				tags = append(tags, setting.Value)
			case "-race", "-msan", "-asan":
				tags = append(tags, setting.Key[1:])
			}
		}
	}
	if tags == nil {
		return nil
	}
	return []string{"-tags=" + strings.Join(tags, ",")}
}

func (s *Source) parse(p *pkg) error {
	mode := parser.SkipObjectResolution
	if p.own {
		mode |= parser.ParseComments
	}
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
		name = filepath.Join(p.Dir, name)
		content, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(s.fset, name, content, mode)
		if err != nil {
			return err
		}
		s.readDirectives(file, content)
		p.files = append(p.files, file)
	}
	return nil
}

// importer type-checks packages on demand.
type importer struct{ *Source }

func (i importer) Import(path string) (*types.Package, error) {
	if path == "unsafe" {
		return types.Unsafe, nil
	}
	p := i.packages[path]
	if p == nil || len(p.files) == 0 {
		return nil, errors.New("not read")
	}
	i.check(p)
	return p.types, nil
}

func (i importer) check(p *pkg) {
	if p.types != nil {
		return
	}
	var info *types.Info
	if p.own {
		info = i.info
	}
	p.types = types.NewPackage(p.ImportPath, "")
	config := &types.Config{Importer: i, IgnoreFuncBodies: !p.own, FakeImportC: true, Error: func(error) {}}
	_ = types.NewChecker(config, i.fset, p.types, info).Files(p.files) // see Load
}
