package level

// A Walker is the shape and the abilities of a character.
type Walker struct {
	Capsule
	Step  float64 // the highest stair that it climbs; less than its radius
	Slope float64 // the cosine of the steepest slope that it stands on
}

// A Body is where a character is. To jump, set Velocity.Y and clear Grounded. Gravity is up to the caller.
type Body struct {
	Position, Velocity Vec
	Grounded           bool
}

// Move advances a body by dt seconds. It slides along walls, and follows ramps and stairs up and down.
func (c Walker) Move(w World, b Body, dt float64) Body {
	b.Position = w.Free(c.Capsule, b.Position)
	if !b.Grounded {
		return c.fly(w, b, dt)
	}
	b.Velocity.Y = 0
	if next, ok := c.step(w, b, dt); ok {
		return next
	}
	b.Position, b.Velocity = w.slide(c.Capsule, b.Position, b.Velocity, dt, c.Slope)
	b.Position, b.Grounded = c.land(w, b.Position, c.Step)
	b.Velocity.Y = 0
	return b
}

// Falls reports whether a character that walks along a way would lose the ground: at an edge that is higher than its
// step, or down a slope that is too steep. A wall ends the way. The height of the way is ignored. It casts a few rays
// for each half of the radius, so ask only about the next steps.
func (c Walker) Falls(w World, at, way Vec) bool {
	const maxSteps = 1000
	steps := int(min(2*way.Flat().Len()/c.Radius, maxSteps)) + 1
	stride, foot := way.Flat().Scale(1/float64(steps)), Capsule{c.Radius / 2, c.Radius}
	if ground, ok := w.Raycast(at.Up(c.Radius), at.Up(-c.Step)); ok { // a capsule is above a slope or a stair
		at = ground.Point
	}
	reach := c.Step + float64(c.Radius/4)
	for range steps {
		next := at.Add(stride)
		if !w.Clear(at.Up(c.Step+c.Radius), next.Up(c.Step+c.Radius)) {
			return false
		}
		ground, ok := w.Raycast(next.Up(c.Step+c.Radius), next.Up(-reach))
		if ok && (ground.Normal.Y >= c.Slope || ground.Point.Y >= at.Y) {
			next = ground.Point
		} else if _, ok := w.Sweep(foot, next.Up(c.Step), Vec{Y: -reach}); !ok { // it is more than a crack or a bevel
			return true
		}
		at = next
	}
	return false
}

// step lifts a body, moves it and puts it down. That fails if it would stand on something too steep or too high.
func (c Walker) step(w World, b Body, dt float64) (next Body, ok bool) {
	up, _ := w.Sweep(c.Capsule, b.Position, Vec{Y: c.Step})
	rise := float64(c.Step * up.Fraction)
	at, velocity := w.slide(c.Capsule, b.Position.Up(rise), b.Velocity, dt, 2)
	down, ok := w.Sweep(c.Capsule, at, Vec{Y: -rise - c.Step})
	next = Body{at.Up((-rise - c.Step) * down.Fraction), velocity, true}
	return next, ok && down.Point.Y <= b.Position.Y+c.Step && c.supports(w, down)
}

func (c Walker) fly(w World, b Body, dt float64) Body {
	from := b
	b.Position, b.Velocity = w.slide(c.Capsule, b.Position, b.Velocity, dt, -2)
	b.Velocity.Y = min(b.Velocity.Y, max(from.Velocity.Y, 0)) // slopes do not launch it
	if from.Velocity.Y <= 0 {
		b.Position, b.Grounded = c.land(w, b.Position, 2*skin)
	}
	if !b.Grounded && from.Velocity.Y < 0 && b.Position.Y > from.Position.Y-skin {
		// Between steep slopes it can fall no further. That counts as ground, or it could never jump out.
		b.Grounded = w.Slide(c.Capsule, b.Position, Vec{Y: -c.Step}).Y > b.Position.Y-skin
	}
	if b.Grounded {
		b.Velocity.Y = 0
	}
	return b
}

// land puts a position on the ground, if that is within a depth.
func (c Walker) land(w World, at Vec, depth float64) (_ Vec, grounded bool) {
	hit, ok := w.Sweep(c.Capsule, at, Vec{Y: -depth})
	if !ok {
		return at, false
	}
	low := at.Up(-depth * hit.Fraction)
	if !c.supports(w, hit) { // at the foot of a steep slope, only a thinner capsule finds the ground
		if hit, ok = w.Sweep(Capsule{c.Radius / 2, c.Height}, low, Vec{Y: -4 * skin}); !ok || !c.supports(w, hit) {
			return at, false
		}
	}
	return low, true
}

// supports reports whether a contact is ground. On the edge of a stair, the surface just behind that edge decides.
func (c Walker) supports(w World, hit Hit) bool {
	if hit.Normal.Y >= c.Slope {
		return true
	}
	behind := hit.Point.Sub(hit.Normal.Flat().Unit().Scale(skin))
	top, ok := w.Raycast(behind.Up(2*skin), behind.Up(-2*skin))
	return ok && top.Normal.Y >= c.Slope
}

// Free pushes a capsule out of what has moved into it, but never through anything else.
func (w World) Free(c Capsule, at Vec) Vec {
	const margin = skin / 2 // rounding may have brought it nearer than a sweep does
	for range 3 {
		out := w.Overlap(Capsule{c.Radius + margin, c.Height + 2*margin}, at.Up(-margin))
		if out == (Vec{}) {
			break
		}
		at = w.Slide(c, at, out.Add(out.Unit().Scale(margin)))
	}
	return at
}

// Slide moves a capsule along a way, and along whatever it meets. It returns the new position.
func (w World) Slide(c Capsule, at, way Vec) Vec {
	at, _ = w.slide(c, at, way, 1, -2)
	return at
}

// slide also returns what is left of the velocity. Surfaces whose normal has a Y below upright act as vertical walls.
func (w World) slide(c Capsule, at, velocity Vec, dt, upright float64) (_, _ Vec) {
	const maxContacts = 5
	wish, normals := velocity, make([]Vec, 0, maxContacts)
	for len(normals) < maxContacts && velocity != (Vec{}) {
		way := velocity.Scale(dt)
		hit, ok := w.Sweep(c, at, way)
		if at, dt = at.Add(way.Scale(hit.Fraction)), dt*(1-hit.Fraction); !ok {
			break
		}
		if hit.Normal.Y < upright {
			hit.Normal = hit.Normal.Flat().Unit()
		}
		normals = append(normals, hit.Normal)
		velocity = deflect(wish, normals)
	}
	return at, velocity
}

// deflect returns the largest part of a velocity that leads into none of some planes: along one of them, or along the
// crease between two.
func deflect(velocity Vec, normals []Vec) (best Vec) {
	try := func(v Vec) {
		for _, n := range normals {
			if v.Dot(n) < -1e-10 {
				return
			}
		}
		if v.Dot(v) > best.Dot(best) {
			best = v
		}
	}
	for i, n := range normals {
		try(velocity.Sub(n.Scale(velocity.Dot(n))))
		for _, other := range normals[:i] {
			crease := n.Cross(other).Unit()
			try(crease.Scale(velocity.Dot(crease)))
		}
	}
	return best
}
