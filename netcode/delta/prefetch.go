package delta

import "github.com/overtime-server/overtime/game/prefetch"

// AddMemory adds what coding rows uses of the tables.
func (t *Tables) AddMemory(s *prefetch.Set) {
	s.Add(t)
	for i := range t.kinds {
		s.AddWithParts(&t.kinds[i])
	}
}

// AddMemory adds the encoder's buffer.
func (e *Encoder) AddMemory(s *prefetch.Set) { s.AddWithParts(e.b) }

// AddMemory adds what every Add uses; see also Prefetch.
func (r *Ring) AddMemory(s *prefetch.Set) {
	s.Add(r)
	prefetch.AddList(s, r.slots)
	if r.last != nil {
		for _, c := range r.last.chunks {
			s.Add(c)
		}
	}
}

// Prefetch asks for the latest snapshot, and for the one that the next Add replaces.
func (r *Ring) Prefetch() {
	if r.last == nil {
		return
	}
	for _, s := range [...]*Snapshot{r.last, r.slots[(r.last.frame+1)%uint32(len(r.slots))]} {
		if s != nil {
			prefetch.List(s.rows)
			prefetch.List(s.vals)
		}
	}
}

// prefetchRuns asks for what comparing some chunks with runs of slots reads.
func prefetchRuns(chunks []*chunk) {
	for _, c := range chunks {
		prefetch.Value(c)
	}
	for _, c := range chunks {
		prefetch.List(c.slots)
	}
}
