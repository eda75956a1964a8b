package enums

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/game/literals"
)

// directive is the comment with which a game lets clients have a constant, or a block of them.
const directive = "overtime:show"

// mistyped matches the comments that are meant as a directive, unlike a game's remarks on its overtime.
var mistyped = regexp.MustCompile(`^//overtime:(?:show|[a-z]+$)`)

// word matches the words of a name, of which clients make their own.
var word = regexp.MustCompile(`\p{Lu}*[\p{Ll}\p{Lo}\p{Nd}]+|\p{Lu}+`)

// findShown returns the constants that the game's own packages show, in the order of their declarations.
func findShown(list []project.Package) ([]literals.Constant, error) {
	e := &evaluator{list: map[string]project.Package{}, done: map[string]*types.Package{}, files: token.NewFileSet()}
	for _, pkg := range list {
		e.list[pkg.ImportPath] = pkg
	}
	var all []literals.Constant
	byKey := map[string]*ast.Ident{}
	for _, pkg := range list {
		if !isOwn(pkg) {
			continue
		}
		names, err := e.marked(pkg)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			key := strings.ToUpper(strings.Join(word.FindAllString(name.Name, -1), ""))
			if other := byKey[key]; other != nil {
				return nil, fmt.Errorf("%s: the constant %s has the same name in clients as %s at %s: rename one",
					e.files.Position(name.Pos()), name, other, e.files.Position(other.Pos()))
			}
			byKey[key] = name
			value, err := e.value(pkg.ImportPath, name.Name)
			if err != nil {
				return nil, fmt.Errorf("%s: cannot show the constant %s: %w", e.files.Position(name.Pos()), name, err)
			}
			all = append(all, literals.Constant{Name: name.Name, Value: value})
		}
	}
	return all, nil
}

// evaluator computes constants. Unlike source, it also reads the packages that they depend on, such as math and time.
type evaluator struct {
	list  map[string]project.Package // by import path
	done  map[string]*types.Package
	files *token.FileSet
}

