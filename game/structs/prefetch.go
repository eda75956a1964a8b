//go:build !wasip1

package structs

import "github.com/overtime-server/overtime/game/prefetch"

// AddMemory implements running.Match.
func (m *match) AddMemory(s *prefetch.Set) {
	s.AddWithParts(m)
	s.AddWithParts(m.extras)
	s.AddWithParts(m.typed)
	for _, l := range m.writer.lists {
		s.AddWithParts(l)
		for _, page := range l.used {
			s.AddWithParts(page)
		}
	}
}
