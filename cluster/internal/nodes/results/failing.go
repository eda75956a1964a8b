package results

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Failing is a result that the webhook's receiver has not taken, though it was sent.
type Failing struct {
	Match  string
	Tries  int       // that failed
	Reason string    // of the last one, for people
	Next   time.Time // when it is tried again, at the earliest
}

// Failing returns such results of this node in the order of their matches' ids: at most so many after one.
func (s *Store) Failing(after string, most int) []Failing {
	if s.hook == nil {
		return nil
	}
	s.hook.mu.Lock()
	list := make([]Failing, 0, len(s.hook.failing))
	for _, x := range s.hook.failing {
		if x.Match > after {
			if until := s.hook.list.until; until.After(x.Next) { // the receiver is left alone
				x.Next = until
			}
			list = append(list, x)
		}
	}
	s.hook.mu.Unlock()
	slices.SortFunc(list, func(a, b Failing) int { return strings.Compare(a.Match, b.Match) })
	return list[:min(most, len(list))]
}

// matchOf names the match of a result that waits, also of one that an earlier process left; "" if it cannot be read.
func (w *webhook) matchOf(seq uint64) string {
	w.mu.Lock()
	match := w.also[seq].match
	w.mu.Unlock()
	if match == "" {
		m, _ := w.read(seq)
		match = m.ID
	}
	return cmp.Or(match, "unreadable")
}
