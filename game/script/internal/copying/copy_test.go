package copying

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

func TestListOfPaddedStructsIsCopiedLikeItsElements(t *testing.T) {
	source := rand.NewChaCha8([32]byte{})
	random := rand.New(source)
	numbers := []reflect.Type{
		reflect.TypeFor[uint8](), reflect.TypeFor[int16](), reflect.TypeFor[uint32](), reflect.TypeFor[int64](),
	}
	for range 300 {
		fields := make([]Field, 1+random.IntN(12))
		for i := range fields {
			fields[i] = Field{Name: fmt.Sprint("F", i), Type: ScalarOf(numbers[random.IntN(len(numbers))])}
		}
		elem := StructOf("Element", fields, false)
		list, n := ListOf(elem), random.IntN(5)
		var want Writer
		want.Uint32(uint32(n))
		_, _ = source.Read(want.extend(n * elem.least))

		p := list.New()
		list.Read(&Reader{Bytes: want.Bytes}, p)
		var whole, single Writer
		list.Write(&whole, p)
		first, length := list.Elements(p)
		single.Uint32(uint32(length))
		for i := range length {
			elem.Write(&single, list.At(first, i))
		}
		if !bytes.Equal(whole.Bytes, want.Bytes) || !bytes.Equal(single.Bytes, want.Bytes) {
			t.Fatalf("%v: got %x, and one by one %x; want %x", elem.Go, whole.Bytes, single.Bytes, want.Bytes)
		}
	}
}

func TestMapsAreVisitedInTheOrderOfTheirKeys(t *testing.T) {
	expectOrder(t, StringOf(), "", "\x00", "a", "a\x00", "monster 1", "monster 10", "monster 2", "z", "é")
	expectOrder[int64](t, ScalarOf(reflect.TypeFor[int64]()), math.MinInt64, -1, 0, 1, 256, math.MaxInt64)
	expectOrder[uint32](t, ScalarOf(reflect.TypeFor[uint32]()), 0, 1, 256, math.MaxUint32)
}

func expectOrder[K comparable](t *testing.T, key *Type, want ...K) {
	t.Helper()
	m := map[K]int32{}
	for i, k := range want {
		m[k] = int32(i)
	}
	var got []K
	MapOf(key, ScalarOf(reflect.TypeFor[int32]())).Each(Pointer(&m), func(key, elem Pointer) {
		got = append(got, *(*K)(key))
		if *(*int32)(elem) != m[*(*K)(key)] {
			t.Errorf("%v comes with %d", *(*K)(key), *(*int32)(elem))
		}
	})
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
