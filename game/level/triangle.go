package level

import "math"

// A Triangle blocks from both sides. Seen from its front, its corners go counter-clockwise.
type Triangle [3]Vec

func (t *Triangle) normal() Vec { return t[1].Sub(t[0]).Cross(t[2].Sub(t[0])) }

func (t *Triangle) center() Vec { return t[0].Add(t[1]).Add(t[2]).Scale(1.0 / 3) }

// pierce returns the multiple of way at which a line from a point meets the triangle, or infinity.
func (t *Triangle) pierce(from, way Vec) float64 {
	const overlap = 1e-9 // so that no ray passes between two neighbours
	ab, ac, start := t[1].Sub(t[0]), t[2].Sub(t[0]), from.Sub(t[0])
	p := way.Cross(ac)
	volume := ab.Dot(p)
	if u := start.Dot(p) / volume; math.Abs(volume) > 1e-14 && u >= -overlap && u < 2 { // most lines fail this
		q := start.Cross(ab)
		if v := way.Dot(q) / volume; v >= -overlap && u+v <= 1+overlap {
			return ac.Dot(q) / volume
		}
	}
	return math.Inf(1)
}

// blocks reports whether the triangle is on a way from a point.
func (t *Triangle) blocks(from, way Vec) bool {
	f := t.pierce(from, way)
	return f >= 0 && f < 1
}

// nearest returns the point of the triangle that is nearest to the segment from a to b, and the way from there to the
// segment.
func (t *Triangle) nearest(a, b Vec) (point, gap Vec) {
	if f := t.pierce(a, b.Sub(a)); f >= 0 && f <= 1 {
		return a.Lerp(b, f), Vec{}
	}
	n, end := t.normal(), a
	da, db := a.Sub(t[0]).Dot(n), b.Sub(t[0]).Dot(n)
	if math.Abs(db) < math.Abs(da) {
		end = b
	}
	best := math.Inf(1)
	for i, p := range [...]Vec{end, a.Add(b).Sub(end)} {
		if f := t.pierce(p, n); !math.IsInf(f, 0) && n.Scale(f).Dot(n.Scale(f)) < best {
			point, gap = p.Add(n.Scale(f)), n.Scale(-f)
			if best = gap.Dot(gap); i == 0 && da*db > 0 {
				return point, gap
			}
		}
	}
	for i := range t {
		p, q := nearestPair(t[i], t[(i+1)%3], a, b)
		if d := q.Sub(p); d.Dot(d) < best {
			point, gap, best = p, d, d.Dot(d)
		}
	}
	return point, gap
}

// nearestPair returns the nearest points of the segments from a to b, and from c to d.
func nearestPair(a, b, c, d Vec) (p, q Vec) {
	u, v := b.Sub(a), d.Sub(c)
	n := u.Cross(v)
	q = a.Lerp(b, clamp(c.Sub(a).Cross(v).Dot(n)/max(n.Dot(n), 1e-30))).nearest(c, d)
	return q.nearest(a, b), q
}

// Box returns the triangles of a box around a center.
func Box(center, size Vec) (faces []Triangle) {
	axes := [...]Vec{{X: size.X}, {Y: size.Y}, {Z: size.Z}}
	for i, axis := range axes {
		for _, half := range [...]float64{0.5, -0.5} {
			c, u, v := center.Add(axis.Scale(half)), axes[(i+1)%3].Scale(half), axes[(i+2)%3].Scale(0.5)
			low, high := c.Sub(u).Sub(v), c.Add(u).Add(v)
			faces = append(faces, Triangle{low, c.Add(u).Sub(v), high}, Triangle{low, high, c.Sub(u).Add(v)})
		}
	}
	return faces
}
