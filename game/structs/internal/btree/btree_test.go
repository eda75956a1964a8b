package btree

import (
	"maps"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"unsafe"
)

var tree = Tree[int, int]{LeafSize: 4}

// depth checks the invariants of a page, and returns its height.
func depth(t *testing.T, p *Page) (height int) {
	length := 0
	for i, child := range p.Children {
		h := depth(t, child) + 1
		if i > 0 && h != height || p.First != p.Children[0].First {
			t.Fatal("leaves have different depths, or the first entry is wrong")
		}
		height, length = h, length+child.Len
	}
	if p.Len == 0 || len(p.Children) > fanout || height > 0 && length != p.Len || height == 0 && p.Len > tree.LeafSize {
		t.Fatalf("a page has %d entries and %d children", p.Len, len(p.Children))
	}
	return height
}

// maxLeaves is what the largest tree of these tests may have. Pages that are half full give the bound for the depth.
const maxLeaves = 3000

func check(t *testing.T, root *Page, want map[int]int) {
	t.Helper()
	var keys []int
	leaves := 0
	for run := tree.Run(root, -1<<30, false); len(run) > 0; run = tree.Run(root, keys[len(keys)-1], true) {
		leaves++
		for _, e := range run {
			if keys = append(keys, e.Key); e.Value != want[e.Key] || *tree.Find(root, e.Key) != e.Value {
				t.Fatalf("key %d has %d, want %d", e.Key, e.Value, want[e.Key])
			}
		}
	}
	if !slices.Equal(keys, slices.Sorted(maps.Keys(want))) {
		t.Fatalf("%d keys, want %d, or another order", len(keys), len(want))
	}
	if root != nil && math.Pow(fanout/2, float64(depth(t, root)-1)) > maxLeaves || leaves > 2+len(keys)*2/3 {
		t.Fatalf("%d entries take %d leaves, or too many levels", len(keys), leaves)
	}
}

func TestTreesAndTheirSnapshotsEqualMaps(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, key := range []func(int) int{
		func(i int) int { return i }, func(i int) int { return -i }, func(int) int { return r.IntN(9000) },
	} {
		var root, old *Page
		want, was := map[int]int{}, map[int]int{}
		step := func(i int) {
			if i%250 == 0 {
				check(t, old, was)
				old, was = root, maps.Clone(want)
			}
		}
		for i := range 6000 {
			k := key(i)
			root, want[k] = tree.Set(root, &Entry[int, int]{k, i}), i
			step(i)
		}
		for i, k := range r.Perm(18000) {
			root = tree.Delete(root, k-9000)
			delete(want, k-9000)
			step(i)
		}
		if root != nil {
			t.Fatal("the tree is not empty")
		}
	}
}

func TestBuildSortsAndFindsDuplicates(t *testing.T) {
	for _, modulus := range []int{1000, 700} {
		want := map[int]int{}
		root, duplicate := tree.Untyped().Build(1000, func(i int, p unsafe.Pointer) bool {
			key := i * 37 % modulus
			if *(*Entry[int, int])(p) = (Entry[int, int]{key, -key}); i%9 != 0 {
				want[key] = -key
			}
			return i%9 != 0
		})
		if check(t, root, want); (duplicate != nil) != (modulus < 1000) {
			t.Errorf("modulus %d: duplicate %v", modulus, duplicate)
		}
	}
}

func TestAReflectedTreeEqualsAMap(t *testing.T) {
	r, reflected := rand.New(rand.NewPCG(3, 4)), Reflected[int](reflect.TypeFor[Entry[int, int]](), tree.LeafSize)
	var root *Page
	want := map[int]int{}
	for i := range 3000 {
		e := (Entry[int, int]{r.IntN(900), i})
		if i%4 == 3 {
			root = reflected.DeleteEntry(root, unsafe.Pointer(&e))
			delete(want, e.Key)
		} else {
			root, want[e.Key] = reflected.SetEntry(root, unsafe.Pointer(&e)), i
		}
	}
	check(t, root, want)
	below := -1
	from := unsafe.Pointer(&below)
	root.EachLeaf(func(want *Page) {
		var leaf *Page
		if leaf, from = reflected.LeafOf(root, from); leaf != want {
			t.Fatal("LeafOf has skipped a leaf")
		}
	})
	if from != nil {
		t.Error("an entry follows the last leaf")
	}
}
