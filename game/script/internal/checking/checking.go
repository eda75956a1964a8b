// Package checking runs gametest.CheckVersions for a game in TypeScript, without go test.
package checking

import (
	"fmt"
	"io"
	"runtime"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/script/internal/bundle"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
)

// A Game is what is checked.
type Game struct {
	Def      game.Def
	Declared *declaration.Game
	Dir      string // the author's folder
	Outline  bundle.Outline

	// Start returns the game on an engine that has run no handler yet, and the function that ends that engine.
	Start func() (def game.Def, stop func(), err error)

	Progress func(game, stage string) // may be nil
}

// run writes what the check finds to out, and reports whether the game has passed. found is about the game's
// declaration, and versions is the folder of the recorded versions.
func run(g Game, found []finding.Finding, versions string, o gametest.Options, out io.Writer) (passed bool) {
	t := &test{source: readSource(g), out: out, start: g.Start, found: found, progress: g.Progress}
	defer func() {
		switch p := recover().(type) {
		case nil, stop:
		case runtime.Error: // no mistake of the author's
			panic(p)
		default:
			t.Error(p)
		}
	}()
	gametest.CheckVersions(t, g.Def, versions, t.withName(g.Def, o))
	return !t.failed
}

// stop is the panic with which Fatal ends a check.
type stop struct{}

// test has the methods of testing.TB that package gametest calls. It is also a finding.Script.
type test struct {
	testing.TB // nil
	*source

	out    io.Writer
	start  func() (game.Def, func(), error)
	found  []finding.Finding
	failed bool

	progress func(game, stage string)
}

// Progress is told by package gametest what it is busy with.
func (t *test) Progress(stage string) {
	if t.progress != nil {
		t.progress(t.declared.Def.Name, stage)
	}
}

// Findings makes package gametest report them as it does those in the source of a game in Go.
func (t *test) Findings() []finding.Finding { return append(t.reliances(), t.found...) }

// StartEngine makes package gametest look for what passes from one match to another.
func (t *test) StartEngine() (def game.Def, stop func(), err error) { return t.start() }

func (t *test) print(text string) { fmt.Fprintln(t.out, text) }

func (t *test) Helper()      {}
func (t *test) Failed() bool { return t.failed }

func (t *test) Logf(format string, args ...any) { t.print(fmt.Sprintf(format, args...)) }

func (t *test) Errorf(format string, args ...any) { t.Error(fmt.Sprintf(format, args...)) }

func (t *test) Error(args ...any) {
	t.failed = true
	t.print("error: " + strings.TrimSpace(fmt.Sprint(args...)))
}

func (t *test) Fatal(args ...any) {
	t.Error(args...)
	panic(stop{})
}
