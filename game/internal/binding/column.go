package binding

import (
	"math"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/jsonscan"
)

// column is a field of one side.
type column struct {
	*game.Field
	part    *part
	index   int
	moved   int     // the index of its displacement, if it is linear
	name    string  // without the code
	code    string  // its encoding
	scale   float64 // steps per unit
	wide    bool    // the next field has the upper half
	ignored bool    // it has no value of its own
	peer    *column // nil if the other side lacks it
}

func (p *part) parseColumns(isTree bool) {
	p.columns = make([]column, len(p.Fields))
	moved, packs := 0, false
	for i := range p.Fields {
		c := &p.columns[i]
		c.Field, c.part, c.index, c.moved, c.name, c.scale = &p.Fields[i], p, i, moved, p.Fields[i].Name, 1
		if c.Linear {
			moved++
		}
		if !isTree {
			continue
		}
		c.name, c.code, _ = strings.Cut(c.Name, ":")
		word, _, _ := strings.Cut(c.name, " ")
		c.ignored = word == "$high" || word == "$input" || word == "$none"
		if word == "$high" && i > 0 {
			p.columns[i-1].wide = true
		}
		if scale := jsonscan.Value(c.code).Number(); scale > 0 {
			c.scale = scale
		} else if c.code == "a" {
			c.scale = float64(int64(1)<<c.Bits) / (2 * math.Pi)
		}
		if packs && !c.ignored {
			p.packed++
		}
		packs = packs || c.name == "$end"
	}
}

func (p *part) column(name string) *column {
	for i := range p.columns {
		if p.columns[i].name == name {
			return &p.columns[i]
		}
	}
	return nil
}

// fits reports whether the values of two columns can be converted. What a wrapping field of a game on rows means
// depends on its width.
func (c *column) fits(other *column) bool {
	if c.code != "a" && other.code != "a" && (c.Wrap != other.Wrap || c.Wrap && c.Bits != other.Bits) {
		return false
	}
	return c.Text == other.Text && (c.code == "b") == (other.code == "b")
}

// take sets the column in a row to the value that its peer has in another. It reports whether the value is in range.
// One that is not is clamped, or else wraps around.
func (c *column) take(row, from []int32, clamp bool) bool {
	switch p := c.peer; {
	case c.wide && p.wide && (c.code == "d") == (p.code == "d"):
		row[c.index], row[c.index+1] = from[p.index], from[p.index+1]
	case c.code == p.code && c.Bits == p.Bits && c.Signed == p.Signed:
		row[c.index] = from[p.index]
	default:
		return c.set(row, p.get(from), clamp)
	}
	return true
}

// get returns the column's value in the game's units.
func (c *column) get(row []int32) float64 {
	v := int64(row[c.index])
	if c.wide {
		v += int64(row[c.index+1]) << 32
	} else if !c.Signed {
		v = int64(uint32(v))
	}
	switch c.code {
	case "f":
		return float64(math.Float32frombits(uint32(v)))
	case "d":
		return math.Float64frombits(uint64(v))
	case "u", "U":
		return float64(uint64(v))
	}
	return float64(v) / c.scale
}

func (c *column) set(row []int32, value float64, clamp bool) (inRange bool) {
	var v int64
	switch c.code {
	case "f":
		v, inRange = int64(math.Float32bits(float32(value))), true
	case "d":
		v, inRange = int64(math.Float64bits(value)), true
	default:
		v, inRange = c.limit(int64(max(-1<<62, min(math.RoundToEven(value*c.scale), 1<<62))), clamp)
	}
	row[c.index] = int32(v)
	if c.wide {
		row[c.index+1] = int32((v - int64(int32(v))) >> 32)
	}
	return inRange
}

// limit brings a number of steps into the column's range.
func (c *column) limit(v int64, clamp bool) (limited int64, inRange bool) {
	low, span := int64(0), int64(1)<<c.Bits-1
	if c.Signed {
		low = -1 << (c.Bits - 1)
	}
	switch {
	case c.code == "u" || c.code == "U":
		limited = max(v, 0)
	case c.wide:
		limited = v
	case clamp && !c.Wrap:
		limited = max(low, min(v, low+span))
	default:
		limited = (v-low)&span + low
	}
	return limited, limited == v || c.Wrap
}
