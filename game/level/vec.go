package level

import "math"

// Vec is a point or a direction.
type Vec struct{ X, Y, Z float64 }

// Add returns a + b.
func (a Vec) Add(b Vec) Vec { return Vec{a.X + b.X, a.Y + b.Y, a.Z + b.Z} }

// Sub returns a - b.
func (a Vec) Sub(b Vec) Vec { return Vec{a.X - b.X, a.Y - b.Y, a.Z - b.Z} }

// Scale returns a times f.
func (a Vec) Scale(f float64) Vec { return Vec{float64(a.X * f), float64(a.Y * f), float64(a.Z * f)} }

// Dot returns the dot product.
func (a Vec) Dot(b Vec) float64 { return float64(a.X*b.X) + float64(a.Y*b.Y) + float64(a.Z*b.Z) }

// Cross returns the cross product.
func (a Vec) Cross(b Vec) Vec {
	return Vec{
		float64(a.Y*b.Z) - float64(a.Z*b.Y), float64(a.Z*b.X) - float64(a.X*b.Z), float64(a.X*b.Y) - float64(a.Y*b.X),
	}
}

// Len returns the length.
func (a Vec) Len() float64 { return math.Sqrt(a.Dot(a)) }

// Unit returns a with the length 1, or zero for zero.
func (a Vec) Unit() Vec { return a.Scale(1 / max(a.Len(), 1e-30)) }

// Limit returns a, shortened to a length if it is longer.
func (a Vec) Limit(length float64) Vec {
	if a.Len() > length {
		return a.Unit().Scale(length)
	}
	return a
}

// Flat returns a without its height.
func (a Vec) Flat() Vec { return Vec{X: a.X, Z: a.Z} }

// Up returns the point that is higher by y.
func (a Vec) Up(y float64) Vec { return Vec{a.X, a.Y + float64(y), a.Z} }

// Lerp returns the point at a fraction of the way to b.
func (a Vec) Lerp(b Vec, fraction float64) Vec { return a.Add(b.Sub(a).Scale(fraction)) }

// nearest returns the point between from and to that is nearest to a.
func (a Vec) nearest(from, to Vec) Vec {
	d := to.Sub(from)
	return from.Lerp(to, clamp(a.Sub(from).Dot(d)/max(d.Dot(d), 1e-30)))
}

func clamp(fraction float64) float64 { return min(max(fraction, 0), 1) }

// box is aligned with the axes.
type box struct{ low, high Vec }

var noBox = box{Vec{1e30, 1e30, 1e30}, Vec{-1e30, -1e30, -1e30}}

func boxOf(points ...Vec) box {
	low, high := noBox.low, noBox.high
	for _, p := range points {
		low = Vec{min(low.X, p.X), min(low.Y, p.Y), min(low.Z, p.Z)}
		high = Vec{max(high.X, p.X), max(high.Y, p.Y), max(high.Z, p.Z)}
	}
	return box{low, high}
}

func (b *box) add(o *box) {
	b.low = Vec{min(b.low.X, o.low.X), min(b.low.Y, o.low.Y), min(b.low.Z, o.low.Z)}
	b.high = Vec{max(b.high.X, o.high.X), max(b.high.Y, o.high.Y), max(b.high.Z, o.high.Z)}
}

// area returns half of the surface.
func (b *box) area() float64 {
	d := b.high.Sub(b.low)
	return d.Dot(Vec{d.Y, d.Z, d.X})
}

// distance returns the length of the gap between two boxes.
func (b *box) distance(o *box) float64 {
	below, above := b.low.Sub(o.high), o.low.Sub(b.high)
	return Vec{max(below.X, above.X, 0), max(below.Y, above.Y, 0), max(below.Z, above.Z, 0)}.Len()
}
