// Package interest decides which things are seen from where. The map is cut into squares, and everybody who looks from the same square sees the same
// things: those within reach of any place in it. Whoever has just crossed a border stays with the square of before for an eighth of its side, so
// that walking along a border is no coming and going. Where a square would see more than it may, it sees the nearest things only, and how far that is
// changes in steps and with some slack.
//
// A Map belongs to one goroutine. For each state frame it is told where everybody looks from (Begin, From), then
// where things are (SeeAll).
package interest

import (
	"math"

	"github.com/overtime-server/overtime/game"
)

// Place is where a thing is.
type Place struct{ X, Y int32 }

// Square is a square of the map that somebody looks from, with data of the caller's.
type Square[T any] struct {
	Rows []int32 // the things seen, as ascending indices of what SeeAll was given
	Data T

	x, y   int32   // its column and row
	eyes   int     // who look from it in this state frame
	rim    int32   // how far it sees, of rims; 0: not known yet
	others []int32 // memory of Fit
}

// Map is all squares that somebody looks from.
type Map[T any] struct {
	game.Interest
	squares []*Square[T]
	gone    []*Square[T] // that nobody looks from any more, for use again
	dropped int          // how many of them the last SeeAll has added
	table   []*Square[T] // by hash; a power of two, at least twice as many as there are squares
}

// Begin begins a state frame.
func (m *Map[T]) Begin() {
	for _, s := range m.squares {
		s.eyes = 0
	}
}

// From returns the square that somebody looks from who is at a place now, and looked from was before; nil: from nowhere.
func (m *Map[T]) From(was *Square[T], p Place) *Square[T] {
	c := m.Cell
	if was != nil && was.eyes >= 0 && (c == 0 || beside(p.X, was.x, c) && beside(p.Y, was.y, c)) {
		was.eyes++
		return was
	}
	return m.enter(floor(p.X, c), floor(p.Y, c))
}

// Like returns the square in the place of one of another map with squares of the same size, for somebody who looked from was before, or nil.
func (m *Map[T]) Like(was, o *Square[T]) *Square[T] {
	if was != nil && was.eyes >= 0 && was.x == o.x && was.y == o.y {
		was.eyes++
		return was
	}
	return m.enter(o.x, o.y)
}

// Find returns the square in the place of one of another map; nil if nobody looks from there.
func (m *Map[T]) Find(o *Square[T]) *Square[T] { return m.at(o.x, o.y) }

// enter returns a square for one more who looks from it.
func (m *Map[T]) enter(x, y int32) *Square[T] {
	s := m.at(x, y)
	if s == nil {
		s = m.add(x, y)
	}
	s.eyes++
	return s
}

// beside reports whether a coordinate is in a column, or so near that whoever was in it stays.
func beside(v, column, cell int32) bool {
	d := int64(v) - int64(column)*int64(cell)
	return d >= -int64(cell/8) && d < int64(cell)+int64(cell/8)
}

// floor divides, downwards for negative places too. Without squares everything is in one.
func floor(v, cell int32) int32 {
	if cell == 0 {
		return 0
	}
	q := v / cell
	if v%cell < 0 {
		q--
	}
	return q
}

// hash returns where the search for a square begins. The factors, the inverse plastic number and its square, spread a grid evenly.
func (m *Map[T]) hash(x, y int32) uint32 {
	return uint32(uint64(uint32(x)*0xc13fa9a9+uint32(y)*0x91e10da5) * uint64(len(m.table)) >> 32)
}

// at returns a square that somebody looks from, or nil.
func (m *Map[T]) at(x, y int32) *Square[T] {
	if len(m.table) == 0 {
		return nil
	}
	for i := m.hash(x, y); ; i = (i + 1) & uint32(len(m.table)-1) {
		if s := m.table[i]; s == nil || s.x == x && s.y == y {
			return s
		}
	}
}

func (m *Map[T]) add(x, y int32) *Square[T] {
	var s *Square[T]
	if n := len(m.gone); n > 0 {
		s, m.gone = m.gone[n-1], m.gone[:n-1]
	} else {
		s = new(Square[T])
	}
	s.x, s.y, s.eyes, s.rim, s.Rows = x, y, 0, 0, s.Rows[:0]
	m.squares = append(m.squares, s)
	if 2*len(m.squares) > len(m.table) {
		m.table = make([]*Square[T], max(16, 2*len(m.table)))
		for _, s := range m.squares {
			m.index(s)
		}
	} else {
		m.index(s)
	}
	return s
}

func (m *Map[T]) index(s *Square[T]) {
	i := m.hash(s.x, s.y)
	for m.table[i] != nil {
		i = (i + 1) & uint32(len(m.table)-1)
	}
	m.table[i] = s
}

// SeeAll finds what is seen from every square that somebody looks from, and drops the others. It returns both, valid
// until the next Begin. The caller calls Fit for each square, and frees what the dropped ones hold.
func (m *Map[T]) SeeAll(things []Place) (squares, dropped []*Square[T]) {
	m.drop()
	for _, s := range m.squares {
		s.Rows = s.Rows[:0]
	}
	// From how many squares a thing may be seen: where that is more than there are, they are gone through instead.
	reach := m.Reach + m.Cell/8 // of a player who may be a little outside
	if side := int64(2*reach/max(1, m.Cell)) + 2; m.Cell == 0 || side*side > int64(len(m.squares)) {
		m.seeBySquare(things)
	} else {
		m.seeByThing(things, reach)
	}
	return m.squares, m.gone[len(m.gone)-m.dropped:]
}

