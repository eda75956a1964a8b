package develop

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/modules"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

const gametestPackage = project.Overtime + "/game/gametest"

// checkTests are the tests of one package that check a game.
type checkTests struct {
	dir     string
	names   []string
	overlay map[string][]byte // has the test, if the author has written none
}

const defaultCheck = `package %s

import (
	"testing"

	%q
)

func TestOvertimeDev(t *testing.T) {
	def := Game()
	def.Loads = nil // no test has recorded the earlier versions
	gametest.Check(t, def, gametest.Options{})
}
`

// findChecks returns the author's tests among a program's packages, which know the options that the game needs and
// where its earlier versions are. Without any, it makes one for each func Game.
func findChecks(p *project.Project, packages []project.Package) (list []checkTests) {
	packages = slices.DeleteFunc(slices.Clone(packages), func(pkg project.Package) bool {
		m := pkg.Module
		return m == nil || !m.Main || m.Path == project.Overtime && !project.Within(p.Main, pkg.Dir)
	})
	for _, pkg := range packages {
		if names := testsThatCheck(pkg.Dir, slices.Concat(pkg.TestGoFiles, pkg.XTestGoFiles)); names != nil {
			list = append(list, checkTests{dir: pkg.Dir, names: names})
		}
	}
	if list != nil {
		return list
	}
	for _, pkg := range modules.Games(packages) {
		list = append(list, checkTests{pkg.Dir, []string{"TestOvertimeDev"}, map[string][]byte{
			filepath.Join(pkg.Dir, "overtime_dev_test.go"): fmt.Appendf(nil, defaultCheck, pkg.Name, gametestPackage),
		}})
	}
	return list
}

// testsThatCheck returns the tests that call gametest.Check or CheckVersions, also through functions of those files.
func testsThatCheck(dir string, files []string) (names []string) {
	const check = "gametest.Check"
	users := map[string][]string{} // the functions that mention a name
	for _, name := range files {
		file, _ := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, name), nil, parser.SkipObjectResolution)
		if file == nil { // go test reports syntax errors
			continue
		}
		imported := importName(file)
		for _, decl := range file.Decls {
			f, ok := decl.(*ast.FuncDecl)
			if !ok || f.Body == nil {
				continue
			}
			for node := range ast.Preorder(f.Body) {
				switch n := node.(type) {
				case *ast.Ident:
					users[n.Name] = append(users[n.Name], f.Name.Name)
				case *ast.SelectorExpr:
					if x, ok := n.X.(*ast.Ident); ok && x.Name == imported && strings.HasPrefix(n.Sel.Name, "Check") {
						users[check] = append(users[check], f.Name.Name)
					}
				}
			}
		}
	}
	for queue := []string{check}; len(queue) > 0; queue = queue[1:] {
		name := queue[0]
		if strings.HasPrefix(name, "Test") && !slices.Contains(names, name) {
			names = append(names, name)
		}
		queue = append(queue, users[name]...)
		delete(users, name)
	}
	return names
}

// importName returns what a file calls package gametest.
func importName(file *ast.File) string {
	for _, spec := range file.Imports {
		if spec.Path.Value == strconv.Quote(gametestPackage) && spec.Name != nil {
			return spec.Name.Name
		}
	}
	return "gametest"
}
