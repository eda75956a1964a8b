package copying

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// otherValue takes the place of an enum's index before a string that is none of its values. Another version of the
// game may have stored it. It stays until a handler replaces it.
const otherValue = 1<<32 - 1

// Write appends the value at p. Every machine that runs Overtime is little-endian, as the copy is.
func (t *Type) Write(w *Writer, p Pointer) {
	switch t.Kind {
	case Scalar:
		w.Bytes = append(w.Bytes, memory(p, t.size)...)
	case String:
		w.String(*(*string)(p))
	case Enum:
		s := *(*string)(p)
		if i := slices.Index(t.Values, s); i >= 0 || s == "" {
			w.Uint32(uint32(max(i, 0)))
			return
		}
		w.Uint32(otherValue)
		w.String(s)
	case Struct:
		if t.Marked && w.Visit != nil {
			w.Visit(t, p)
		}
		for _, r := range t.runs {
			w.Bytes = append(w.Bytes, memory(unsafe.Add(p, r.offset), r.size)...)
		}
		for i := range t.rest {
			t.rest[i].Type.Write(w, unsafe.Add(p, t.rest[i].Offset))
		}
		if t.union != nil {
			t.union.write(w, p)
		}
	case Collection:
		t.writeCollection(w, p)
	case List, Array:
		t.writeElements(w, p)
	case Map:
		t.writeEntries(w, p)
	case Optional:
		to := *(*Pointer)(p)
		w.Bool(to != nil)
		if to != nil {
			t.Elem.Write(w, to)
		}
	case Boxed:
		to := *(*Pointer)(p)
		if to == nil { // from JSON
			to = t.Elem.New()
		}
		t.Elem.Write(w, to)
	}
}

func (t *Type) writeElements(w *Writer, p Pointer) {
	first, n := t.Elements(p)
	if t.Kind == List {
		w.Uint32(uint32(n))
	}
	switch e := t.Elem; {
	case e.flat:
		w.Bytes = append(w.Bytes, memory(first, uintptr(n)*e.size)...)
	case e.padded:
		e.pack(w.extend(n*e.least), first)
	case e.mapKey != nil:
		for i := range n {
			e.mapKey.Type.Write(w, unsafe.Add(t.At(first, i), e.mapKey.Offset))
			e.Write(w, t.At(first, i))
		}
	default:
		for i := range n {
			e.Write(w, t.At(first, i))
		}
	}
}

func (t *Type) writeEntries(w *Writer, p Pointer) {
	w.Uint32(uint32(t.Value(p).Len()))
	t.Each(p, func(key, elem Pointer) {
		t.Key.Write(w, key)
		t.Elem.Write(w, elem)
	})
}

// Each visits the entries of the map or the collection at p in the order of their keys. It must not change them.
func (t *Type) Each(p Pointer, visit func(key, elem Pointer)) {
	if t.Kind == Collection {
		if pages := (*dynamic.Pages)(p); t.collection.Len(pages) > 0 {
			t.eachInRun(pages, nil, math.MaxInt, visit)
		}
		return
	}
	m := t.Value(p)
	if m.Len() == 0 {
		return
	}
	keys, elems := reflect.MakeSlice(t.keys, m.Len(), m.Len()), reflect.MakeSlice(t.elems, m.Len(), m.Len())
	ranks := make([]rank, 0, m.Len())
	for entries := m.MapRange(); entries.Next(); {
		key := keys.Index(len(ranks))
		key.SetIterKey(entries)
		elems.Index(len(ranks)).SetIterValue(entries)
		ranks = append(ranks, rankOf(key, len(ranks)))
	}
	slices.SortFunc(ranks, func(a, b rank) int {
		if a.number != b.number {
			return cmp.Compare(a.number, b.number)
		}
		return strings.Compare(keys.Index(a.index).String(), keys.Index(b.index).String())
	})
	firstKey, firstElem := keys.UnsafePointer(), elems.UnsafePointer()
	for _, r := range ranks {
		visit(unsafe.Add(firstKey, uintptr(r.index)*t.Key.size), t.At(firstElem, r.index))
	}
}

// A rank sorts the key at an index. Only strings with the same first bytes can have the same number.
type rank struct {
	number uint64
	index  int
}

func rankOf(key reflect.Value, index int) rank {
	switch {
	case key.CanInt():
		return rank{uint64(key.Int()) ^ 1<<63, index}
	case key.CanUint():
		return rank{key.Uint(), index}
	}
	var first [8]byte
	copy(first[:], key.String())
	return rank{binary.BigEndian.Uint64(first[:]), index}
}

// Read replaces the value at p. It reuses that value's memory, which must not be shared with another value.
func (t *Type) Read(r *Reader, p Pointer) {
	switch t.Kind {
	case Scalar:
		copy(memory(p, t.size), r.take(int(t.size)))
	case String:
		if b, s := r.Sized(), (*string)(p); string(b) != *s {
			*s = string(b)
		}
	case Enum:
		i := r.Uint32()
		switch {
		case i == otherValue:
			*(*string)(p) = r.String()
		case int(i) < len(t.Values):
			*(*string)(p) = t.Values[i]
		default:
			panic(ErrMalformed)
		}
	case Struct:
		for _, x := range t.runs {
			copy(memory(unsafe.Add(p, x.offset), x.size), r.take(int(x.size)))
		}
		for i := range t.rest {
			t.rest[i].Type.Read(r, unsafe.Add(p, t.rest[i].Offset))
		}
		if t.union != nil {
			t.union.read(r, p)
		}
	case Collection:
		t.readCollection(r, p)
	case List, Array:
		t.readElements(r, p)
	case Map:
		t.readEntries(r, p)
	case Optional, Boxed:
		to := (*Pointer)(p)
		if t.Kind == Optional && !r.Bool() {
			*to = nil
			return
		}
		if *to == nil {
			*to = t.Elem.New()
		}
		t.Elem.Read(r, *to)
	}
}

