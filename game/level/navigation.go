package level

import (
	"cmp"
	"math"
	"slices"
	"sync"

	"github.com/overtime-server/overtime/game"
)

// navigation is the ground on which a character can walk, at its radius from all walls and edges.
type navigation struct {
	triangles []Triangle

	once   sync.Once // the rest is made on demand, because predicting clients rarely need it
	cells  []cell    // one for each triangle
	island [][]int   // the triangles that are connected with each other
}

type cell struct {
	box
	portals []portal
	island  int
}

// A portal is the edge from a corner to the next one, which leads into another triangle.
type portal struct{ corner, into int }

const anyIsland = -1

func (n *navigation) connect() {
	n.cells = make([]cell, len(n.triangles))
	edges := map[[2]Vec]portal{}
	for i, t := range n.triangles {
		n.cells[i].box, n.cells[i].island = boxOf(t[:]...), anyIsland
		for corner := range t {
			a, b := t[corner], t[(corner+1)%3]
			if other, ok := edges[[2]Vec{b, a}]; ok {
				n.cells[i].portals = append(n.cells[i].portals, portal{corner, other.into})
				n.cells[other.into].portals = append(n.cells[other.into].portals, portal{other.corner, i})
			}
			edges[[2]Vec{a, b}] = portal{corner, i}
		}
	}
	for first := range n.cells {
		if n.cells[first].island != anyIsland {
			continue
		}
		found := []int{first}
		n.cells[first].island = len(n.island)
		for i := 0; i < len(found); i++ {
			for _, p := range n.cells[found[i]].portals {
				if c := &n.cells[p.into]; c.island == anyIsland {
					c.island, found = len(n.island), append(found, p.into)
				}
			}
		}
		n.island = append(n.island, found)
	}
}

// nearest returns the point of an island that is nearest to p, and its triangle. That is -1 if there is none.
func (n *navigation) nearest(p Vec, island int) (point Vec, triangle int) {
	n.once.Do(n.connect)
	best, triangle := math.Inf(1), -1
	for i := range n.cells {
		if c := &n.cells[i]; (island == anyIsland || c.island == island) && c.distance(&box{p, p}) < best {
			if at, gap := n.triangles[i].nearest(p, p); gap.Len() < best {
				point, triangle, best = at, i, gap.Len()
			}
		}
	}
	return point, triangle
}

// RandomPoint returns a place to which a character can walk from a position. Without a navigation mesh, it returns that
// position.
func (l *Level) RandomPoint(from Vec, r *game.Rand) Vec {
	n := &l.navigation
	_, start := n.nearest(from, anyIsland)
	if start < 0 {
		return from
	}
	island := n.island[n.cells[start].island]
	return n.triangles[island[r.IntN(len(island))]].center()
}

// Route returns the points to walk through on the way to a goal. If the goal cannot be reached, as in a pillar or
// beyond a gap, the last point is the nearest one that can. The points lie on the navigation mesh, which follows the
// height of the ground only roughly. Routes lead through doors, and use neither jumps nor lifts.
//
// It returns nil only if the level has no navigation mesh, or a position is not finite.
func (l *Level) Route(from, to Vec) (points []Vec) {
	n := &l.navigation
	from, start := n.nearest(from, anyIsland)
	if start < 0 {
		return nil
	}
	to, goal := n.nearest(to, n.cells[start].island)
	type visit struct {
		triangle         int
		at               Vec
		walked, estimate float64
		before           *visit
	}
	done := make([]bool, len(n.cells))
	for open := []*visit{{triangle: start, at: from}}; len(open) > 0; { // A*
		v := open[len(open)-1]
		if open = open[:len(open)-1]; done[v.triangle] {
			continue
		}
		if done[v.triangle] = true; v.triangle == goal {
			for points = append(points, to); v != nil; v = v.before {
				points = append(points, v.at)
			}
			slices.Reverse(points)
			return points
		}
		for _, p := range n.cells[v.triangle].portals {
			if t := n.triangles[v.triangle]; !done[p.into] {
				a, b := t[p.corner], t[(p.corner+1)%3]
				next := &visit{triangle: p.into, at: v.at.nearest(a.Lerp(b, 0.2), a.Lerp(b, 0.8)), before: v}
				next.walked = v.walked + next.at.Sub(v.at).Len()
				next.estimate = next.walked + next.at.Sub(to).Len()
				i, _ := slices.BinarySearchFunc(open, next, func(a, b *visit) int {
					return cmp.Compare(b.estimate, a.estimate)
				})
				open = slices.Insert(open, i, next)
			}
		}
	}
	return nil
}
