package gametest

import (
	"bytes"
	"fmt"
	"reflect"
	"regexp"
	"runtime"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/inspect"
)

// observer watches one run for mistakes that break no requirement of Verify.
type observer struct {
	sim      *Sim
	match    inspect.Match // of the running tick; nil in a game on rows
	found    []finding.Finding
	rounding rounding
	shots    shots

	// As they were before the running request.
	requester   uint32
	state, save []byte
	scratch     []byte
	reported    map[string]bool // requests that have a finding
}

// step runs a tick of the Sim.
func (w *observer) step() {
	w.match, _ = w.sim.Match.(inspect.Match)
	if w.match != nil {
		w.match.Observe(w)
		defer w.match.Observe(nil)
		w.shots.beginTick(w.sim, w.match)
	}
	w.sim.Step()
}

// findings returns what the run has shown.
func (w *observer) findings() []finding.Finding {
	if size := len(w.sim.Result); size > game.MaxSend {
		w.Found(finding.Finding{
			Rule: "result-size", Symbol: stateSymbol(w.sim.Match),
			Problem:     fmt.Sprintf("a result has %d bytes, and players are sent at most %d", size, game.MaxSend),
			Consequence: "players only learn that the round is over",
			Fix:         "keep the details in the state, or send them to your backend with t.Emit",
		})
	}
	return append(w.found, w.shots.findings()...)
}

// Found implements inspect.Observer.
func (w *observer) Found(f finding.Finding) { w.found = append(w.found, f) }

// Saw implements inspect.Observer.
func (w *observer) Saw(player uint32, pressed bool) { w.shots.saw(w.match, player, pressed) }

// BeforeRounding implements inspect.Observer.
func (w *observer) BeforeRounding() bool {
	w.rounding.measure(w.match)
	return !w.rounding.off
}

// BeforeRequest implements inspect.Observer.
func (w *observer) BeforeRequest(player uint32) {
	w.requester, w.state, w.save = player, w.sim.Match.Save(w.state[:0]), w.sim.Saves[player]
}

// Refused implements inspect.Observer.
func (w *observer) Refused(what string, handler any, err error) {
	if w.reported[what] {
		return
	}
	w.scratch = w.sim.Match.Save(w.scratch[:0])
	changed := changedField("state", w.state, w.scratch)
	if changed == "" && !w.match.HasLiveSaves() {
		changed = changedField("save", w.save, w.sim.Saves[w.requester])
	}
	if changed == "" {
		return
	}
	if w.reported == nil {
		w.reported = map[string]bool{}
	}
	w.reported[what] = true
	f := declarationOf(handler)
	f.Rule = "refusal"
	f.Problem = fmt.Sprintf("the %s returns the error %.80q after it has changed %s", what, err, changed)
	f.Consequence = "an error does not undo that change, so whoever is refused still pays or gains"
	f.Fix = "check everything first, and change the state only after the last return of an error"
	w.Found(f)
}

// changedField returns the path of the first value that differs between two states or saves, or "". A value that is
// only created, and stays empty, does not count.
func changedField(root string, before, after []byte) string {
	var a, b any
	if bytes.Equal(before, after) || len(before) > 0 && !decode(before, &a) || !decode(after, &b) {
		return ""
	}
	a, b = withoutEmpty(a), withoutEmpty(b)
	if a == nil {
		a = map[string]any{}
	}
	if b == nil {
		b = map[string]any{}
	}
	path, _, _ := strings.Cut(fieldOf(root, a, b), ", which ")
	return path
}

var pointerMethod = regexp.MustCompile(`^(.+)\.\(\*(\w+)\)\.(\w+)$`)

// declarationOf returns a finding that has only the position of a function.
func declarationOf(function any) (f finding.Finding) {
	fn := runtime.FuncForPC(reflect.ValueOf(function).Pointer())
	if m := pointerMethod.FindStringSubmatch(fn.Name()); m != nil { // it may be promoted, and have no line of its own
		f.Symbol = finding.Symbol{Package: strings.ReplaceAll(m[1], "%2e", "."), Type: m[2], Member: m[3]}
	} else if fn != nil {
		f.File, f.Line = fn.FileLine(fn.Entry())
	}
	return f
}

// stateSymbol returns the type that has a game's state.
func stateSymbol(m game.Match) finding.Symbol {
	if m, ok := m.(inspect.Match); ok {
		return m.StateSymbol()
	}
	return finding.SymbolOf(reflect.TypeOf(m), "")
}
