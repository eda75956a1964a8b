package level

import "slices"

// Sight decides whether a character can see another one now or soon, so that a server need not send the others.
// Leave lifts and doors out of the world that it gets: they may be gone in a moment.
type Sight struct {
	Capsule                     // of the characters
	Eye                 float64 // the height of their eyes
	RunSpeed, JumpSpeed float64 // m/s
	JumpHeight          float64
	Margin              float64 // seconds until the next test, plus jitter
}

// Eyes returns places from which a character may look within the margin and its player's lag, in seconds: if it stays,
// goes on, jumps, or runs off in any direction.
func (s Sight) Eyes(w World, b Body, lag float64) []Vec {
	seconds, eye := float64(lag)+s.Margin, b.Position.Up(s.Eye)
	ahead, far := b.Velocity.Scale(seconds), float64(s.RunSpeed*seconds)
	eyes := append(make([]Vec, 0, 8), eye)
	for _, way := range [...]Vec{
		ahead, ahead.Flat().Up(min(s.JumpHeight, s.JumpSpeed*seconds)), {X: far}, {X: -far}, {Z: far}, {Z: -far},
	} {
		eyes = append(eyes, w.Reach(eye, way))
	}
	return eyes
}

// Sees reports whether one of the eyes has a clear line to the head, chest, knees or outline of the character at a
// position. The outline is wider by what that character can run within the margin.
func (s Sight) Sees(w World, eyes []Vec, at Vec) bool {
	if len(eyes) == 0 {
		return false
	}
	var known occluders
	side := at.Sub(eyes[0]).Cross(Vec{Y: 1}).Unit().Scale(s.Radius + float64(s.RunSpeed*s.Margin))
	for _, way := range [...]Vec{
		{}, {Y: float64(2 * (s.Height - s.Eye))}, side, side.Scale(-1), {Y: -s.Height / 3}, {Y: s.Height/5 - s.Eye},
	} {
		point := w.Reach(at.Up(s.Eye), way)
		if slices.ContainsFunc(eyes, func(eye Vec) bool { return w.clear(eye, point, &known) }) {
			return true
		}
	}
	return false
}
