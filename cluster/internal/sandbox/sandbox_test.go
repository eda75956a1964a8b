package sandbox

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestRun(t *testing.T) {
	bad := errors.New("bad")
	if err := Run(time.Second, func() error { return bad }); err != bad {
		t.Errorf("an error became %v", err)
	}
	err := Run(time.Second, func() error {
		var none []int
		_ = none[len(os.Args)]
		return nil
	})
	lines := strings.Split(err.Error(), "\n")
	if !strings.HasPrefix(lines[0], "panic: runtime error: index out of range") || len(lines) < 2 || !strings.Contains(lines[1], "sandbox_test.go:") {
		t.Errorf("a panic became %q", err)
	}
	synctest.Test(t, func(t *testing.T) {
		end := make(chan struct{})
		defer close(end)
		if err := Run(time.Second, func() error { <-end; return nil }); err != ErrStuck {
			t.Errorf("rules that do not return: %v", err)
		}
	})
}

// Match has the methods of every optional interface that package loop looks for in Core.world.
func TestNothingOptionalIsHidden(t *testing.T) {
	names := optional(t, "game/loop", "world")
	if len(names) == 0 {
		t.Error("package loop looks for no optional interface: does this test still find them?")
	}
	for _, name := range names {
		for _, method := range methods(t, name) {
			if _, ok := reflect.TypeFor[Match]().MethodByName(method); !ok {
				t.Errorf("Match lacks the method %s of game.%s", method, name)
			}
		}
	}
}

// parsed returns the files of a package, without its tests.
func parsed(t *testing.T, dir string) (files []*ast.File) {
	t.Helper()
	names, err := filepath.Glob("../../../" + dir + "/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		src, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, src, 0)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
	}
	return files
}

// optional lists the interfaces of package game that the code of a package looks for in what a field holds.
func optional(t *testing.T, dir, field string) (names []string) {
	for _, f := range parsed(t, dir) {
		ast.Inspect(f, func(n ast.Node) bool {
			a, ok := n.(*ast.TypeAssertExpr)
			if !ok {
				return true
			}
			if from, ok := a.X.(*ast.SelectorExpr); !ok || from.Sel.Name != field {
				return true
			}
			if x, ok := a.Type.(*ast.SelectorExpr); ok && x.X.(*ast.Ident).Name == "game" {
				names = append(names, x.Sel.Name)
			}
			return true
		})
	}
	return names
}

// methods lists those of an interface of package game.
func methods(t *testing.T, name string) (list []string) {
	for _, f := range parsed(t, "game") {
		if o := f.Scope.Lookup(name); o != nil {
			for _, m := range o.Decl.(*ast.TypeSpec).Type.(*ast.InterfaceType).Methods.List {
				list = append(list, m.Names[0].Name)
			}
		}
	}
	if list == nil {
		t.Errorf("package game has no interface %s with methods", name)
	}
	return list
}
