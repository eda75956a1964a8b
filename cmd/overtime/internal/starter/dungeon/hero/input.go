package hero

import "math"

// Speed is how fast a hero walks, in tiles per second.
const Speed = 4.5

// Input is what a player's keys or fingers do.
type Input struct {
	X, Y          float64
	Attack, Dodge bool
}

// Direction returns X and Y, shortened so that a diagonal is no faster.
func (in Input) Direction() (x, y float64) {
	length := max(1, math.Sqrt(in.X*in.X+in.Y*in.Y))
	return in.X / length, in.Y / length
}
