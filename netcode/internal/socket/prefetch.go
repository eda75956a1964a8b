package socket

import "github.com/overtime-server/overtime/game/prefetch"

// AddMemory adds what every read and write uses. Any goroutine, after Start.
func (c *Conn) AddMemory(s *prefetch.Set) {
	s.Add(c)
	s.Add(c.raw)
}
