package predict

import (
	"errors"
	"math"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/binding"
	"github.com/overtime-server/overtime/game/internal/jsonscan"
)

// defaultFade is the time in which a correction fades to a third, in ms.
const defaultFade = 60

// kind is how the rows of a kind are drawn and measured. game/structs/prediction_server.go defines the description.
type kind struct {
	number  uint8
	fields  []game.Field
	linear  []int // the linear fields that the logic has
	foreign []int // those that it lacks; they are interpolated
	texts   []int

	list string
	fade float64 // in ms
	snap float64 // in the game's units; 0: none
	axes []Axis

	ranking
}

// An Axis is a field that counts for distances.
type Axis struct {
	Field int
	Scale float64 // steps per unit of the game
}

// gameKinds checks the kinds of a welcome, and returns them without the server's own.
func gameKinds(kinds []game.Kind) ([]game.Kind, error) {
	n := 0
	for i, k := range kinds {
		valid := i <= math.MaxUint8 && len(k.Fields) > 0 && len(k.Fields) <= game.MaxFields
		for _, f := range k.Fields {
			valid = valid && f.Bits >= 1 && f.Bits <= 32
		}
		if !valid {
			return nil, errors.New("the server's kind " + k.Name + " is invalid")
		}
		if !strings.HasPrefix(k.Name, "overtime.") {
			n = i + 1
		}
	}
	return kinds[:n], nil
}

// describeKinds combines kinds with their styles, which a game on rows lacks. b may be nil.
func describeKinds(kinds []game.Kind, styles jsonscan.Value, b *binding.Binding) []kind {
	all := make([]kind, len(kinds))
	for n := range kinds {
		k := &all[n]
		k.number, k.fields, k.list, k.fade = uint8(n), kinds[n].Fields, kinds[n].Name, defaultFade
		k.ranking = newRanking(&kinds[n])
		for i := range k.fields {
			switch f := &k.fields[i]; {
			case f.Text:
				k.texts = append(k.texts, i)
			case f.Linear && b != nil && !b.Knows(k.number, i):
				k.foreign = append(k.foreign, i)
			case f.Linear:
				k.linear = append(k.linear, i)
				if styles == "" && !f.Wrap {
					k.axes = append(k.axes, Axis{i, 1})
				}
			}
		}
		if style := styles.Get(k.list); style != "" {
			k.setStyle(style)
		}
	}
	return all
}

func (k *kind) setStyle(style jsonscan.Value) {
	k.list, k.snap = style.Get("list").Text(), style.Get("snap").Number()
	if fade := style.Get("fade").Number(); fade > 0 {
		k.fade = fade
	}
	for _, item := range style.Get("axes").Items() {
		a := Axis{int(item.Get("field").Number()), item.Get("scale").Number()}
		if a.Field >= 0 && a.Field < len(k.fields) && a.Scale > 0 && len(k.axes) < len(k.fields) {
			k.axes = append(k.axes, a)
		}
	}
}

// vector has room for the fields of any row.
type vector [game.MaxFields]float64

// load converts a row, and returns the part of v that holds it.
func (k *kind) load(v *vector, row []int32) []float64 {
	for i, value := range row {
		v[i] = number(&k.fields[i], value)
	}
	return v[:len(row)]
}

// length returns the length of a difference between rows, in the game's units.
func (k *kind) length(v *vector) float64 {
	squares := 0.0
	for _, a := range k.axes {
		d := v[a.Field] / a.Scale
		squares += d * d
	}
	return math.Sqrt(squares)
}

// position returns where a row is, in the game's units.
func (k *kind) position(row []float64) []float64 {
	at := make([]float64, len(k.axes))
	for i, a := range k.axes {
		at[i] = row[a.Field] / a.Scale
	}
	return at
}

// displacement returns the last change of a linear field of a row.
func (k *kind) displacement(r *game.SightRow, field int) float64 {
	n := 0
	for i := range field {
		if k.fields[i].Linear {
			n++
		}
	}
	return float64(r.Moved[n])
}

func number(f *game.Field, value int32) float64 {
	if f.Bits == 32 && !f.Signed && !f.Text {
		return float64(uint32(value))
	}
	return float64(value)
}

// shortest returns a difference between values of a field: the short way round if it wraps.
func shortest(f *game.Field, d int32) float64 {
	if f.Wrap {
		d = d << (32 - f.Bits) >> (32 - f.Bits)
	}
	return float64(d)
}

// rounded is shortest for a difference with a fraction.
func rounded(f *game.Field, d float64) float64 { return shortest(f, int32(int64(math.Floor(d+0.5)))) }

// isTeleport reports whether a difference is more than a field's jump, and than what movement explains.
func isTeleport(f *game.Field, d, explained float64) bool {
	return f.Jump != 0 && math.Abs(d) > float64(f.Jump)+explained
}
