package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"slices"
	"strings"

	"golang.org/x/tools/txtar"
)

// userPackages are the packages that the manual tells users to import. Their API may grow freely.
var userPackages = []string{
	"game", "game/structs", "game/gametest", "game/level", "cluster", "cluster/server", "netcode/client", "bots",
}

// generatedPackage follows schema/protocol.fbs, so nobody chooses its exports.
const generatedPackage = "schema/wire"

// checkExports fails for exports outside userPackages that no release has and that exportFile does not list.
func checkExports() error {
	listed, err := readAllowed(exportFile)
	if err != nil {
		return err
	}
	released, err := txtar.ParseFile(goFile)
	if err != nil {
		return err
	}
	now, err := goDeclarations("..", released)
	if err != nil {
		return err
	}
	added, err := newExports(released.Files, now.Files)
	if err != nil {
		return err
	}
	if list := listed.filter(added); len(list) > 0 {
		return fmt.Errorf("%d new exports outside the packages for users; a release would have to keep them:\n  %s\n"+
			"Unexport them, move them to an internal package, or list them with a reason in .ci/%s",
			len(list), strings.Join(list, "\n  "), exportFile)
	}
	if list := listed.unused(); len(list) > 0 {
		return fmt.Errorf("%s has entries that match no new export; remove them: %s",
			exportFile, strings.Join(list, "; "))
	}
	return nil
}

// newExports returns the sorted names that only now has. A new type stands for its fields and methods.
func newExports(released, now []txtar.File) (added []string, err error) {
	before, err := exports(released)
	if err != nil {
		return nil, err
	}
	after, err := exports(now)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(after)) {
		owner := strings.TrimSuffix(name, path.Ext(name))
		if ownerIsNew := after[owner] && !before[owner]; !before[name] && !ownerIsNew {
			added = append(added, name)
		}
	}
	return added, nil
}

// exports returns the exported names in files made by goDeclarations, such as game/loop.Core and game/loop.Core.Save.
// It skips internal packages, userPackages and generatedPackage.
func exports(files []txtar.File) (map[string]bool, error) {
	names := map[string]bool{}
	for _, f := range files {
		pkg := path.Dir(f.Name)
		if isInternal(f) || pkg == generatedPackage || slices.Contains(userPackages, pkg) {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), f.Name, f.Data, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		add := func(owner string, list ...*ast.Ident) {
			for _, name := range list {
				if name.IsExported() {
					names[owner+"."+name.Name] = true
				}
			}
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv == nil {
					add(pkg, n.Name)
				} else {
					add(pkg+"."+baseName(n.Recv.List[0].Type).Name, n.Name)
				}
			case *ast.ValueSpec:
				add(pkg, n.Names...)
			case *ast.TypeSpec:
				add(pkg, n.Name)
				add(pkg+"."+n.Name.Name, members(n.Type)...)
			}
			return true
		})
	}
	return names, nil
}

// members returns the fields of a struct, or the methods of an interface.
func members(t ast.Expr) (names []*ast.Ident) {
	var fields []*ast.Field
	switch t := t.(type) {
	case *ast.StructType:
		fields = t.Fields.List
	case *ast.InterfaceType:
		fields = t.Methods.List
	}
	for _, f := range fields {
		if names = append(names, f.Names...); f.Names == nil {
			names = append(names, baseName(f.Type))
		}
	}
	return names
}

// baseName returns T for a receiver or an embedded type such as *pkg.T[X].
func baseName(t ast.Expr) *ast.Ident {
	switch t := t.(type) {
	case *ast.Ident:
		return t
	case *ast.SelectorExpr:
		return t.Sel
	case *ast.StarExpr:
		return baseName(t.X)
	case *ast.IndexExpr:
		return baseName(t.X)
	case *ast.IndexListExpr:
		return baseName(t.X)
	}
	return ast.NewIdent("_") // a union in a constraint
}
