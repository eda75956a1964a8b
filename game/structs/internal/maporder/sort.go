package maporder

import (
	"bytes"
	"slices"
	"unsafe"
)

// sorter is the scratch space for sorting entries.
type sorter struct {
	keys         []byte // the sort keys, in the order of the entries
	spans, spare []span
}

// span is where the sort key of an entry is in sorter.keys.
type span struct {
	prefix   uint64 // the key's first 8 bytes, big-endian, padded with zeros
	from, to uint32
	index    uint32 // of the entry
}

// sort returns a span for each entry, in order. They are valid until the next call.
func (x *sorter) sort(entries []unsafe.Pointer, by SortKey) []span {
	keys, spans := x.keys[:0], x.spans[:0]
	for i, e := range entries {
		if by.Number != nil {
			spans = append(spans, span{prefix: by.Number(e), index: uint32(i)})
			continue
		}
		from := len(keys)
		keys = by.Append(keys, e)
		spans = append(spans, span{prefixOf(keys[from:]), uint32(from), uint32(len(keys)), uint32(i)})
	}
	x.keys, x.spans = keys, spans
	x.sortSpans()
	return x.spans
}

func (x *sorter) keyOf(e span) []byte { return x.keys[e.from:e.to] }

func prefixOf(key []byte) (prefix uint64) {
	for i, c := range key[:min(8, len(key))] {
		prefix |= uint64(c) << (56 - 8*i)
	}
	return prefix
}

// radixFrom is the number of entries from which a radix sort is faster than comparisons.
const radixFrom = 64

// sortSpans orders the spans by their keys. Keys with different prefixes are in the order of their prefixes.
func (x *sorter) sortSpans() {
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
	return bytes.Compare(x.keyOf(a), x.keyOf(b))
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
