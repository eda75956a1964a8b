package level

import "math"

// A Mesh is a set of triangles in a bounding volume hierarchy. It never changes.
type Mesh struct {
	triangles []Triangle
	nodes     []node
}

// A node has count triangles from first on. Without any, first and the next node are its children.
type node struct {
	box
	first, count int32
}

const (
	leafSize = 2
	maxDepth = 40
)

// item is a triangle while the hierarchy is built.
type item struct {
	box
	triangle *Triangle
}

// NewMesh copies some triangles into a mesh.
func NewMesh(triangles []Triangle) *Mesh {
	items := make([]item, len(triangles))
	for i := range triangles {
		items[i] = item{boxOf(triangles[i][:]...), &triangles[i]}
	}
	// Most leaves have two triangles. Growing the slices would leave garbage of several times their size.
	m := &Mesh{make([]Triangle, 0, len(items)), make([]node, 1, 1+len(items)+len(items)/4)}
	m.build(0, items, 1)
	return m
}

func (m *Mesh) build(index int, items []item, depth int) {
	bounds, left := noBox, 0
	for i := range items {
		bounds.add(&items[i].box)
	}
	if len(items) > leafSize && depth < maxDepth {
		left = split(items, bounds)
	}
	if left == 0 {
		m.nodes[index] = node{bounds, int32(len(m.triangles)), int32(len(items))}
		for _, x := range items {
			m.triangles = append(m.triangles, *x.triangle)
		}
		return
	}
	first := len(m.nodes)
	m.nodes[index] = node{box: bounds, first: int32(first)}
	m.nodes = append(m.nodes, node{}, node{})
	m.build(first, items[:left], depth+1)
	m.build(first+1, items[left:], depth+1)
}

// split sorts items into two groups by the surface area heuristic, and returns the size of the first, or 0.
func split(items []item, bounds box) (left int) {
	const bins = 12
	binOf := func(x *item, axis Vec) int { return int(x.low.Lerp(x.high, 0.5).Sub(bounds.low).Dot(axis)) }
	size := bounds.high.Sub(bounds.low).Add(Vec{1e-6, 1e-6, 1e-6})
	best, bestAxis, bestBin := math.Inf(1), Vec{}, -1
	for _, axis := range [...]Vec{{X: bins / size.X}, {Y: bins / size.Y}, {Z: bins / size.Z}} {
		var boxes [bins]box
		var counts [bins]int
		for i := range items {
			bin := binOf(&items[i], axis)
			if counts[bin]++; counts[bin] == 1 {
				boxes[bin] = noBox
			}
			boxes[bin].add(&items[i].box)
		}
		var above [bins]float64 // the area of all later bins
		for bin, b := bins-1, noBox; bin >= 0; bin-- {
			if counts[bin] > 0 {
				above[bin] = b.area()
				b.add(&boxes[bin])
			}
		}
		for bin, b, n := 0, noBox, 0; bin < bins; bin++ {
			if n += counts[bin]; counts[bin] > 0 && n < len(items) {
				b.add(&boxes[bin])
				if cost := float64(b.area()*float64(n)) + float64(above[bin]*float64(len(items)-n)); cost < best {
					best, bestAxis, bestBin = cost, axis, bin
				}
			}
		}
	}
	for i := range items {
		if binOf(&items[i], bestAxis) <= bestBin {
			items[i], items[left] = items[left], items[i]
			left++
		}
	}
	return left
}
