package level

import "github.com/overtime-server/overtime/game"

// A Solid is a mesh that is turned around its origin, and then moved by an offset.
type Solid struct {
	Mesh   *Mesh
	Offset Vec
	Turn   Vec // the axis of a counter-clockwise rotation, with the angle as its length, such as Vec{Y: yaw}
}

// rotation converts directions between a solid's mesh and the world. Its zero value does not turn.
type rotation struct {
	axis     Vec
	sin, cos float64
}

func (s *Solid) rotation() rotation {
	if s.Turn == (Vec{}) {
		return rotation{}
	}
	angle := s.Turn.Len()
	return rotation{s.Turn.Unit(), game.SinFloat(angle), game.CosFloat(angle)}
}

func (r *rotation) toWorld(v Vec) Vec { return r.turn(v, r.sin) }
func (r *rotation) toMesh(v Vec) Vec  { return r.turn(v, -r.sin) }

// turn is Rodrigues' formula.
func (r *rotation) turn(v Vec, sin float64) Vec {
	if r.axis == (Vec{}) {
		return v
	}
	return v.Scale(r.cos).Add(r.axis.Cross(v).Scale(sin)).Add(r.axis.Scale(r.axis.Dot(v) * (1 - r.cos)))
}
