package copying

import (
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// standIn comes before the index of a kind that stands in for one of another version, with the packed variant.
const standIn = otherValue - 1

// union is what a union has besides its common fields; see dynamic.KindField.
type union struct {
	kinds         []string
	variants      []Field // by kind; one without fields has no Type
	kind, unknown uintptr // the offsets of those strings
	classes       bool
}

// UnionOf is StructOf for a union. Its fields are the common ones, an enum for the kind, and the optional variants.
// classes may be nil.
func UnionOf(name string, fields []Field, classes *dynamic.Hierarchy, marked bool) *Type {
	common := slices.IndexFunc(fields, func(f Field) bool { return f.Name == dynamic.KindField })
	u := &union{kinds: fields[common].Type.Values, classes: classes != nil}
	unknown := Field{Name: dynamic.UnknownField, Tag: dynamic.UnknownTag(u.kinds, classes), Type: StringOf()}
	t := newStruct(name, append(slices.Clip(fields), unknown), marked)
	t.plan(t.Fields[:common])
	u.kind, u.unknown = t.Fields[common].Offset, t.Fields[len(fields)].Offset
	u.variants = make([]Field, len(u.kinds))
	for _, f := range t.Fields[common+1 : len(fields)] {
		u.variants[slices.IndexFunc(u.kinds, func(kind string) bool { return dynamic.VariantField(kind) == f.Name })] = f
	}
	t.union, t.least = u, t.least+4
	return t
}

func stringAt(p Pointer, offset uintptr) *string { return (*string)(unsafe.Add(p, offset)) }

func (f *Field) pointerIn(p Pointer) *Pointer { return (*Pointer)(unsafe.Add(p, f.Offset)) }

// isPacked reports whether a value has a variant of another version.
func (u *union) isPacked(p Pointer) bool {
	return *stringAt(p, u.kind) == dynamic.UnknownKind && *stringAt(p, u.unknown) != ""
}

func (u *union) write(w *Writer, p Pointer) {
	kind := *stringAt(p, u.kind)
	i := slices.Index(u.kinds, kind)
	if i < 0 && kind != "" {
		w.Uint32(otherValue)
		w.String(*stringAt(p, u.unknown))
		return
	}
	if i < 0 && u.classes { // a client may have the row of the variant before the text of its kind
		i = slices.IndexFunc(u.variants, func(f Field) bool { return *f.pointerIn(p) != nil })
	}
	if packed := *stringAt(p, u.unknown); u.classes && packed != "" {
		w.Uint32(standIn)
		w.String(packed)
	}
	i = max(i, 0)
	w.Uint32(uint32(i))
	if f := &u.variants[i]; f.Type != nil {
		variant := *f.pointerIn(p)
		if variant == nil { // it is new in this version, or hidden from a client
			variant = f.Type.Elem.New()
		}
		f.Type.Elem.Write(w, variant)
	}
}

func (u *union) read(r *Reader, p Pointer) {
	index, packed := r.Uint32(), ""
	if index == standIn {
		packed = r.String()
		index = r.Uint32()
	}
	switch {
	case index == otherValue:
		*stringAt(p, u.kind), *stringAt(p, u.unknown) = dynamic.UnknownKind, r.String()
	case int(index) < len(u.kinds):
		*stringAt(p, u.kind), *stringAt(p, u.unknown) = u.kinds[index], packed
	default:
		panic(ErrMalformed)
	}
	for i := range u.variants {
		switch f := &u.variants[i]; {
		case f.Type == nil:
		case uint32(i) != index:
			*f.pointerIn(p) = nil
		default:
			if *f.pointerIn(p) == nil {
				*f.pointerIn(p) = f.Type.Elem.New()
			}
			f.Type.Elem.Read(r, *f.pointerIn(p))
		}
	}
}

// keepZeros is Type.KeepZeros.
func (u *union) keepZeros(p, was Pointer) {
	if *stringAt(was, u.kind) != "" || *stringAt(p, u.kind) != u.kinds[0] {
		return
	}
	if f := &u.variants[0]; f.Type != nil {
		variant := f.Type.Elem
		variant.KeepZeros(*f.pointerIn(p), variant.New())
		if !variant.Value(*f.pointerIn(p)).IsZero() {
			return
		}
		*f.pointerIn(p) = nil
	}
	*stringAt(p, u.kind) = ""
}
