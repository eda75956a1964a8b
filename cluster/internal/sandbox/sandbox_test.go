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

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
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

// What rules ask of their match arrives there.
func TestHostPassesCallsOn(t *testing.T) {
	s, err := gametest.New(game.Def{
		Name: "g", Version: 1, Kinds: []game.Kind{{Name: "k", Fields: []game.Field{{Name: "n", Bits: 1}}}}, New: func(game.Setup) (game.Match, error) { return nothing{}, nil },
	}, game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	s.Join(game.Player{Name: "Ann"})
	tick := game.Tick{Host: Host{To: func() game.Host { return s }}}
	tick.Send(game.All, []byte("hello"))
	tick.SetTeam(1, 2)
	tick.Lock(true)
	tick.Finish(nil)
	first, second := tick.NewID(), tick.NewID()
	if len(s.Sent) != 1 || s.Players[0].Team != 2 || !s.Locked || !s.Finished || first == second {
		t.Errorf("the match has %+v", s)
	}
}

type rewinder struct{ game.Host }

func (rewinder) SawByKeyOnly() bool { return true }
func (rewinder) SawAt(player, row, tick uint32) []int32 {
	return []int32{int32(player), int32(row), int32(tick)}
}

// Without these, structs.Saw would give other answers under overtime dev and in a replay than on a server.
func TestHostPassesOnWhatSawNeeds(t *testing.T) {
	h := Host{To: func() game.Host { return rewinder{} }}
	if got := h.SawAt(1, 2, 3); !reflect.DeepEqual(got, []int32{1, 2, 3}) || !h.SawByKeyOnly() {
		t.Errorf("SawAt is %v, SawByKeyOnly %t", got, h.SawByKeyOnly())
	}
}

type keeper struct{ game.Host }

func (keeper) SaveIsLater(player uint32) bool   { return player == 2 }
func (keeper) Leaver(player uint32) game.Player { return game.Player{Number: player} }

// Without these, a game would write other saves and grants under overtime dev and in a replay than on a server.
func TestHostPassesOnWhatSavesAndGrantsNeed(t *testing.T) {
	h := Host{To: func() game.Host { return keeper{} }}
	if h.SaveIsLater(1) || !h.SaveIsLater(2) || h.Leaver(3).Number != 3 {
		t.Errorf("SaveIsLater is %t and %t, Leaver %+v", h.SaveIsLater(1), h.SaveIsLater(2), h.Leaver(3))
	}
}

type nothing struct{}

func (nothing) Step(*game.Tick)      {}
func (nothing) Rows(*game.Rows)      {}
func (nothing) Save(b []byte) []byte { return b }
func (nothing) Load([]byte) error    { return nil }

// Host and Match have the methods of every optional interface that package game looks for in Tick.Host, and package loop in Core.world.
func TestNothingOptionalIsHidden(t *testing.T) {
	for _, x := range []struct {
		dir, field string
		has        reflect.Type
	}{
		{"game", "Host", reflect.TypeFor[Host]()},
		{"game/loop", "world", reflect.TypeFor[Match]()},
	} {
		names := optional(t, x.dir, x.field)
		if len(names) == 0 {
			t.Errorf("%s looks for no optional interface: does this test still find them?", x.dir)
		}
		for _, name := range names {
			for _, method := range methods(t, name) {
				if _, ok := x.has.MethodByName(method); !ok {
					t.Errorf("%s lacks the method %s of game.%s", x.has, method, name)
				}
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
			switch x := a.Type.(type) {
			case *ast.Ident:
				if dir == "game" {
					names = append(names, x.Name)
				}
			case *ast.SelectorExpr:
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
