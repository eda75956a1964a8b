package journal

import "slices"

// postponed is the Number of an EventPause that says that the previous tick was paused, and moves all deadlines on by
// one tick.
const postponed = 2

// PostponeEvent returns the event that keeps deadlines from coming nearer in a paused match.
func PostponeEvent() Event { return Event{Kind: EventPause, Number: postponed} }

// Postpones reports whether the event is a PostponeEvent.
func (e Event) Postpones() bool { return e.Kind == EventPause && e.Number == postponed }

// Postpones reports whether the record has a PostponeEvent.
func (r *Record) Postpones() bool { return slices.ContainsFunc(r.Events, Event.Postpones) }
