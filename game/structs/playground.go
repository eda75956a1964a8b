//go:build !wasip1

package structs

import (
	"reflect"
	"slices"
)

// DefaultSettings is for the playground of overtime dev. It returns the defaults of Rules.Settings as JSON, including
// the private and the empty ones, or nil if the game declares none.
func (m *match) DefaultSettings() []byte {
	h := m.rules.Settings
	if h.typ == nil {
		return nil
	}
	defaults, _ := h.decode(nil) // there is nothing to parse
	b := []byte{'{'}
	for _, f := range reflect.VisibleFields(h.typ) {
		if !f.IsExported() || f.Tag.Get("json") == "-" || isPromoting(f) || !isPromoted(h.typ, f.Index) {
			continue
		}
		if value, err := marshal(reflect.ValueOf(defaults).FieldByIndex(f.Index).Interface()); err == nil {
			b = append(append(appendString(separate(b), jsonName(f.Name, f.Tag)), ':'), value...)
		}
	}
	return append(b, '}')
}

// ShownPaths is for the playground too. It maps the path of each field in [JSON], such as state.Players[].Name, to its
// path in game.Def.ClientTypes, or to "" if the field never leaves the server.
func (m *match) ShownPaths() map[string]string {
	paths := shownPaths{}
	paths.add("state", "state", m.layout.root.shown)
	return paths
}

type shownPaths map[string]string

func (p shownPaths) add(saved, client string, s *shown) {
	p[saved] = client
	switch {
	case s.table != nil && (s.kind == reflect.Pointer || s.kind == reflect.Struct):
		p.add(saved, client, s.table.shown)
	case s.table != nil:
		p.add(saved+"[]", client+"[]", s.table.shown)
	case s.kind == reflect.Array:
		p[saved+"[]"] = client + "[]"
	case s.kind == reflect.Struct:
		p.addFields(saved, client, s.node, s.members)
	}
}

func (p shownPaths) addFields(saved, client string, n *node, members []*shown) {
	for _, f := range n.fields {
		path := saved + "." + f.savedName()
		// A vector has a node of its own, and its components ignore their json tags.
		isField := func(m *shown) bool { return m.node == f.node || m.name == jsonName(f.name, f.tag) }
		switch i := slices.IndexFunc(members, isField); {
		case i >= 0:
			p.add(path, client+"."+members[i].name, members[i])
		case f.embedded && f.kind == reflect.Struct:
			p.addFields(path, client, f.node, members)
		default:
			p[path] = ""
		}
	}
}
