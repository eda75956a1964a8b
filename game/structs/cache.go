//go:build !wasip1

package structs

import (
	"bytes"
	"reflect"
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs/internal/btree"
	"github.com/overtime-server/overtime/game/structs/internal/maporder"
)

// The rows of long lists and maps are kept from tick to tick, in chunks of elements. A chunk remembers the bytes that
// Save makes of its elements. When it finds them unchanged for the first time, it seals their rows into a game.Block;
// from then on it costs one comparison. Chunks are found by the key of their first element, so they survive insertions
// and removals before them. A map counts as the list of its entries, by key.
//
// The result is always that of writing every row. Besides its elements, a row depends on:
//
//   - the parent's key, the channel and the parent's position, which belong to the list;
//   - its index, in lists without keys and in arrays, where chunks are found by index;
//   - the ranking that the elements before it have left, which the chunk compares;
//   - other rows with the same key. Chunks with such keys are not kept, and if a row that is written takes the key of a
//     kept one, the tick is written again without the cache.

const (
	chunkRows     = 64 // elements in a chunk, if each is one row
	chunkElements = 16 // if they have lists of their own, or rows of a packed list
	sampleEvery   = 4  // ticks between two attempts to make chunks of what is not in one
	lookahead     = 4  // chunks whose first elements may disappear in one tick without those behind them being lost
)

// A list whose chunks change before they have paid off is written without them for a while. Costs are per slot, in
// multiples of what repeating a kept slot saves; see BenchmarkKeptRows.
const (
	sampleCost = 1
	sealCost   = 5
	maxDebt    = 12
	pauseTicks = 128 // doubled whenever the next attempt fails too
	maxPause   = 1024
)

// RowsWriter returns a function like Rows with a cache of its own. It is for overtime dev, which collects the rows of a
// tick twice: the blocks of one game.Rows are of no use to another.
func (m *match) RowsWriter() func(*game.Rows) {
	w := new(writer)
	return func(r *game.Rows) { m.writeRows(w, r) }
}

// cacheLayout is how the elements of a table are found again, and cut into chunks.
type cacheLayout struct {
	order *maporder.Order // of a map, also if its rows are not kept
	save  []step          // of one slot, or of a map's entry
	unit  int             // slots that are never separated
	chunk int             // slots of a new chunk; it takes up a rest of less than a quarter of that
}

// planCache finds the tables whose rows can be kept.
func (c *compiler) planCache() {
	for _, t := range c.tables {
		if t.of.collection != nil {
			t.cached, t.chunk = t.dependsOnElements(), 2*t.of.collection.leafSize
			c.cached = c.cached || t.cached
			continue
		}
		if t.of.kind == reflect.Map {
			t.order = shownOrder(t.of)
		}
		g := t.parts[0].guard
		t.cached = t.of.kind != reflect.Pointer && t.of.kind != reflect.Struct && t.isUniform(g, t.near)
		for ; g != nil; g = g.outer {
			t.cached = t.cached && g.ref.depth < t.depth
		}
		if !t.cached {
			continue
		}
		c.cached = true
		t.unit, t.chunk = max(1, t.packed), chunkRows
		if t.of.kind == reflect.Map {
			t.save = planEntry(t.of, t.order)
		} else {
			t.save = plan(nil, t.of.elem, 0)
		}
		if t.packed > 0 || len(t.children) > 0 {
			t.chunk = chunkElements * t.unit
		}
	}
}

// isUniform reports whether all rows of a table and of those in it go to one channel, and are all that it yields.
func (t *table) isUniform(g *guard, near bool) bool {
	uniform := t.near == near && !t.past && !t.filtered && len(t.viewpoints) == 0
	for _, p := range t.parts {
		uniform = uniform && p.guard == g
	}
	for _, child := range t.children {
		uniform = uniform && child.isUniform(g, near)
	}
	return uniform
}

// cache is what a writer keeps from tick to tick.
type cache struct {
	lists     map[listID]*list
	held      map[uint64]uint64 // the keys of the kept blocks, as the words of writer.taken
	contested keySet            // keys that more than one element has asked for in this tick
	contests  int               // counts those requests
	visited   int               // counts the lists that were long enough for chunks
	sealed    []*keptRows       // in this tick
	spare     []*chunk
	saved     []byte
	tick      uint32    // counts the calls of writeCached
	active    bool      // the cache is in use
	sealing   *keptRows // the elements at hand, with the lists in them, become its block
	unsure    bool      // the last call has panicked
	encoder   encoder

	// For collections.
	paging  bool // one is being written from its kept pages
	seating seating
	context []uint32
}

type listID struct {
	table   *table
	parent  uint32
	channel game.Channel
}

// list is the chunks of one container, in order.
type list struct {
	chunks, next []*chunk
	x, y         int32  // of the parent
	tick         uint32 // in which it was last visited
	debt         int    // what the chunks have cost beyond what they have saved
	pause        int    // ticks for which it is still written without chunks
	paused       int    // length of the last pause
	resumed      uint32 // tick in which it ends
	keptPages
}

