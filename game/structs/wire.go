package structs

import (
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// wireTypes encodes commands, replies, messages and results as JSON. Unlike encoding/json, it writes names in lower
// camel case, writes nil slices and maps as empty ones, and leaves out the hidden fields of structs with show tags.
//
// It has the fields of each struct that was declared at start-up, and is read-only after that.
type wireTypes map[reflect.Type][]wireField

type wireField struct {
	name, goName string
	index        []int
	typ          reflect.Type
	show         tag
	omitEmpty    bool
}

// wireFields lists the fields of a struct that are sent.
func wireFields(t reflect.Type, path string) (list []wireField, err error) {
	tagged, isUnion := false, dynamic.IsUnion(t)
	for _, f := range reflect.VisibleFields(t) {
		show, err := parseTag(f.Tag, path+"."+f.Name)
		if err != nil {
			return nil, err
		}
		if isUnion && f.Name == dynamic.UnknownField {
			continue
		}
		if isUnion && dynamic.IsVariantField(f.Name) && !hasShowTags(f.Type.Elem()) {
			show = tag{} // it only gives the variant a row, and must not send what has no tag
		}
		tagged = tagged || show.words != 0 && !(isUnion && f.Name == dynamic.KindField) // which always has a tag
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "-" || !f.IsExported() || isPromoting(f) || !isPromoted(t, f.Index) {
			continue
		}
		list = append(list, wireField{
			name: jsonName(f.Name, f.Tag), goName: f.Name, index: f.Index, typ: f.Type, show: show,
			omitEmpty: strings.Contains(options, "omit"),
		})
	}
	if tagged {
		list = slices.DeleteFunc(list, func(f wireField) bool { return f.show.words == 0 })
	}
	return list, nil
}

func hasShowTags(t reflect.Type) bool {
	return slices.ContainsFunc(reflect.VisibleFields(t), func(f reflect.StructField) bool {
		return tagValue(f.Tag, "show") != ""
	})
}

// isPromoting reports whether a field is an embedded struct whose fields count as those of the outer one.
func isPromoting(f reflect.StructField) bool {
	return f.Anonymous && f.Type.Kind() == reflect.Struct && f.Tag.Get("json") == ""
}

func isPromoted(t reflect.Type, index []int) bool {
	for i := 1; i < len(index); i++ {
		if !isPromoting(t.FieldByIndex(index[:i])) {
			return false
		}
	}
	return true
}

// The interfaces of packages encoding/json and encoding, which a prediction module does not import.
type (
	jsonMarshaler interface{ MarshalJSON() ([]byte, error) }
	textMarshaler interface{ MarshalText() ([]byte, error) }
)

func encodesItself(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[jsonMarshaler]()) || t.Implements(reflect.TypeFor[textMarshaler]())
}

// declare checks that a type can be sent, and remembers its structs.
func (w wireTypes) declare(t reflect.Type, path string, outer []reflect.Type) error {
	if slices.Contains(outer, t) {
		return mistake(path, "type "+titleOf(t)+" contains itself; send a list whose items refer to each other by id")
	}
	outer = append(outer, t)
	n := node{kind: t.Kind()}
	switch {
	case hasMarker(t):
		return outsideState(path, t)
	case n.isScalar() || n.kind == reflect.Interface || encodesItself(t):
		return nil
	case n.kind == reflect.Struct:
		return w.declareStruct(t, path, outer)
	case n.kind == reflect.Map:
		if key := (node{kind: t.Key().Kind()}); !key.isInteger() && key.kind != reflect.String {
			return mistake(path, "the keys of a map that is sent must be integers or strings")
		}
	case n.kind != reflect.Slice && n.kind != reflect.Array && n.kind != reflect.Pointer:
		return mistake(path, "type "+titleOf(t)+` cannot be sent; remove the field or tag it json:"-"`)
	}
	return w.declare(t.Elem(), path, outer)
}

func (w wireTypes) declareStruct(t reflect.Type, path string, outer []reflect.Type) error {
	fields, err := wireFields(t, path)
	if err != nil {
		return err
	}
	if len(fields) == 0 && t.NumField() > 0 && !dynamic.IsEmpty(t) {
		return mistake(path, "no field of "+titleOf(t)+" is sent; start their names with a capital letter")
	}
	for i, f := range fields {
		if slices.ContainsFunc(fields[:i], func(o wireField) bool { return o.name == f.name }) {
			return mistake(path+"."+f.goName, "another field is also called "+f.name+" in clients; rename one")
		}
		if err := w.declare(f.typ, path+"."+f.goName, outer); err != nil {
			return err
		}
	}
	w[t] = fields
	return nil
}

