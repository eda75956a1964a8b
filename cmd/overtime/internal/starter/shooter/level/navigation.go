package level

import (
	"cmp"
	"math"
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/shooter/collision"
)

// Navigation is the ground on which a character can walk, at its radius from all walls.
type Navigation struct {
	Triangles  []collision.Triangle
	neighbours [][3]int // across the edge that starts at each corner, or -1
}

func newNavigation(triangles []collision.Triangle) Navigation {
	n, edges := Navigation{triangles, make([][3]int, len(triangles))}, map[[2]collision.Vec]int{}
	for i, t := range triangles {
		for corner := range t {
			edges[[2]collision.Vec{t[corner], t[(corner+1)%3]}] = i + 1
		}
	}
	for i, t := range triangles {
		for corner := range t {
			n.neighbours[i][corner] = edges[[2]collision.Vec{t[(corner+1)%3], t[corner]}] - 1
		}
	}
	return n
}

// Route returns the points to walk through, which A* finds. It returns nil if there is no way.
func (n Navigation) Route(from, to collision.Vec) (points []collision.Vec) {
	type visit struct {
		triangle         int
		at               collision.Vec
		walked, estimate float64
		before           *visit
	}
	goal, done := n.nearest(to), make([]bool, len(n.Triangles))
	for open := []*visit{{triangle: n.nearest(from), at: from}}; len(open) > 0 && len(done) > 0; {
		v := open[len(open)-1]
		if open = open[:len(open)-1]; done[v.triangle] {
			continue
		}
		if done[v.triangle] = true; v.triangle == goal {
			for points = append(points, to); v.before != nil; v = v.before {
				points = append(points, v.at)
			}
			slices.Reverse(points)
			return points
		}
		for corner, other := range n.neighbours[v.triangle] {
			if t := n.Triangles[v.triangle]; other >= 0 && !done[other] {
				a, b := t[corner], t[(corner+1)%3]
				next := &visit{triangle: other, at: v.at.Nearest(a.Lerp(b, 0.2), a.Lerp(b, 0.8)), before: v}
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

func (n Navigation) nearest(p collision.Vec) (index int) {
	best := math.Inf(1)
	for i := range n.Triangles {
		if d := n.Triangles[i].Distance(p); d < best {
			index, best = i, d
		}
	}
	return index
}