type chunk struct {
	anchor uint32 // see container.anchor
	count  int    // slots
	saved  []byte
	roots  []*btree.Page // of the collections in saved
	block  *game.Block   // nil until it is found unchanged
	keptRows
}

// keptRows is how the rows of some elements depend on other rows.
type keptRows struct {
	in, out ranking // before and after its elements
	keys    []keyWord
	kept    bool // its keys are in cache.held
}

// take notes a key that an element has got.
func (c *cache) take(key uint64) {
	if c.sealing != nil {
		c.sealing.addKey(wordOf(key))
	}
}

func (x *keptRows) addKey(w keyWord) {
	if n := len(x.keys); n > 0 && x.keys[n-1].high == w.high {
		x.keys[n-1].bits |= w.bits
	} else {
		x.keys = append(x.keys, w)
	}
}

func (c *cache) contest(key uint64) {
	if c.active {
		c.contested.add(key)
		c.contests++
	}
}

func (c *cache) usesCache(t *table, length int) bool {
	return c.active && c.sealing == nil && length >= t.chunk
}

func (w *writer) writeCached(l *layout, state unsafe.Pointer) {
	if w.lists == nil || w.unsure { // blocks that are never released are only garbage
		w.cache = cache{lists: map[listID]*list{}, held: map[uint64]uint64{}}
	}
	start := w.rows.Mark()
	w.tick++
	w.contested.reset()
	w.sealed, w.active, w.unsure = w.sealed[:0], true, true
	defer func() { w.active, w.sealing, w.paging = false, nil, false }()
	w.writeAll(l, state)
	w.dropLists(w.tick)
	if w.takesHeldKey() {
		w.dropLists(w.tick - 1) // all of them
		w.rows.Rewind(start)
		w.sealed, w.active = w.sealed[:0], false
		w.writeAll(l, state)
	}
	for _, c := range w.sealed {
		w.keep(c)
	}
	clear(w.sealed)
	w.rows.Vouch(start)
	w.unsure = false
}

// dropLists forgets the lists that were not last visited in a tick.
func (c *cache) dropLists(tick uint32) {
	for id, l := range c.lists {
		if l.tick != tick {
			c.drop(l.chunks...)
			c.dropPages(&l.keptPages, l.used, c.tick+1)
			delete(c.lists, id)
		}
	}
}

func (w *writer) takesHeldKey() bool {
	for i := 0; len(w.held) > 0 && i < len(w.taken.used); i++ {
		if taken := w.taken.slots[w.taken.used[i]]; w.held[taken.high]&taken.bits != 0 {
			return true
		}
	}
	return false
}

// keep holds the keys of a chunk that was just sealed. If one is contested, the chunk will match nothing.
func (c *cache) keep(x *keptRows) {
	for _, key := range x.keys {
		if c.contested.hasAny(key) {
			return
		}
	}
	for _, key := range x.keys {
		c.held[key.high] |= key.bits
	}
	x.kept = true
}

func (c *cache) releaseKeys(x *keptRows) {
	for i := 0; x.kept && i < len(x.keys); i++ {
		key := x.keys[i]
		if c.held[key.high] &^= key.bits; c.held[key.high] == 0 {
			delete(c.held, key.high)
		}
	}
	x.kept = false
}

func (c *cache) drop(chunks ...*chunk) {
	for _, x := range chunks {
		if c.releaseKeys(&x.keptRows); x.block != nil {
			x.block.Release()
		}
		x.block = nil
		clear(x.roots)
		c.spare = append(c.spare, x)
	}
}

// anchor returns what a chunk that begins at an index is found by.
func (c *container) anchor(bits keyBits, i int) uint32 {
	if c.entries != nil {
		return bits.localKey(c.table, c.of.key.kind, c.entries[i])
	}
	if c.key == nil || c.of.kind == reflect.Array {
		return uint32(i)
	}
	if p := c.follow(c.slot(i)); p != nil {
		return bits.localKey(c.table, c.key.kind, unsafe.Add(p, c.key.offset))
	}
	return 0
}

// bytesOf returns the saved form of some slots, or their memory if that is all. It is valid until the next call, and
// until the state changes.
func (w *writer) bytesOf(c *container, from, count int) []byte {
	clear(w.encoder.roots)
	w.encoder.byAddress, w.encoder.roots = true, w.encoder.roots[:0]
	if c.entries != nil {
		w.saved = appendEntries(w.saved[:0], c.save, c.entries[from:from+count], &w.encoder)
		return w.saved
	}
	if rawSize(c.save) > 0 {
		return unsafe.Slice((*byte)(c.slot(from)), uintptr(count)*c.stride)
	}
	w.saved = run(w.saved[:0], c.save, c.slot(from), count, c.stride, &w.encoder)
	return w.saved
}

// isAt reports whether the slots from an index on are as a chunk remembers them.
func (w *writer) isAt(x *chunk, c *container, from int) bool {
	if size := rawSize(c.save); size > 0 && c.entries != nil {
		return sameEntries(x.saved, c.save, size, c.entries[from:from+x.count])
	}
	return bytes.Equal(x.saved, w.bytesOf(c, from, x.count))
}

