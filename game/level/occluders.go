package level

// occluders are the triangles that have blocked the last rays of one query, the latest first. A ray beside those is
// mostly blocked by one of them, which saves the search through the hierarchy.
type occluders [6]occluder

type occluder struct {
	mesh     *Mesh
	triangle *Triangle
	bounds   box
}

func (o *occluders) add(m *Mesh, t *Triangle) {
	copy(o[1:], o[:])
	o[0] = occluder{m, t, boxOf(t[:]...)}
}

// block reports whether one of them blocks a ray in a mesh, where p is the ray's probe. The search would then find that
// too: a probe that enters the box around a triangle enters all larger ones.
func (o *occluders) block(m *Mesh, p *probe, start, way Vec) bool {
	for i := range o {
		// A ray can pierce a triangle outside its box: beside a large one, or by rounding in its plane.
		if x := &o[i]; x.mesh == m && x.triangle.blocks(start, way) && p.enters(&x.bounds, 1) <= 1 {
			return true
		}
	}
	return false
}
