package copying

import (
	"bytes"
	"unsafe"
)

// LazyFields copies the fields of a struct one by one, when an engine asks for them. A field that nobody uses costs
// nothing, and one that stays as it is, is written once and never read. The other half is js/browser/state.ts.
type LazyFields struct {
	fields []lazyField // as Type.Fields
	value  Pointer
}

type lazyField struct {
	Field
	copy    Writer
	current bool // the engine may get that copy
	changed bool // by the engine, so Go may round it
}

// Lazily splits a struct. The copies of eager have only the fields for which isEager is true, in their order. Those
// must include all that contain a collection.
func (t *Type) Lazily(isEager func(field int) bool) (eager *Type, lazy *LazyFields) {
	eager, lazy = newType(t.Go, Struct, 0), &LazyFields{}
	for i, f := range t.Fields {
		lazy.fields = append(lazy.fields, lazyField{Field: f})
		if isEager(i) {
			eager.rest = append(eager.rest, f)
		}
	}
	return eager, lazy
}

// Begin starts a session with the struct at p. replaced says that Go has done more to it since the last one than
// rounding what the engine has changed.
func (l *LazyFields) Begin(p Pointer, replaced bool) {
	for i := range l.fields {
		f := &l.fields[i]
		f.current, f.changed = f.current && !f.changed && !replaced && p == l.value, false
	}
	l.value = p
}

// Copy returns the copy of a field, which is valid until the next call of any method.
func (l *LazyFields) Copy(field int) []byte {
	f := &l.fields[field]
	if !f.current {
		f.copy.Reset()
		f.Type.Write(&f.copy, unsafe.Add(l.value, f.Offset))
		f.current = true
	}
	return f.copy.Bytes
}

// Read replaces fields. r has the index of each, and its copy with the length.
func (l *LazyFields) Read(r *Reader) {
	for len(r.Bytes) > 0 {
		f := &l.fields[r.Uint32()]
		if b := r.Sized(); !f.current || !bytes.Equal(b, f.copy.Bytes) {
			f.current, f.changed = false, true
			f.Type.Read(&Reader{Bytes: b}, unsafe.Add(l.value, f.Offset))
		}
	}
}
