package capacity

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// Report is the result of one or more runs that loaded a server at the same time.
type Report struct {
	Result Result
	Steps  []Step // merged
	Runs   []Run
}

// Named is a run with the name of its file, for errors.
type Named struct {
	File string
	Run
}

// Merge adds up the steps that the runs measured at the same time. A run that starts later joins in from its first
// step. The report ends with the run that ends first, because the load drops then.
func Merge(named ...Named) (*Report, error) {
	if len(named) == 0 {
		return nil, errors.New("there are no reports to merge")
	}
	report := &Report{}
	for i, a := range named {
		for _, b := range named[:i] {
			if err := fit(&b.Run, &a.Run); err != nil {
				return nil, fmt.Errorf("%s and %s cannot be merged: %w", b.File, a.File, err)
			}
		}
		if len(a.Steps) == 0 && len(named) > 1 {
			return nil, fmt.Errorf("%s cannot be merged: it has no complete step", a.File)
		}
		report.Runs = append(report.Runs, a.Run)
	}
	first := slices.MinFunc(report.Runs, func(a, b Run) int { return a.lastStart().Compare(b.lastStart()) })
	var starts []time.Time
	for _, r := range report.Runs {
		for _, s := range r.Steps {
			starts = append(starts, s.Start)
		}
	}
	slices.SortFunc(starts, time.Time.Compare)
	together := len(named) == 1
	for _, start := range slices.CompactFunc(starts, time.Time.Equal) {
		if step, count := mergeAt(report.Runs, start); count > 0 {
			report.Steps, together = append(report.Steps, step), together || count == len(named)
		}
	}
	if !together {
		spans := ""
		for _, n := range named {
			spans += fmt.Sprintf("\n  %s: %s to %s UTC", n.File,
				n.Steps[0].Start.UTC().Format(time.DateTime), n.lastStart().UTC().Format(time.TimeOnly))
		}
		return nil, errors.New("the reports have no step in common; run the processes at the same time, " +
			"on machines whose clocks are synchronized" + spans)
	}
	report.Result = judge(report.Runs, &first, report.Steps)
	return report, nil
}

// mergeAt adds up the steps that start at a time, and counts them. The count is 0 if a run that had begun has no such
// step: it had ended, or its players were still joining, so the load is unknown.
func mergeAt(runs []Run, start time.Time) (sum Step, count int) {
	for _, r := range runs {
		if s, ok := r.stepAt(start); ok {
			sum, count = sum.add(s), count+1
		} else if r.Steps[0].Start.Before(start) {
			return Step{}, 0
		}
	}
	return sum, count
}

func (r *Run) stepAt(start time.Time) (Step, bool) {
	i, ok := slices.BinarySearchFunc(r.Steps, start, func(s Step, t time.Time) int { return s.Start.Compare(t) })
	if !ok {
		return Step{}, false
	}
	return r.Steps[i], true
}

func (r *Run) lastStart() time.Time {
	if len(r.Steps) == 0 {
		return time.Time{}
	}
	return r.Steps[len(r.Steps)-1].Start
}

// fit says why two runs do not belong into one report.
func fit(a, b *Run) error {
	sameNode := slices.ContainsFunc(a.Nodes, func(id string) bool { return slices.Contains(b.Nodes, id) })
	switch {
	case a.ID == b.ID:
		return errors.New("both have the same run, whose players would count twice")
	case a.Game != b.Game:
		return fmt.Errorf("they are of different games, %q and %q", a.Game, b.Game)
	case len(a.Steps) == 0 || len(b.Steps) == 0:
		return nil
	case a.Interval != b.Interval:
		return fmt.Errorf("their frame intervals differ: %.4g ms and %.4g ms", a.Interval, b.Interval)
	case a.Limit != b.Limit:
		return fmt.Errorf("their limits differ: %.4g ms and %.4g ms; use the same --max-gap", a.Limit, b.Limit)
	case a.Window != b.Window || a.Period != b.Period:
		return fmt.Errorf("their steps differ in length: %g s and %g s; use the same --duration", a.Window, b.Window)
	case len(a.Nodes) > 0 && len(b.Nodes) > 0 && !sameNode:
		return fmt.Errorf("they loaded different servers: %q and %q have no node in common", a.Target, b.Target)
	}
	return nil
}
