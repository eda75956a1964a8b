package level

import (
	"math"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// This file has the queries as they were released, without any tuning. Stored matches and recordings depend on every
// bit of their answers, so do not change it.

type plainWorld []Solid

type plainProbe struct {
	box
	inverse Vec
}

func (p *plainProbe) enters(b *box, limit float64) float64 {
	from, to := plainNarrow(0, limit, (b.low.X-p.high.X)*p.inverse.X, (b.high.X-p.low.X)*p.inverse.X)
	from, to = plainNarrow(from, to, (b.low.Y-p.high.Y)*p.inverse.Y, (b.high.Y-p.low.Y)*p.inverse.Y)
	from, to = plainNarrow(from, to, (b.low.Z-p.high.Z)*p.inverse.Z, (b.high.Z-p.low.Z)*p.inverse.Z)
	if from > to {
		return math.MaxFloat64
	}
	return from
}

func plainNarrow(from, to, a, b float64) (_, _ float64) {
	if a > b {
		a, b = b, a
	}
	if a > from {
		from = a
	}
	if b < to {
		to = b
	}
	return from, to
}

func (m *Mesh) plainTrace(b box, margin float64, way Vec, limit float64, visit func(*Triangle) float64) {
	pad := Vec{margin, margin, margin}
	p := plainProbe{box{b.low.Sub(pad), b.high.Add(pad)}, Vec{1 / way.X, 1 / way.Y, 1 / way.Z}}
	type entry struct {
		node int32
		at   float64
	}
	stack := append(make([]entry, 0, maxDepth+1), entry{0, p.enters(&m.nodes[0].box, limit)})
	for len(stack) > 0 && len(m.triangles) > 0 {
		next := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		for next.at <= limit {
			n := &m.nodes[next.node]
			if n.count > 0 {
				for i := range n.count {
					limit = visit(&m.triangles[n.first+i])
				}
				break
			}
			next = entry{n.first, p.enters(&m.nodes[n.first].box, limit)}
			later := entry{n.first + 1, p.enters(&m.nodes[n.first+1].box, limit)}
			if later.at < next.at {
				next, later = later, next
			}
			if later.at <= limit {
				stack = append(stack, later)
			}
		}
	}
}

func (s *Solid) plainRotation() rotation {
	if s.Turn == (Vec{}) {
		return rotation{}
	}
	return rotation{s.Turn.Unit(), game.SinFloat(s.Turn.Len()), game.CosFloat(s.Turn.Len())}
}

func (t *Triangle) plainPierce(from, way Vec) float64 {
	const overlap = 1e-9 // so that no ray passes between two neighbours
	ab, ac := t[1].Sub(t[0]), t[2].Sub(t[0])
	start := from.Sub(t[0])
	p, q := way.Cross(ac), start.Cross(ab)
	volume := ab.Dot(p)
	u, v := start.Dot(p)/volume, way.Dot(q)/volume
	if math.Abs(volume) > 1e-14 && u >= -overlap && v >= -overlap && u+v <= 1+overlap {
		return ac.Dot(q) / volume
	}
	return math.Inf(1)
}

func (t *Triangle) plainNearest(a, b Vec) (point, gap Vec) {
	if f := t.plainPierce(a, b.Sub(a)); f >= 0 && f <= 1 {
		return a.Lerp(b, f), Vec{}
	}
	n, end := t.normal(), a
	da, db := a.Sub(t[0]).Dot(n), b.Sub(t[0]).Dot(n)
	if math.Abs(db) < math.Abs(da) {
		end = b
	}
	best := math.Inf(1)
	for i, p := range [...]Vec{end, a.Add(b).Sub(end)} {
		if f := t.plainPierce(p, n); !math.IsInf(f, 0) && n.Scale(f).Dot(n.Scale(f)) < best {
			point, gap = p.Add(n.Scale(f)), n.Scale(-f)
			best = gap.Dot(gap)
			if i == 0 && da*db > 0 {
				return point, gap
			}
		}
	}
	for i := range t {
		p, q := plainNearestPair(t[i], t[(i+1)%3], a, b)
		if d := q.Sub(p); d.Dot(d) < best {
			point, gap = p, d
			best = d.Dot(d)
		}
	}
	return point, gap
}

func plainNearestPair(a, b, c, d Vec) (p, q Vec) {
	u, v := b.Sub(a), d.Sub(c)
	n := u.Cross(v)
	q = a.Lerp(b, clamp(c.Sub(a).Cross(v).Dot(n)/max(n.Dot(n), 1e-30))).nearest(c, d)
	return q.nearest(a, b), q
}

func plainBoxOf(points ...Vec) box {
	b := noBox
	for _, p := range points {
		b.add(&box{p, p})
	}
	return b
}

func (w plainWorld) Raycast(from, to Vec) (hit Hit, ok bool) {
	hit.Fraction = 1
	way := to.Sub(from)
	for _, s := range w {
		r := s.plainRotation()
		start, way := r.toMesh(from.Sub(s.Offset)), r.toMesh(way)
		s.Mesh.plainTrace(box{start, start}, 1e-7, way, hit.Fraction, func(t *Triangle) float64 {
			if f := t.plainPierce(start, way); f >= 0 && f < hit.Fraction {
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

func (w plainWorld) Clear(from, to Vec) bool {
	_, blocked := w.Raycast(from, to)
	return !blocked
}

func (w plainWorld) Reach(from, way Vec) Vec {
	hit, _ := w.Raycast(from, from.Add(way))
	return from.Lerp(hit.Point, 0.99)
}

func (w plainWorld) Sweep(c Capsule, at, way Vec) (hit Hit, ok bool) {
	hit.Fraction = 1
	reach := c.Radius + skin
	for _, s := range w {
		bottom, top := c.axis(at.Sub(s.Offset))
		r := s.plainRotation()
		bottom, top = r.toMesh(bottom), r.toMesh(top)
		way := r.toMesh(way)
		s.Mesh.plainTrace(plainBoxOf(bottom, top), reach, way, hit.Fraction, func(t *Triangle) float64 {
			rest, bounds := way.Scale(hit.Fraction), plainBoxOf(t[:]...)
			if swept := plainBoxOf(bottom, top, bottom.Add(rest), top.Add(rest)); swept.distance(&bounds) > reach {
				return hit.Fraction
			}
			// Both shapes are convex, so the capsule can always advance to the plane through the nearest point.
			for f := 0.0; f < hit.Fraction; {
				point, gap := t.plainNearest(bottom.Add(way.Scale(f)), top.Add(way.Scale(f)))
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

func (w plainWorld) Overlap(c Capsule, at Vec) (out Vec) {
	nearest := c.Radius
	for _, s := range w {
		bottom, top := c.axis(at.Sub(s.Offset))
		r := s.plainRotation()
		bottom, top = r.toMesh(bottom), r.toMesh(top)
		s.Mesh.plainTrace(plainBoxOf(bottom, top), c.Radius, Vec{}, 1, func(t *Triangle) float64 {
			if _, gap := t.plainNearest(bottom, top); gap.Len() < nearest {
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

func (s Sight) plainSees(w plainWorld, eyes []Vec, at Vec) bool {
	if len(eyes) == 0 {
		return false
	}
	side := at.Sub(eyes[0]).Cross(Vec{Y: 1}).Unit().Scale(s.Radius + float64(s.RunSpeed*s.Margin))
	for _, way := range [...]Vec{
		{}, {Y: float64(2 * (s.Height - s.Eye))}, side, side.Scale(-1), {Y: -s.Height / 3}, {Y: s.Height/5 - s.Eye},
	} {
		point := w.Reach(at.Up(s.Eye), way)
		if slices.ContainsFunc(eyes, func(eye Vec) bool { return w.Clear(eye, point) }) {
			return true
		}
	}
	return false
}
