package copying

import (
	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// The copy of a collection is a handle, its length, and a list of changes. The handle stands for the collection as it
// was written, and 0 for an empty one. A change is a key and an optional element. An engine reads the elements behind a
// handle in runs, and answers with the same handle and what its handlers have changed. The other half is
// js/runtime/collection.ts.

// CollectionOf returns the type of a collection whose keys and elements have the Go types of c.
func CollectionOf(c dynamic.Collection, key, elem *Type) *Type {
	x := container(c.Type(), Collection, 12, elem)
	x.Key, x.collection = key, c
	return x
}

// eachInRun visits the elements of up to so many leaves, from that of a key, and returns their bounds.
func (t *Type) eachInRun(pages *dynamic.Pages, from Pointer, leaves int, visit func(key, elem Pointer)) (_, _ Pointer) {
	leaf := t.collection.Leaf(pages, from)
	for low := leaf.Low; ; leaf = t.collection.Leaf(pages, leaf.High) {
		for i := range leaf.Len {
			visit(leaf.At(i))
		}
		leaves--
		if leaves == 0 || leaf.High == nil {
			return low, leaf.High
		}
	}
}

// snapshot is a collection as it was written.
type snapshot struct {
	typ   *Type
	pages dynamic.Pages
}

func (t *Type) writeCollection(w *Writer, p Pointer) {
	pages := (*dynamic.Pages)(p)
	n := uint32(t.collection.Len(pages))
	if n == 0 || w.Visit != nil && t.hasMarked { // all elements are changes, so that both halves visit them
		w.Uint32(0)
		w.Uint32(n)
		w.Uint32(n)
		t.Each(p, func(key, elem Pointer) {
			t.Key.Write(w, key)
			w.Bool(true)
			t.Elem.Write(w, elem)
		})
		return
	}
	w.collections = append(w.collections, snapshot{t, *pages})
	w.Uint32(uint32(len(w.collections)))
	w.Uint32(n)
	w.Uint32(0)
}

func (t *Type) readCollection(r *Reader, p Pointer) {
	pages := (*dynamic.Pages)(p)
	handle := r.Uint32()
	switch s := r.Sent.snapshot(handle); {
	case handle == 0:
		*pages = dynamic.Pages{}
	case s == nil:
		panic(ErrMalformed)
	case s.typ.Go != t.Go:
		panic(&dynamic.Failure{Text: "a collection has been moved to a field with other keys or elements; copy those"})
	default:
		*pages = s.pages
	}
	r.Uint32() // the length
	if changes := r.length(t.Key.least + 1); changes > 0 {
		t.collection.Write(pages, changes, func(key, elem Pointer) bool {
			t.Key.Read(r, key)
			present := r.Bool()
			if present {
				t.Elem.Read(r, elem)
			}
			return present
		})
	}
}

// snapshot returns nil if there is no such handle.
func (w *Writer) snapshot(handle uint32) *snapshot {
	if w == nil || handle == 0 || int(handle) > len(w.collections) {
		return nil
	}
	return &w.collections[handle-1]
}

// Reset forgets all that has been written, and keeps the memory.
func (w *Writer) Reset() {
	clear(w.collections)
	*w = Writer{Bytes: w.Bytes[:0], collections: w.collections[:0]}
}

// A Run names some adjacent leaves of a collection.
type Run struct {
	handle uint32
	typ    *Type
	from   Pointer // a key in the first leaf; nil for the lowest
	leaves int

	// Leaves never change, so a run of one keeps its last copy for as long as the collection has that leaf.
	copied []byte
	leaf   dynamic.Leaf
	within dynamic.Pages // the last collection that had it
}

// Run reads the question for a run of a collection that r.Sent has written.
func (r *Reader) Run() Run {
	run := Run{handle: r.Uint32(), leaves: int(r.Uint32())}
	s := r.Sent.snapshot(run.handle)
	if s == nil || run.leaves < 1 {
		panic(ErrMalformed)
	}
	run.typ = s.typ
	if r.Bool() {
		run.from = s.typ.Key.New()
		s.typ.Key.Read(r, run.from)
	}
	return run
}

// Run appends the handle of a run, and then its elements and its two optional bounds, which a reader can skip. The run
// may be that of another Writer. If this one has no such collection under that handle, Run returns false.
func (w *Writer) Run(run *Run) bool {
	s := w.snapshot(run.handle)
	if s == nil || s.typ != run.typ {
		return false
	}
	w.Uint32(run.handle)
	if run.leaves > 1 {
		run.write(w, s)
		return true
	}
	leaf := run.leaf
	if s.pages != run.within {
		leaf = s.typ.collection.Leaf(&s.pages, run.from)
	}
	if leaf == run.leaf {
		run.within = s.pages
		w.Bytes = append(w.Bytes, run.copied...)
		return true
	}
	start, handles := len(w.Bytes), len(w.collections)
	run.write(w, s)
	if len(w.collections) == handles { // those of nested collections are valid only for this Writer
		run.copied = append(run.copied[:0], w.Bytes[start:]...)
		run.leaf, run.within = leaf, s.pages
	}
	return true
}

func (run *Run) write(w *Writer, s *snapshot) {
	t := s.typ
	w.Sized(func() {
		var low, high Pointer
		w.Sized(func() {
			low, high = t.eachInRun(&s.pages, run.from, run.leaves, func(key, elem Pointer) {
				t.Key.Write(w, key)
				w.Sized(func() { t.Elem.Write(w, elem) })
			})
		})
		for _, bound := range [...]Pointer{low, high} {
			w.Bool(bound != nil)
			if bound != nil {
				t.Key.Write(w, bound)
			}
		}
	})
}
