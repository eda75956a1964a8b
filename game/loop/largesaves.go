package loop

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"
)

// With journal.Header.LargeSaves, a saved state begins with a table of the players' saves:
//
//	saveVersionLarge, uint32 n, and n times: a digest, uint32 size, the bytes
//
// The ordinary state follows, with a digest in the place of each save. The state hash covers only that part. A buffer
// that is used again keeps the entries that it has in the right place, so a tick neither hashes nor copies saves
// unless one changes.

// digest is the SHA-256 of a save. Players influence their saves, so they must not be able to find a collision.
type digest [sha256.Size]byte

const (
	tableHead = 1 + 4
	entryHead = sha256.Size + 4
)

type saveEntry struct {
	sum  digest
	data string
}

// largeSaves is derived from the match state. It is unused without journal.Header.LargeSaves.
type largeSaves struct {
	table  []saveEntry       // of the last saved state: each save once
	refs   []saveEntry       // its saves, in the order in which appendProgress writes them
	next   int               // index into refs while that runs
	size   int               // bytes of the table in Core.saved
	loaded map[digest]string // during Load
	spare  []saveEntry

	hashed, copied int // bytes of saves so far; tests read them
}

// saveTable returns the table of saves, in the memory of old, which is empty or an earlier state.
func (c *Core) saveTable(old []byte) []byte {
	c.large.collect(c)
	w := newTableWriter(old, len(c.large.table))
	for i := range c.large.table {
		if e := &c.large.table[i]; !w.keep(e.sum[:], len(e.data)) {
			w.b = appendText(append(w.b, e.sum[:]...), e.data)
			c.large.copied += len(e.data)
		}
	}
	c.large.size = len(w.b)
	return w.b
}

// collect brings refs and table up to date. Comparing two strings that share their memory takes constant time.
func (l *largeSaves) collect(c *Core) {
	refs, changed := l.spare[:0], false
	add := func(data string) {
		if i := len(refs); i < len(l.refs) && l.refs[i].data == data {
			refs = append(refs, saveEntry{l.refs[i].sum, data})
			return
		}
		changed = true
		refs = append(refs, saveEntry{l.digestOf(data, refs), data})
	}
	for _, p := range c.players { // these first, because pending saves come and go
		if p.who.Lease != 0 || p.who.Save != "" {
			add(c.seatedSave(p).plain)
		}
	}
	l.next = len(refs)
	for _, s := range c.pendingSaves() {
		add(s.plain)
	}
	changed = changed || len(refs) != len(l.refs)
	clear(l.refs)
	if l.refs, l.spare = refs, l.refs; !changed {
		return
	}
	clear(l.table)
	l.table = l.table[:0]
	listed := make(map[digest]bool, len(refs))
	for _, e := range refs {
		if !listed[e.sum] {
			listed[e.sum], l.table = true, append(l.table, e)
		}
	}
}

// digestOf hashes a save, unless it is in the previous state or among more.
func (l *largeSaves) digestOf(data string, more []saveEntry) digest {
	for _, known := range [...][]saveEntry{l.refs, more} {
		if i := slices.IndexFunc(known, func(e saveEntry) bool { return e.data == data }); i >= 0 {
			return known[i].sum
		}
	}
	l.hashed += len(data)
	return sha256.Sum256([]byte(data))
}

// appendSave writes a player's save into the ordinary state: first the pending ones, and then those of the seats.
func (c *Core) appendSave(b []byte, s *storedSave) []byte {
	l := &c.large
	if !c.head.LargeSaves {
		return c.appendMarks(appendText(b, s.plain), s)
	}
	sum := &l.refs[l.next%len(l.refs)].sum
	l.next++
	return c.appendMarks(append(b, sum[:]...), s)
}

func (c *Core) loadSave(r *reader) string {
	if !c.head.LargeSaves {
		return c.loadMarks(r, string(r.bytes()))
	}
	var sum digest
	copy(sum[:], r.take(len(sum)))
	data, ok := c.large.loaded[sum]
	r.bad = r.bad || !ok
	return c.loadMarks(r, data)
}

// load reads the table for loadSave.
func (l *largeSaves) load(r *reader) bool {
	l.loaded = map[digest]string{}
	return readSaveTable(r, func(sum digest, data []byte) { l.loaded[sum] = string(data) })
}

func hasSaveTable(state []byte) bool { return len(state) >= tableHead && state[0] == saveVersionLarge }

// readSaveTable calls f for each entry. It reports false if the table is malformed, or a save does not have its digest.
func readSaveTable(r *reader, f func(sum digest, data []byte)) bool {
	if r.u8() != saveVersionLarge {
		return false
	}
	for n := r.count(entryHead); n > 0; n-- {
		var sum digest
		copy(sum[:], r.take(len(sum)))
		data := r.bytes()
		if r.bad || sha256.Sum256(data) != sum {
			return false
		}
		f(sum, data)
	}
	return !r.bad
}

// tableWriter writes a table of saves over an earlier state.
type tableWriter struct {
	b, old []byte // share their memory until b outgrows it
	left   int    // entries of old that may be in the right place
}

func newTableWriter(old []byte, entries int) tableWriter {
	w := tableWriter{old: old}
	if hasSaveTable(old) {
		w.left = int(binary.LittleEndian.Uint32(old[1:]))
	}
	w.b = binary.LittleEndian.AppendUint32(append(old[:0], saveVersionLarge), uint32(entries))
	return w
}

// keep skips the next entry if it is there already. Otherwise the caller appends it to b.
func (w *tableWriter) keep(sum []byte, size int) bool {
	at := len(w.b)
	end := at + entryHead + size
	if w.left == 0 || end > len(w.old) || binary.LittleEndian.Uint32(w.old[at+len(sum):]) != uint32(size) {
		w.left = 0 // what follows has moved
		return false
	}
	if w.left--; digest(w.old[at:]) != digest(sum) {
		return false
	}
	w.b = w.b[:end]
	return true
}

// CopyState returns a copy of what [Core.Save] has returned, in the memory of old, which is empty or an earlier state.
// It does not copy large saves that old has already.
func CopyState(old, state []byte) []byte {
	if !hasSaveTable(state) {
		return append(old[:0], state...)
	}
	r := reader{b: state[1:]}
	n := r.count(entryHead)
	w := newTableWriter(old, n)
	for range n {
		if sum, data := r.take(sha256.Size), r.bytes(); !w.keep(sum, len(data)) {
			w.b = appendBytes(append(w.b, sum...), data)
		}
	}
	return append(w.b, r.b...)
}
