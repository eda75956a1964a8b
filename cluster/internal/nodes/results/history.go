package results

import (
	"maps"
	"slices"
	"sync"
	"time"
)

// maxHeard bounds the ids of finished matches that a node takes from others. Beyond it the oldest are forgotten.
const maxHeard = 5 * keepRecent

// History says which matches have ended. A node takes it from those that it joins, so that the cluster still knows
// after all of them have been replaced, and does not report a finished match as lost.
type History struct {
	Ended     map[string]int64 `json:"ended,omitempty"`    // Unix time in ms, by match
	Forgotten time.Time        `json:"forgotten,omitzero"` // matches that ended up to then may be missing
}

// heard is the History that a node has inherited. It locks itself; the zero value is ready.
type heard struct {
	mu sync.Mutex // guards the following
	History
}

// History returns all that this node knows.
func (s *Store) History() History {
	h := History{Ended: map[string]int64{}, Forgotten: s.ForgottenUntil()}
	for _, r := range s.recent.all() {
		h.Ended[r.ID] = r.Ended.UnixMilli()
	}
	s.heard.mu.Lock()
	defer s.heard.mu.Unlock()
	maps.Copy(h.Ended, s.heard.Ended)
	return h
}

// Inherit adds the History of another node.
func (s *Store) Inherit(other History) {
	h := &s.heard
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.Ended == nil {
		h.Ended = map[string]int64{}
	}
	maps.Copy(h.Ended, other.Ended)
	h.Forgotten = later(h.Forgotten, other.Forgotten)
	if excess := len(h.Ended) - maxHeard; excess > 0 {
		last := slices.Sorted(maps.Values(h.Ended))[excess-1]
		maps.DeleteFunc(h.Ended, func(_ string, at int64) bool { return at <= last })
		h.Forgotten = later(h.Forgotten, time.UnixMilli(last))
	}
}

// Has reports whether this node has the result of a match.
func (s *Store) Has(match string) bool {
	_, ok := s.recent.get(match)
	return ok
}

// HasEnded reports whether this node has the result of a match, or has heard that there is one.
func (s *Store) HasEnded(match string) bool {
	s.heard.mu.Lock()
	_, heard := s.heard.Ended[match]
	s.heard.mu.Unlock()
	return heard || s.Has(match)
}

// ForgottenUntil returns a time up to which HasEnded may have forgotten matches for lack of room, or the zero time.
func (s *Store) ForgottenUntil() time.Time {
	s.heard.mu.Lock()
	until := s.heard.Forgotten
	s.heard.mu.Unlock()
	r := &s.recent
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range r.order {
		if m := r.byID[id]; !m.Unused && r.count[0] >= keepRecent {
			return later(until, m.Ended)
		}
	}
	return until
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
