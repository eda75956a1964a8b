package netcode

import "github.com/overtime-server/overtime/game/prefetch"

// addMemory adds what reading from the members and writing to them use in every tick. The fan-out prefetches its own.
func (m *Match) addMemory(s *prefetch.Set) {
	prefetch.AddList(s, m.members)
	prefetch.AddList(s, m.current)
	s.Add(m.fan)
	for _, x := range m.members {
		s.Add(x)
		s.Add(x.Conn)
		x.sock.AddMemory(s)
	}
}
