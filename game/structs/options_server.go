//go:build !wasip1

package structs

import (
	"cmp"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// declareOptions makes Rules.Door and Rules.Join of the functions that take options.
func (p *program) declareOptions(def *game.Def) error {
	r := &p.rules
	h := &r.Options
	switch {
	case h.typ == nil:
		return nil
	case h.typ.Kind() != reflect.Struct || dynamic.IsUnion(h.typ):
		return mistake(titleOf(h.typ), "the options must be a struct")
	case def.Options != nil:
		return errors.New("Def.Options follows from Rules.Options; remove it")
	case h.door != nil && r.Door != nil || h.join != nil && r.Join != nil:
		return errors.New("the functions of Rules.Options replace Rules.Door and Rules.Join; remove one of the two")
	}
	n, err := describe(h.typ, nameOf(h.typ), nil)
	if err = cmp.Or(err, p.wire.declare(h.typ, nameOf(h.typ), nil)); err != nil {
		return err
	}
	def.Options = func(request []byte) ([]byte, error) {
		options, err := h.decode(n, request)
		if err != nil {
			return nil, err
		}
		return completeJSON(n.value(options).Interface())
	}
	fitting := func(request string) unsafe.Pointer {
		options, _ := h.decode(n, []byte(request)) // another version of the game may have checked them
		return options
	}
	if h.door != nil {
		r.Door = func(s unsafe.Pointer, v game.Visitor) error { return h.door(s, v, fitting("")) }
		def.OptionsDoor = func(m game.Match, v game.Visitor, options string) error {
			return h.door(matchOf(m).forDoor(), v, fitting(options))
		}
	}
	if h.join != nil {
		r.Join = func(s unsafe.Pointer, t *Tick, p game.Player) { h.join(s, t, p, fitting(t.Options(p.Number))) }
	}
	if joined := r.joinedWith; joined != nil {
		r.Joined = func(s unsafe.Pointer, t *Tick, p game.Player) { joined(s, t, p, fitting(t.Options(p.Number))) }
	}
	return nil
}

// decode returns a copy of the defaults with those members of a request that fit. The error names the first other one.
func (h *optionsCallback) decode(n *node, request []byte) (options unsafe.Pointer, first error) {
	var members map[string]json.RawMessage
	if len(request) > 0 && json.Unmarshal(request, &members) != nil {
		first = errNotJSON
	}
	options = n.alloc()
	n.clone(options, h.defaults)
	for _, name := range slices.Sorted(maps.Keys(members)) {
		next := n.alloc()
		n.clone(next, options)
		err := decodeJSON(fmt.Appendf(appendString([]byte("{"), name), ":%s}", members[name]),
			n.value(next).Addr().Interface())
		if err == nil && h.check != nil {
			if err = h.check(next); err != nil {
				err = fmt.Errorf("%s: %w", name, err)
			}
		}
		first = cmp.Or(first, err)
		if err == nil {
			options = next
		}
	}
	return options, first
}

// completeJSON encodes all fields of a value. Equal values have equal texts, even if one has nil for an empty list.
func completeJSON(v any) ([]byte, error) {
	return jsonv2.Marshal(v, json.DefaultOptionsV1(),
		jsonv2.FormatNilSliceAsNull(false), jsonv2.FormatNilMapAsNull(false))
}

// RandomOptions returns well-formed options with random values, or nil. Package gametest brings these.
func (m *match) RandomOptions(r *game.Rand) []byte {
	if h := &m.rules.Options; h.typ != nil {
		return (&callback{choose: h.choose}).randomJSON(h.typ, r)
	}
	return nil
}

// listing is game.Def.Listing. Like a result, it has no field that is tagged own or team.
func (m *match) listing() []byte {
	w := wireWriter{types: m.wire, to: audience{several: true}}
	return w.append(nil, reflect.ValueOf(m.rules.Listing(m.state)))
}
