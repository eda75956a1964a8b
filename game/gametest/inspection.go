package gametest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/inspect"
	"github.com/overtime-server/overtime/game/internal/running"
	"github.com/overtime-server/overtime/game/internal/wording"
	"github.com/overtime-server/overtime/game/structs"
)

// inspection collects findings and advice from the runs of verify. A nil inspection does nothing.
type inspection struct {
	language *wording.Language
	progress func(stage string) // nil if nobody is told

	found  []finding.Finding
	played game.Match // at the end of the last run

	incomplete error           // why some rules have not run
	skipped    []string        // what else is not checked, and why
	succeeded  map[string]bool // the commands that a handler has accepted

	largeMap string // the first field that is too large for a map
	entries  int    // of that map

	observer *observer  // of the present run
	outputs  [][]output // of each of its ticks
	diverged bool       // a replay has had other outputs
}

func (in *inspection) add(list []finding.Finding) { in.found = append(in.found, list...) }

func (in *inspection) skip(what string) {
	if in != nil {
		in.skipped = append(in.skipped, what)
	}
}

// begin says what the check is busy with from now on.
func (in *inspection) begin(format string, args ...any) {
	if in != nil && in.progress != nil {
		in.progress(fmt.Sprintf(format, args...))
	}
}

// unchecked says what the source check and the runs have left out.
func (in *inspection) unchecked() []string {
	m, ok := structs.Inspect(in.played)
	if !ok {
		return in.skipped
	}
	never := slices.DeleteFunc(slices.Clone(m.CommandNames()), func(name string) bool { return in.succeeded[name] })
	if len(never) == 0 {
		return in.skipped
	}
	return append(slices.Clip(in.skipped), "these commands never succeeded in the random matches, so what they do is "+
		"not checked: "+strings.Join(never, ", ")+"; "+
		in.language.Choose("generate valid ones in Options.Commands", "let a bot send them, or use overtime/test"))
}

// readGame applies the rules that need no tick. src may be nil.
func (in *inspection) readGame(def game.Def, o Options, src source) {
	o, err := o.forGame(def)
	if err != nil {
		return // verify reports it
	}
	s, err := New(def, game.Setup{Seed: o.Seed, Hz: o.Hz, Seats: o.Seats, Settings: o.Settings, Name: o.Name})
	if err != nil {
		return // likewise
	}
	if src != nil {
		var unfollowed []finding.Finding
		in.found, unfollowed, in.incomplete = src.check(s.Def, stateSymbol(s.Match))
		for _, f := range unfollowed {
			if f.Line != 0 {
				f.Problem = fmt.Sprintf("%s:%d: %s", displayPath(f.File), f.Line, f.Problem)
			}
			in.skip(f.Problem)
		}
	}
	if _, typed := structs.Inspect(s.Match); !typed && s.Def.TypeInfo != "" {
		in.incomplete = errors.New("a type of its own wraps its matches; also check the result of Rules.Game")
	}
	in.add(definitionFindings(s))
}

// beginRun returns the function that steps the run's Sim.
func (in *inspection) beginRun(s *Sim) (step func()) {
	if in == nil {
		return s.Step
	}
	in.observer, in.outputs = &observer{sim: s, succeeded: in.succeeded}, nil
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
	in.add(absentSaveFindings(def, setup, o))
	if m, ok := running.Of(in.played); ok && in.largeMap == "" {
		in.largeMap, in.entries = m.LargeMap()
	}
	if m, ok := structs.Inspect(in.played); ok {
		in.add(m.TypeFindings())
		in.add(in.observer.rounding.findings(def, setup, o))
		if first {
			in.add(secondRoundFindings(def, setup, o))
			in.tryConversions(m, o)
		}
	}
}

// conversionTimeout bounds the wait for a ConvertOldSave that loops on a save which no player can have.
const conversionTimeout = 10 * time.Second

func (in *inspection) tryConversions(m inspect.Match, o Options) {
	done := make(chan []finding.Finding, 1)
	go func() { done <- m.ConversionFindings(o.Strict || underDev()) }()
	select {
	case list := <-done:
		in.add(list)
	case <-time.After(conversionTimeout):
		in.incomplete = errors.New(in.language.Choose("its ConvertOldSave", "the function of its playerSave") +
			" does not return for a made-up save, in which any field may be zero")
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
