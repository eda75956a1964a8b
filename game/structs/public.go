package structs

import (
	"errors"
	"reflect"
	"strconv"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/jsonscan"
)

// parsePublicSettings decodes the public settings in a browser, where importing encoding/json would make every game's
// prediction module a sixth larger. It reads only what wireTypes writes: compact JSON with few escapes.
func parsePublicSettings(settings []byte, n *node, p unsafe.Pointer) error {
	s := settingsParser{rest: string(settings)}
	if s.value(n, p); s.failed || s.rest != "" {
		return errors.New("the server's settings do not fit this prediction module")
	}
	return nil
}

type settingsParser struct {
	rest   string
	failed bool
}

// skip consumes a token if it comes next.
func (s *settingsParser) skip(token string) bool {
	if len(s.rest) < len(token) || s.rest[:len(token)] != token {
		return false
	}
	s.rest = s.rest[len(token):]
	return true
}

func (s *settingsParser) expect(token string) { s.failed = !s.skip(token) || s.failed }

// items calls f for each item of an array or object.
func (s *settingsParser) items(open, close string, f func()) {
	if s.expect(open); s.skip(close) {
		return
	}
	for more := true; more && !s.failed; more = s.skip(",") {
		f()
	}
	s.expect(close)
}

func (s *settingsParser) value(n *node, p unsafe.Pointer) {
	switch {
	case s.skip("null"):
		n.value(p).SetZero()
	case n.kind == reflect.String:
		*(*string)(p) = s.text()
	case n.kind == reflect.Pointer:
		*(*unsafe.Pointer)(p) = n.elem.alloc()
		s.value(n.elem, *(*unsafe.Pointer)(p))
	case n.kind == reflect.Struct:
		s.items("{", "}", func() {
			f, offset := findSetting(n, s.text())
			if s.expect(":"); f == nil { // of a later version of the game
				_, s.rest = jsonscan.Cut(s.rest)
				return
			}
			s.value(f, unsafe.Add(p, offset))
		})
	case n.kind == reflect.Map:
		n.makeMap(p)
		s.items("{", "}", func() {
			key, value := n.key.alloc(), n.elem.alloc()
			s.scalar(n.key, key, s.text())
			s.expect(":")
			s.value(n.elem, value)
			n.put(p, key, value)
		})
	case n.elem != nil:
		s.list(n, p)
	default:
		end := 0
		for end < len(s.rest) && s.rest[end] != ',' && s.rest[end] != ']' && s.rest[end] != '}' {
			end++
		}
		s.scalar(n, p, s.rest[:end])
		s.rest = s.rest[end:]
	}
}

func (s *settingsParser) list(n *node, p unsafe.Pointer) {
	length := n.length
	if n.kind == reflect.Slice {
		count := *s
		count.items("[", "]", func() { count.value(n.elem, n.elem.alloc()); length++ })
		p = n.makeSlice(p, length)
	}
	i := 0
	s.items("[", "]", func() {
		if s.failed = i == length; !s.failed {
			s.value(n.elem, n.index(p, i))
			i++
		}
	})
}

// findSetting finds a field by its name in JSON, also in embedded structs.
func findSetting(n *node, name string) (*node, uintptr) {
	for _, f := range n.fields {
		if jsonName(f.name, f.tag) == name {
			return f.node, f.offset
		}
	}
	for _, f := range n.fields {
		if f.embedded {
			if found, offset := findSetting(f.node, name); found != nil {
				return found, f.offset + offset
			}
		}
	}
	return nil, 0
}

func (s *settingsParser) scalar(n *node, p unsafe.Pointer, text string) {
	var err error
	switch {
	case n.kind == reflect.String:
		*(*string)(p) = text
	case n.kind == reflect.Bool:
		*(*bool)(p) = text == "true"
	case n.isFloat():
		var v float64
		v, err = strconv.ParseFloat(text, 8*int(n.size))
		storeFloat(n.kind, p, v)
	case n.kind <= reflect.Int64:
		var v int64
		v, err = strconv.ParseInt(text, 10, 64)
		storeBits(n.kind, p, v)
	default:
		var v uint64
		v, err = strconv.ParseUint(text, 10, 64)
		storeBits(n.kind, p, int64(v))
	}
	s.failed = s.failed || err != nil
}

// text reads a string as appendString writes it.
func (s *settingsParser) text() string {
	var b []byte
	for s.expect(`"`); !s.failed && !s.skip(`"`); {
		if s.skip(`\u00`) && len(s.rest) >= 2 {
			c, _ := strconv.ParseUint(s.rest[:2], 16, 8)
			b, s.rest = append(b, byte(c)), s.rest[2:]
			continue
		}
		s.skip(`\`)
		if s.failed = s.rest == ""; !s.failed {
			b, s.rest = append(b, s.rest[0]), s.rest[1:]
		}
	}
	return string(b)
}
