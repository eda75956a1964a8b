//go:build !wasip1

package structs

import (
	"encoding/json"
	"maps"
	"reflect"
	"strings"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// typeInfo tells clients what the names of kinds and fields cannot. It is sent as JSON in each welcome, and read by
// netcode/web/src/structs/layout.ts and by the C# and Godot clients.
type typeInfo struct {
	// IDs names the field that identifies an element, by the name of the table's first kind.
	IDs map[string]string `json:"ids,omitempty"`
	// Restricted names the kinds whose rows a player may lack although they have the element or the struct around it.
	Restricted []string `json:"restricted,omitempty"`
	// Types is the part of clientTypes that the kinds do not show: what is sent as JSON, and the fields that are shown
	// to own or team. Clients with generated types compare it with their own.
	Types map[string]string `json:"types"`
	// Saved has the name in each field's save tag, by its path as in clientTypes. Replays follow a rename by it.
	Saved map[string]string `json:"saved,omitempty"`
	// Variants has the kind of each variant of a union, by the name of its table. A web client flattens those.
	Variants map[string]string `json:"variants,omitempty"`
	// Entries has the tables that are ordered maps, and for each whether its entries wrap their values. A web client
	// makes maps of those.
	Entries map[string]bool `json:"entries,omitempty"`
	// The following say where unions and the values that are tagged bigint are; see bigints.
	Replies  map[string]any `json:"replies,omitempty"`
	Messages map[string]any `json:"messages,omitempty"`
	Result   any            `json:"result,omitempty"`

	Prediction *predictionInfo `json:"prediction,omitempty"`
}

func (p *program) typeInfo() string {
	info := typeInfo{IDs: map[string]string{}, Replies: map[string]any{}, Messages: map[string]any{}}
	info.addIDs(p.layout.root)
	info.addRestricted(p.layout.root)
	info.Variants = map[string]string{}
	info.addVariants(p.layout.root.shown)
	info.Entries = map[string]bool{}
	p.layout.root.walk(func(t *table) {
		if dynamic.IsEntry(t.elem.typ) {
			info.Entries[t.name] = dynamic.WrapsValue(t.elem.typ)
		}
	})
	info.Types, info.Saved = p.listTypes()
	info.Prediction = p.predictionInfo()
	maps.DeleteFunc(info.Types, func(path, name string) bool {
		root, _, _ := strings.Cut(path, ".")
		return path[0] == '#' || root == "input" || root == "state" && !strings.Contains(name, ", shown to ")
	})
	for _, h := range p.rules.Commands {
		if shape := p.wire.bigints(h.reply, tag{}); shape != nil {
			info.Replies[h.name] = shape
		}
	}
	for t, name := range p.messages {
		if shape := p.wire.bigints(t, tag{}); shape != nil {
			info.Messages[name] = shape
		}
	}
	info.Result = p.wire.bigints(reflect.TypeOf(p.rules.Result), tag{})
	text, _ := json.Marshal(info) // it has only maps, slices, strings, finite numbers and bools
	return string(text)
}

func (info *typeInfo) addIDs(t *table) {
	if name := t.keyName(); name != "" {
		info.IDs[t.name] = name
	}
	for _, child := range t.children {
		info.addIDs(child)
	}
}

func (info *typeInfo) addRestricted(t *table) {
	for i, p := range t.parts {
		if p.guard != t.parts[0].guard {
			info.Restricted = append(info.Restricted, t.kindOf(i).Name)
		}
	}
	for _, child := range t.children {
		if child.of.kind == reflect.Struct && (child.parts[0].guard != t.parts[0].guard || child.x != nil) {
			info.Restricted = append(info.Restricted, child.name)
		}
		info.addRestricted(child)
	}
}

func (info *typeInfo) addVariants(s *shown) {
	if s.table != nil {
		info.addVariants(s.table.shown)
	}
	for _, m := range s.members {
		for _, kind := range dynamic.KindsOf(s.typ) {
			if m.name == variantMember(kind) {
				info.Variants[m.table.name] = kind
			}
		}
		info.addVariants(m)
	}
}

// bigints returns the shape of a declared type: true for a bigint, an object with the fields that have any for a
// struct, and an array with one shape for a list or map. The object of a union also has $union. The shape is nil if the
// type has neither, or is nil.
func (w wireTypes) bigints(t reflect.Type, show tag) any {
	if t == nil || encodesItself(t) {
		return nil
	}
	switch t.Kind() {
	case reflect.Pointer:
		return w.bigints(t.Elem(), show)
	case reflect.Slice, reflect.Array, reflect.Map:
		if shape := w.bigints(t.Elem(), show); shape != nil {
			return []any{shape}
		}
	case reflect.Struct:
		fields := map[string]any{}
		if dynamic.IsUnion(t) {
			fields["$union"] = true
		}
		for _, f := range w[t] {
			if shape := w.bigints(f.typ, f.show); shape != nil {
				fields[f.name] = shape
			}
		}
		if len(fields) > 0 {
			return fields
		}
	default:
		if isBigint(t, show) {
			return true
		}
	}
	return nil
}

// isBigint reports whether clients have a scalar as a bigint.
func isBigint(t reflect.Type, show tag) bool {
	n := node{kind: t.Kind(), size: t.Size()}
	return show.has(wordBigint) && n.isInteger() && n.isWide()
}