// cachedList writes a container with the help of its chunks.
func (w *writer) cachedList(c *container, length int) {
	if w.visited++; c.root != nil {
		w.cachedCollection(c)
		return
	}
	l := w.listOf(c)
	if l == nil || w.pauses(l, length) {
		w.span(c, 0, length)
		return
	}
	old, end, written := l.chunks, length-length%c.unit, 0
	for i := 0; i < end && len(old) > 0; {
		anchor, n := c.anchor(w.bits, i), 0
		for n < min(len(old), lookahead) && old[n].anchor != anchor {
			n++
		}
		if n == min(len(old), lookahead) {
			i += c.unit
			continue
		}
		x := old[n]
		w.drop(old[:n]...)
		old = old[n+1:]
		sliver := w.tick%sampleEvery == 0 && i > written && i-written < c.chunk/4 // it merges with this chunk
		if sliver || x.block != nil && !x.kept || i+x.count > end || !w.isAt(x, c, i) {
			w.drop(x)
			i += c.unit
			continue
		}
		w.changed(c, l, written, i)
		if w.unchanged(c, l, x, i) {
			l.next = append(l.next, x)
		} else {
			w.drop(x)
		}
		i += x.count
		written = i
	}
	w.drop(old...)
	w.changed(c, l, written, end)
	w.span(c, end, length)
	l.chunks, l.next = l.next, l.chunks[:0]
}

// pauses reports whether a list is written without chunks in this tick.
func (c *cache) pauses(l *list, length int) bool {
	if l.debt = max(0, l.debt); l.debt > maxDebt*length {
		c.drop(l.chunks...)
		if c.tick-l.resumed > pauseTicks {
			l.paused = 0
		}
		l.paused = min(max(2*l.paused, pauseTicks), maxPause)
		l.chunks, l.debt, l.pause, l.resumed = l.chunks[:0], 0, l.paused, c.tick+uint32(l.paused)
	}
	if l.pause == 0 {
		return false
	}
	l.pause--
	return true
}

// listOf returns the chunks of a container; nil if its channel can have no blocks.
func (w *writer) listOf(c *container) *list {
	to, ok := w.audience(c.parts[0])
	if _, own := to.IsOwn(); !ok || own || c.near && to != game.All {
		return nil
	}
	l := w.claim(listID{c.table, c.parent, to})
	if l != nil && c.near && c.x == nil && (l.x != w.x || l.y != w.y) {
		w.drop(l.chunks...)
		l.chunks, l.x, l.y = l.chunks[:0], w.x, w.y
	}
	return l
}

// claim returns a list for this tick, or nil if another container has it.
func (c *cache) claim(id listID) *list {
	l := c.lists[id]
	switch {
	case l == nil:
		l = new(list)
		c.lists[id] = l
	case l.tick == c.tick: // parents in different channels can have the same key
		return nil
	}
	l.tick = c.tick
	return l
}

// changed writes slots that are in no chunk, and now and then makes chunks of them.
func (w *writer) changed(c *container, l *list, from, to int) {
	for w.tick%sampleEvery == 0 && to-from >= c.chunk/4 {
		count, in, visited := c.chunk, c.ranking, w.visited
		if to-from < c.chunk+c.chunk/4 {
			count = to - from
		}
		w.span(c, from, from+count)
		if w.visited == visited { // long lists in the elements have smaller chunks of their own
			x := w.newChunk(w.bytesOf(c, from, count))
			x.anchor, x.count, x.in = c.anchor(w.bits, from), count, in
			l.next, l.debt = append(l.next, x), l.debt+sampleCost*count
		}
		from += count
	}
	w.span(c, from, to)
}

// newChunk returns a chunk with a copy of what bytesOf has returned. It reuses no memory that is far too large, or else
// every chunk would grow to the size of the largest.
func (c *cache) newChunk(saved []byte) (x *chunk) {
	if n := len(c.spare); n > 0 {
		x = c.spare[n-1]
		c.spare = slices.Delete(c.spare, n-1, n)
	}
	if x == nil || cap(x.saved) > 4*len(saved)+4096 {
		x = new(chunk)
	}
	x.saved, x.roots = append(x.saved[:0], saved...), append(x.roots[:0], c.encoder.roots...)
	return x
}

// unchanged writes a chunk whose elements are as they were, and reports whether it can be used again.
func (w *writer) unchanged(c *container, l *list, x *chunk, from int) bool {
	if c.lastKey != x.in.lastKey || c.rank != x.in.rank || x.block != nil && !w.rows.Repeat(x.block) {
		w.span(c, from, from+x.count)
		return false
	}
	if x.block != nil {
		c.lastKey, c.rank = x.out.lastKey, x.out.rank
		l.debt -= x.count
		return true
	}
	mark, contested := w.rows.Mark(), w.contests
	w.sealing, x.keys, l.debt = &x.keptRows, x.keys[:0], l.debt+sealCost*x.count
	w.span(c, from, from+x.count)
	if w.sealing = nil; w.contests != contested {
		return false
	}
	if x.block = w.rows.Seal(mark); x.block == nil {
		return false
	}
	x.out = c.ranking
	w.sealed = append(w.sealed, &x.keptRows)
	return true
}