// append is wireWriter.append for JSON that any parser must take, such as a result that a backend reads.
func (w wireTypes) append(b []byte, v reflect.Value) []byte { return wireWriter{types: w}.append(b, v) }

// A wireWriter encodes values. NaN becomes null, as in JavaScript.
type wireWriter struct {
	types      wireTypes
	infinities bool // they become numbers too large for a float64, which clients read as infinities, and not null
	to         audience
	byPlayer   bool // the keys of the map that is being written are players
}

// append appends a value as JSON. It panics for a type that declare would refuse.
func (w wireWriter) append(b []byte, v reflect.Value) []byte {
	switch kind := v.Kind(); {
	case !v.IsValid() || (kind == reflect.Pointer || kind == reflect.Interface) && v.IsNil():
		return append(b, "null"...)
	case encodesItself(v.Type()):
		text, err := marshal(v.Interface())
		if err != nil {
			panic("structs: " + err.Error())
		}
		return append(b, text...)
	case kind == reflect.Bool:
		return strconv.AppendBool(b, v.Bool())
	case v.CanInt():
		return strconv.AppendInt(b, v.Int(), 10)
	case v.CanUint():
		return strconv.AppendUint(b, v.Uint(), 10)
	case v.CanFloat():
		return w.appendNumber(b, v.Float(), v.Type().Bits())
	case kind == reflect.String:
		return appendString(b, v.String())
	case kind == reflect.Pointer || kind == reflect.Interface:
		return w.append(b, v.Elem())
	case kind == reflect.Slice || kind == reflect.Array:
		b = append(b, '[')
		for i := range v.Len() {
			if !w.hides(v.Index(i)) {
				b = w.append(separate(b), v.Index(i))
			}
		}
		return append(b, ']')
	case kind == reflect.Map:
		return w.appendMap(b, v)
	}
	fields, ok := w.types[v.Type()]
	if !ok { // in an interface, or a result of another type than Rules.Result
		w.types = wireTypes{}
		if err := w.types.declare(v.Type(), v.Type().String(), nil); err != nil {
			panic("structs: " + err.Error())
		}
		fields = w.types[v.Type()]
	}
	return w.appendFields(b, v, fields)
}

func (w wireWriter) appendNumber(b []byte, f float64, bits int) []byte {
	switch {
	case math.IsNaN(f) || math.IsInf(f, 0) && !w.infinities:
		return append(b, "null"...)
	case math.IsInf(f, 1):
		return append(b, "2e308"...)
	case math.IsInf(f, -1):
		return append(b, "-2e308"...)
	}
	return appendFloat(b, f, bits)
}

func (w wireWriter) appendFields(b []byte, v reflect.Value, fields []wireField) []byte {
	b = append(b, '{')
	inside := w.inside(v)
	for i := range fields {
		f, gets := &fields[i], false
		w.to, gets = inside.forField(f)
		w.byPlayer = f.show.has(wordPlayer)
		if x := v.FieldByIndex(f.index); gets && !w.hides(x) && (!f.omitEmpty || !x.IsZero()) {
			b = w.append(append(appendString(separate(b), f.name), ':'), x)
		}
	}
	return append(b, '}')
}

func (w wireWriter) appendMap(b []byte, v reflect.Value) []byte {
	var entries []string
	outside, byPlayer := w.to, w.byPlayer
	w.byPlayer = false
	for key, value := range v.Seq2() {
		if byPlayer {
			w.to = outside.ownedBy(key, wordPlayer)
		}
		if w.hides(value) {
			continue
		}
		name := key.String()
		if key.Kind() != reflect.String {
			name = strings.Trim(string(w.append(nil, key)), `"`)
		}
		entries = append(entries, string(w.append(append(appendString(nil, name), ':'), value)))
	}
	slices.Sort(entries)
	return append(append(append(b, '{'), strings.Join(entries, ",")...), '}')
}

// separate appends a comma unless an array or object has just been opened.
func separate(b []byte) []byte {
	if last := b[len(b)-1]; last == '[' || last == '{' {
		return b
	}
	return append(b, ',')
}

func appendFloat(b []byte, f float64, bits int) []byte {
	if size := math.Abs(f); size != 0 && (size < 1e-6 || size >= 1e21) {
		return strconv.AppendFloat(b, f, 'e', -1, bits)
	}
	return strconv.AppendFloat(b, f, 'f', -1, bits)
}

// appendString appends a JSON string. Bytes that are not UTF-8 become U+FFFD.
func appendString(b []byte, s string) []byte {
	const hex = "0123456789abcdef"
	b = append(b, '"')
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b = append(b, '\\', byte(r))
		case r < ' ':
			b = append(b, '\\', 'u', '0', '0', hex[r>>4], hex[r&15])
		default:
			b = append(b, string(r)...)
		}
	}
	return append(b, '"')
}
