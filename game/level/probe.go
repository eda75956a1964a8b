package level

import "math"

// probe is a box that moves along a way.
type probe struct {
	box
	inverse Vec // of each component of the way
}

// rayMargin is half the size of a ray's probe.
const rayMargin = 1e-7

func newProbe(b box, margin float64, way Vec) probe {
	pad := Vec{margin, margin, margin}
	return probe{box{b.low.Sub(pad), b.high.Add(pad)}, Vec{1 / way.X, 1 / way.Y, 1 / way.Z}}
}

// enters returns the fraction of the way at which the probe touches a box, or more than limit.
func (p *probe) enters(b *box, limit float64) float64 {
	inX, outX := ordered((b.low.X-p.high.X)*p.inverse.X, (b.high.X-p.low.X)*p.inverse.X)
	inY, outY := ordered((b.low.Y-p.high.Y)*p.inverse.Y, (b.high.Y-p.low.Y)*p.inverse.Y)
	inZ, outZ := ordered((b.low.Z-p.high.Z)*p.inverse.Z, (b.high.Z-p.low.Z)*p.inverse.Z)
	from, to := max(0, inX, inY, inZ), min(limit, outX, outY, outZ) // without branches, which are mispredicted here
	if math.IsNaN(from) || math.IsNaN(to) {
		from, to = narrow(0, limit, inX, outX)
		from, to = narrow(from, to, inY, outY)
		from, to = narrow(from, to, inZ, outZ)
	}
	if from > to {
		return math.MaxFloat64
	}
	return from
}

func ordered(a, b float64) (_, _ float64) {
	if a > b {
		return b, a
	}
	return a, b
}

// narrow intersects two intervals. It ignores a NaN, which is from a probe that slides along a side of a box.
func narrow(from, to, a, b float64) (_, _ float64) {
	if a > from {
		from = a
	}
	if b < to {
		to = b
	}
	return from, to
}

// trace visits the triangles that a probe may touch on its way, roughly the nearest first. visit returns the fraction
// of the way that is still of interest. The order decides between equally near contacts, so it must not change.
func (m *Mesh) trace(p *probe, limit float64, visit func(*Triangle) float64) {
	if len(m.triangles) == 0 || p.enters(&m.nodes[0].box, limit) > limit {
		return
	}
	type entry struct {
		node *node
		at   float64
	}
	var stack [maxDepth]entry
	for n, depth := &m.nodes[0], 0; ; {
		if n.count > 0 {
			for i := range n.count {
				limit = visit(&m.triangles[n.first+i])
			}
		} else {
			next, later := entry{node: &m.nodes[n.first]}, entry{node: &m.nodes[n.first+1]}
			next.at, later.at = p.enters(&next.node.box, limit), p.enters(&later.node.box, limit)
			if later.at < next.at {
				next, later = later, next
			}
			if later.at <= limit {
				stack[depth] = later
				depth++
			}
			if next.at <= limit {
				n = next.node
				continue
			}
		}
		for depth > 0 && stack[depth-1].at > limit {
			depth--
		}
		if depth == 0 {
			return
		}
		depth--
		n = stack[depth].node
	}
}
