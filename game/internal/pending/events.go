package pending

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
)

// Emitted is an event of game.Tick.Emit.
type Emitted struct {
	Tick  uint32
	Index int // among the events of its tick, from 0
	Name  string
	Data  []byte // JSON or nil; must not be changed

	// Timeline is 0 until a world is put back, and rises whenever it is, because its ticks then come again.
	Timeline uint32
}

// How many events a match keeps. Older ones give way.
const (
	MaxEmitted = 256
	// An outbox keeps more of them, if they are small.
	maxEvents     = 2048
	maxEventBytes = MaxEmitted * game.MaxEventData
)

// NewEvent returns the event that follows a list, with a copy of its data. The error says why the game cannot emit it;
// limit is for the events of one tick.
func (s *State) NewEvent(earlier []Emitted, tick uint32, name string, data []byte, limit int) (Emitted, error) {
	index := 0
	if n := len(earlier); n > 0 && earlier[n-1].Tick == tick {
		index = earlier[n-1].Index + 1
	}
	if err := calls.AdmitEmit(name, data, index, limit); err != nil {
		return Emitted{}, err
	}
	return Emitted{Tick: tick, Index: index, Name: name, Data: slices.Clone(data), Timeline: s.Timeline()}, nil
}

// Emit adds a NewEvent. If older ones have to give way, crowd is how many were waiting.
func (s *State) Emit(tick uint32, name string, data []byte, limit int) (_ Effects, crowd int, _ error) {
	e, err := s.NewEvent(s.events, tick, name, data, limit)
	if err != nil {
		return 0, 0, err
	}
	for len(s.events) >= MaxEmitted && !s.hasRoom(len(data)) {
		crowd = max(crowd, len(s.events))
		s.events = slices.Delete(s.events, 0, 1)
	}
	s.events = append(s.events, e)
	return Changed, crowd, nil
}

// hasRoom reports whether another event with so many bytes of data fits.
func (s *State) hasRoom(size int) bool {
	for _, e := range s.events {
		size += len(e.Data)
	}
	return len(s.events) < maxEvents && size <= maxEventBytes
}

// Spooled applies a journal.EventSpooled: the events up to a tick are safe.
func (s *State) Spooled(tick uint32) Effects {
	s.events = slices.DeleteFunc(s.events, func(e Emitted) bool { return e.Tick <= tick })
	return Changed
}

// Events returns those that wait, oldest first, or nil.
func (s *State) Events() []Emitted { return append([]Emitted(nil), s.events...) }

// EmittedAfter reports whether an event of a later tick waits.
func (s *State) EmittedAfter(tick uint32) bool {
	return len(s.events) > 0 && s.events[len(s.events)-1].Tick > tick
}
