//go:build !wasip1

package structs

import (
	"bytes"
	"encoding/binary"
	"reflect"
	"slices"
	"unsafe"
)

// sorter is the scratch space for saving one map, whose entries are sorted by their bytes.
type sorter struct {
	key, value   unsafe.Pointer // copies of the current entry
	iter         reflect.MapIter
	entries      []byte // in the order of iteration
	spans, spare []span
}

// span is where an entry is in sorter.entries.
type span struct {
	prefix   uint64 // the key's first 8 bytes, big-endian, padded with zeros
	from, to uint32
	index    uint32 // for mapCopies.sorted
}

func (s *step) appendMap(b []byte, p unsafe.Pointer) []byte {
	m := s.node.value(p)
	b = binary.AppendUvarint(b, uint64(m.Len())+1)
	if m.Len() == 0 {
		return b
	}
	x := s.sorters.Get().(*sorter)
	key, value := s.node.key.value(x.key), s.node.elem.value(x.value)
	entries, spans := x.entries[:0], x.spans[:0]
	for x.iter.Reset(m); x.iter.Next(); {
		key.SetIterKey(&x.iter)
		value.SetIterValue(&x.iter)
		from := len(entries)
		entries = run(entries, s.key, x.key, 1, 0)
		prefix := prefixOf(entries[from:])
		entries = run(entries, s.elem, x.value, 1, 0)
		spans = append(spans, span{prefix: prefix, from: uint32(from), to: uint32(len(entries))})
	}
	x.entries, x.spans = entries, spans
	x.sort()
	for _, e := range x.spans {
		b = append(b, entries[e.from:e.to]...)
	}
	x.iter.Reset(reflect.Value{}) // so that the pool keeps no state alive
	key.SetZero()
	value.SetZero()
	s.sorters.Put(x)
	return b
}

func prefixOf(key []byte) (prefix uint64) {
	for i, c := range key[:min(8, len(key))] {
		prefix |= uint64(c) << (56 - 8*i)
	}
	return prefix
}

// radixFrom is the number of entries from which a radix sort is faster than comparisons.
const radixFrom = 64

// sort orders the spans by their entries' bytes. No saved key is the beginning of another, so keys with different
// prefixes are in the order of their prefixes.
func (x *sorter) sort() {
	if len(x.spans) < radixFrom {
		slices.SortFunc(x.spans, x.compare)
		return
	}
	x.sortByPrefix()
	for rest := x.spans; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].prefix == rest[0].prefix {
			n++
		}
		if n > 1 {
			slices.SortFunc(rest[:n], x.compare)
		}
		rest = rest[n:]
	}
}

func (x *sorter) compare(a, b span) int {
	switch {
	case a.prefix < b.prefix:
		return -1
	case a.prefix > b.prefix:
		return 1
	}
	return bytes.Compare(x.entries[a.from:a.to], x.entries[b.from:b.to])
}

// sortByPrefix is a least-significant-digit radix sort that skips the bytes in which all prefixes agree.
func (x *sorter) sortByPrefix() {
	var differing uint64
	for _, e := range x.spans {
		differing |= e.prefix ^ x.spans[0].prefix
	}
	for shift := 0; shift < 64; shift += 8 {
		if byte(differing>>shift) == 0 {
			continue
		}
		var next [256]uint32 // by digit: first its count, then where its next span goes
		for _, e := range x.spans {
			next[byte(e.prefix>>shift)]++
		}
		var total uint32
		for digit, count := range next {
			next[digit], total = total, total+count
		}
		sorted := slices.Grow(x.spare[:0], len(x.spans))[:len(x.spans)]
		for _, e := range x.spans {
			digit := byte(e.prefix >> shift)
			sorted[next[digit]] = e
			next[digit]++
		}
		x.spans, x.spare = sorted, x.spans
	}
}
