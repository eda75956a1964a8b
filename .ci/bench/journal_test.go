//go:build linux

package main

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestResumeMeasuresOnlyWhatIsMissing(t *testing.T) {
	o := options{root: t.TempDir(), window: time.Second}
	rows := mustSelect(t, options{rows: "idle/1,idle/3"})
	var calls float64
	run := func(rounds int, fails func(row) bool) results {
		t.Helper()
		j, err := openJournal(o)
		if err != nil {
			t.Fatal(err)
		}
		s := &side{results: results{}}
		measure := j.around(func(r row, _ *side) (sample, error) {
			calls++
			if fails(r) {
				return nil, errors.New("broken")
			}
			return sample{"cpu": calls}, nil
		})
		if err := measureAll(t.Context(), rows, []*side{s}, rounds, measure, io.Discard); err != nil {
			t.Fatal(err)
		}
		return s.results
	}
	run(2, func(r row) bool { return r.name == "idle/3" && calls > 2 }) // twice in the second round
	o.resume = true
	all := run(3, func(row) bool { return false })
	one, three := all["idle/1"].values("cpu"), all["idle/3"].values("cpu")
	if !slices.Equal(one, []float64{1, 3, 7}) || !slices.Equal(three, []float64{2, 6, 8}) {
		t.Errorf("the rows have %v and %v", one, three)
	}
	o.window *= 2
	if _, err := openJournal(o); err == nil || !strings.Contains(err.Error(), "WINDOW=1s") {
		t.Errorf("with another window: %v", err)
	}
}

func TestEarlierLossAndCrowdKeepTheirDates(t *testing.T) {
	root := copyPages(t)
	earlier := figures{Loss: "client\trtt\ngo\t77\n", LossAbout: "On Monday."}
	earlier.Crowd = crowdFigures{About: "On Tuesday.", Capacity: 1, Points: []sample{{"load": 1}}}
	now := figures{About: "On Friday."}
	if err := errors.Join(earlier.publish(root), now.keepEarlier(root), now.publish(root)); err != nil {
		t.Fatal(err)
	}
	text := readPage(t, root, benchmarksPage) + readPage(t, root, sizingPage)
	for _, want := range []string{"On Monday.\n\n| client", "| go | 77 |", "On Tuesday.", "On Friday."} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
}
