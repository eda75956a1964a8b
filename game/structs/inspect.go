//go:build !wasip1

package structs

import (
	"reflect"
	"strings"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/inspect"
)

// This file lets package gametest watch a match from within its Step.

// observation is zero on a server.
type observation struct {
	observer      inspect.Observer
	roundedFields map[*column]*inspect.Rounded
}

// Observe implements inspect.Match.
func (m *match) Observe(o inspect.Observer) { m.observer = o }

// StateSymbol implements inspect.Match.
func (m *match) StateSymbol() finding.Symbol { return finding.SymbolOf(m.rules.state, "") }

func (m *match) noteSucceeded(command *callback) {
	if m.observer != nil {
		m.observer.Succeeded(command.name)
	}
}

// title is like "timer Explode".
func (h *callback) title() string { return string(h.trigger) + " " + h.name }

func (m *match) isObserved() bool { return m.observer != nil }

func (m *match) beforeRounding() bool { return m.observer == nil || m.observer.BeforeRounding() }

func (m *match) noteSaw(t *table, player uint32) {
	if m.observer != nil && !t.others {
		c := &m.rules.Input.controls
		m.observer.Saw(player, int(c.sample(m.tick.Tick, player).Buttons)&(1<<c.buttons-1) != 0)
	}
}

// maxObserved is the number of elements of one list that VisitRounded reports.
const maxObserved = 64

// VisitRounded implements inspect.Match.
func (m *match) VisitRounded(visit func(f *inspect.Rounded, element uint64, steps, rounded float64)) {
	var walk func(t *table, parent unsafe.Pointer, parentID uint64)
	walk = func(t *table, parent unsafe.Pointer, parentID uint64) {
		if !t.rounding || t.isMap() && t.of.value(unsafe.Add(parent, t.offset)).Len() > maxObserved {
			return // a map has no first elements
		}
		var index uint64
		t.eachIn(parent, func(e entry) {
			index++
			if index > maxObserved {
				return
			}
			id := parentID*hashPrime + t.identify(e, index)
			for i := range t.rounded {
				if c := &t.rounded[i]; c.encoding != asRotation {
					var rounded uint64 // as a float of the field's kind has it
					storeFloat(c.kind, unsafe.Pointer(&rounded), float64(c.get(e.value))/c.scale)
					visit(m.roundedField(c), id*hashPrime+uint64(i),
						loadFloat(c.kind, unsafe.Add(e.value, c.offset))*c.scale,
						loadFloat(c.kind, unsafe.Pointer(&rounded))*c.scale)
				}
			}
			for _, child := range t.children {
				walk(child, e.value, id)
			}
		})
	}
	walk(m.layout.root, m.state, 0)
}

func (t *table) isMap() bool { return t.of.kind == reflect.Map && t.of.collection == nil }

const hashPrime = 1099511628211

// identify returns a hash of an element's id or key, or else its index.
func (t *table) identify(e entry, index uint64) (hash uint64) {
	var kind reflect.Kind
	switch {
	case e.key != nil:
		kind = t.of.key.kind
	case t.key != nil:
		kind, e.key = t.key.kind, unsafe.Add(e.value, t.key.offset)
	default:
		return index
	}
	if kind != reflect.String {
		return uint64(loadBits(kind, e.key))
	}
	for _, c := range []byte(*(*string)(e.key)) {
		hash = hash*hashPrime + uint64(c)
	}
	return hash
}

func (m *match) roundedField(c *column) *inspect.Rounded {
	if m.roundedFields == nil {
		m.roundedFields = map[*column]*inspect.Rounded{}
	}
	if m.roundedFields[c] == nil {
		m.roundedFields[c] = &inspect.Rounded{Path: c.path, Symbol: m.layout.symbolAt(c.path), Scale: c.scale}
	}
	return m.roundedFields[c]
}

// Position implements inspect.Match.
func (m *match) Position(player uint32) (x, y float64, ok bool) {
	at := make(cursor, m.layout.depth)
	at[0].value = m.state
	for _, v := range m.layout.candidates {
		v.table.each(at, func() {
			if !ok && at.player(v.player) == player {
				x, y, ok = at.float(v.x), at.float(v.y), true
			}
		})
	}
	return x, y, ok
}

// HasPredicted implements inspect.Match.
func (m *match) HasPredicted() (found bool) {
	at := make(cursor, m.layout.depth)
	at[0].value = m.state
	m.layout.root.walk(func(t *table) {
		if t.predict && !found {
			t.each(at, func() { found = true })
		}
	})
	return found
}

// symbolAt returns the last field with a show tag on a path such as Match.Players[].X.
func (l *layout) symbolAt(path string) finding.Symbol {
	n, symbol := l.state, finding.SymbolOf(l.state.typ, "")
	for name := range strings.SplitSeq(strings.ReplaceAll(strings.TrimPrefix(path, nameOf(n.typ)), "[]", ""), ".") {
		outer := n.innermost()
		list, _ := members(outer, "") // compile has reported any error
		for _, f := range list {
			if f.name != name {
				continue
			}
			n = f.node
			if nameOf(outer.typ) != "" {
				symbol = finding.SymbolOf(outer.typ, name)
			}
		}
	}
	return symbol
}

// innermost returns what is inside all lists, maps and pointers of a type.
func (n *node) innermost() *node {
	for n.elem != nil {
		n = n.elem
	}
	return n
}

// walk visits a table and all tables in it.
func (t *table) walk(visit func(*table)) {
	visit(t)
	for _, child := range t.children {
		child.walk(visit)
	}
}
