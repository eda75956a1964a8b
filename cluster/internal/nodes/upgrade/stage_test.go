package upgrade

import (
	"testing"

	"github.com/overtime-server/overtime/game/journal"
)

const (
	last   = journal.Previous
	coming = last + 1 // the format of this release
)

// states are all that a node can have, in their order.
var states = []state{undecided, {coming, fresh}, {last, fresh}, {last, confirmed}, {coming, confirmed}}

// oldStates are those of earlier releases that stand for an old format.
var oldStates = []state{{9, fresh}, {8, fresh}, untracked, {8, confirmed}, {9, confirmed}}

// eachFacts calls a function with all that a node of a release can find.
func eachFacts(newest journal.Format, try func(facts)) {
	for common := last; common <= newest; common++ {
		for _, requested := range []journal.Format{0, last, newest} {
			for _, surveyed := range []bool{false, true} {
				f := facts{common: common, requested: requested, surveyed: surveyed}
				try(f)
				f.database = true
				try(f)
				for f.schema = 7; f.schema <= newest; f.schema++ {
					for _, f.recorded = range []bool{false, true} {
						try(f)
					}
				}
			}
		}
	}
}

func TestOrderOfStates(t *testing.T) {
	for i, a := range states {
		for j, b := range states {
			if got := a.raise(b); got != states[max(i, j)] {
				t.Errorf("%v and %v give %v", a, b, got)
			}
		}
	}
}

func TestNothingIsConfirmedWithoutARequest(t *testing.T) {
	for _, s := range states {
		eachFacts(coming, func(f facts) {
			next, migrate := s.next(f)
			asked := next.Format == f.requested || f.recorded && next.Format == f.schema
			confirms := next != s && next.Stage == confirmed
			if confirms && (!asked || !f.surveyed || next.Format > f.common || f.database && next.Format > f.schema) ||
				migrate != 0 && (migrate <= f.schema || migrate > f.common || !f.surveyed) ||
				migrate > max(f.requested, last) ||
				s.Stage != unknown && !confirms && next.writes() > s.writes() || next.compare(s) < 0 {
				t.Errorf("%v with %+v: %v, migrate %d", s, f, next, migrate)
			}
		})
	}
}

// The previous release must read each state as it is meant, unless the cluster has left that release behind.
func TestGoingBackKeepsTheState(t *testing.T) {
	for _, s := range states {
		eachFacts(coming, func(f facts) {
			next, _ := s.next(f)
			if next.writes() < coming && next.within(last) != next {
				t.Errorf("%v with %+v: %v is read as %v", s, f, next, next.within(last))
			}
		})
	}
}

func TestClusterKeepsItsFormatUntilItConfirms(t *testing.T) {
	for _, c := range []struct {
		name   string
		stored state
		want   journal.Format
	}{
		{"begun with the previous release", state{last, fresh}, last},
		{"confirmed with it", state{last, confirmed}, last},
	} {
		for _, newest := range []journal.Format{last, coming} {
			for _, f := range []facts{{}, {database: true}, {database: true, schema: c.want}} {
				s := c.stored.within(newest)
				f.surveyed = true
				for _, f.common = range []journal.Format{last, newest} { // during the rolling upgrade, and after it
					if s, _ = s.next(f); s != c.stored || s.writes() != c.want || s.excludes(last) {
						t.Errorf("%s, with %+v: %v", c.name, f, s)
					}
				}
				// An empty node joins, before or after it has taken itself for a new cluster.
				for _, empty := range []state{undecided, begunWith(newest)} {
					if got := empty.raise(s); got != s {
						t.Errorf("%s: %v becomes %v", c.name, empty, got)
					}
				}

				f.requested = newest
				s, migrate := s.next(f)
				if (migrate == newest) != (f.schema != 0 && f.schema < newest) {
					t.Errorf("%s, with %+v: migrate %d", c.name, f, migrate)
				}
				if f.database {
					f.schema = newest
				}
				if s, _ = s.next(f); s != (state{newest, confirmed}) || s.excludes(last) != (newest == coming) {
					t.Errorf("%s, with %+v: %v", c.name, f, s)
				}
			}
		}
	}
}

func TestStateOfAnEmptyNode(t *testing.T) {
	for _, c := range []struct {
		name string
		facts
		want state
	}{
		{"a new cluster", facts{common: coming, surveyed: true}, state{coming, fresh}},
		{"a new database", facts{common: coming, database: true, schema: coming}, state{coming, fresh}},
		{"before the survey", facts{common: coming}, undecided},
		{"before an earlier release has answered", facts{common: last}, undecided},
		{"a new cluster of two releases", facts{common: last, surveyed: true}, state{last, fresh}},
		{"the database is down", facts{common: coming, surveyed: true, database: true}, undecided},
		{"an old database", facts{common: coming, database: true, schema: 7}, state{last, fresh}},
		{"a previous database", facts{common: coming, database: true, schema: last}, state{last, fresh}},
		{
			"confirmed", facts{common: coming, surveyed: true, database: true, schema: last, recorded: true},
			state{last, confirmed},
		},
		{"an earlier flag", facts{common: coming, surveyed: true, requested: last}, state{last, confirmed}},
		{"beside the previous release", facts{common: last, surveyed: true, requested: coming}, state{last, fresh}},
	} {
		if got, migrate := undecided.next(c.facts); got != c.want || migrate != 0 {
			t.Errorf("%s: %v, migrate %d; want %v", c.name, got, migrate, c.want)
		}
	}
}

func TestOldDataIsConvertedAfterTheSurvey(t *testing.T) {
	for _, old := range oldStates {
		s := old.within(coming)
		if !old.isOld() || s.writes() != last || s.excludes(last) || old.raise(s) != old {
			t.Errorf("%v is read as %v", old, s)
		}
		for surveyed, want := range map[bool]journal.Format{false: 0, true: last} {
			_, migrate := s.next(facts{common: coming, surveyed: surveyed, database: true, schema: 9})
			if migrate != want {
				t.Errorf("%v, surveyed %t: migrate %d", old, surveyed, migrate)
			}
		}
	}
}
