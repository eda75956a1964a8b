package level

import "cmp"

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
	way := to.Sub(from)
	hit.Fraction, hit.Normal = w.cast(from, way)
	hit.Point, hit.Normal = from.Lerp(to, hit.Fraction), hit.Normal.Unit()
	if hit.Back = hit.Normal.Dot(way) > 0; hit.Back {
		hit.Normal = hit.Normal.Scale(-1)
	}
	return hit, hit.Fraction < 1
}

// cast returns the fraction of a way that is free, and the normal of the triangle that ends it, of any length.
func (w World) cast(from, way Vec) (fraction float64, normal Vec) {
	fraction = 1
	if way == (Vec{}) {
		return fraction, normal
	}
	for i := range w {
		s := &w[i]
		r := s.rotation()
		start, way := r.toMesh(from.Sub(s.Offset)), r.toMesh(way)
		p := newProbe(box{start, start}, rayMargin, way)
		s.Mesh.trace(&p, fraction, func(t *Triangle) float64 {
			if f := t.pierce(start, way); f >= 0 && f < fraction {
				fraction, normal = f, r.toWorld(t.normal())
			}
			return fraction
		})
	}
	return fraction, normal
}

// Clear reports whether nothing is between two points.
func (w World) Clear(from, to Vec) bool { return w.clear(from, to, nil) }

// clear stops at any contact, which need not be the first. It tries and updates known, unless that is nil.
func (w World) clear(from, to Vec, known *occluders) bool {
	for i := range w {
		s := &w[i]
		r := s.rotation()
		start, way := r.toMesh(from.Sub(s.Offset)), r.toMesh(to.Sub(from))
		p := newProbe(box{start, start}, rayMargin, way)
		if known != nil && known.block(s.Mesh, &p, start, way) {
			return false
		}
		var found *Triangle
		s.Mesh.trace(&p, 1, func(t *Triangle) float64 {
			if found == nil && !t.blocks(start, way) {
				return 1
			}
			found = cmp.Or(found, t)
			return -1
		})
		if found != nil {
			if known != nil {
				known.add(s.Mesh, found)
			}
			return false
		}
	}
	return true
}

// Reach returns a point just before the end of a way, or just before what blocks it. Another ray can start there.
func (w World) Reach(from, way Vec) Vec {
	to := from.Add(way)
	fraction, _ := w.cast(from, to.Sub(from))
	return from.Lerp(from.Lerp(to, fraction), 0.99)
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
		p := newProbe(boxOf(bottom, top), reach, way)
		swept, sweptTo := box{}, -1.0 // around the axis on its way up to that fraction
		s.Mesh.trace(&p, hit.Fraction, func(t *Triangle) float64 {
			if sweptTo != hit.Fraction {
				rest := way.Scale(hit.Fraction)
				swept, sweptTo = boxOf(bottom, top, bottom.Add(rest), top.Add(rest)), hit.Fraction
			}
			if bounds := boxOf(t[:]...); swept.distance(&bounds) > reach {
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
		p := newProbe(boxOf(bottom, top), c.Radius, Vec{})
		s.Mesh.trace(&p, 1, func(t *Triangle) float64 {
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
