package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/binding"
	"github.com/overtime-server/overtime/game/structs/internal/btree"
)

// collectionMemo is a Collection as a reader last read it. Its pages are immutable, so every state can have them. The
// memos of all its kinds have the revisions.
type collectionMemo struct {
	root    *btree.Page
	entries map[uint32]unsafe.Pointer // a copy of each element's btree.Entry, by the key of its rows
}

// sharesCollection reports whether a table is a Collection in the root that tells a sight nothing.
func (t *table) sharesCollection() bool {
	return t.of.collection != nil && t.depth == 1 && t.isPassive()
}

func (t *table) isPassive() bool {
	passive := !t.predict && len(t.inputs) == 0
	for _, child := range t.children {
		passive = passive && child.isPassive()
	}
	return passive
}

// allKinds reports whether f returns true for all kinds of a table and of those in it.
func (t *table) allKinds(f func(kind uint8) bool) bool {
	all := true
	for _, p := range t.parts {
		all = all && f(p.kind)
	}
	for _, child := range t.children {
		all = all && child.allKinds(f)
	}
	return all
}

// updateCollections brings the memos of collections up to date if the changes are known, and otherwise forgets them.
// Afterwards, the reader remembers either all kinds of a Collection or none.
func (r *reader) updateCollections(l *layout) {
	for _, t := range l.root.children {
		switch {
		case !t.sharesCollection() || t.allKinds(r.remembers) || r.revisions.Kinds == nil:
		case r.sight != nil && len(t.children) == 0 && t.allKinds(r.knowsChanges):
			r.lacksText = false
			ok := r.applyChanges(t)
			r.setRevisions(t, ok && !r.lacksText)
		default:
			r.setRevisions(t, false)
		}
	}
}

func (r *reader) knowsChanges(kind uint8) bool {
	m, changes := &r.memos[kind], r.revisions.Changes
	return r.remembers(kind) || int(kind) < len(changes) && m.revision != 0 && m.revision == changes[kind].Since &&
		m.texts != 0 && m.texts == r.revisions.Texts
}

// setRevisions notes whether the memo of a Collection is that of the state that is being read.
func (r *reader) setRevisions(t *table, current bool) {
	current = current && t.allKinds(func(kind uint8) bool { return r.revision(kind) != 0 })
	t.allKinds(func(kind uint8) bool {
		m := &r.memos[kind]
		if m.revision, m.texts = 0, r.revisions.Texts; current {
			m.revision = r.revision(kind)
		}
		return true
	})
}

// applyChanges reads the elements again whose rows have changed. It removes them all first, because an element can move
// to other rows. It reports false if two sets of rows have or had the same element.
func (r *reader) applyChanges(t *table) bool {
	c, m := t.of.collection, &r.memos[t.parts[0].kind].collectionMemo
	var keys []uint32
	for _, p := range t.parts {
		for i := 0; !r.remembers(p.kind) && i < len(r.revisions.Changes[p.kind].IDs); i++ {
			keys = append(keys, r.bits.keyOf(r.revisions.Changes[p.kind].IDs[i]))
		}
	}
	for _, key := range keys {
		if old := m.entries[key]; old != nil {
			m.root = c.DeleteEntry(m.root, old)
			delete(m.entries, key)
		}
	}
	for _, key := range keys {
		if m.entries[key] != nil {
			continue
		}
		if e := r.findEntry(t, key, r.sight.Rows); e != nil {
			m.root, m.entries[key] = c.SetEntry(m.root, e), e
		}
	}
	return (&pages{root: m.root}).len() == len(m.entries)
}

// findEntry returns a new btree.Entry for the element whose rows have a key, or nil if there is none.
func (r *reader) findEntry(t *table, key uint32, all []game.SightRow) (entry unsafe.Pointer) {
	for _, p := range t.parts {
		if x := binding.Find(all, r.bits.rowID(p.kind, key), p.kind); x != nil {
			r.add(p.kind, x.ID, x.Values)
		}
	}
	if rows := r.rows[t.parts[0].kind]; len(rows) > 0 {
		entry = reflect.New(t.of.collection.entry).UnsafePointer()
		r.entry(t, &rows[0], entry)
	}
	for _, p := range t.parts {
		r.rows[p.kind] = r.rows[p.kind][:0]
	}
	return entry
}

// collection returns the root of the Collection that some rows make.
func (r *reader) collection(t *table, rows []row) *btree.Page {
	kind := t.parts[0].kind
	if r.remembers(kind) {
		return r.memos[kind].root
	}
	var m collectionMemo
	memorizes := r.revisions.Kinds != nil && t.sharesCollection()
	if r.lacksText = r.lacksText && !memorizes; memorizes && r.sight != nil {
		m.entries = make(map[uint32]unsafe.Pointer, len(rows))
	}
	m.root, _ = t.of.collection.Build(len(rows), func(i int, e unsafe.Pointer) bool {
		if r.entry(t, &rows[i], e); m.entries != nil {
			m.entries[rows[i].key] = e
		}
		return true
	})
	if memorizes {
		r.memos[kind].collectionMemo = m
		r.setRevisions(t, !r.lacksText)
	}
	return m.root
}

// entry reads an element and its key into a btree.Entry.
func (r *reader) entry(t *table, first *row, to unsafe.Pointer) {
	c := t.of.collection
	e := c.at(to, 0)
	r.fill(e.key, t.mapKey, first.values[t.parts[0].meta-len(t.mapKey):])
	if r.element(t, first, e); c.id != nil {
		storeBits(c.id.kind, e.key, c.idOf(e))
	}
}
