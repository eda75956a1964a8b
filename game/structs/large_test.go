package structs_test

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/rope"
	"github.com/overtime-server/overtime/game/structs"
)

// object is an element of a large state. In a map, its id is the key as well.
type object[ID any] struct {
	ID       ID     `show:"id"`
	X, Y     uint16 `show:"all"`
	Kind, HP uint8  `show:"all"`
}

type holder[C any] struct {
	Objects C `show:"all"`
}

// largeState is a match with many objects. put sets the one with a number, and remove deletes the oldest.
type largeState struct {
	match  game.Match
	rows   *game.Rows
	put    func(number int, hp uint8)
	remove func()
}

func newLarge[C any](b *testing.B) (largeState, *C) {
	def := define(b, structs.Rules[holder[C]]{})
	s := largeState{match: play(b, def).Match, rows: game.NewRows(def.Kinds)}
	s.rows.AcceptBlocks()
	return s, &structs.State[holder[C]](s.match).Objects
}

// largeShapes returns the same objects in a slice and in a map. box makes an element of an object.
func largeShapes[ID comparable, E any](id func(int) ID, box func(object[ID]) E) []func(*testing.B) largeState {
	return []func(*testing.B) largeState{
		func(b *testing.B) largeState {
			s, list := newLarge[[]E](b)
			first := 0
			s.put = func(n int, hp uint8) {
				if e := box(object[ID]{ID: id(n), HP: hp}); n-first < len(*list) {
					(*list)[n-first] = e
				} else {
					*list = append(*list, e)
				}
			}
			s.remove = func() { *list, first = slices.Delete(*list, 0, 1), first+1 }
			return s
		},
		func(b *testing.B) largeState {
			s, byID := newLarge[map[ID]E](b)
			first := 0
			*byID = map[ID]E{}
			s.put = func(n int, hp uint8) { (*byID)[id(n)] = box(object[ID]{ID: id(n), HP: hp}) }
			s.remove = func() { delete(*byID, id(first)); first++ }
			return s
		},
	}
}

// largeCollection returns the objects of largeShapes in a Collection.
func largeCollection[ID structs.Key](id func(int) ID) func(*testing.B) largeState {
	return func(b *testing.B) largeState {
		s, c := newLarge[structs.Collection[ID, object[ID]]](b)
		first := 0
		s.put = func(n int, hp uint8) { c.Set(id(n), object[ID]{ID: id(n), HP: hp}) }
		s.remove = func() { c.Delete(id(first)); first++ }
		return s
	}
}

func byValue[T any](v T) T    { return v }
func byPointer[T any](v T) *T { return &v }

// BenchmarkLargeState compares the containers. "save" is Save alone. The others also collect the rows, as a tick
// does, while nothing changes, the 20 oldest objects change, 20 scattered ones do, or one leaves and one enters.
func BenchmarkLargeState(b *testing.B) {
	number := func(n int) uint32 { return uint32(n + 1) }
	text := func(n int) string { return "o" + strconv.Itoa(n) }
	for _, shape := range []struct {
		name  string
		build []func(*testing.B) largeState
	}{
		{"int/struct", append(largeShapes(number, byValue[object[uint32]]), largeCollection(number))},
		{"int/pointer", largeShapes(number, byPointer[object[uint32]])},
		{"string/struct", append(largeShapes(text, byValue[object[string]]), largeCollection(text))},
		{"string/pointer", largeShapes(text, byPointer[object[string]])},
	} {
		for _, size := range []int{2000, 20_000} {
			for _, work := range []string{"save", "rest", "change", "scatter", "churn"} {
				for i, container := range []string{"slice", "map", "collection"}[:len(shape.build)] {
					b.Run(fmt.Sprintf("%d/%s/%s/%s", size, shape.name, work, container), func(b *testing.B) {
						benchmarkLarge(b, shape.build[i](b), size, work)
					})
				}
			}
		}
	}
}

func benchmarkLarge(b *testing.B, s largeState, size int, work string) {
	for n := range size {
		s.put(n, 100)
	}
	var saved rope.Rope
	ticks := 0
	tick := func() {
		switch ticks++; work {
		case "change":
			for n := range 20 {
				s.put(n, uint8(ticks))
			}
		case "scatter":
			for n := range 20 {
				s.put(n*n*7919%size, uint8(ticks))
			}
		case "churn":
			s.remove()
			s.put(size+ticks-1, 100)
		}
		saved.Bytes, saved.Pieces = saved.Bytes[:0], saved.Pieces[:0]
		if s.match.(rope.Saver).SaveRope(&saved); work != "save" {
			collect(s.match, s.rows)
		}
	}
	for range 50 {
		tick()
	}
	for b.Loop() {
		tick()
	}
}

// BenchmarkRangeOverMap is what any use of Go's map iteration would cost at least.
func BenchmarkRangeOverMap(b *testing.B) {
	m := map[uint32]object[uint32]{}
	for n := range uint32(2000) {
		m[n] = object[uint32]{}
	}
	for b.Loop() {
		for range m {
		}
	}
}
