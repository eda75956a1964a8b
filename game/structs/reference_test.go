package structs_test

import (
	"bytes"
	"encoding/binary"
	"math"
	"reflect"
	"slices"
	"strconv"
	"testing"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// appendReference appends a value as the table in save.go defines it, without any of the encoder's shortcuts. All
// releases write these bytes, and nodes of different releases compare their hashes.
func appendReference(b []byte, v reflect.Value) []byte {
	start, size := len(b), int(v.Type().Size())
	number := func(bits uint64) []byte { return binary.LittleEndian.AppendUint64(b, bits)[:start+size] }
	if v.Kind() == reflect.Int || v.Kind() == reflect.Uint {
		size = 8
	}
	switch kind := v.Kind(); {
	case kind == reflect.Bool && v.Bool():
		return append(b, 1)
	case v.CanInt():
		return number(uint64(v.Int()))
	case v.CanUint():
		return number(v.Uint())
	case kind == reflect.Float32:
		return number(uint64(math.Float32bits(float32(v.Float()))))
	case kind == reflect.Float64:
		return number(math.Float64bits(v.Float()))
	case kind == reflect.String:
		return append(binary.AppendUvarint(b, uint64(v.Len())), v.String()...)
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).Tag.Get("save") != "-" {
				b = appendReference(b, v.Field(i))
			}
		}
	case kind == reflect.Bool || kind != reflect.Array && v.IsNil():
	case kind == reflect.Pointer:
		return appendReference(append(b, 1), v.Elem())
	case kind == reflect.Map:
		var entries [][]byte
		for key, value := range v.Seq2() {
			entries = append(entries, appendReference(appendReference(nil, key), value))
		}
		slices.SortFunc(entries, bytes.Compare)
		return append(binary.AppendUvarint(b, uint64(v.Len())+1), bytes.Join(entries, nil)...)
	default:
		if kind == reflect.Slice {
			b = binary.AppendUvarint(b, uint64(v.Len())+1)
		}
		for i := range v.Len() {
			b = appendReference(b, v.Index(i))
		}
	}
	if len(b) == start {
		return append(b, 0)
	}
	return b
}

type padded struct {
	A uint8
	B int64
	C [37]uint8
	D int16
	E bool
}

// partlySaved makes keys that are saved as the same bytes.
type partlySaved struct {
	Unsaved int32 `save:"-"`
	A       int8
}

// warehouse has the shapes for which the encoder has shortcuts.
type warehouse struct {
	Numbers  map[uint32]object[uint32]
	Texts    map[string]object[string]
	Pointers map[int]*object[uint16]
	Partial  map[int16]*partlySaved
	Bytes    map[int8]uint8
	Set      map[uint64]struct{}
	Padded   map[[3]int32]padded
	Large    map[uint16][3]padded
	Nested   map[bool]map[int64][]int16
	Named    map[object[string]]string
	Equal    map[partlySaved]map[bool]int8
	Array    [40]object[uint32]
	Grid     [2][20]padded
	List     []*object[uint32]
	Others   []*padded
	Inner    []map[int32]float32
}

// stir changes a value at random: a few entries and elements at a time, and sometimes many.
func stir(v reflect.Value, r *game.Rand, many int) {
	v = reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem()
	count := r.IntN(3)
	if r.Chance(1, 10) {
		count = many
	}
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			stir(v.Field(i), r, many)
		}
	case reflect.String:
		v.SetString([]string{"", "a long prefix "}[r.IntN(2)] + strconv.Itoa(r.IntN(1000)))
	case reflect.Array, reflect.Slice:
		for i := 0; v.Kind() == reflect.Slice && i < count && v.Len() < many; i++ {
			v.Set(reflect.Append(v, reflect.Zero(v.Type().Elem())))
		}
		for range min(v.Len(), 1+count) {
			stir(v.Index(r.IntN(v.Len())), r, many/2)
		}
	case reflect.Map:
		if v.IsNil() || r.Chance(1, 60) {
			v.Set(reflect.MakeMap(v.Type()))
		}
		keys := v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int {
			return bytes.Compare(appendReference(nil, a), appendReference(nil, b))
		})
		for range count {
			key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
			if stir(key, r, 0); len(keys) > 0 && r.Chance(1, 2) {
				v.SetMapIndex(keys[r.IntN(len(keys))], reflect.Value{})
			}
			if old := v.MapIndex(key); old.IsValid() {
				value.Set(old)
			}
			stir(value, r, many/2)
			v.SetMapIndex(key, value)
		}
	default:
		fill(v, r)
	}
}

// A match and Save remember the order of maps from one call to the next, and have faster loops for common shapes.
func TestSavedBytesEqualTheReference(t *testing.T) {
	type state struct {
		Shown bool `show:"all"`
		W     warehouse
	}
	def := define(t, structs.Rules[state]{})
	for seed := range uint64(3) {
		m, r := play(t, def).Match, game.NewRand(seed)
		s := structs.State[state](m)
		for tick := range 60 {
			stir(reflect.ValueOf(s).Elem(), r, 60)
			want := appendReference(nil, reflect.ValueOf(*s))
			if got := m.Save(make([]byte, 0, r.IntN(2*len(want)))); !bytes.HasSuffix(got, append(want, 1)) { // no seats
				t.Fatalf("seed %d, tick %d: the match has saved other bytes", seed, tick)
			}
			if !bytes.HasSuffix(structs.Save(nil, s), want) {
				t.Fatalf("seed %d, tick %d: Save has saved other bytes", seed, tick)
			}
		}
	}
	for seed := range uint64(100) {
		s := randomEverything(seed)
		if !bytes.HasSuffix(structs.Save(nil, &s), appendReference(nil, reflect.ValueOf(s))) {
			t.Fatalf("seed %d: Save has saved other bytes", seed)
		}
	}
}

// Keys with a NaN differ from each other, and are saved as the same bytes.
func TestKeysWithNaNAreSavedInOneOrder(t *testing.T) {
	type point struct{ X, Y float64 }
	nan := math.NaN()
	s := struct {
		Points map[point]int32
		Pairs  map[[2]float64]int32
	}{map[point]int32{}, map[[2]float64]int32{}}
	for i := range int32(40) {
		s.Points[point{1, nan}], s.Pairs[[2]float64{nan, 1}] = -i, -i
		if !bytes.HasSuffix(structs.Save(nil, &s), appendReference(nil, reflect.ValueOf(s))) {
			t.Fatalf("%d entries are saved in another order", i+1)
		}
	}
}
