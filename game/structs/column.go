package structs

import (
	"math"
	"reflect"
	"strconv"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// encoding is how a value becomes the int32 of a row.
type encoding uint8

const (
	asInt32  encoding = iota // four bytes, as they are
	asLow                    // the low 32 bits of loadBits
	asHigh                   // what asLow lacks; it is 0 for every value that fits an int32
	asScaled                 // a float, rounded to a scale
	asAngle                  // radians, rounded to angleBits
	asText
	asRotation // one of its fields; see rotation.go
)

const (
	defaultScale = 1000
	angleBits    = 12
)

// column connects one field of a row with a scalar in an element.
type column struct {
	offset   uintptr
	kind     reflect.Kind
	encoding encoding
	index    uint8 // among the fields of a rotation
	rotation *rotation
	scale    float64 // steps per unit
	path     string  // of the Go field, for errors
}

// scalar is the columns of a shown value, with their descriptions for clients.
type scalar struct {
	columns []column
	fields  []game.Field
}

// newScalar lays out a value. The names of the fields tell clients how to decode it; see layout.
func newScalar(n *node, t tag, at location) (scalar, error) {
	if err := checkNumberWords(n, t, at.path); err != nil {
		return scalar{}, err
	}
	c := column{offset: at.offset, kind: n.kind, encoding: asLow, scale: 1, path: at.path}
	f := game.Field{Bits: 32, Signed: true, Linear: t.has(wordLinear)}
	code := ""
	switch {
	case n.kind == reflect.String:
		c.encoding, f.Signed, f.Text, code = asText, false, true, "s"
	case n.kind == reflect.Bool:
		f.Bits, f.Signed, code = 1, false, "b"
	case t.has(wordAngle):
		c.encoding, c.scale, f.Bits, f.Wrap, code = asAngle, 1<<angleBits/(2*math.Pi), angleBits, true, "a"
	case n.isFloat() && t.has(wordScale|wordLinear):
		if t.scale == 0 {
			t.scale = defaultScale
		}
		c.encoding, c.scale, code = asScaled, float64(t.scale), strconv.Itoa(t.scale)
	case n.kind == reflect.Float32:
		c.encoding, code = asInt32, "f"
	case n.isWide():
		code = wideCode(n, t)
	case n.size == 4:
		c.encoding, f.Signed = asInt32, n.kind == reflect.Int32
	default:
		f.Bits, f.Signed = uint8(8*n.size), n.kind <= reflect.Int64
	}
	f.Jump = int32(min(float64(t.jump)*c.scale, math.MaxInt32))
	if f.Name = at.name; code != "" || f.Name == "" || f.Name == "id" { // clients reserve "id" for the row's own
		f.Name += ":" + code
	}
	if c.encoding != asLow || !n.isWide() {
		return scalar{[]column{c}, []game.Field{f}}, nil
	}
	high := c
	high.encoding = asHigh
	return scalar{[]column{c, high}, []game.Field{f, {Name: "$high " + at.name, Bits: 32, Signed: true}}}, nil
}

func wideCode(n *node, t tag) string {
	signed := n.kind <= reflect.Int64
	switch {
	case n.isFloat():
		return "d"
	case t.has(wordBigint) && signed:
		return "L"
	case t.has(wordBigint):
		return "U"
	case signed:
		return "l"
	}
	return "u"
}

func checkNumberWords(n *node, t tag, path string) error {
	var allowed words
	switch {
	case n.isFloat() && t.has(wordAngle):
		allowed = wordLinear | wordJump | wordAngle
	case n.isFloat():
		allowed = wordLinear | wordJump | wordScale
	case n.isInteger() && n.isWide() && t.has(wordBigint):
		allowed = wordBigint
	case n.isInteger():
		allowed = wordLinear | wordJump
	}
	if extra := t.words & numberWords &^ allowed; extra != 0 {
		return mistake(path, extra.first()+" does not apply to this "+titleOf(n.typ)+"; remove it")
	}
	if t.has(wordJump) && !t.has(wordLinear) {
		return mistake(path, "jump applies only together with linear; add linear")
	}
	return nil
}

// rounds reports whether the column holds less than its value does.
func (c *column) rounds() bool {
	return c.encoding == asScaled || c.encoding == asAngle || c.encoding == asRotation && c.index == 0
}

// get returns the column's value in an element. It is not for texts.
func (c *column) get(elem unsafe.Pointer) int32 {
	p := unsafe.Add(elem, c.offset)
	switch c.encoding {
	case asInt32:
		return *(*int32)(p)
	case asLow:
		return int32(loadBits(c.kind, p))
	case asHigh:
		v := loadBits(c.kind, p)
		return int32((v - int64(int32(v))) >> 32)
	case asRotation:
		return c.rotation.load(p, c.path).basis()[c.index]
	}
	steps := math.RoundToEven(loadFloat(c.kind, p) * c.scale)
	if !(math.Abs(steps) <= math.MaxInt32) {
		panic("structs: " + c.path + " is NaN or beyond ±" + strconv.Itoa(int(math.MaxInt32/c.scale)) +
			"; clamp it, or lower its scale")
	}
	if c.encoding == asAngle {
		return int32(steps) << (32 - angleBits) >> (32 - angleBits)
	}
	return int32(steps)
}

// set is the inverse of get. The high column of a value must be set after its low one. For rotations, see turn.
func (c *column) set(elem unsafe.Pointer, v int32) {
	p := unsafe.Add(elem, c.offset)
	switch c.encoding {
	case asInt32:
		*(*int32)(p) = v
	case asLow:
		storeBits(c.kind, p, int64(v))
	case asHigh:
		storeBits(c.kind, p, loadBits(c.kind, p)+int64(v)<<32)
	case asScaled, asAngle:
		storeFloat(c.kind, p, float64(v)/c.scale)
	}
}

// round sets a float to the value that players are sent, and reports whether its bits have changed.
func (c *column) round(elem unsafe.Pointer) bool {
	p := unsafe.Add(elem, c.offset)
	if c.encoding == asRotation {
		return c.rotation.store(p, c.rotation.load(p, c.path))
	}
	before := loadBits(c.kind, p)
	storeFloat(c.kind, p, float64(c.get(elem))/c.scale)
	return loadBits(c.kind, p) != before
}

// roundEach is round for adjacent elements. Most of a long list rests, and that costs no call: a prediction module
// rounds in each of its ticks, and calls are slow there.
func (c *column) roundEach(first unsafe.Pointer, length int, stride uintptr) (changed bool) {
	scale, limit := c.scale, float64(math.MaxInt32)
	if c.encoding == asAngle {
		limit = 1<<(angleBits-1) - 1
	}
	for i := range uintptr(length) {
		elem := unsafe.Add(first, i*stride)
		p, rests := unsafe.Add(elem, c.offset), false
		switch {
		case c.encoding == asRotation:
		case c.kind == reflect.Float32:
			rests = isRounded(*(*float32)(p), scale, limit)
		default:
			rests = isRounded(*(*float64)(p), scale, limit)
		}
		changed = !rests && c.round(elem) || changed
	}
	return changed
}

// isRounded reports whether a value is a whole number of steps, up to a limit. -0 is not.
func isRounded[F float32 | float64](v F, scale, limit float64) bool {
	steps := math.RoundToEven(float64(v) * scale)
	return math.Abs(steps) <= limit && F(steps/scale) == v && (v != 0 || 1/v > 0)
}

func (c *column) text(elem unsafe.Pointer) *string { return (*string)(unsafe.Add(elem, c.offset)) }
