package loop

import (
	"errors"
	"runtime"
	"runtime/debug"
	"slices"

	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// A search finds the events without which a failed tick succeeds. Each run restores the state before the tick, and
// applies the record with some events skipped.
//
// A game on structs says which handler has panicked, so its event is skipped in the next run (attempt). A panic
// anywhere else, and any in a game on rows, names no event. Then all events are skipped, and put back by halves for as
// long as the tick succeeds (bisect).
type search struct {
	m      *Match
	rec    *journal.Record
	events []journal.Event    // of rec, as planned
	size   stateSize          // before the tick
	why    map[cause.ID]error // for each event that a run has skipped
	runs   int                // that are left before the search settles for less precision
	broken error              // the state cannot be restored
}

const (
	// exactRuns is how many handlers of a tick are found one run at a time, so that none is judged on the state that an
	// earlier one has left half changed. After that, a run continues past panics, and finds all handlers that panic on
	// the same line as its first. So 1,000 timers with one bug cost a few runs.
	exactRuns = 8

	// A search has as many runs as restore searchBytes, within these bounds.
	minRuns, maxRuns = 32, 1024
	searchBytes      = 256 << 20
)

func (m *Match) newSearch(rec *journal.Record) *search {
	return &search{m: m, rec: rec, events: rec.Events, size: m.size, why: map[cause.ID]error{},
		runs: min(max(searchBytes/max(1, len(m.before)), minRuns), maxRuns)}
}

// isolate follows a run without skips that has failed. It leaves the tick applied, and returns the events that it has
// skipped. If it returns an error, no event is to blame, and the core's state is undefined.
func (s *search) isolate(first error) (skips []cause.ID, err error) {
	if id := s.m.core.causes.Current; id.Kind != 0 {
		skips, s.why[id] = []cause.ID{id}, first
	}
	skips, err = s.attempt(skips)
	switch {
	case s.broken != nil:
		return nil, first
	case err == nil:
		return skips, nil
	}
	suspects := slices.Compact(slices.SortedFunc(slices.Values(s.m.core.causes.Seen), cause.Compare))
	// Which refusals a tick has depends on its other events, so each attempt finds them anew.
	known := slices.DeleteFunc(skips, func(id cause.ID) bool { return id.Kind == cause.Refusal })
	// A game may panic because it is spared a leave or a join, so those are skipped last.
	tried := 0
	for _, lowest := range []cause.Kind{cause.Arrival, cause.Join, cause.Leave} {
		from, _ := slices.BinarySearchFunc(suspects, cause.ID{Kind: lowest}, cause.Compare)
		if group := suspects[from:]; len(group) > tried {
			tried = len(group)
			if _, failed := s.attempt(slices.Concat(known, group)); failed == nil {
				return s.bisect(known, group, err)
			}
		}
	}
	return nil, err
}

// bisect returns known and as few of some suspects as the tick succeeds without, which it does without all of them. The
// most valuable ones are put back first. why is the error that they are suspected of.
func (s *search) bisect(known, suspects []cause.ID, why error) ([]cause.ID, error) {
	var guilty []cause.ID
	var try func(from, to int)
	try = func(from, to int) { // those after to are still skipped
		err := why
		if s.runs > 0 && to-from < len(suspects) {
			_, err = s.attempt(slices.Concat(known, guilty, suspects[to:]))
		}
		switch {
		case err == nil:
		case to-from > 1 && s.runs > 0:
			try(from, (from+to)/2)
			try((from+to)/2, to)
		default:
			for _, id := range suspects[from:to] {
				guilty, s.why[id] = append(guilty, id), err
			}
		}
	}
	try(0, len(suspects))
	// An event may have failed only for lack of another one that was put back after it.
	for i := 0; i < len(guilty) && len(guilty) > 1 && s.runs > 0; {
		others := slices.Concat(guilty[:i], guilty[i+1:])
		if _, err := s.attempt(slices.Concat(known, others)); err == nil {
			guilty = others
		} else {
			i++
		}
	}
	return s.attempt(slices.Concat(known, guilty))
}

// attempt runs the tick without some events, and without those whose handlers then panic. It returns them all. The
// error is one that names no event.
func (s *search) attempt(skips []cause.ID) ([]cause.ID, error) {
	for found := 0; ; found++ {
		culprits, err := s.run(skips, found >= exactRuns || s.runs <= 0)
		if len(culprits) == 0 || s.runs < -maxRuns {
			return skips, err
		}
		for _, id := range culprits {
			skips, s.why[id] = append(skips, id), err
		}
	}
}

// run applies the record once. It returns the events whose handlers have panicked: the first, or with many all that are
// like it.
func (s *search) run(skips []cause.ID, many bool) (culprits []cause.ID, err error) {
	m, tracker := s.m, &s.m.core.causes
	if s.broken == nil {
		s.broken = m.restore()
	}
	if s.broken != nil {
		return nil, s.broken
	}
	s.runs--
	m.size = s.size
	s.rec.Events = append(skipEvents(skips, m.faults.joinFailed), s.events...)
	var first *panicError
	var site [16]uintptr
	if tracker.Trace = true; many {
		tracker.Recover = func(id cause.ID, what any) {
			var at [len(site)]uintptr
			if runtime.Callers(0, at[:]); first == nil {
				first, site = &panicError{what: what, stack: debug.Stack()}, at
			}
			if at == site || s.runs < 0 {
				culprits = append(culprits, id)
			}
		}
	}
	err = m.try(s.rec)
	tracker.Trace, tracker.Recover = false, nil
	if first != nil {
		return culprits, first
	}
	if _, panicked := errors.AsType[*panicError](err); panicked && tracker.Current.Kind != 0 {
		return []cause.ID{tracker.Current}, err
	}
	return nil, err
}

// skipEvents returns the events with which a record that skips some begins. With lock, a skipped join locks the match.
func skipEvents(skips []cause.ID, lock bool) (events []journal.Event) {
	if lock && len(skips) > 0 {
		skips = append(slices.Clip(skips), cause.ID{Kind: cause.Lock})
	}
	for chunk := range slices.Chunk(skips, journal.MaxData/cause.MaxSize) {
		e := journal.Event{Kind: journal.EventSkip}
		for _, id := range chunk {
			e.Data = id.Append(e.Data)
		}
		events = append(events, e)
	}
	return events
}
