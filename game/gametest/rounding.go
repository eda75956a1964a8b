package gametest

import (
	"fmt"
	"math"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/inspect"
)

// rounding finds floats that a game changes by less than half a step of their scale in each tick.
//
// From outside, x += 0.01 looks like x = 0.01, which loses nothing. So a suspect counts only if it drifts in a second
// run, in which nothing is rounded. And a player who barely tilts a stick for a while looks the same as such a rule,
// so a suspect is cleared if its gradual changes arrive in any of some further runs.
type rounding struct {
	off        bool
	last, next map[roundedKey]roundedValue
	fields     []*roundedField
	byPath     map[string]*roundedField
}

type roundedKey struct {
	field   *roundedField
	element uint64
}

// roundedValue is in steps of the scale.
type roundedValue struct {
	value float64
	drift float64 // the sum of the small changes in one direction that have led to it
}

type roundedField struct {
	inspect.Rounded
	trends [2]trend // falling, rising
}

// trend sums up a field's changes in one direction, in steps. A small change is one that rounding undoes.
type trend struct {
	small    int
	sum      float64 // of the small changes
	drift    float64 // the largest of any element
	advances bool    // it has changed by a single step, so gradual changes do arrive
}

const (
	minSmallChanges = 30
	roundingNoise   = 1e-5 // steps

	furtherRuns  = 3
	furtherTicks = 600 // however short the test's own runs are
)

func (r *rounding) measure(m inspect.Match) {
	if r.byPath == nil {
		r.byPath, r.last, r.next = map[string]*roundedField{}, map[roundedKey]roundedValue{}, map[roundedKey]roundedValue{}
	}
	m.VisitRounded(func(f *inspect.Rounded, element uint64, steps, rounded float64) {
		field := r.byPath[f.Path]
		if field == nil {
			field = &roundedField{Rounded: *f}
			r.byPath[f.Path], r.fields = field, append(r.fields, field)
		}
		key, now := roundedKey{field, element}, roundedValue{value: rounded}
		if r.off {
			now.value = steps
		}
		if last, ok := r.last[key]; ok {
			now.drift = field.add(steps-last.value, last.drift)
		}
		r.next[key] = now
	})
	r.last, r.next = r.next, r.last
	clear(r.next)
}

// add counts a change of one element, and returns its drift.
func (f *roundedField) add(change, drift float64) float64 {
	t, size := &f.trends[0], math.Abs(change)
	if change > 0 {
		t = &f.trends[1]
	}
	switch {
	case size < roundingNoise:
		return drift
	case size > 0.5+roundingNoise:
		t.advances = t.advances || size < 1.5
		return 0
	case drift*change < 0:
		drift = 0
	}
	t.small, t.sum, t.drift = t.small+1, t.sum+size, max(t.drift, math.Abs(drift+change))
	return drift + change
}

// findings returns the fields of a run whose changes are lost.
func (r *rounding) findings(def game.Def, setup game.Setup, o Options) (list []finding.Finding) {
	var unrounded, further *rounding
	for _, f := range r.fields {
		for direction, t := range f.trends {
			if t.small < minSmallChanges || t.advances {
				continue
			}
			if unrounded == nil {
				unrounded = &rounding{off: true}
				unrounded.play(def, setup, o, o.Ticks)
			}
			free := unrounded.byPath[f.Path]
			if free == nil || free.trends[direction].drift < 2 && free.trends[direction].sum < t.sum/2 {
				continue
			}
			if further == nil {
				further = runFurther(def, setup, o)
			}
			if again := further.byPath[f.Path]; again != nil && again.trends[direction].advances {
				continue
			}
			list = append(list, finding.Finding{
				Rule: "rounding", Symbol: f.Symbol,
				Problem: fmt.Sprintf("%s changes by about %.2g in a tick, and is rounded to steps of %.3g after each",
					def.Language.Path(f.Path), t.sum/float64(t.small)/f.Scale, 1/f.Scale),
				Consequence: "rounding undoes every such change, so the value stands still",
				Fix:         "give it a larger scale, or add up the exact value in another field and copy it to this one",
			})
		}
	}
	return list
}

func runFurther(def game.Def, setup game.Setup, o Options) *rounding {
	r := &rounding{}
	for range furtherRuns {
		setup.Seed++
		r.play(def, setup, o, furtherTicks)
	}
	return r
}

// play measures one more match.
func (r *rounding) play(def game.Def, setup game.Setup, o Options, ticks int) {
	clear(r.last)
	w := &observer{rounding: *r}
	playUnusual(def, setup, o, func(s *Sim, d *driver) {
		w.sim = s
		for range ticks {
			d.drive(s)
			w.step()
		}
	})
	*r = w.rounding
}
