package structs

import (
	"math"
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// An InputHandler is the value of Rules.Input. Create one with [Input].
type InputHandler[S any] struct {
	_ [0]*S // as in Handler
	inputCallback
}

// inputCallback is an InputHandler without its type.
type inputCallback struct {
	controls controls
	apply    func(s unsafe.Pointer, t *Tick, player uint32, sample game.Input)
	err      error
}

// Input declares the struct I that clients send in every tick, and its handler. The handler runs once per tick for each
// player, also in client-side prediction. If the player has no input, I is zero but for its angles, which stay.
//
// I may have up to 16 bools and up to 12 numbers. A float ranges from -1 to 1, a float with the tag input:"angle" is
// in radians, and an int8, uint8 or int16 is sent unchanged. Players can send any value in those ranges. A field with
// the tag input:"vector" counts as two or three floats. A quaternion with the tag input:"rotation" counts as four,
// arrives normalized, and stays as angles do.
//
// If the handler stores the input in a field that is tagged show:"input", browsers repeat it when they predict. The
// server also repeats a player's input if the next is late. Neither repeats a bool with the tag input:"press", which is
// for buttons that act each time they are true.
func Input[S, I any](handler func(s *S, t *Tick, player uint32, input I)) InputHandler[S] {
	c, err := newControls(reflect.TypeFor[I]())
	apply := func(s unsafe.Pointer, t *Tick, player uint32, sample game.Input) {
		var input I
		c.decode(unsafe.Pointer(&input), &sample)
		handler((*S)(s), t, player, input)
	}
	return InputHandler[S]{inputCallback: inputCallback{controls: c, apply: apply, err: err}}
}

// Sample returns what a client sends for a value of a game's input struct, for tests: pass it to gametest.Sim.Input. It
// panics for a type that [Input] does not accept.
func Sample[I any](input I) game.Input {
	c, err := newControls(reflect.TypeFor[I]())
	if err != nil {
		panic(err)
	}
	return c.encode(unsafe.Pointer(&input))
}

// controls maps an input struct to the buttons and axes of a sample, each in the order of the fields.
type controls struct {
	node    *node // nil: the game has no typed input
	fields  []control
	buttons int    // how many there are
	presses uint16 // those that are tagged press

	rotations []rotation // whose components are among the fields
}

type control struct {
	field
	path  string // for clients
	stays bool   // it has no neutral value
	code  string // for clients: b button, f float, a angle, i integer
	index int    // of the button or axis
}

const (
	numButtons = 16
	axisSteps  = math.MaxInt16
	angleSteps = 1 << 16 / (2 * math.Pi)
)

func newControls(t reflect.Type) (c controls, err error) {
	if t.Kind() != reflect.Struct {
		return c, mistake(titleOf(t), "the input must be a struct")
	}
	if c.node, err = describe(t, nameOf(t), nil); err != nil {
		return c, err
	}
	for _, f := range c.node.fields {
		path := nameOf(t) + "." + f.name
		if err := c.addField(f, path); err != nil {
			return c, err
		}
		if c.buttons > numButtons || len(c.fields)-c.buttons > game.MaxAxes {
			return c, mistake(path, "an input has at most 16 bools and 12 numbers; send the rest in commands")
		}
	}
	return c, nil
}

func (c *controls) addField(f field, path string) error {
	word := tagValue(f.tag, "input")
	x := control{field: f, path: jsonName(f.name, f.tag), index: len(c.fields) - c.buttons}
	switch {
	case !isIdentifier(x.path):
		return mistake(path, "its name for clients must be an identifier; change the json tag")
	case spatialInput(f) != 0:
		return c.addComponents(x, path)
	case word != "" && (word != "angle" || !f.isFloat()) && (word != "press" || f.kind != reflect.Bool):
		return worded(path, `the input tags are input:"angle" on a float, input:"press" on a bool, input:"vector" `+
			`and input:"rotation"`,
			".input takes 'angle' on a float, 'press' on a bool, 'vector' and 'rotation'")
	case f.kind == reflect.Bool:
		x.code, x.index = "b", c.buttons
		if c.buttons++; word == "press" {
			c.presses |= 1 << x.index
		}
	case word == "angle":
		x.code, x.stays = "a", true
	case f.isFloat():
		x.code = "f"
	case f.kind == reflect.Int8 || f.kind == reflect.Uint8 || f.kind == reflect.Int16:
		x.code = "i"
	default:
		return worded(path, "an input field is a bool, a float, an int8, a uint8 or an int16, or has the tag "+
			`input:"vector" or input:"rotation"; send the rest in commands`,
			"an input field is a bool, a float, an int8, a uint8 or an int16, or has .input('vector') or "+
				".input('rotation'); send the rest in commands")
	}
	c.fields = append(c.fields, x)
	return nil
}

// spatialInput returns the word of an input field that is a vector or a rotation, or 0.
func spatialInput(f field) words {
	switch tagValue(f.tag, "input") {
	case "vector":
		return wordVector
	case "rotation":
		return wordRotation
	}
	return 0
}

// addComponents adds a float for each component of a vector or a rotation.
func (c *controls) addComponents(x control, path string) error {
	word := spatialInput(x.field)
	n, err := components(x.node, word, path)
	if err != nil {
		return err
	}
	for i := range n.fields {
		f := &n.fields[i]
		f.offset += x.offset
		c.fields = append(c.fields, control{
			field: *f, path: x.path + "." + dynamic.LowerCamel(f.name), stays: word == wordRotation, code: "f",
			index: x.index + i,
		})
	}
	if word == wordRotation {
		c.rotations = append(c.rotations, rotation(n.fields))
	}
	return nil
}

// sample returns a player's input for a tick. An angle has no neutral value, so without input it stays as it was.
func (c *controls) sample(t *game.Tick, player uint32) game.Input {
	in, ok := t.Input(player)
	if in.Repeated {
		in.Buttons &^= c.presses
	}
	for i := 0; i < len(c.fields) && !ok; i++ {
		if f := &c.fields[i]; f.stays {
			last := hosting.Of(t.Host).LastInput(player)
			*in.Axis(f.index) = *last.Axis(f.index)
		}
	}
	return in
}

// columnName describes the input to clients; see layout.
func (c *controls) columnName() string {
	name := "$input"
	for _, f := range c.fields {
		name += " " + f.path + ":" + f.code
	}
	return name
}

func (c *controls) decode(input unsafe.Pointer, sample *game.Input) {
	for i := range c.fields {
		f := &c.fields[i]
		p := unsafe.Add(input, f.offset)
		switch f.code {
		case "b":
			*(*bool)(p) = sample.Buttons>>f.index&1 != 0
		case "f":
			storeFloat(f.kind, p, float64(max(*sample.Axis(f.index), -axisSteps))/axisSteps)
		case "a":
			storeFloat(f.kind, p, float64(*sample.Axis(f.index))/angleSteps)
		default:
			storeBits(f.kind, p, int64(*sample.Axis(f.index)))
		}
	}
	for i := range c.rotations {
		c.rotations[i].store(input, c.rotations[i].load(input, ""))
	}
}

func (c *controls) encode(input unsafe.Pointer) (sample game.Input) {
	for _, f := range c.fields {
		p := unsafe.Add(input, f.offset)
		switch f.code {
		case "b":
			sample.Buttons |= uint16(loadBits(f.kind, p)) << f.index
		case "f":
			*sample.Axis(f.index) = int16(place(min(max(loadFloat(f.kind, p), -1), 1) * axisSteps))
		case "a":
			*sample.Axis(f.index) = int16(place(loadFloat(f.kind, p) * angleSteps))
		default:
			*sample.Axis(f.index) = int16(loadBits(f.kind, p))
		}
	}
	return sample
}
