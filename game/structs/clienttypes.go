//go:build !wasip1

package structs

import (
	"encoding/json"
	"reflect"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// clientTypes lists what clients read and send, without what they learn from the welcome: order, scales and lengths.
// Package cluster/internal/tools/contract describes the paths and types.
func (p *program) clientTypes() map[string]string {
	types, _ := p.listTypes()
	return types
}

// listTypes returns clientTypes, and the names in the save tags of its fields by their paths.
func (p *program) listTypes() (_, saved map[string]string) {
	types := typeList{}
	types.addShown("state", p.layout.root.shown, "")
	for _, f := range p.rules.Input.controls.fields {
		name := scalarName(f.typ, tag{})
		if f.code == "a" {
			name = "angle"
		}
		if outer, _, ok := cut(f.path, '.'); ok {
			types["input."+outer] = "struct"
		}
		types.add("input."+f.path, name, f.typ)
	}
	for _, h := range p.rules.Commands {
		types.addSent(p.wire, "commands."+h.name, h.argument, tag{})
		if h.reply != nil {
			types.addSent(p.wire, "replies."+h.name, h.reply, tag{})
		}
	}
	for t, name := range p.messages {
		types.addSent(p.wire, "messages."+name, t, tag{})
	}
	if p.rules.Result != nil {
		types.addSent(p.wire, "result", reflect.TypeOf(p.rules.Result), tag{})
	}
	saved = map[string]string{}
	for key, name := range types {
		if path, ok := strings.CutPrefix(key, "="); ok {
			saved[path] = name
			delete(types, key)
		}
	}
	return types, saved
}

type typeList map[string]string

// noteSaved notes the save tag of a struct's field that clients know by a name, unless a json tag has kept the old one.
func (l typeList) noteSaved(path string, t reflect.Type, name string) {
	if t.Kind() != reflect.Struct { // an array that is shown as a vector
		return
	}
	for _, f := range reflect.VisibleFields(t) {
		saved := f.Tag.Get("save")
		if saved != "" && saved != "-" && jsonName(f.Name, f.Tag) == name && sameWords(name, f.Name) {
			l["="+path+"."+name] = saved
		}
	}
}

// add sets the type of a path. For a named integer or string, or such a key of a map, it also notes the Go type.
func (l typeList) add(path, name string, t reflect.Type) {
	if l[path] = name; t.Kind() == reflect.Map {
		path, t = path+"{}", t.Key()
	}
	if n := (node{kind: t.Kind()}); mayBeEnum(t) && (n.isInteger() || n.kind == reflect.String) {
		l["#"+path] = t.PkgPath() + "." + t.Name()
	}
}

// mayBeEnum reports whether a type is named, and a game's constants of it may be all its values.
func mayBeEnum(t reflect.Type) bool { return t.PkgPath() != "" && t != reflect.TypeFor[game.Time]() }

// addShown adds a value of the state. prefix is empty or "optional ".
func (l typeList) addShown(path string, s *shown, prefix string) {
	switch {
	case s.table != nil && s.kind == reflect.Pointer:
		l.addShown(path, s.table.shown, "optional ")
	case s.table != nil && s.kind == reflect.Struct:
		l.addShown(path, s.table.shown, prefix)
	case s.table != nil:
		l.add(path, prefix+containerName(s.plainType()), s.plainType())
		l.addShown(path+"[]", s.table.shown, "")
	case s.tag.has(wordRotation): // its row has other fields than that of a struct
		l[path] = prefix + "rotation"
	case s.kind == reflect.Array:
		l[path] = prefix + containerName(s.typ)
		l.add(path+"[]", scalarName(s.elem.typ, s.tag), s.elem.typ)
	case s.kind == reflect.Struct:
		l[path] = prefix + "struct"
		for _, m := range s.members {
			l.addShown(path+"."+m.name, m, "")
			l.noteSaved(path, s.typ, m.name)
			if audience := m.tag.words & (wordOwn | wordTeam); audience != 0 {
				l[path+"."+m.name] += ", shown to " + audience.first()
			}
		}
	default:
		l.add(path, prefix+scalarName(s.typ, s.tag), s.typ)
	}
}

// addSent adds a value that is sent as JSON.
func (l typeList) addSent(wire wireTypes, path string, t reflect.Type, show tag) {
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		for t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		l.addSent(wire, path, t, show)
		l[path] = "optional " + l[path]
	case kind == reflect.Interface || t.Implements(reflect.TypeFor[json.Marshaler]()):
		l[path] = "any"
	case encodesItself(t):
		l[path] = "string"
	case kind == reflect.Slice || kind == reflect.Array || kind == reflect.Map:
		l.add(path, containerName(t), t)
		l.addSent(wire, path+"[]", t.Elem(), show)
	case kind == reflect.Struct:
		l[path] = "struct"
		for _, f := range wire[t] {
			l.addSent(wire, path+"."+f.name, f.typ, f.show)
			l.noteSaved(path, t, f.name)
		}
	default:
		l.add(path, scalarName(t, show), t)
	}
}

func containerName(t reflect.Type) string {
	switch {
	case t.Kind() != reflect.Map:
		return "list"
	case t.Key().Kind() == reflect.String:
		return "map by string"
	}
	return "map by number"
}

// scalarName is the same on all platforms.
func scalarName(t reflect.Type, show tag) string {
	n, name := node{kind: t.Kind(), size: t.Size()}, t.Kind().String()
	switch {
	case n.isFloat():
		return "float"
	case !n.isInteger():
		return name
	case n.kind <= reflect.Int64:
		name = "int"
	default:
		name = "uint"
	}
	if isBigint(t, show) {
		return "big" + name
	}
	if n.isWide() {
		return name + "64"
	}
	return name + strconv.Itoa(t.Bits())
}
