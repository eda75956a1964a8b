//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// saturated is the share of a core from which its processes no longer keep up.
const saturated = 0.9

// errSaturated refuses a row. A server sends less to bots that fall behind, so its figures would be wrong.
var errSaturated = errors.New("the bots were saturated")

// sample holds the figures of one measurement by name. "bots" is the busy share of the bots' core.
type sample map[string]float64

func (s sample) String() string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(s)) {
		parts = append(parts, name+"="+precise(s[name]))
	}
	return strings.Join(parts, " ")
}

// rounded returns the finite figures of a sample, with four significant digits.
func (s sample) rounded() sample {
	short := sample{}
	for name, v := range s {
		if !math.IsNaN(v) && !math.IsInf(v, 0) {
			short[name], _ = strconv.ParseFloat(strconv.FormatFloat(v, 'g', 4, 64), 64) // it has just been formatted
		}
	}
	return short
}

// result holds the measurements of one row. With an error, it has no figures.
type result struct {
	samples []sample
	err     error
}

func (r *result) failure() error {
	if r == nil {
		return nil
	}
	return r.err
}

// values returns a figure from every round, in ascending order.
func (r *result) values(figure string) (all []float64) {
	if r == nil || r.err != nil {
		return nil
	}
	for _, s := range r.samples {
		if v, ok := s[figure]; ok {
			all = append(all, v)
		}
	}
	slices.Sort(all)
	return all
}

// median returns NaN for a figure that was not measured.
func (r *result) median(figure string) float64 {
	all := r.values(figure)
	if len(all) == 0 {
		return math.NaN()
	}
	return (all[len(all)/2] + all[(len(all)-1)/2]) / 2
}

// results are indexed by the name of the row.
type results map[string]*result

// samples returns the measurements of the rows that have not failed, with four significant digits. It leaves out
// figures that the machine does not count.
func (all results) samples() map[string][]sample {
	rows := map[string][]sample{}
	for name, r := range all {
		if r.err != nil {
			continue
		}
		for _, s := range r.samples {
			rows[name] = append(rows[name], s.rounded())
		}
	}
	return rows
}

// side is a checkout that is measured.
type side struct {
	name     string
	checkout string // its folder
	subject  string // path of its build of ./subject
	results  results

	templates string // path of the build with its templates, if a row needs it
}

// measureAll measures every row in each round, so that a slow minute of the machine affects all rows alike. The sides
// take turns to go first. A measurement that fails is repeated once; after a second failure the row is not reported.
func measureAll(ctx context.Context, rows []row, sides []*side, rounds int, measure func(row, *side) (sample, error),
	progress io.Writer) error {
	for round := range rounds {
		for _, r := range rows {
			for i := range sides {
				s := sides[(i+round)%len(sides)]
				if r.once && round > 0 || !r.compared && s != sides[0] || s.results[r.name].failure() != nil {
					continue
				}
				if s.results[r.name] == nil {
					s.results[r.name] = &result{}
				}
				label := fmt.Sprintf("%d/%d %-22s %-7s", round+1, rounds, r.name, s.name)
				var got sample
				var err error
				for range 2 {
					if got, err = measure(r, s); ctx.Err() != nil {
						return ctx.Err()
					}
					if err == nil && got["bots"] >= saturated {
						err = fmt.Errorf("%w (their core was %.0f%% busy)", errSaturated, 100*got["bots"])
					}
					if err == nil {
						fmt.Fprintln(progress, label, got)
						break
					}
					fmt.Fprintln(progress, label, "discarded:", err)
				}
				s.results[r.name] = &result{append(s.results[r.name].samples, got), err}
			}
		}
	}
	return nil
}
