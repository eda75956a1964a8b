package binding

import (
	"errors"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// control is a field of the input.
type control struct {
	name   string // with its code
	button bool
	index  int // of the button or axis
	server int // the same on the server
}

// parseInput reads the name of the column $input.
func parseInput(column string) (controls []control) {
	buttons, axes := 0, 0
	for _, rest, more := strings.Cut(column, " "); more; {
		var c control
		c.name, rest, more = strings.Cut(rest, " ")
		if strings.HasSuffix(c.name, ":b") {
			c.button, c.index, buttons = true, buttons, buttons+1
		} else {
			c.index, axes = axes, axes+1
		}
		if axes <= game.MaxAxes {
			controls = append(controls, c)
		}
	}
	return controls
}

func (b *Binding) bindInput(local, server string) error {
	offered := parseInput(server)
	for _, c := range parseInput(local) {
		c.server = -1
		for _, other := range offered {
			if other.name == c.name {
				c.server = other.index
			}
		}
		if c.server < 0 {
			name, _, _ := strings.Cut(c.name, ":")
			return errors.New("the server's input has no field " + name + " of the same type")
		}
		b.controls = append(b.controls, c)
	}
	return nil
}

// Input translates input for the server into input for the logic. Input without names stays as it is.
func (b *Binding) Input(in game.Input) game.Input {
	if b.controls == nil {
		return in
	}
	out := game.Input{Seq: in.Seq, Seen: in.Seen, Frac: in.Frac, Repeated: in.Repeated}
	for _, c := range b.controls {
		if c.button {
			out.Buttons |= in.Buttons >> c.server & 1 << c.index
		} else {
			*out.Axis(c.index) = *in.Axis(c.server)
		}
	}
	return out
}
