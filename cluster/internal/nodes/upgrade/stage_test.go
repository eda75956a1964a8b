package upgrade

import (
	"testing"

	"github.com/overtime-server/overtime/game/journal"
)

// states are all that a node can have, in their order.
var states = []state{undecided, {9, fresh}, {8, fresh}, untracked, {8, confirmed}, {9, confirmed}}

// eachFacts calls a function with all that a node of a release can find.
func eachFacts(newest journal.Format, try func(facts)) {
	for common := journal.Format7; common <= newest; common++ {
		for _, requested := range []journal.Format{0, 7, 8, newest} {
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
		eachFacts(9, func(f facts) {
			next, migrate := s.next(f)
			asked := next.Format == f.requested || f.recorded && next.Format == f.schema
			confirms := next != s && next.Stage == confirmed
			if confirms && (!asked || !f.surveyed || next.Format > f.common || f.database && next.Format > f.schema) ||
				migrate && (f.requested <= f.schema || f.requested > f.common || !f.surveyed) ||
				s.Stage != unknown && !confirms && next.writes() > s.writes() || next.compare(s) < 0 {
				t.Errorf("%v with %+v: %v, migrate %t", s, f, next, migrate)
			}
		})
	}
}

// The release of format 8 must read each state as it is meant, unless the cluster has left that release behind.
func TestGoingBackKeepsTheState(t *testing.T) {
	for _, s := range states {
		eachFacts(9, func(f facts) {
			next, _ := s.next(f)
			if next.writes() < 9 && next.within(8) != next {
				t.Errorf("%v with %+v: %v is read as %v", s, f, next, next.within(8))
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
		{"begun with v0.7.0", state{8, fresh}, 8},
		{"confirmed with v0.7.0", state{8, confirmed}, 8},
		{"upgraded to v0.7.0", state{8, unconfirmed}, 7},
	} {
		for _, newest := range []journal.Format{8, 9} {
			for _, f := range []facts{{}, {database: true}, {database: true, schema: c.want}} {
				s := c.stored.within(newest)
				f.surveyed = true
				for _, f.common = range []journal.Format{8, newest} { // during the rolling upgrade, and after it
					if s, _ = s.next(f); s != c.stored || s.writes() != c.want || s.excludes(8) {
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
				if migrate != (f.schema != 0 && f.schema < newest) {
					t.Errorf("%s, with %+v: migrate %t", c.name, f, migrate)
				}
				if f.database {
					f.schema = newest
				}
				if s, _ = s.next(f); s != (state{newest, confirmed}) || s.excludes(8) != (newest == 9) {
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
		{"a new cluster", facts{common: 9, surveyed: true}, state{9, fresh}},
		{"a new database", facts{common: 9, database: true, schema: 9}, state{9, fresh}},
		{"before the survey", facts{common: 9}, undecided},
		{"before an earlier release has answered", facts{common: 8}, undecided},
		{"a new cluster of two releases", facts{common: 8, surveyed: true}, state{8, fresh}},
		{"the database is down", facts{common: 9, surveyed: true, database: true}, undecided},
		{"a database of v0.6.0", facts{common: 9, database: true, schema: 7}, untracked},
		{"a database of v0.7.0", facts{common: 9, database: true, schema: 8}, state{8, fresh}},
		{
			"a confirmed database", facts{common: 9, surveyed: true, database: true, schema: 8, recorded: true},
			state{8, confirmed},
		},
		{"the flag of an earlier upgrade", facts{common: 9, surveyed: true, requested: 8}, state{8, confirmed}},
		{"the flag beside an earlier release", facts{common: 8, surveyed: true, requested: 9}, state{8, fresh}},
	} {
		if got, migrate := undecided.next(c.facts); got != c.want || migrate {
			t.Errorf("%s: %v, migrate %t; want %v", c.name, got, migrate, c.want)
		}
	}
}
