package enums

import (
	"cmp"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// source is what a game's code says about named types. Its maps have keys like mygame/rules.Phase or main.Phase.
type source struct {
	constants map[string][]*types.Const // in the order of their declarations
	computed  map[string]bool           // the code makes values of the type that are not among its constants
	converted map[string]bool           // it converts variables to the type, as it does for an id or a name
	counted   map[string]bool           // the type has constants that are declared with iota
	packages  map[string]*types.Package // by import path
	checksums map[string]string         // of the game's own files, by their path in its module
	files     *token.FileSet
}

// load reads the packages of the game's own module, and those with the given import paths.
func load(list []project.Package, paths []string) (*source, error) {
	s := &source{
		constants: map[string][]*types.Const{}, computed: map[string]bool{},
		converted: map[string]bool{}, counted: map[string]bool{},
		packages: map[string]*types.Package{}, checksums: map[string]string{}, files: token.NewFileSet(),
	}
	for _, pkg := range list {
		if isOwn(pkg) || !pkg.Standard && slices.Contains(paths, pkg.ImportPath) {
			if err := s.read(pkg); err != nil {
				return nil, err
			}
		}
	}
	return s, nil
}

// isOwn reports whether a package is part of the game, and not one of its dependencies.
func isOwn(pkg project.Package) bool {
	return pkg.Name == "main" || pkg.Module != nil && pkg.Module.Main && pkg.Module.Path != project.Overtime
}

func parse(positions *token.FileSet, pkg project.Package) (files []*ast.File, err error) {
	for _, name := range slices.Concat(pkg.GoFiles, pkg.CgoFiles) {
		file, err := parser.ParseFile(positions, filepath.Join(pkg.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

// Import implements types.Importer. Most imports are not read, because constants rarely depend on them.
func (s *source) Import(path string) (*types.Package, error) {
	if pkg := s.packages[path]; pkg != nil {
		return pkg, nil
	}
	return nil, errors.New("not read")
}

func (s *source) read(pkg project.Package) error {
	files, err := parse(s.files, pkg)
	if err != nil {
		return err
	}
	path := pkg.ImportPath
	if pkg.Name == "main" {
		path = "main" // as reflection reports it
	}
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}}
	config := types.Config{Importer: s, Error: func(error) {}} // the missing imports cause errors
	s.packages[pkg.ImportPath], _ = config.Check(path, s.files, files, info)

	var constants []*types.Const
	for _, object := range info.Defs {
		if c, ok := object.(*types.Const); ok && c.Name() != "_" {
			constants = append(constants, c)
		}
	}
	slices.SortFunc(constants, func(a, b *types.Const) int { return cmp.Compare(a.Pos(), b.Pos()) })
	for _, c := range constants {
		s.constants[typeName(c.Type())] = append(s.constants[typeName(c.Type())], c)
	}
	for _, file := range files {
		if isOwn(pkg) && pkg.Module != nil {
			name := pkg.ImportPath + "/" + filepath.Base(s.files.File(file.Pos()).Name())
			s.checksums[strings.TrimPrefix(name, pkg.Module.Path+"/")] = checksum(file)
		}
		for node := range ast.Preorder(file) {
			if e := computedValue(node, info); e != nil {
				s.computed[typeName(info.TypeOf(e))] = true
			}
			switch n := node.(type) {
			case *ast.CallExpr:
				if info.Types[n.Fun].IsType() && info.Types[n].Value == nil {
					s.converted[typeName(info.TypeOf(n))] = true
				}
			case *ast.ValueSpec:
				if c, ok := info.Defs[n.Names[0]].(*types.Const); ok && usesIota(n) {
					s.counted[typeName(c.Type())] = true
				}
			}
		}
	}
	return nil
}

// isOpen reports whether a type probably has values besides its constants.
func (s *source) isOpen(name string) bool {
	return s.computed[name] || s.converted[name] && !s.counted[name]
}

func usesIota(spec *ast.ValueSpec) bool {
	for node := range ast.Preorder(spec) {
		if id, ok := node.(*ast.Ident); ok && id.Name == "iota" {
			return true
		}
	}
	return false
}

// computedValue returns the expression that a node computes by arithmetic, or nil. Stepping to the next value does not
// count, and nor do constant expressions such as iota + 1, unless they make bit flags.
func computedValue(node ast.Node, info *types.Info) ast.Expr {
	isOne := func(e ast.Expr) bool { v := info.Types[e].Value; return v != nil && v.ExactString() == "1" }
	switch n := node.(type) {
	case *ast.BinaryExpr:
		steps := n.Op == token.REM || n.Op == token.ADD && isOne(n.Y)
		if n.Op == token.SHL || n.Op == token.OR || info.Types[n].Value == nil && !steps {
			return n
		}
	case *ast.AssignStmt:
		if n.Tok != token.ASSIGN && n.Tok != token.DEFINE {
			return n.Lhs[0]
		}
	}
	return nil
}

// typeName returns the key of a named type, or "".
func typeName(t types.Type) string {
	if named, ok := types.Unalias(t).(*types.Named); ok && named.Obj().Pkg() != nil {
		return named.Obj().Pkg().Path() + "." + named.Obj().Name()
	}
	return ""
}
