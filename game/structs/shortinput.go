//go:build !wasip1

package structs

import (
	"bytes"
	"reflect"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/shortinput"
)

func init() { shortinput.ShortenStructs = shortenInputs }

// shortenInputs returns a state without the Extra of each game.Input, or nil if it is no state of this package.
func shortenInputs(state []byte) []byte {
	s, d := open(state)
	if d.err != nil {
		return nil
	}
	n, _ := describe(reflect.TypeFor[game.Input](), "", nil) // the type is supported
	wide := appendSchema(nil, n)
	n.fields = n.fields[:len(n.fields)-1]
	header := bytes.ReplaceAll(state[:len(state)-len(d.data)], wide, appendSchema(nil, n))
	return d.appendShortened(header, s, (&decoder{data: wide}).schema(0))
}

// appendShortened copies a value. input is the schema of a game.Input.
func (d *decoder) appendShortened(b []byte, s, input *schema) []byte {
	from := d.data
	read := func() []byte { return from[:len(from)-len(d.data)] }
	switch {
	case s.kind == reflect.String: // it may be the event of a timer
		return appendSized(b, string(shortinput.ShortenJSON(d.sized())))
	case s.length == input.length && reflect.DeepEqual(s.fields, input.fields):
		d.skip(s)
		return append(b, bytes.TrimSuffix(read(), make([]byte, shortinput.ExtraSize))...)
	case len(s.fields) > 0:
		for _, f := range s.fields {
			b = d.appendShortened(b, f, input)
		}
		return b
	case s.elem == nil || s.key == nil && s.elem.isNumber():
		d.skip(s)
		return append(b, read()...)
	}
	n := d.length(s)
	for b = append(b, read()...); n > 0 && d.err == nil; n-- {
		if s.key != nil {
			b = d.appendShortened(b, s.key, input)
		}
		b = d.appendShortened(b, s.elem, input)
	}
	return b
}
