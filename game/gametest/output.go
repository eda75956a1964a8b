package gametest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"unique"

	"github.com/overtime-server/overtime/game/internal/finding"
)

// output is something that leaves a match without being part of its state.
type output struct {
	what, to string
	data     unique.Handle[string] // most saves and results are those of the tick before
}

func newOutput(what, to string, data []byte) output {
	return output{what, to, unique.Make(string(data))}
}

// outputs lists what the last tick has produced, with the result and the saves as they are now.
func (s *Sim) outputs() []output {
	list := []output{newOutput("the result", "", s.Result)}
	for _, m := range s.Sent {
		list = append(list, newOutput("a message", m.To.String(), m.Data))
	}
	for i := len(s.Emitted) - 1; i >= 0 && s.Emitted[i].Tick == s.Tick; i-- {
		list = append(list, newOutput("an event", s.Emitted[i].Name, s.Emitted[i].Data))
	}
	for _, p := range s.Published[min(s.earlierPublished, len(s.Published)):] {
		list = append(list, newOutput("a publication", p.Topic+" "+p.Key, p.Data))
	}
	for _, c := range s.Calls {
		if c.Tick == s.Tick {
			list = append(list, newOutput("a call", c.Service, c.Request))
		}
	}
	for _, player := range slices.Sorted(maps.Keys(s.Saves)) {
		if s.Leaver(player).Number != 0 {
			list = append(list, newOutput("a save", "", s.Saves[player]))
		}
	}
	return list
}

// compareOutputs returns a finding if the last tick of a second run has other outputs than that of the first.
func (s *Sim) compareOutputs(want []output, loaded bool) []finding.Finding {
	got := s.outputs()
	if slices.Equal(want, got) {
		return nil
	}
	return []finding.Finding{{
		Rule: "output", Symbol: stateSymbol(s.Match),
		Problem: fmt.Sprintf("tick %d: %s", s.Tick,
			outputDifference(want, got, " between two runs with the same input")),
		Consequence: "a standby or a replay computes something else than what players have seen",
		Fix:         "compute it from the saved state and the tick alone; " + usualCause(&s.Def, loaded),
	}}
}

// outputDifference names the first output in which two unequal lists differ. where follows the word "differs".
func outputDifference(want, got []output, where string) string {
	none := newOutput("", "", nil)
	want, got = append(slices.Clip(want), none), append(slices.Clip(got), none)
	i := 0
	for want[i] == got[i] {
		i++
	}
	a, b := want[i].data.Value(), got[i].data.Value()
	if a == b {
		a, b = "for "+want[i].to, "for "+got[i].to
	}
	return fmt.Sprintf("%s differs%s: %#.100q and %#.100q", cmp.Or(want[i].what, got[i].what), where, a, b)
}
