//go:build linux

package main

import (
	"fmt"
	"path/filepath"
	"time"
)

const journalFile = "bin/benchmarks.json"

// journal holds the valid measurements of the latest run that fills the pages, so that another can continue it.
type journal struct {
	Warmup, Window time.Duration
	figures

	file string
}

// openJournal returns the journal of the run to resume, or else an empty one.
func openJournal(o options) (*journal, error) {
	j := &journal{Warmup: o.warmup, Window: o.window, file: filepath.Join(o.root, journalFile)}
	j.Rows = map[string][]sample{}
	if !o.resume {
		return j, nil
	}
	if err := readJSON(j.file, j); err != nil {
		return nil, fmt.Errorf("there is no run to resume: %w", err)
	}
	if j.Warmup != o.warmup || j.Window != o.window {
		return nil, fmt.Errorf("the run to resume has WARMUP=%v WINDOW=%v; set the same", j.Warmup, j.Window)
	}
	return j, nil
}

func (j *journal) save() error { return writeJSON(j.file, j) }

// around returns a measurement that takes a row's next round from the journal, or else measures and saves it.
func (j *journal) around(measure func(row, *side) (sample, error)) func(row, *side) (sample, error) {
	return func(r row, s *side) (sample, error) {
		if round := len(s.results[r.name].samples); round < len(j.Rows[r.name]) {
			return j.Rows[r.name][round], nil
		}
		got, err := measure(r, s)
		if err != nil || got["bots"] >= saturated {
			return got, err
		}
		j.Rows[r.name] = append(j.Rows[r.name], got.rounded())
		return got, j.save()
	}
}
