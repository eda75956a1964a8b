package mapindex

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unsafe"
)

// If this fails, all else still works, but maps are slow. Compare runtime.go with the package internal/runtime/maps.
func TestTheGoOfThisModuleIsReviewed(t *testing.T) {
	mod, err := os.ReadFile("../../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	if line := "\ngo " + strings.TrimPrefix(reviewedGo, "go") + "."; !bytes.Contains(mod, []byte(line)) {
		t.Errorf("go.mod asks for another release than %s", reviewedGo)
	}
}

func TestOnlyReviewedRuntimesAreReadInPlace(t *testing.T) {
	o := New(reflect.TypeFor[map[int]string](), nil, true)
	if want := isReviewed(runtime.Version(), runtime.GOARCH); o.kept != want {
		t.Errorf("%s on %s is read in place: %t, want %t", runtime.Version(), runtime.GOARCH, o.kept, want)
	}
	for build, want := range map[[2]string]bool{
		{reviewedGo + ".0", "amd64"}:         true,
		{reviewedGo + ".8", "arm64"}:         true,
		{reviewedGo + ".8", "wasm"}:          false,
		{reviewedGo + ".8", "386"}:           false,
		{reviewedGo + "rc1", "amd64"}:        false,
		{reviewedGo + "-devel_abc", "amd64"}: false,
		{"go1.99.0", "amd64"}:                false,
	} {
		if isReviewed(build[0], build[1]) != want {
			t.Errorf("%v is reviewed: want %t", build, want)
		}
	}
}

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
	follow(t, same, func(n int) [40]int64 { return [40]int64{39: int64(n)} }) // boxed values
	follow(t, text, func(n int) uint8 { return uint8(n) })
	follow(t, func(n int) [3]int32 { return [3]int32{2: int32(n)} }, same)
	follow(t, func(n int) [2]int64 { return [2]int64{1: int64(n)} }, same)
	follow(t, func(n int) [17]int64 { return [17]int64{16: int64(n)} }, same) // boxed keys
	follow(t, func(n int) padded { return padded{int8(n), int32(n / 7)} }, same)
	follow(t, func(n int) named { return named{text(n / 3), int8(n % 3)} }, same)
}

// follow edits three maps and visits them in varying sequences, both in place and by reflection.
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
	orders := []*Order{New(typ, sortKey, true), newOrder(nil, typ, sortKey, true)}
	r, all := rand.New(rand.NewPCG(1, 2)), []map[K]V{{}, {}, {}}
	var v Visitor
	for pass := range 150 {
		if r.IntN(10) == 0 {
			r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		}
		if pass%50 == 49 {
			runtime.GC()
		}
		v.Begin()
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
			for _, o := range orders[:1+pass%8/7] {
				if err := check(&v, o, m, value(pass)); err != nil {
					t.Fatalf("%v, pass %d, in place %t: %v", typ, pass, o.layout != nil, err)
				}
			}
		}
	}
}

func check[K, V comparable](v *Visitor, o *Order, m *map[K]V, fresh V) error {
	p := unsafe.Pointer(m)
	if entries := v.Unsorted(o, p); len(entries) != len(*m) {
		return fmt.Errorf("%d unsorted entries, want %d", len(entries), len(*m))
	} else if len(entries) > 0 {
		*(*V)(o.Value(entries[0])) = fresh
		if o.Store(p, entries[0]); (*m)[*(*K)(entries[0])] != fresh {
			return fmt.Errorf("the value of %v was not stored", *(*K)(entries[0]))
		}
	}
	entries := v.Sorted(o, p)
	var last, next []byte
	for i, e := range entries {
		k := *(*K)(e)
		if want, ok := (*m)[k]; !ok || want != *(*V)(o.Value(e)) {
			return fmt.Errorf("%v has %v, want %v (%t)", k, *(*V)(o.Value(e)), want, ok)
		}
		if next = o.sortKey(next[:0], e); i > 0 && bytes.Compare(last, next) >= 0 {
			return fmt.Errorf("%q follows %q", next, last)
		}
		last, next = next, last
	}
	return nil
}

// A map that a state has dropped must not stay alive, nor its memory in the index of a small one.
func TestVisitorForgetsMaps(t *testing.T) {
	if knownRuntime() == nil {
		t.Skip("maps have no index with this runtime")
	}
	o := New(reflect.TypeFor[map[string]int](), func(b []byte, e unsafe.Pointer) []byte {
		return append(b, *(*string)(e)...)
	}, true)
	visit := func(v *Visitor, size int) {
		m := map[string]int{}
		for n := range size {
			m[fmt.Sprint(n)] = n
		}
		v.Sorted(o, unsafe.Pointer(&m))
	}
	var v Visitor
	visit(&v, 5000)
	visit(&v, 5000)
	for range 2 {
		v.Begin()
		visit(&v, 20)
	}
	small, unused := v.of(o).indexes[0], v.of(o).indexes[1]
	isSet := func(p unsafe.Pointer) bool { return p != nil }
	if cap(small.entries) > 100 || len(unused.tables) > 0 || slices.ContainsFunc(unused.entries[:5000], isSet) {
		t.Errorf("room for %d entries, and %d tables that are not in use", cap(small.entries), len(unused.tables))
	}
}