// marked returns the names of a package's constants that have the directive.
func (e *evaluator) marked(pkg project.Package) (names []*ast.Ident, err error) {
	for _, name := range slices.Concat(pkg.GoFiles, pkg.CgoFiles) {
		path := filepath.Join(pkg.Dir, name)
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		if !bytes.Contains(text, []byte("//overtime:")) && !bytes.Contains(text, []byte(directive)) {
			continue
		}
		file, err := parser.ParseFile(e.files, path, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		found, err := e.markedIn(file)
		if err != nil {
			return nil, err
		}
		names = append(names, found...)
	}
	return names, nil
}

func (e *evaluator) markedIn(file *ast.File) (names []*ast.Ident, err error) {
	used := map[*ast.Comment]bool{}
	hasDirective := func(groups ...*ast.CommentGroup) (found bool) {
		for _, group := range groups {
			if group == nil {
				continue
			}
			for _, c := range group.List {
				used[c] = isDirective(c)
				found = found || used[c]
			}
		}
		return found
	}
	for _, decl := range file.Decls {
		if block, ok := decl.(*ast.GenDecl); ok && block.Tok == token.CONST {
			for _, spec := range block.Specs {
				if spec := spec.(*ast.ValueSpec); hasDirective(block.Doc, spec.Doc, spec.Comment) {
					names = append(names, spec.Names...)
				}
			}
		}
	}
	for _, group := range file.Comments {
		for _, c := range group.List {
			switch at := e.files.Position(c.Pos()); {
			case used[c]:
			case isDirective(c):
				return nil, fmt.Errorf("%s: //%s must be directly above or after a const outside of functions",
					at, directive)
			case mistyped.MatchString(c.Text):
				return nil, fmt.Errorf("%s: unknown directive %q: want //%s", at, c.Text, directive)
			}
		}
	}
	return slices.DeleteFunc(names, func(name *ast.Ident) bool { return name.Name == "_" }), nil
}

// isDirective also accepts a space after the slashes, and a further comment at the end.
func isDirective(c *ast.Comment) bool {
	text, _, _ := strings.Cut(strings.TrimPrefix(c.Text, "//"), "//")
	return strings.TrimSpace(text) == directive
}

// value returns a constant in one of the types of a literals.Constant.
func (e *evaluator) value(path, name string) (any, error) {
	pkg, err := e.check(path)
	if err != nil {
		return nil, err
	}
	c, _ := pkg.Scope().Lookup(name).(*types.Const)
	if c == nil || c.Val().Kind() == constant.Unknown {
		return nil, errors.New("its value depends on something else than constants of Go")
	}
	v := c.Val()
	switch basic := c.Type().Underlying().(*types.Basic); {
	case v.Kind() == constant.Bool:
		return constant.BoolVal(v), nil
	case v.Kind() == constant.String:
		if text := constant.StringVal(v); utf8.ValidString(text) && !strings.Contains(text, "\x00") {
			return text, nil
		}
		return nil, errors.New("it must be UTF-8 without NUL")
	case basic.Kind() == types.Float32:
		f, _ := constant.Float32Val(v)
		return f, nil
	case basic.Info()&types.IsFloat != 0:
		if f, _ := constant.Float64Val(v); !math.IsInf(f, 0) {
			return f, nil
		}
	case basic.Info()&types.IsInteger != 0:
		n, signed := constant.Int64Val(v)
		u, unsigned := constant.Uint64Val(v)
		switch {
		case unsigned && (!signed || basic.Kind() == types.Uint64):
			return u, nil
		case signed && (n != int64(int32(n)) || basic.Kind() == types.Int64):
			return n, nil
		case signed:
			return int32(n), nil
		}
	}
	return nil, fmt.Errorf("%s is no integer or float of up to 64 bits", v)
}

// check type-checks the declarations of a package. Of its imports, it reads only those that constants can depend on.
func (e *evaluator) check(path string) (*types.Package, error) {
	if path == "unsafe" {
		return types.Unsafe, nil
	}
	if pkg := e.done[path]; pkg != nil {
		return pkg, nil
	}
	files, err := parse(e.files, e.list[path])
	if err != nil {
		return nil, err
	}
	needed := map[string]bool{}
	for _, file := range files {
		qualifiers := constantQualifiers(file)
		for _, spec := range file.Imports {
			imported, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it
			name := e.list[imported].Name
			if spec.Name != nil {
				name = spec.Name.Name
			}
			needed[imported] = needed[imported] || name == "." || qualifiers[name]
		}
	}
	config := types.Config{
		IgnoreFuncBodies: true, Error: func(error) {}, // the missing imports cause errors
		Importer: importer(func(path string) (*types.Package, error) {
			if !needed[path] {
				return nil, errors.New("not read")
			}
			return e.check(path)
		}),
	}
	e.done[path], _ = config.Check(path, e.files, files, nil)
	return e.done[path], nil
}

type importer func(path string) (*types.Package, error)

func (f importer) Import(path string) (*types.Package, error) { return f(path) }

// constantQualifiers returns the package names in a file's constants, and in declarations such as type T time.Duration.
func constantQualifiers(file *ast.File) map[string]bool {
	names := map[string]bool{}
	add := func(node ast.Node) {
		if selector, ok := node.(*ast.SelectorExpr); ok {
			if id, ok := selector.X.(*ast.Ident); ok {
				names[id.Name] = true
			}
		}
	}
	for _, decl := range file.Decls {
		block, ok := decl.(*ast.GenDecl)
		if !ok {
			continue
		}
		for _, spec := range block.Specs {
			if t, ok := spec.(*ast.TypeSpec); ok {
				add(t.Type)
			} else if block.Tok == token.CONST {
				for node := range ast.Preorder(spec) {
					add(node)
				}
			}
		}
	}
	return names
}
