package gametest

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/inspect"
)

// inspection collects findings and advice from the runs of verify. A nil inspection does nothing.
type inspection struct {
	source source // may be nil
	found  []finding.Finding
	played game.Match // at the end of the last run

	largeMap string // the first field that is too large for a map
	entries  int    // of that map

	observer *observer  // of the present run
	outputs  [][]output // of each of its ticks
	diverged bool       // a replay has had other outputs
}

func (in *inspection) add(list []finding.Finding) { in.found = append(in.found, list...) }

// beginRun returns the function that steps the run's Sim.
func (in *inspection) beginRun(s *Sim) (step func()) {
	if in == nil {
		return s.Step
	}
	if in.observer == nil {
		if in.source != nil {
			in.add(in.source.check(s.Def, stateSymbol(s.Match)))
		}
		in.add(definitionFindings(s))
	}
	in.observer, in.outputs = &observer{sim: s}, nil
	return func() {
		in.observer.step()
		if s.Def.Exact {
			in.outputs = append(in.outputs, s.outputs())
		}
	}
}

func (in *inspection) endRun(def game.Def, setup game.Setup, o Options) {
	if in == nil {
		return
	}
	first := in.played == nil
	in.played = in.observer.sim.Match
	in.add(in.observer.findings())
	if m, ok := in.played.(interface{ LargeMap() (string, int) }); ok && in.largeMap == "" {
		in.largeMap, in.entries = m.LargeMap()
	}
	if m, ok := in.played.(inspect.Match); ok {
		in.add(m.TypeFindings())
		in.add(in.observer.rounding.findings(def, setup, o))
		if first {
			in.add(secondRoundFindings(def, setup, o))
		}
	}
}

// replayed follows the tick with an index in a replay of the present run.
func (in *inspection) replayed(s *Sim, index int, loaded bool) {
	if in != nil && !in.diverged {
		list := s.compareOutputs(in.outputs[index], loaded)
		in.add(list)
		in.diverged = list != nil
	}
}

// playUnusual plays a match in a way that no server would. So a panic only ends it.
func playUnusual(def game.Def, setup game.Setup, o Options, play func(*Sim, *driver)) {
	defer func() { _ = recover() }()
	if s, err := New(def, setup); err == nil {
		play(s, newDriver(setup.Seed, o))
	}
}
