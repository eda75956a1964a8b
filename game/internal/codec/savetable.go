package codec

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"
)

// With journal.Header.LargeSaves, a saved state begins with a table of the players' saves:
//
//	TableVersion, uint32 n, and n times: a digest, uint32 size, the bytes
//
// The ordinary state follows, with a digest in the place of each save. The state hash covers only that part. A buffer
// that is used again keeps the entries that it has in the right place, so a tick neither hashes nor copies saves
// unless one changes.

// TableVersion is the first byte of a state that begins with a table.
const TableVersion = 7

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

// A SaveTable writes and reads that table. It is derived from the match state, and its zero value is empty.
type SaveTable struct {
	table   []saveEntry       // of the last saved state: each save once
	refs    []saveEntry       // its saves, as they were listed
	next    int               // index into refs for Layout.AppendSave
	listed  []saveEntry       // since Begin
	changed bool              // those differ from refs
	loaded  map[digest]string // from Load to EndLoad

	hashed, copied int
}

// Work returns how many bytes of saves the table has hashed and copied so far.
func (t *SaveTable) Work() (hashed, copied int) { return t.hashed, t.copied }

// Begin starts the list of a state's saves, which Layout.ListSave continues and Append ends. Those that seldom come and
// go should be listed first.
func (t *SaveTable) Begin() {
	t.listed = t.listed[:0]
	t.changed = false
}

// WriteFromHere says that Layout.AppendSave begins with the save that is listed next, and wraps around.
func (t *SaveTable) WriteFromHere() { t.next = len(t.listed) }

// add takes constant time for a save that shares its memory with the last one in its place.
func (t *SaveTable) add(data string) {
	if i := len(t.listed); i < len(t.refs) && t.refs[i].data == data {
		t.listed = append(t.listed, saveEntry{t.refs[i].sum, data})
		return
	}
	t.changed = true
	t.listed = append(t.listed, saveEntry{t.digestOf(data), data})
}

// digestOf hashes a save, unless it is in the previous state or listed already.
func (t *SaveTable) digestOf(data string) digest {
	for _, known := range [...][]saveEntry{t.refs, t.listed} {
		if i := slices.IndexFunc(known, func(e saveEntry) bool { return e.data == data }); i >= 0 {
			return known[i].sum
		}
	}
	t.hashed += len(data)
	return sha256.Sum256([]byte(data))
}

// Append returns the table of the listed saves, in the memory of old, which is empty or an earlier state.
func (t *SaveTable) Append(old []byte) []byte {
	changed := t.changed || len(t.listed) != len(t.refs)
	clear(t.refs)
	t.refs, t.listed = t.listed, t.refs
	if changed {
		t.rebuild()
	}
	w := newTableWriter(old, len(t.table))
	for i := range t.table {
		if e := &t.table[i]; !w.keep(e.sum[:], len(e.data)) {
			w.b = AppendText(append(w.b, e.sum[:]...), e.data)
			t.copied += len(e.data)
		}
	}
	return w.b
}

func (t *SaveTable) rebuild() {
	clear(t.table)
	t.table = t.table[:0]
	known := make(map[digest]bool, len(t.refs))
	for _, e := range t.refs {
		if !known[e.sum] {
			known[e.sum] = true
			t.table = append(t.table, e)
		}
	}
}

func (t *SaveTable) appendNext(b []byte) []byte {
	sum := &t.refs[t.next%len(t.refs)].sum
	t.next++
	return append(b, sum[:]...)
}

// Load reads the table for Layout.LoadSave. It reports false if the table is malformed, or a save does not have its
// digest.
func (t *SaveTable) Load(r *Reader) bool {
	t.loaded = map[digest]string{}
	return readTable(r, func(sum digest, data []byte) { t.loaded[sum] = string(data) })
}

// EndLoad releases the memory of Load.
func (t *SaveTable) EndLoad() { t.loaded = nil }

func (t *SaveTable) lookUp(r *Reader) string {
	var sum digest
	copy(sum[:], r.Take(len(sum)))
	data, ok := t.loaded[sum]
	r.Require(ok)
	return data
}

// CutTable returns a state without its table, or the state itself unless it begins with an intact one.
func CutTable(state []byte) []byte {
	r := NewReader(state)
	if hasTable(state) && readTable(&r, func(digest, []byte) {}) {
		return r.Rest()
	}
	return state
}

func hasTable(state []byte) bool { return len(state) >= tableHead && state[0] == TableVersion }

func readTable(r *Reader, each func(sum digest, data []byte)) bool {
	if r.Byte() != TableVersion {
		return false
	}
	for n := r.Count(entryHead); n > 0; n-- {
		var sum digest
		copy(sum[:], r.Take(len(sum)))
		data := r.Bytes()
		if r.Failed() || sha256.Sum256(data) != sum {
			return false
		}
		each(sum, data)
	}
	return !r.Failed()
}

// tableWriter writes a table of saves over an earlier state.
type tableWriter struct {
	b, old []byte // share their memory until b outgrows it
	left   int    // entries of old that may be in the right place
}

func newTableWriter(old []byte, entries int) tableWriter {
	w := tableWriter{old: old}
	if hasTable(old) {
		w.left = int(binary.LittleEndian.Uint32(old[1:]))
	}
	w.b = binary.LittleEndian.AppendUint32(append(old[:0], TableVersion), uint32(entries))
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
	w.left--
	if digest(w.old[at:]) != digest(sum) {
		return false
	}
	w.b = w.b[:end]
	return true
}

// CopyState returns a copy of a state, in the memory of old, which is empty or an earlier state. It does not copy the
// entries of the table that old has already.
func CopyState(old, state []byte) []byte {
	if !hasTable(state) {
		return append(old[:0], state...)
	}
	r := NewReader(state[1:])
	n := r.Count(entryHead)
	w := newTableWriter(old, n)
	for range n {
		sum, data := r.Take(sha256.Size), r.Bytes()
		if !w.keep(sum, len(data)) {
			w.b = AppendBytes(append(w.b, sum...), data)
		}
	}
	return append(w.b, r.Rest()...)
}
