package structs_test

import (
	"math"
	"reflect"
	"slices"
	"strconv"
	"testing"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// everything has every supported type, and shows all of it to everybody.
type everything struct {
	Scalars scalars           `show:"all"`
	Heroes  []*hero           `show:"predict"`
	Grid    [][]int16         `show:"all"`
	Board   [9]*cell          `show:"all"`
	Cells   [5]uint8          `show:"all"`
	ByName  map[string]cell   `show:"all"`
	Lists   map[int64][]int   `show:"all"`
	Counts  map[uint8]float64 `show:"scale=4"`
	Boss    *cell             `show:"all"`
	Maybe   *string           `show:"all"`
	Words   []string          `show:"all"`
	Ball    body              `show:"predict"`
}

type scalars struct {
	B       bool       `show:"all"`
	I       int        `show:"all"`
	I8      int8       `show:"all"`
	I16     int16      `show:"all"`
	I32     int32      `show:"all"`
	I64     int64      `show:"bigint"`
	U       uint       `show:"all"`
	U8      uint8      `show:"all"`
	U16     uint16     `show:"all"`
	U32     uint32     `show:"all"`
	U64     uint64     `show:"bigint"`
	F32     float32    `show:"all"`
	F64     float64    `show:"all"`
	Text    string     `show:"all" json:"label"`
	Corners [4]float64 `show:"all"` // with these, the root needs a second row
	//lint:ignore U1000 it is set through reflection
	private int32 `show:"all"`
}

type body struct {
	X, Y  float64 `show:"linear,scale=8,jump=100"`
	Angle float32 `show:"linear,angle"`
}

type hero struct {
	ID uint32 `show:"id"`
	body
	Items []item `show:"all"`
}

type item struct {
	Name   string  `show:"id"`
	Charms []int32 `show:"all"`
}

type cell struct {
	Value int32 `show:"all"`
}

// fill sets a value at random. Integers are often small, so that keys collide, and sometimes extreme.
func fill(v reflect.Value, r *game.Rand) {
	v = reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem() // also if it is unexported
	number := []int64{int64(r.IntN(5)), int64(r.Range(-40, 40)), int64(r.Uint64()), math.MinInt64}[r.IntN(7)/2]
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		v.SetBool(r.Chance(1, 2))
	case v.CanInt():
		v.SetInt(number)
	case v.CanUint():
		v.SetUint(uint64(number))
	case v.CanFloat():
		v.SetFloat(float64(r.Range(-99999, 99999)) / 77)
	case kind == reflect.String:
		v.SetString([]string{"", "__proto__", "ü", "text " + strconv.Itoa(r.IntN(9))}[r.IntN(4)])
	case kind == reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i), r)
		}
	case kind == reflect.Pointer:
		if v.SetZero(); r.Chance(2, 3) {
			v.Set(reflect.New(v.Type().Elem()))
			fill(v.Elem(), r)
		}
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for range r.IntN(5) {
			key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
			fill(key, r)
			fill(value, r)
			v.SetMapIndex(key, value)
		}
	default:
		if n := r.IntN(5); kind == reflect.Slice {
			if v.Type().Elem().Kind() < reflect.Array && r.Chance(1, 3) {
				n = r.IntN(70) // several packed rows
			}
			if v.SetZero(); n > 0 {
				v.Set(reflect.MakeSlice(v.Type(), n, n))
			}
		}
		for i := range v.Len() {
			fill(v.Index(i), r)
		}
	}
}

func random[T any](r *game.Rand) (v T) {
	fill(reflect.ValueOf(&v).Elem(), r)
	return v
}

func randomEverything(seed uint64) everything {
	e := random[everything](game.NewRand(seed))
	e.Heroes = slices.DeleteFunc(e.Heroes, func(h *hero) bool { return h == nil })
	if len(e.Heroes) == 0 {
		e.Heroes = nil
	}
	return e
}

// define names a game, and fails the test for a mistake in it.
func define[S any](t testing.TB, r structs.Rules[S]) game.Def {
	t.Helper()
	r.Def.Name, r.Def.Version, r.Def.Exact = "test", 1, true
	def := r.Game()
	if err := def.WithDefaults().Validate(); err != nil {
		t.Fatal(err)
	}
	if err := def.Vet(); err != nil {
		t.Fatal(err)
	}
	return def
}

// play starts a match with one player for each team given.
func play(t testing.TB, def game.Def, teams ...uint32) *gametest.Sim {
	t.Helper()
	s, err := gametest.New(def, game.Setup{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	for i, team := range teams {
		s.Join(game.Player{Name: "player " + strconv.Itoa(i+1), Team: team})
	}
	s.Step()
	return s
}

// sightOf returns every row that a player receives.
func sightOf(s *gametest.Sim, player uint32) *game.Sight {
	sight := &game.Sight{Tick: s.Tick, Me: player, Texts: s.Rows.TextOf}
	for kind := range uint8(len(s.Def.Kinds)) {
		s.ViewOf(player).Each(kind, func(id uint32, row []int32) {
			sight.Rows = append(sight.Rows, game.SightRow{ID: id, Kind: kind, Values: slices.Clone(row)})
		})
	}
	return sight
}

// seenBy returns the state that a player's client builds, and the ids of the rows that it predicts.
func seenBy[S any](t testing.TB, s *gametest.Sim, player uint32) (*S, []uint32) {
	t.Helper()
	m, err := s.Def.New(s.Setup)
	if err != nil {
		t.Fatal(err)
	}
	sight := sightOf(s, player)
	m.(game.Seer).See(sight)
	return structs.State[S](m), sight.Own
}
