// Package modelcheck searches all states that a protocol can get into, for the tests of packages that agree on something among nodes.
//
// A state is small and comparable: numbers stand for nodes, messages and sets of messages ([Numbers], [Sets]). [Search] keeps the states that were
// reached, and the steps that led there. Values are used by one goroutine, and ready when they are zero.
package modelcheck

import (
	"encoding/binary"
	"slices"
)

// Numbers numbers values, from 0 on: equal ones have the same number.
type Numbers[T comparable] struct {
	All    []T // by number
	number map[T]uint32
}

// Of returns the number of x.
func (n *Numbers[T]) Of(x T) uint32 {
	i, ok := n.number[x]
	if !ok {
		if n.number == nil {
			n.number = map[T]uint32{}
		}
		i = uint32(len(n.All))
		n.All, n.number[x] = append(n.All, x), i
	}
	return i
}

// Sets numbers sets of numbers, in the same way.
type Sets struct {
	All    [][]uint32 // by number; each ascending
	number map[string]uint32
	key    []byte
}

// Of returns the number of a set. It sorts s, in which a number may be more than once.
func (n *Sets) Of(s []uint32) uint32 {
	slices.Sort(s)
	s = slices.Compact(s)
	n.key = n.key[:0]
	for _, v := range s {
		n.key = binary.LittleEndian.AppendUint32(n.key, v)
	}
	i, ok := n.number[string(n.key)]
	if !ok {
		if n.number == nil {
			n.number = map[string]uint32{}
		}
		i = uint32(len(n.All))
		n.All, n.number[string(n.key)] = append(n.All, slices.Clone(s)), i
	}
	return i
}

// Search has the states that were reached. Whoever adds what follows from each, in their order, finds the shortest way to every one.
type Search[State comparable, Step any] struct {
	States []State // in the order in which they were reached
	seen   map[State]struct{}
	from   []uint32 // by state: the one before it, and the step from there
	by     []Step
}

// Add adds a state that a step leads to from another one, unless it is known. Of the first state, from and by do not count.
func (s *Search[State, Step]) Add(x State, from int, by Step) {
	if _, ok := s.seen[x]; ok {
		return
	}
	if s.seen == nil {
		s.seen = map[State]struct{}{}
	}
	s.seen[x] = struct{}{}
	s.States, s.from, s.by = append(s.States, x), append(s.from, uint32(from)), append(s.by, by)
}

// Path returns the steps from the first state to another one.
func (s *Search[State, Step]) Path(to int) (steps []Step) {
	for ; to > 0; to = int(s.from[to]) {
		steps = append(steps, s.by[to])
	}
	slices.Reverse(steps)
	return steps
}
