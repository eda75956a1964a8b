package history

import (
	"slices"
	"time"
)

const (
	// Interval is the time between two Periodic entries of a world that runs and changes.
	Interval = time.Hour
	// DefaultSpan is how far back a history reaches unless the operator says otherwise.
	DefaultSpan = 7 * day

	day = 24 * time.Hour
	// maxMarked bounds the entries that are kept for another Reason than Periodic.
	maxMarked = 16
	// The oldest entries give way beyond maxBytes, unless there are only minEntries.
	maxBytes, minEntries = 64 << 20, 2
)

// thin reports which entries, newest first, are kept: all of the last day, and before that the first of each day in UTC
// and the marked ones. Of those before the span, the newest is kept, which is the world at the start of the span, and
// the newest Periodic one. So a world that is seldom visited keeps the state from before its last visit, however many
// releases it has slept through since.
func thin(entries []Entry, now time.Time, span time.Duration) []bool {
	keep, marked, spanned := make([]bool, len(entries)), 0, false
	newestPeriodic := slices.IndexFunc(entries, func(e Entry) bool { return e.Reason == Periodic })
	for i, e := range entries {
		age, periodic := now.Sub(e.Time), e.Reason == Periodic
		recent := age <= day
		if !periodic {
			marked++
			recent = marked <= maxMarked
		}
		firstOfDay := !slices.ContainsFunc(entries[i+1:], func(older Entry) bool {
			return older.Reason == e.Reason && older.Time.Truncate(day).Equal(e.Time.Truncate(day))
		})
		keep[i] = (i == 0 || i == newestPeriodic || firstOfDay || recent) && (periodic || !spanned)
		if keep[i] && age >= span {
			if spanned = true; periodic {
				break
			}
		}
	}
	return keep
}
