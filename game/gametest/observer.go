package gametest

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/inspect"
	"github.com/overtime-server/overtime/game/structs"
)

// observer watches one run for mistakes that break no requirement of Verify.
type observer struct {
	sim      *Sim
	match    inspect.Match // of the running tick; nil in a game on rows
	found    []finding.Finding
	owners   []finding.Finding // of the first tick that has had any
	rounding rounding
	shots    shots

	succeeded map[string]bool // by the name of a command
}

// step runs a tick of the Sim.
func (w *observer) step() {
	w.match, _ = structs.Inspect(w.sim.Match)
	if w.match != nil {
		w.match.Observe(w)
		defer w.match.Observe(nil)
		w.shots.beginTick(w.sim, w.match)
	}
	w.sim.Step()
	if m, ok := structs.Inspect(w.sim.Match); ok && w.owners == nil {
		w.owners = m.OwnerFindings()
	}
}

// findings returns what the run has shown.
func (w *observer) findings() []finding.Finding {
	if size := len(w.sim.Result); size > game.MaxSend {
		w.Found(finding.Finding{
			Rule: "result-size", Symbol: stateSymbol(w.sim.Match),
			Problem:     fmt.Sprintf("a result has %d bytes, and players are sent at most %d", size, game.MaxSend),
			Consequence: "players get an error instead of the result",
			Fix: "keep the details in the state, or send them to your backend with t." +
				w.sim.Def.Language.Name("Emit"),
		})
	}
	return slices.Concat(w.found, w.owners, w.shots.findings())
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

// Succeeded implements inspect.Observer.
func (w *observer) Succeeded(command string) { w.succeeded[command] = true }

// stateSymbol returns the type that has a game's state.
func stateSymbol(m game.Match) finding.Symbol {
	if m, ok := structs.Inspect(m); ok {
		return m.StateSymbol()
	}
	return finding.SymbolOf(reflect.TypeOf(m), "")
}
