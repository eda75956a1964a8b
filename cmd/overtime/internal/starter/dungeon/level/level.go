// Package level has the maps, which are edited with Tiled, and the geometry on them. The unit of length is one tile.
package level

import "math"

// Tile is a kind of ground. In Tiled, the class of a tile says which.
type Tile uint8

// The tiles.
const (
	Wall Tile = iota
	Stone
	Grass
	Stairs
	Water
	Tree
	Roof
)

// Walkable reports whether anybody can stand on the tile.
func (t Tile) Walkable() bool { return t == Stone || t == Grass || t == Stairs }

// Point is a position. Embed it in whatever moves.
type Point struct {
	X, Y float64 `show:"linear,jump=3"`
}

// Toward returns the direction from p to q, with length 1, and their distance.
func (p Point) Toward(q Point) (x, y, distance float64) {
	x, y = q.X-p.X, q.Y-p.Y
	if distance = math.Sqrt(x*x + y*y); distance == 0 {
		return 1, 0, 0
	}
	return x / distance, y / distance, distance
}

// Within reports whether q is at most a distance away.
func (p Point) Within(q Point, distance float64) bool {
	x, y := q.X-p.X, q.Y-p.Y
	return x*x+y*y <= distance*distance
}

// Map is a grid of tiles, row by row. Embed it in a game's state: pages and prediction get it from there.
type Map struct {
	Width int32  `show:"all"`
	Tiles []Tile `show:"all"`
}

// At returns the tile at a point. All around the map are walls.
func (m *Map) At(p Point) Tile {
	i := int(p.Y)*int(m.Width) + int(p.X)
	if p.X < 0 || p.Y < 0 || p.X >= float64(m.Width) || i >= len(m.Tiles) {
		return Wall
	}
	return m.Tiles[i]
}

// radius is half the width of whoever walks.
const radius = 0.3

func (m *Map) fits(x, y float64) bool {
	return m.At(Point{x - radius, y - radius}).Walkable() && m.At(Point{x + radius, y - radius}).Walkable() &&
		m.At(Point{x - radius, y + radius}).Walkable() && m.At(Point{x + radius, y + radius}).Walkable()
}

// Move moves a point by less than a tile, and lets it slide along walls.
func (m *Map) Move(p *Point, dx, dy float64) {
	if x := round(p.X + dx); m.fits(x, p.Y) {
		p.X = x
	}
	if y := round(p.Y + dy); m.fits(p.X, y) {
		p.Y = y
	}
}

// round does what the tag linear does after each tick, which could otherwise push a point into a wall.
func round(v float64) float64 { return math.Round(v*1000) / 1000 }

// InSight reports whether to is at most a distance from from, with no wall between them.
func (m *Map) InSight(from, to Point, distance float64) bool {
	if !from.Within(to, distance) {
		return false
	}
	x, y, length := from.Toward(to)
	for along := 0.25; along < length; along += 0.25 {
		if m.At(Point{from.X + x*along, from.Y + y*along}) == Wall {
			return false
		}
	}
	return true
}
