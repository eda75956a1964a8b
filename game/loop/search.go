package loop

import (
	"cmp"
	"errors"
	"runtime"
	"runtime/debug"
	"slices"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// A search finds the events without which a failed tick succeeds. Each run restores the state before the tick, and
// applies the record with some events skipped.
//
// A game on structs says which handler has panicked, so its event is skipped in the next run (attempt). A panic
// anywhere else, and any in a game on rows, names no event. Then a group of events is skipped, the likeliest first, and
// put back by halves for as long as the tick succeeds (bisect). Such runs are trials; see trial.
type search struct {
	m      *Match
	rec    *journal.Record
	events []journal.Event    // of rec, as planned
	size   stateSize          // before the tick
	why    map[cause.ID]error // for each event that a run has skipped
	runs   int                // that are left before the search settles for less precision
	broken error              // the state cannot be restored

	spent    int               // runs
	runaways int               // those of them that were stopped, and have named no event
	untested map[cause.ID]bool // events that are skipped only because the runs were used up
	spared   []cause.ID        // decisions that every run has besides its skips
	applied  []cause.ID        // that the last run has skipped, if it has succeeded

	canWait map[cause.ID]bool            // events that the game keeps if they are declined
	unsaved map[cause.ID]cause.SaveFault // events that are declined for a save
	removed []cause.SaveFault            // whose players leave instead

	dice   dice
	guilty []cause.ID // events that the trials have found, in a tick whose Step fails without them too

	mayReply bool // commands are declined instead of skipped, if the game replies to those
	replies  bool // it does
	replied  bool // a run has declined a command for that
}

const (
	// exactRuns is how many handlers of a tick are found one run at a time, so that none is judged on the state that an
	// earlier one has left half changed. After that, a run continues past panics, and finds all handlers that panic on
	// the same line as its first. So 1,000 timers with one bug cost a few runs.
	exactRuns = 8

	// A search has as many runs as restore searchBytes, within these bounds. It has minRuns once the searches of a
	// faultWindow have spent windowRuns.
	minRuns, maxRuns = 32, 1024
	searchBytes      = 256 << 20
	windowRuns       = 256

	// maxRunaways is how many runs a search lets run away, for a second each, before it settles for less precision.
	maxRunaways = 6
)

func (m *Match) newSearch(rec *journal.Record) *search {
	s := &search{m: m, rec: rec, events: rec.Events, size: m.size, why: map[cause.ID]error{},
		untested: map[cause.ID]bool{}, runs: minRuns,
		canWait: map[cause.ID]bool{}, unsaved: map[cause.ID]cause.SaveFault{}}
	s.mayReply = m.core.has(behavior.DroppedReplies)
	if m.faults.runs < windowRuns {
		s.runs = min(max(searchBytes/max(1, m.before.Len()), minRuns), maxRuns)
	}
	return s
}

// isolate follows a run without skips that has failed. It leaves the tick applied, and returns the events that it has
// skipped. If it returns an error, no event is to blame, and the core's state is undefined.
func (s *search) isolate(first error) (skips []cause.ID, err error) {
	if id := s.m.core.causes.Current; id.Kind != 0 {
		skips = s.culprits(id, first)
		for _, id := range skips {
			s.why[id] = first
		}
	} else if errors.Is(first, errUnsaved) {
		skips, _ = s.remedy(false)
	} else if errors.Is(first, errYielded) {
		return s.skipYielded()
	}
	skips, err = s.attempt(skips)
	switch {
	case s.broken != nil:
		return nil, first
	case err == nil:
		return skips, nil
	case s.mayBeChance(err):
		return s.narrowByTrials(skips, err)
	}
	return s.narrow(skips, err)
}

// narrow is the rest of isolate, after an attempt without some events that has failed, and names no further one.
func (s *search) narrow(skips []cause.ID, err error) ([]cause.ID, error) {
	suspects := slices.Compact(slices.SortedFunc(slices.Values(s.m.core.causes.Seen), cause.Compare))
	if errors.Is(err, errTooLong) { // a player comes and goes with whatever their save has
		suspects = slices.DeleteFunc(suspects, func(id cause.ID) bool { return id.Kind < cause.Arrival })
	}
	// Which refusals a tick has depends on its other events, so each attempt finds them again.
	known := slices.DeleteFunc(skips, func(id cause.ID) bool { return id.Kind == cause.Refusal })
	var tried []cause.ID
	busiest := mostCommands(suspects)
	for i, takes := range []func(cause.ID) bool{
		func(id cause.ID) bool { return s.m.faults.recent[sourceOf(id)] },
		// There are too few runs to tell the commands of others from a flood of runaways.
		func(id cause.ID) bool { return id.Kind == cause.Command && id.Player == busiest && s.runaways > 0 },
		func(id cause.ID) bool { return id.Kind == cause.Delivery },
		func(id cause.ID) bool { return id.Kind == cause.Command },
		// A game may panic because it is spared a leave or a join, so those are skipped last.
		func(id cause.ID) bool { return id.Kind >= cause.Arrival },
		func(id cause.ID) bool { return id.Kind >= cause.Join },
		func(cause.ID) bool { return true },
	} {
		group := slices.DeleteFunc(slices.Clone(suspects), func(id cause.ID) bool { return !takes(id) })
		if len(group) == 0 || slices.Equal(group, tried) {
			continue
		}
		tried = group
		if _, failed := s.attempt(slices.Concat(known, group)); failed != nil {
			continue
		}
		if i == 0 && group[0].Kind == cause.Input && s.m.faults.runs >= windowRuns {
			s.runs = 0 // input comes in every tick, and costs the least to drop
		}
		skips, err = s.bisect(known, group, err)
		s.chargeRunaways(group, skips)
		return skips, err
	}
	return nil, err
}

// mostCommands returns the player who has the most commands among some events, or 0 if nobody has several.
func mostCommands(ids []cause.ID) (player uint32) {
	counts := map[uint32]int{}
	for _, id := range ids {
		if id.Kind != cause.Command {
			continue
		}
		if counts[id.Player]++; counts[id.Player] > max(1, counts[player]) {
			player = id.Player
		}
	}
	return player
}

// culprits returns what to skip for an event whose handler has failed. That is all commands of a player who has wasted
// too much time.
func (s *search) culprits(id cause.ID, err error) []cause.ID {
	if isRunaway(err) && id.Kind == cause.Delivery {
		return s.m.runawayDeliveries(id)
	}
	if isRunaway(err) {
		s.m.charge(id, runawayTime)
		if id.Kind == cause.Command && s.m.overdrawn(id.Player) {
			return s.m.commandsOf(id.Player)
		}
	}
	return []cause.ID{id}
}

// chargeRunaways follows the bisection of a group. An untested event counts only if all of them are its player's.
func (s *search) chargeRunaways(group, skips []cause.ID) {
	several := slices.ContainsFunc(group, func(id cause.ID) bool { return id.Player != group[0].Player })
	for _, id := range group {
		if isRunaway(s.why[id]) && slices.Contains(skips, id) && (!several || !s.untested[id]) {
			s.m.charge(id, runawayTime)
		}
	}
}

// orSilently takes the results of an isolate. After an error, it tries without the replies to dropped commands, for
// which the state may have no room.
func (s *search) orSilently(skips []cause.ID, err error) ([]cause.ID, error) {
	if err == nil || !s.replied || s.broken != nil {
		return skips, err
	}
	s.mayReply, s.replied = false, false
	return s.isolateAnew()
}

// isolateAnew is isolate from the beginning, after a change of what its runs do.
func (s *search) isolateAnew() (skips []cause.ID, err error) {
	s.applied = nil
	s.runs = max(s.runs, minRuns)
	if s.guilty != nil && s.spared != nil {
		if skips, err := s.attempt(s.guilty); err == nil {
			return skips, nil
		}
	}
	if _, err := s.run(nil, false); err != nil {
		return s.isolate(err)
	}
	return nil, nil
}

// bisect returns known and as few of some suspects as the tick succeeds without, which it does without all of them. The
// most valuable ones are put back first. why is the error that they are suspected of.
func (s *search) bisect(known, suspects []cause.ID, why error) ([]cause.ID, error) {
	var guilty []cause.ID
	// try puts some back while those after them are still skipped. err is how that fails, if it is known.
	var try func(from, to int, err error)
	try = func(from, to int, err error) {
		if err == nil && s.runs > 0 {
			if _, err = s.attempt(slices.Concat(known, guilty, suspects[to:])); err == nil {
				return
			}
		}
		if to-from == 1 || s.runs <= 0 {
			for _, id := range suspects[from:to] {
				guilty, s.why[id], s.untested[id] = append(guilty, id), cmp.Or(err, why), err == nil || to-from > 1
			}
			return
		}
		half, before := (from+to)/2, len(guilty)
		if try(from, half, nil); len(guilty) > before {
			err = nil
		}
		try(half, to, err)
	}
	try(0, len(suspects), why)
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
	if s.applied != nil && slices.Equal(skips, s.applied) {
		return skips, nil
	}
	s.applied = nil
	for found := 0; ; found++ {
		many, differs := found >= exactRuns || s.runs <= 0, false
		culprits, err := s.trial(skips, many)
		if errors.Is(err, errUnsaved) {
			culprits, differs = s.remedy(many)
		}
		if err == nil {
			s.applied = skips
		}
		if len(culprits) == 0 && !differs || s.runs < -maxRuns {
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
	s.runs, s.spent = s.runs-1, s.spent+1
	m.size = s.size
	s.rec.Events = append(m.core.skipEvents(append(s.withReasons(skips), s.spared...), m.faults.joinFailed), s.events...)
	var first *panicError
	var site [16]uintptr
	if tracker.Trace = true; many {
		tracker.Recover = func(id cause.ID, what any) {
			if isRunaway(&panicError{what: what}) {
				panic(what) // the next handler may take as long
			}
			var at [len(site)]uintptr
			if runtime.Callers(0, at[:]); first == nil {
				first, site = &panicError{what: what, stack: debug.Stack()}, at
			}
			if (at == site || s.runs < 0) && !slices.Contains(culprits, id) { // refusals may repeat the run
				culprits = append(culprits, id)
			}
		}
	}
	s.dice.reached, tracker.BeforeStep = false, s.beforeStep
	err = m.try(s.rec)
	tracker.Trace, tracker.Recover = false, nil
	tracker.BeforeStep = nil
	if first != nil {
		return culprits, first
	}
	if _, panicked := errors.AsType[*panicError](err); panicked && tracker.Current.Kind != 0 {
		return s.culprits(tracker.Current, err), err
	}
	if isRunaway(err) {
		if s.runaways++; s.runaways >= maxRunaways {
			s.runs = min(s.runs, 0)
		}
	}
	return nil, err
}

// skipEvents returns the events with which a record that skips some begins. With lock, a skipped join locks the match.
func (c *Core) skipEvents(skips []cause.ID, lock bool) []journal.Event {
	if lock && len(skips) > 0 {
		skips = append(slices.Clip(skips), cause.ID{Kind: cause.Lock})
	}
	return cause.Encode(c.head.Format, skips)
}
