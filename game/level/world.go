package level

// A World is all that blocks in one tick, such as the level and its lifts.
type World []Solid

// A Hit is the first contact on a way.
type Hit struct {
	Fraction float64 // of the way that is free; 1 without a contact
	Point    Vec     // on the surface
	Normal   Vec     // of length 1, away from the surface
	Back     bool    // a ray has hit the back of a triangle, so it comes from inside something
}

// Raycast returns the first contact between two points. Without one, its Point is to.
func (w World) Raycast(from, to Vec) (hit Hit, ok bool) {
	hit.Fraction = 1
	way := to.Sub(from)
	for _, s := range w {
		r := s.rotation()
		start, way := r.toMesh(from.Sub(s.Offset)), r.toMesh(way)
		s.Mesh.trace(box{start, start}, 1e-7, way, hit.Fraction, func(t *Triangle) float64 {
			if f := t.pierce(start, way); f >= 0 && f < hit.Fraction {
				hit.Fraction, hit.Normal = f, r.toWorld(t.normal())
			}
			return hit.Fraction
		})
	}
	hit.Point, hit.Normal = from.Lerp(to, hit.Fraction), hit.Normal.Unit()
	if hit.Back = hit.Normal.Dot(way) > 0; hit.Back {
		hit.Normal = hit.Normal.Scale(-1)
	}
	return hit, hit.Fraction < 1
}

// Clear reports whether nothing is between two points.
func (w World) Clear(from, to Vec) bool {
	_, blocked := w.Raycast(from, to)
	return !blocked
}

// Reach returns a point just before the end of a way, or just before what blocks it. Another ray can start there.
func (w World) Reach(from, way Vec) Vec {
	hit, _ := w.Raycast(from, from.Add(way))
	return from.Lerp(hit.Point, 0.99)
}

// Encloses reports whether a point is inside something. Levels have open and overlapping meshes, so several rays vote.
func (w World) Encloses(p Vec) bool {
	votes := 0
	for _, way := range [...]Vec{{Y: 1}, {X: 1}, {X: -1}, {Z: 1}, {Z: -1}} {
		if hit, _ := w.Raycast(p, p.Add(way.Scale(1000))); hit.Back {
			votes++
		}
	}
	return votes >= 3
}

// A Capsule stands upright on its position. It is a sphere if its height is twice its radius.
type Capsule struct{ Radius, Height float64 }

func (c Capsule) axis(at Vec) (bottom, top Vec) { return at.Up(c.Radius), at.Up(c.Height - c.Radius) }

// Raycast reports whether the segment between two points touches the capsule, and where it is nearest to its axis.
func (c Capsule) Raycast(at, from, to Vec) (point Vec, ok bool) {
	bottom, top := c.axis(at)
	point, onAxis := nearestPair(from, to, bottom, top)
	return point, point.Sub(onAxis).Len() <= c.Radius
}

// skin is the distance at which a capsule stops. It is larger than the rounding of positions to millimetres.
const skin = 0.01

// Sweep moves a capsule along a way, however long, and returns its first contact. What the capsule touches already
// blocks it only from coming nearer.
func (w World) Sweep(c Capsule, at, way Vec) (hit Hit, ok bool) {
	hit.Fraction = 1
	reach := c.Radius + skin
	for _, s := range w {
		bottom, top := c.axis(at.Sub(s.Offset))
		r := s.rotation()
		bottom, top, way := r.toMesh(bottom), r.toMesh(top), r.toMesh(way)
		s.Mesh.trace(boxOf(bottom, top), reach, way, hit.Fraction, func(t *Triangle) float64 {
			rest, bounds := way.Scale(hit.Fraction), boxOf(t[:]...)
			if swept := boxOf(bottom, top, bottom.Add(rest), top.Add(rest)); swept.distance(&bounds) > reach {
				return hit.Fraction
			}
			// Both shapes are convex, so the capsule can always advance to the plane through the nearest point.
			for f := 0.0; f < hit.Fraction; {
				point, gap := t.nearest(bottom.Add(way.Scale(f)), top.Add(way.Scale(f)))
				room, approach := gap.Len()-reach, -gap.Unit().Dot(way)
				if approach < 1e-9 {
					break
				}
				if room < 1e-4 {
					hit = Hit{Fraction: f, Point: r.toWorld(point).Add(s.Offset), Normal: r.toWorld(gap.Unit())}
					break
				}
				f += room / approach
			}
			return hit.Fraction
		})
	}
	return hit, hit.Fraction < 1
}

// Overlap returns the shortest way out of the triangle that reaches deepest into a capsule, or zero.
func (w World) Overlap(c Capsule, at Vec) (out Vec) {
	nearest := c.Radius
	for _, s := range w {
		bottom, top := c.axis(at.Sub(s.Offset))
		r := s.rotation()
		bottom, top = r.toMesh(bottom), r.toMesh(top)
		s.Mesh.trace(boxOf(bottom, top), c.Radius, Vec{}, 1, func(t *Triangle) float64 {
			if _, gap := t.nearest(bottom, top); gap.Len() < nearest {
				if nearest = gap.Len(); nearest == 0 {
					gap = t.normal()
				}
				out = r.toWorld(gap.Unit()).Scale(c.Radius - nearest)
			}
			return 1
		})
	}
	return out
}
