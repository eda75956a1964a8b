package modules

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// Games returns those of a program's packages that have a func Game() game.Def.
func Games(packages []project.Package) []project.Package { return withFunc(packages, gameFunc) }

// gameFunc is the function that returns the game of a package.
const gameFunc = "Game"

// withFunc returns the packages that have a function of a name that returns a game.Def.
func withFunc(packages []project.Package, function string) (games []project.Package) {
	for _, pkg := range packages {
		if !slices.Contains(pkg.Imports, project.Overtime+"/game") {
			continue
		}
		if s, err := scan(&pkg, function); err == nil && s.gameFile != "" { // the compiler reports syntax errors
			games = append(games, pkg)
		}
	}
	return games
}

// sources says which files of a package have which role. Paths are absolute.
type sources struct {
	gameFile    string   // declares the function; "" if none does
	serverFiles []string // declare func main or import one of serverPackages
}

func scan(pkg *project.Package, function string) (s sources, err error) {
	for _, name := range slices.Concat(pkg.GoFiles, pkg.CgoFiles) {
		path := filepath.Join(pkg.Dir, name)
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return s, err
		}
		server := slices.ContainsFunc(file.Imports, importsServer)
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Recv == nil {
				server = server || f.Name.Name == "main"
				if f.Name.Name == function && isGameFunc(f) {
					s.gameFile = path
				}
			}
		}
		if server {
			s.serverFiles = append(s.serverFiles, path)
		}
	}
	return s, nil
}

// serverPackages are what only a server imports, each with the packages below it: Overtime's server, and the store's
// database drivers, which do not compile for browsers.
var serverPackages = []string{project.ClusterPackage, "modernc.org/sqlite", "github.com/jackc/pgx"}

func importsServer(spec *ast.ImportSpec) bool {
	path, _ := strconv.Unquote(spec.Path.Value)
	return slices.ContainsFunc(serverPackages, func(p string) bool { return strings.HasPrefix(path+"/", p+"/") })
}

// isGameFunc reports whether f can be called without arguments and returns a Def.
func isGameFunc(f *ast.FuncDecl) bool {
	if f.Type.Results.NumFields() != 1 {
		return false
	}
	for _, param := range f.Type.Params.List {
		if _, variadic := param.Type.(*ast.Ellipsis); !variadic {
			return false
		}
	}
	switch result := f.Type.Results.List[0].Type.(type) {
	case *ast.SelectorExpr:
		return result.Sel.Name == "Def"
	case *ast.Ident:
		return result.Name == "Def"
	}
	return false
}
