package structs

import (
	"reflect"
	"slices"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// spatialWords make one value of the floats in a struct or an array, whatever library it is from.
const spatialWords = wordVector | wordRotation

// isSpatial reports whether a tag makes a value a vector or a rotation. On a list, it applies to the elements instead.
func isSpatial(n *node, t tag) bool {
	return t.has(spatialWords) && (n.kind == reflect.Struct || n.kind == reflect.Array && n.elem.isScalar())
}

// components returns a vector or a rotation as a struct of X, Y, Z and W, or as many of these as it has.
func components(n *node, word words, path string) (*node, error) {
	list := appendLeaves(nil, field{node: n})
	fits := word == wordVector && (len(list) == 2 || len(list) == 3) || word == wordRotation && len(list) == 4
	if !fits || slices.ContainsFunc(list, func(f field) bool { return !f.isFloat() }) {
		return nil, mistake(path, "vector applies to a struct or an array of two or three floats, and rotation to a "+
			"quaternion of four; this is a "+titleOf(n.typ))
	}
	if word == wordRotation && (list[0].name == "W" || list[0].name == "w" || list[0].name == "Real") {
		list = append(list[1:], list[0])
	}
	for i := range list {
		list[i].name = "XYZW"[i : i+1]
	}
	return &node{typ: n.typ, kind: reflect.Struct, size: n.size, fields: list}, nil
}

// appendLeaves appends the values in nested structs and short arrays, without their tags.
func appendLeaves(list []field, f field) []field {
	switch {
	case f.kind == reflect.Struct:
		for _, inner := range f.fields {
			list = appendLeaves(list, field{node: inner.node, name: inner.name, offset: f.offset + inner.offset})
		}
	case f.kind == reflect.Array && f.length <= maxInlineArray:
		for i := range uintptr(f.length) {
			list = appendLeaves(list, field{node: f.elem, offset: f.offset + i*f.elem.size})
		}
	default:
		list = append(list, f)
	}
	return list
}

// spatial lays out a vector or a rotation. Its columns are in one row, so that clients never have a part of it.
func (c *compiler) spatial(n *node, t tag, at location) (s *shown, err error) {
	if n, err = components(n, t.words&spatialWords, at.path); err != nil {
		return nil, err
	}
	allowed := wordAll | wordOwn | wordTeam | wordLinear | spatialWords
	if t.has(wordVector) {
		allowed |= wordScale | wordJump
	}
	if extra := t.words &^ allowed; extra != 0 {
		return nil, mistake(at.path, extra.first()+" does not apply to a "+(t.words&spatialWords).first()+"; remove it")
	}
	if at.guard, _, err = c.restrict(t, at, nil, nil); err != nil {
		return nil, err
	}
	s = &shown{node: n, tag: t, guard: at.guard}
	each := t.only(wordLinear | wordJump)
	each.words |= wordScale
	var all scalar
	for _, f := range n.fields {
		name := dynamic.LowerCamel(f.name)
		one, err := newScalar(f.node, each, at.member(name, "."+f.name, f.offset))
		if err != nil {
			return nil, err
		}
		all.columns, all.fields = append(all.columns, one.columns...), append(all.fields, one.fields...)
		s.members = append(s.members, &shown{node: f.node, name: name, tag: each, guard: at.guard})
	}
	if t.has(wordRotation) {
		all = rotationColumns(n, t, at)
	}
	at.addColumns(all)
	return s, nil
}

// positionVector returns the components of the first vector that is named Position or Pos, or that has any name.
func positionVector(list []member, anyName bool) []field {
	for _, m := range list {
		if m.show.has(wordVector) && isSpatial(m.node, m.show) && (anyName || m.name == "Position" || m.name == "Pos") {
			return appendLeaves(nil, m.field)
		}
	}
	return nil
}

// spatialHint completes an error about a struct that could be a vector or a rotation.
func spatialHint(n *node) string {
	for _, word := range [...]words{wordVector, wordRotation} {
		if _, err := components(n, word, ""); err == nil {
			return ", or add the word " + word.first() + " to this tag"
		}
	}
	return ""
}
