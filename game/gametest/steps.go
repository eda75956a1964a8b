package gametest

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// step is one tick of a row.
type step struct {
	Before []int32 `json:"before"` // one tick earlier
	Row    []int32 `json:"row"`
	Input  []int   `json:"input"` // four axes, the buttons, and any extra axes
	After  []int32 `json:"after"`
}

// Steps records how a player's row follows their input, and returns it as JSON. The C# and Godot clients predict with
// a step function, which is a copy of the movement rules; they check that copy against these vectors.
//
// One player plays alone with seeded random input, and the first row of the kind is taken to be theirs. In a game of
// package structs, the element's own and team fields are joined to it. The clients compare the given fields, by default
// all of the kind itself but texts. Leave out fields that depend on more than the row and the input.
func Steps(def game.Def, kind string, fields ...string) ([]byte, error) {
	k := slices.IndexFunc(def.Kinds, func(k game.Kind) bool { return k.Name == kind })
	if k < 0 {
		return nil, fmt.Errorf("game %s has no kind %q", def.Name, kind)
	}
	var all, numbers []string
	parts := []uint8{uint8(k)}
	for i, other := range def.Kinds {
		if def.TypeInfo != "" && strings.HasPrefix(other.Name, kind+"~") {
			parts = append(parts, uint8(i))
		}
	}
	for i, part := range parts {
		for _, f := range def.Kinds[part].Fields {
			if all = append(all, f.Name); !f.Text {
				numbers = append(numbers, f.Name)
			}
		}
		if i == 0 && len(fields) == 0 {
			fields = slices.Clone(numbers)
		}
	}
	for _, name := range fields {
		if !slices.Contains(numbers, name) {
			return nil, fmt.Errorf("kind %s has no numeric field %q; it has %q", kind, name, numbers)
		}
	}
	sim, err := New(def, game.Setup{Seed: 1})
	if err != nil {
		return nil, err
	}
	steps := recordSteps(sim, parts)
	if len(steps) == 0 {
		return nil, fmt.Errorf("a player who is alone in a match sees no row of kind %s", kind)
	}
	return json.Marshal(map[string]any{"kind": kind, "fields": all, "compare": fields, "steps": steps})
}

// recordSteps keeps the ticks in which the row's motion changes, as at a turn or a wall, and some of the others.
func recordSteps(sim *Sim, parts []uint8) (steps []step) {
	const ticks, maxSteps, meanHold, sampling = 4000, 400, 40, 50
	random := game.NewRand(1)
	player := sim.Join(game.Player{ID: "player"})
	var in game.Input
	var before, row []int32
	for tick := 0; tick < ticks && len(steps) < maxSteps && !sim.Ended; tick++ {
		if tick == 0 || random.Chance(1, meanHold) {
			for i := range sim.axes() {
				*in.Axis(i) = []int16{0, math.MaxInt16, -math.MaxInt16, int16(random.Uint64())}[random.IntN(4)]
			}
			in.Buttons = uint16(random.Uint64())
		}
		sim.Input(player, in)
		sim.Step()
		sim.Collect()
		after := joinFirstRows(sim.ViewOf(player), sim.Def.Kinds, parts)
		if before != nil && row != nil && after != nil && (tick%sampling == 0 || !steady(before, row, after)) {
			input := []int{int(in.Axes[0]), int(in.Axes[1]), int(in.Axes[2]), int(in.Axes[3]), int(in.Buttons)}
			for _, axis := range in.Extra[:sim.axes()-game.NumAxes] {
				input = append(input, int(axis))
			}
			steps = append(steps, step{before, row, input, after})
		}
		before, row = row, after
	}
	return steps
}

// joinFirstRows returns the first row of each part, or nil if the first part has none. One that is hidden is all zeros.
func joinFirstRows(view game.View, kinds []game.Kind, parts []uint8) (joined []int32) {
	for _, part := range parts {
		start := len(joined)
		view.Each(part, func(_ uint32, values []int32) {
			if len(joined) == start {
				joined = append(joined, values...)
			}
		})
		if joined == nil {
			return nil
		}
		joined = append(joined, make([]int32, start+len(kinds[part].Fields)-len(joined))...)
	}
	return joined
}

func steady(before, row, after []int32) bool {
	for i := range row {
		if after[i]-row[i] != row[i]-before[i] {
			return false
		}
	}
	return true
}
