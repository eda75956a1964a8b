//go:build !wasip1

package structs

import (
	"encoding/json"
	"reflect"
)

// shape is a value of the state as clients see it. Package cluster/internal/tools/rowtypes generates classes from it.
type shape struct {
	Field    string // the name of a struct's member, for clients
	Kind     reflect.Kind
	Package  string // of a named type
	Type     string // its name
	Optional bool   // a player may have the enclosing value without this one
	Linear   bool
	ID       bool // the member identifies its element
	Player   bool // the member, or the key of the map, is a player's number; a pointer marks a player's own element
	Owner    bool // the member is the number of the player who owns its element
	Predict  bool
	Spatial  bool // a vector or a rotation, whose Members are its components
	Members  []*shape
	Key      *shape
	Elem     *shape
}

// StateShape returns the shape of the state as JSON, for "overtime types".
func (m *match) StateShape() []byte {
	text, _ := json.Marshal(shapeOf(m.layout.root.shown, nil)) // it has only strings, numbers and bools
	return text
}

func typeShape(n *node) *shape {
	return &shape{Kind: n.kind, Package: n.plainType().PkgPath(), Type: nameOf(n.plainType())}
}

// shapeOf describes a value. seen is the guard of whoever has the value at all.
func shapeOf(s *shown, seen *guard) *shape {
	out, t := typeShape(s.node), s.table
	out.Linear, out.Player = s.tag.has(wordLinear), s.tag.has(wordPlayer) || s.marksPlayer
	out.Owner = s.tag.has(wordOwner)
	out.Spatial = t == nil && s.tag.has(spatialWords)
	switch {
	case t != nil:
		out.Elem, out.Predict = shapeOf(t.shown, s.guard), t.predict
		out.Elem.Optional = s.kind == reflect.Pointer || s.hasEmptySlots()
		if s.kind == reflect.Map {
			out.Key = typeShape(s.key)
		}
	case s.kind == reflect.Array:
		out.Elem = typeShape(s.elem)
		out.Elem.Linear = out.Linear
	}
	for _, m := range s.members {
		optional, inner := m.visibility(seen)
		member := shapeOf(m, inner)
		member.Field, member.Optional, member.ID = m.name, optional, m.isScalar() && m.tag.has(wordID|wordPlayer)
		out.Members = append(out.Members, member)
	}
	return out
}

// visibility reports whether a member can be absent for a player who passes a guard, and returns the guard of those
// who have it.
func (s *shown) visibility(seen *guard) (optional bool, inner *guard) {
	if s.guard != seen && !s.alwaysPresent() || s.table != nil && s.kind == reflect.Struct && s.table.x != nil {
		return true, s.guard
	}
	return false, seen
}

// hasEmptySlots reports whether the elements of an array can be nil, or hidden from a player.
func (s *shown) hasEmptySlots() bool {
	t := s.table
	return s.kind == reflect.Array &&
		(t.indirect || t.x != nil || t.sees != nil || t.packed == 0 && s.guard != nil && s.guard.ref.depth == t.depth)
}
