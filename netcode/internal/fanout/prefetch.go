package fanout

import "github.com/overtime-server/overtime/game/prefetch"

// prefetch asks for the memory that a state frame will use.
func (f *Fanout) prefetch() {
	f.memory.Fetch(f.addMemory)
	f.all.ring.Prefetch()
	for _, team := range f.teams {
		team.ring.Prefetch()
	}
}

// addMemory adds what all state frames use.
func (f *Fanout) addMemory(s *prefetch.Set) {
	s.AddWithParts(f)
	f.enc.AddMemory(s)
	f.Tables.AddMemory(s)
	f.all.addMemory(s)
	for _, team := range f.teams {
		team.addMemory(s)
	}
	for _, g := range f.groups {
		s.AddWithParts(g)
		s.AddWithParts(g.window)
	}
	for _, p := range f.members {
		for _, own := range p.own.snapshots {
			s.AddWithParts(own)
		}
	}
}

func (s *stream) addMemory(set *prefetch.Set) {
	set.AddWithParts(s)
	s.ring.AddMemory(set)
	for _, c := range s.coded[:s.used] {
		set.AddWithParts(c)
	}
}
