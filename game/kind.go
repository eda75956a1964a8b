package game

import "slices"

// Limits of Def.Kinds.
const (
	MaxKinds         = 32  // kinds of rows that every client supports
	MaxExtendedKinds = 248 // kinds of rows in a game; above MaxKinds, a client must support extended kinds
	MaxFields        = 24  // fields of one kind
)

// A Kind describes the fields of one type of row.
type Kind struct {
	Name   string  // unique within the game
	Fields []Field // 1 to MaxFields fields, in the order of a row's values
	Past   bool    // keep a history of these rows for lag compensation; see Tick.Saw
}

// A Field describes one value of a row: its range, and how it is compressed and interpolated.
type Field struct {
	// Name is the field's name in clients. It should be unique within the kind, and must not be "id".
	Name string

	// Bits is the width of the value, from 1 to 32.
	Bits uint8

	// Signed makes the value a two's complement number.
	Signed bool

	// Wrap makes the value wrap around at 2^Bits, like an angle. Differences take the shorter way around.
	Wrap bool

	// Linear marks a value that tends to change at a constant rate. Clients interpolate it, and steady movement costs
	// no bytes. Other fields are expected to keep their value.
	Linear bool

	// Jump is the largest change that counts as movement. A larger one is a teleport, which is neither interpolated nor
	// extrapolated. Zero means no limit.
	Jump int32

	// Text marks a string field, whose values come from Rows.Text or Rows.PrivateText. It requires 32 Bits and no other
	// option.
	Text bool
}

// Remembers reports whether any of the game's kinds has Past set.
func (d Def) Remembers() bool {
	return slices.ContainsFunc(d.Kinds, func(k Kind) bool { return k.Past })
}

// Validate returns an error if k has an invalid number of fields or an invalid field.
func (k Kind) Validate() error {
	if len(k.Fields) == 0 || len(k.Fields) > MaxFields {
		return errorf("kind %s has %d fields, must have 1 to %d", k.Name, len(k.Fields), MaxFields)
	}
	for _, f := range k.Fields {
		if f.Bits < 1 || f.Bits > 32 || f.Jump < 0 {
			return errorf("kind %s: field %s: invalid Bits %d or Jump %d", k.Name, f.Name, f.Bits, f.Jump)
		}
		if f.Text && f != (Field{Name: f.Name, Bits: 32, Text: true}) {
			return errorf("kind %s: field %s: a text field must have 32 bits and no other options", k.Name, f.Name)
		}
	}
	return nil
}

// holds reports whether a value fits the field. A field that wraps holds any.
func (f *Field) holds(v int32) bool {
	switch {
	case f.Bits == 32 || f.Wrap:
		return true
	case f.Signed:
		return int64(v) >= -(int64(1)<<(f.Bits-1)) && int64(v) < int64(1)<<(f.Bits-1)
	}
	return v >= 0 && int64(v) < int64(1)<<f.Bits
}