func (t *Type) readElements(r *Reader, p Pointer) {
	if t.Kind == List {
		s, n := (*slice)(p), r.length(t.Elem.least)
		if room := n + n/4; s.data == nil || n > s.cap || s.cap > 4*room+minCapacity {
			s.data, s.cap = reflect.MakeSlice(t.Go, n, room).UnsafePointer(), room
		}
		s.len = n
	}
	first, n := t.Elements(p)
	switch e := t.Elem; {
	case e.flat:
		copy(memory(first, uintptr(n)*e.size), r.take(n*e.least))
	case e.padded:
		e.unpack(first, r.take(n*e.least))
	case e.mapKey != nil:
		for i := range n {
			e.mapKey.Type.Read(r, unsafe.Add(t.At(first, i), e.mapKey.Offset))
			e.Read(r, t.At(first, i))
		}
	default:
		for i := range n {
			e.Read(r, t.At(first, i))
		}
	}
}

// minCapacity is the number of elements below which a list does not give memory back.
const minCapacity = 16

func (t *Type) readEntries(r *Reader, p Pointer) {
	n := r.length(t.Key.least + t.Elem.least)
	m := reflect.MakeMapWithSize(t.Go, n)
	key, elem := t.Key.New(), t.Elem.New()
	keyValue, elemValue := t.Key.Value(key), t.Elem.Value(elem)
	for range n {
		elemValue.SetZero() // or the entries would share their lists
		t.Key.Read(r, key)
		t.Elem.Read(r, elem)
		m.SetMapIndex(keyValue, elemValue)
	}
	t.Value(p).Set(m)
}

// Normalize makes the value at p canonical.
func (t *Type) Normalize(p Pointer) {
	var w Writer
	t.Write(&w, p)
	t.Read(&Reader{Bytes: w.Bytes, Sent: &w}, p)
}

// KeepZeros undoes what Normalize does to the zero values of was, in a copy of it at p. So a value that has passed an
// engine unchanged still counts as missing. It does not look into lists and maps.
func (t *Type) KeepZeros(p, was Pointer) {
	switch t.Kind {
	case String:
		if t.JSON && *(*string)(was) == "" && *(*string)(p) == "null" {
			*(*string)(p) = ""
		}
	case Enum:
		if *(*string)(was) == "" && *(*string)(p) == t.Values[0] {
			*(*string)(p) = ""
		}
	case List:
		if (*slice)(was).data == nil && (*slice)(p).len == 0 {
			t.Value(p).SetZero()
		}
	case Struct:
		for _, f := range t.rest {
			f.Type.KeepZeros(unsafe.Add(p, f.Offset), unsafe.Add(was, f.Offset))
		}
		if t.union != nil {
			t.union.keepZeros(p, was)
		}
	case Array:
		_, n := t.Elements(p)
		for i := range n {
			t.Elem.KeepZeros(t.At(p, i), t.At(was, i))
		}
	case Optional:
		if to, from := *(*Pointer)(p), *(*Pointer)(was); to != nil && from != nil {
			t.Elem.KeepZeros(to, from)
		}
	}
}

// maxSafeInteger is the largest integer up to which JavaScript's numbers have no gaps.
const maxSafeInteger = 1<<53 - 1

// Check returns what is wrong with a value that has its Go type, but comes from outside the game.
func (t *Type) Check(p Pointer) error {
	switch t.Kind {
	case Scalar:
		if v := t.Value(p); v.CanInt() && (v.Int() > maxSafeInteger || v.Int() < -maxSafeInteger) {
			return fmt.Errorf("%d is too large", v.Int())
		}
	case String:
		if t.JSON {
			return checkJSON(*(*string)(p))
		}
	case Enum:
		if s := *(*string)(p); s != "" && !slices.Contains(t.Values, s) {
			return fmt.Errorf("%.64q is none of %q", s, t.Values)
		}
	case Struct:
		for _, f := range t.Fields {
			if t.union != nil && f.Name == dynamic.KindField && t.union.isPacked(p) {
				continue // package structs refuses that from players
			}
			if err := f.Type.Check(unsafe.Add(p, f.Offset)); err != nil {
				return err
			}
		}
	case List, Array:
		first, n := t.Elements(p)
		for i := range n {
			if err := t.Elem.Check(t.At(first, i)); err != nil {
				return err
			}
		}
	case Map:
		key, elem := t.Key.New(), t.Elem.New()
		for k, v := range t.Value(p).Seq2() {
			t.Key.Value(key).Set(k)
			t.Elem.Value(elem).Set(v)
			if err := cmp.Or(t.Key.Check(key), t.Elem.Check(elem)); err != nil {
				return err
			}
		}
	case Optional, Boxed:
		if to := *(*Pointer)(p); to != nil {
			return t.Elem.Check(to)
		}
	}
	return nil
}