func (m *Map[T]) seeBySquare(things []Place) {
	for _, s := range m.squares {
		sight, rows := m.Sight(s), s.Rows
		for i, p := range things {
			if sight.Has(p) {
				rows = append(rows, int32(i))
			}
		}
		s.Rows = rows
	}
}

func (m *Map[T]) seeByThing(things []Place, reach int32) {
	for i, p := range things {
		x0, x1 := floor(sub(p.X, reach), m.Cell), floor(sub(p.X, -reach), m.Cell)
		y0, y1 := floor(sub(p.Y, reach), m.Cell), floor(sub(p.Y, -reach), m.Cell)
		for x := x0; x <= x1; x++ {
			for y := y0; y <= y1; y++ {
				if s := m.at(x, y); s != nil {
					s.Rows = append(s.Rows, int32(i))
				}
			}
		}
	}
}

// Sight is the area in which things are seen from a square.
type Sight struct {
	x, y int64
	side uint64
}

// Sight returns where SeeAll finds things for a square.
func (m *Map[T]) Sight(s *Square[T]) Sight {
	if m.Cell == 0 {
		return Sight{math.MinInt32, math.MinInt32, 1 << 32}
	}
	cell, reach := int64(m.Cell), int64(m.Reach+m.Cell/8)
	return Sight{int64(s.x)*cell - reach, int64(s.y)*cell - reach, uint64(cell + 2*reach)}
}

// Has reports whether a place is in the area.
func (s Sight) Has(p Place) bool { return max(uint64(int64(p.X)-s.x), uint64(int64(p.Y)-s.y)) < s.side }

// sub subtracts without going round.
func sub(a, b int32) int32 {
	return int32(max(math.MinInt32, min(math.MaxInt32, int64(a)-int64(b))))
}

// drop takes out the squares that nobody looks from.
func (m *Map[T]) drop() {
	k := 0
	m.dropped = 0
	for _, s := range m.squares {
		if s.eyes > 0 {
			m.squares[k] = s
			k++
			continue
		}
		s.eyes, s.Rows = -1, s.Rows[:0]
		m.gone = append(m.gone, s)
		m.dropped++
	}
	clear(m.squares[k:])
	m.squares = m.squares[:k]
	if m.dropped > 0 {
		clear(m.table)
		for _, s := range m.squares {
			m.index(s)
		}
	}
}

// rims is how many steps there are from the middle of a square to as far as is seen from it.
const rims = 32

// Fit has a square see no more things than it may, of its own and of others that are seen from there: the furthest are left out. It returns which of
// the others are left, valid until the next Begin.
func (m *Map[T]) Fit(s *Square[T], things, others []Place, seen []int32) []int32 {
	most, room := int(m.Most), int(m.Most)-int(m.Most)/8
	if most == 0 || m.Cell == 0 || len(s.Rows)+len(seen) <= room && (s.rim == 0 || s.rim == rims) {
		return seen
	}
	half := int64(m.Cell / 2)
	x, y, far := int64(s.x)*int64(m.Cell)+half, int64(s.y)*int64(m.Cell)+half, half+int64(m.Reach)+int64(m.Cell/8)+2
	rim := func(p Place) int32 {
		dx, dy := int64(p.X)-x, int64(p.Y)-y
		return int32(min(max(dx, -dx, dy, -dy)*rims/far, rims-1))
	}
	var count [rims + 1]int // of things nearer than that many rims
	for _, i := range s.Rows {
		count[rim(things[i])+1]++
	}
	for _, i := range seen {
		count[rim(others[i])+1]++
	}
	for i := range rims {
		count[i+1] += count[i]
	}
	if s.rim == 0 {
		s.rim = rims
	}
	if count[s.rim] > most {
		for s.rim > 1 && count[s.rim] > room {
			s.rim--
		}
	} else if s.rim < rims && count[min(s.rim+2, rims)] <= room {
		s.rim++
	}
	s.others = s.others[:0]
	for _, i := range seen {
		if len(s.others) < most && rim(others[i]) < s.rim {
			s.others = append(s.others, i)
		}
	}
	k := 0
	for _, i := range s.Rows {
		if k+len(s.others) < most && rim(things[i]) < s.rim {
			s.Rows[k] = i
			k++
		}
	}
	s.Rows = s.Rows[:k]
	return s.others
}

// Nearness appends how near things are to a place: 16 up to an eighth of Reach, 2 at Reach, at least 1. Without squares everything is near.
func (m *Map[T]) Nearness(dst []uint8, things []Place, rows []int32, p Place) []uint8 {
	for _, i := range rows {
		if m.Cell == 0 {
			dst = append(dst, 16)
			continue
		}
		dx, dy := int64(things[i].X)-int64(p.X), int64(things[i].Y)-int64(p.Y)
		dst = append(dst, uint8(max(1, min(16, 2*int64(m.Reach)/max(1, dx, -dx, dy, -dy)))))
	}
	return dst
}
