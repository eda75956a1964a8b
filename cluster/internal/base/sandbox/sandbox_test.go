package sandbox

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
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

type scriptFailure struct{ error }

func (scriptFailure) Scripted() {}

func TestAScriptsFailureHasNoLinesOfGo(t *testing.T) {
	err := Run(time.Minute, func() error { panic(scriptFailure{errors.New("Error: no at game.ts:3")}) })
	if err == nil || err.Error() != "panic: Error: no at game.ts:3" {
		t.Errorf("the error is %q", err)
	}
}

// A host that asserts the type of a game.Match does not look through Match. It takes hosting.Find, or Own.
func TestNothingIsHiddenByMistake(t *testing.T) {
	// See hosting.Find.
	hidden := []string{"game.Seer", "binding.Predictor", "Predictor", "Decider", "rope.Saver", "eventDriven"}
	ofWrappers := []string{"staller", "Wrapper", "T"}
	fromMatch := regexp.MustCompile(`(^|\.)(world|[mM]atch|m|w)$`) // the names that hosts give a game.Match
	found := 0
	for _, dir := range []string{"game/loop", "game/gametest", "game/internal/*", "cluster/internal/storage/rehearsal",
		"cluster/internal/tools/rowtypes"} {
		for _, f := range parsed(t, dir) {
			ast.Inspect(f, func(n ast.Node) bool {
				a, ok := n.(*ast.TypeAssertExpr)
				if !ok || a.Type == nil {
					return true
				}
				if !fromMatch.MatchString(types.ExprString(a.X)) {
					return true
				}
				found++
				if name := types.ExprString(a.Type); !slices.Contains(slices.Concat(hidden, ofWrappers), name) {
					t.Errorf("%s: %s does not look through wrappers", dir, types.ExprString(a))
				}
				return true
			})
		}
	}
	if found == 0 {
		t.Error("no host asserts the type of a match: does this test still find them?")
	}
}

// parsed returns the files of a package, without its tests.
func parsed(t *testing.T, dir string) (files []*ast.File) {
	t.Helper()
	names, err := filepath.Glob("../../../../" + dir + "/*.go")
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
