package maporder

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unsafe"
)

func TestEntriesFollowRandomChanges(t *testing.T) {
	type named struct {
		Name string
		N    int8
	}
	type padded struct {
		A int8
		B int32
	}
	same := func(n int) int { return n }
	text := func(n int) string {
		return strings.Repeat("a long prefix ", n%2) + fmt.Sprint(n)[min(n, 1):] + "\x00"[:n%3%2]
	}
	follow(t, func(n int) uint8 { return uint8(n) }, same)
	follow(t, func(n int) int16 { return int16(-n) }, text)
	follow(t, func(n int) uint32 { return uint32(n) }, func(int) struct{} { return struct{}{} })
	follow(t, same, func(n int) *int { return &n })
	follow(t, same, func(n int) [40]int64 { return [40]int64{39: int64(n)} })
	follow(t, text, func(n int) uint8 { return uint8(n) })
	follow(t, func(n int) [3]int32 { return [3]int32{2: int32(n)} }, same)
	follow(t, func(n int) [2]int64 { return [2]int64{1: int64(n)} }, same)
	follow(t, func(n int) [17]int64 { return [17]int64{16: int64(n)} }, same)
	follow(t, func(n int) padded { return padded{int8(n), int32(n / 7)} }, same)
	follow(t, func(n int) named { return named{text(n / 3), int8(n % 3)} }, same)
}

// follow edits three maps and visits them in varying sequences.
func follow[K, V comparable](t *testing.T, key func(int) K, value func(int) V) {
	typ := reflect.TypeFor[map[K]V]()
	sortKeys := map[K][]byte{}
	sortKey := func(b []byte, entry unsafe.Pointer) []byte {
		k := *(*K)(entry)
		if sortKeys[k] == nil {
			sortKeys[k] = fmt.Append([]byte{}, k)
		}
		return append(b, sortKeys[k]...)
	}
	o := New(typ, SortKey{Append: sortKey})
	r, all := rand.New(rand.NewPCG(1, 2)), []map[K]V{{}, {}, {}}
	var v Visitor
	for pass := range 150 {
		if r.IntN(10) == 0 {
			r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		}
		if pass%50 == 49 {
			runtime.GC()
		}
		for i := r.IntN(10) / 9; i < len(all); i++ {
			m, keys := &all[i], []int{3000, 100, 20}[i]
			switch r.IntN(40) {
			case 0:
				clear(*m)
			case 1:
				*m = maps.Clone(*m)
			case 2:
				*m = make(map[K]V, r.IntN(keys))
			}
			for range []int{0, 1, 2, 10, keys / 2}[r.IntN(5)] {
				delete(*m, key(r.IntN(keys)))
				(*m)[key(r.IntN(keys))] = value(r.IntN(100))
			}
			if err := check(&v, o, m); err != nil {
				t.Fatalf("%v, pass %d: %v", typ, pass, err)
			}
		}
	}
}

func check[K, V comparable](v *Visitor, o *Order, m *map[K]V) error {
	p := unsafe.Pointer(m)
	if entries := v.Unsorted(o, p); len(entries) != len(*m) {
		return fmt.Errorf("%d unsorted entries, want %d", len(entries), len(*m))
	}
	entries := v.Sorted(o, p)
	if len(entries) != len(*m) {
		return fmt.Errorf("%d entries, want %d", len(entries), len(*m))
	}
	var last, next []byte
	for i, e := range entries {
		k := *(*K)(e)
		if want, ok := (*m)[k]; !ok || want != *(*V)(o.Value(e)) {
			return fmt.Errorf("%v has %v, want %v (%t)", k, *(*V)(o.Value(e)), want, ok)
		}
		if next = o.by.Append(next[:0], e); i > 0 && bytes.Compare(last, next) >= 0 {
			return fmt.Errorf("%q follows %q", next, last)
		}
		last, next = next, last
	}
	return nil
}

func TestEntriesAreSortedByNumber(t *testing.T) {
	by := SortKey{Number: func(e unsafe.Pointer) uint64 { return *(*uint64)(e) }}
	o := New(reflect.TypeFor[map[uint64]bool](), by)
	r, m := rand.New(rand.NewPCG(1, 2)), map[uint64]bool{}
	var v Visitor
	for range 3 * radixFrom {
		m[r.Uint64()>>r.IntN(64)] = true
		var got []uint64
		for _, e := range v.Sorted(o, unsafe.Pointer(&m)) {
			got = append(got, *(*uint64)(e))
		}
		if want := slices.Sorted(maps.Keys(m)); !slices.Equal(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
	}
}

func TestVisitorForgetsRemovedValues(t *testing.T) {
	o, m := New(reflect.TypeFor[map[int]*int](), SortKey{}), map[int]*int{1: new(int)}
	var v Visitor
	entry := v.Unsorted(o, unsafe.Pointer(&m))[0]
	clear(m)
	if v.Unsorted(o, unsafe.Pointer(&m)); *(**int)(o.Value(entry)) != nil {
		t.Error("the value is kept alive")
	}
}
