package structs_test

import (
	"bytes"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/delta"
)

// landscape has long lists of every shape.
type landscape struct {
	Props  []stone           `show:"all"`
	Trees  []*stone          `show:"near"`
	Loot   []item            `show:"all"`
	Plain  []cell            `show:"all"`
	Slots  [200]*stone       `show:"all"`
	Tiles  []uint8           `show:"all"`
	Grid   [][]int16         `show:"all"`
	Words  []string          `show:"all"`
	Floors []floor           `show:"all"`
	Camps  []camp            `show:"all"`
	Carts  []cart            `show:"near"`
	Cellar *floor            `show:"all"`
	Rooms  map[int8]floor    `show:"all"`
	Chests map[int64]stone   `show:"near"`
	Signs  map[string]*stone `show:"all"`
	Marks  map[uint16]int8   `show:"all"`
	Board  [40][30]uint8     `show:"all"`
}

type stone struct {
	ID     uint32 `show:"id"`
	X, Y   int32  `show:"linear"`
	Name   string `show:"all"`
	Hidden uint8
}

type floor struct {
	Level uint8   `show:"id"`
	Props []stone `show:"all"`
}

type camp struct {
	Owner uint8   `show:"player"`
	Map   []stone `show:"team"`
	Bag   []stone `show:"own"`
}

type cart struct {
	ID   uint32 `show:"id"`
	X, Y int32  `show:"all"`
	Load []cell `show:"all"`
}

// editor changes a state at random: mostly single values, and sometimes the shape of a list.
type editor struct {
	*game.Rand
	ids uint32
}

func (e *editor) make(v reflect.Value, depth int) {
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[uint32]():
		if e.ids++; e.Chance(1, 500) { // a duplicate, or one out of order
			v.SetUint(uint64(e.IntN(int(e.ids))))
		} else {
			v.SetUint(uint64(e.ids))
		}
	case v.CanInt():
		v.SetInt(int64(e.IntN(100)))
	case v.CanUint():
		v.SetUint(uint64(e.IntN(4)))
	case kind == reflect.String:
		v.SetString("text " + strconv.Itoa(e.IntN(20000)))
	case kind == reflect.Struct:
		for i := range v.NumField() {
			e.make(v.Field(i), depth)
		}
	case kind == reflect.Pointer:
		if v.SetZero(); e.Chance(9, 10) {
			v.Set(reflect.New(v.Type().Elem()))
			e.make(v.Elem(), depth)
		}
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		n := 150 + e.IntN(150)
		if v.Type().Elem() == reflect.TypeFor[floor]() {
			n = 2
		}
		for range n {
			e.insert(v, depth)
		}
	default:
		if kind == reflect.Slice {
			n := e.IntN(300)
			switch v.Interface().(type) {
			case []floor, []camp, []cart:
				n = e.IntN(2)*16 + 3
			case []uint8, []string:
				n *= 8
			case []int32:
				n %= 5
			}
			v.Set(reflect.MakeSlice(v.Type(), n>>min(depth, 1), n))
		}
		for i := range v.Len() {
			e.make(v.Index(i), depth+1)
		}
	}
}

func (e *editor) edit(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		e.edit(v.Field(e.IntN(v.NumField())))
	case reflect.Pointer:
		if v.IsNil() || e.Chance(1, 20) {
			e.make(v, 1)
		} else {
			e.edit(v.Elem())
		}
	case reflect.Map:
		e.editMap(v)
	case reflect.Slice, reflect.Array:
		e.editList(v)
	default:
		e.make(v, 1)
	}
}

// insert sets an entry of a map. Some keys are negative, or do not fit a row's key.
func (e *editor) insert(v reflect.Value, depth int) {
	key, value := reflect.ValueOf(e.IntN(2000)-1000+e.IntN(100)/99<<40), reflect.New(v.Type().Elem()).Elem()
	if v.Type().Key().Kind() == reflect.String {
		key = reflect.ValueOf([]string{"", "a long prefix "}[e.IntN(2)] + fmt.Sprint(key))
	}
	e.make(value, depth)
	v.SetMapIndex(key.Convert(v.Type().Key()), value)
}

func (e *editor) editMap(v reflect.Value) {
	keys := v.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	switch what := e.IntN(6); {
	case what == 0 || len(keys) == 0:
		e.insert(v, 1)
	case what == 1:
		v.SetMapIndex(keys[e.IntN(len(keys))], reflect.Value{})
	default:
		key, value := keys[e.IntN(len(keys))], reflect.New(v.Type().Elem()).Elem()
		value.Set(v.MapIndex(key))
		e.edit(value)
		v.SetMapIndex(key, value)
	}
}

func (e *editor) editList(v reflect.Value) {
	n, i := v.Len(), e.IntN(max(1, v.Len()))
	switch what := e.IntN(12); {
	case n > 0 && (what > 4 || v.Kind() == reflect.Array):
		e.edit(v.Index(i))
	case n > 0 && what == 0:
		v.Set(reflect.AppendSlice(v.Slice(0, i), v.Slice(min(n, i+1+e.IntN(2)*e.IntN(80)), n)))
	case n > 0 && what == 1:
		v.Index(i).Set(v.Index(n - 1))
		v.SetLen(n - 1)
	case n > 0 && what == 2:
		reflect.Swapper(v.Interface())(i, e.IntN(n))
	default:
		if what == 3 {
			i = n
		}
		v.Set(reflect.Append(v, reflect.Zero(v.Type().Elem())))
		reflect.Copy(v.Slice(min(i, n)+1, n+1), v.Slice(min(i, n), n))
		e.make(v.Index(min(i, n)), 1)
	}
}

func collect(m game.Match, r *game.Rows) {
	r.Collect(m)
	r.Sort()
	r.Settle()
}

// adder is a wrapper that repeats the id of a row. It gets no blocks but those of Settle, like a game on rows.
type adder struct{ game.Match }

func (a adder) Rows(r *game.Rows) {
	a.Match.Rows(r)
	r.Put(game.All, 1<<26|100, 1)
}

func sameRows(plain, fast *game.Rows) error {
	if plain.Len() != fast.Len() || plain.Digest() != fast.Digest() || plain.Placed() != fast.Placed() {
		return fmt.Errorf("%d rows, want %d, or another digest", fast.Len(), plain.Len())
	}
	for i, got := range fast.All() {
		want := plain.All()[i]
		same := got.Channel == want.Channel && got.ID == want.ID && got.Kind == want.Kind &&
			slices.Equal(fast.Values(got), plain.Values(want))
		if same && got.Channel.IsNear() {
			same = fmt.Sprint(fast.Place(got)) == fmt.Sprint(plain.Place(want))
		}
		if !same {
			return fmt.Errorf("row %+v is %v, want %+v with %v", got, fast.Values(got), want, plain.Values(want))
		}
	}
	return nil
}

// slowReceivers are sent some rows only: one from snapshots without blocks, and one from those with them.
type slowReceivers struct {
	views    [2]*delta.Reduced
	encoders [2]delta.Encoder
}

// agree reports whether both are sent the same for a state frame.
func (s *slowReceivers) agree(plain, kept *delta.Snapshot, budget int) bool {
	var frames [2][]byte
	for i, now := range []*delta.Snapshot{plain, kept} {
		if v := s.views[i]; v == nil || now.Frame()%50 == 0 {
			s.views[i] = delta.NewReduced(now, 10)
		} else if next := v.Next(now, budget); next != nil {
			frames[i] = s.encoders[i].Encode(v.Has(), next, delta.Options{FullHash: true})
			v.Sent()
		}
	}
	return bytes.Equal(frames[0], frames[1]) && s.views[0].Has().Len() == s.views[1].Has().Len()
}

// For random edits, a writer that keeps rows yields the same rows, frames and view hashes as one that does not.
func TestKeptRowsEqualWrittenRows(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	def := define(t, structs.Rules[landscape]{
		Def: game.Def{Near: game.Interest{Cell: 10, Reach: 20}}, Look: func(*landscape,
			func(uint32, float64, float64)) {
		},
	})
	tables, err := delta.NewTables(def.Kinds)
	if err != nil {
		t.Fatal(err)
	}
	seeds := uint64(12)
	if testing.Short() {
		seeds = 3 // the last one has a wrapper
	}
	for seed := range seeds {
		m := play(t, def, 1, 1, 2).Match
		state, e := reflect.ValueOf(structs.State[landscape](m)).Elem(), editor{Rand: game.NewRand(seed)}
		if e.make(state, 0); seed%5 == 2 {
			m = adder{m}
		}
		plain, fast, held := game.NewRows(def.Kinds), game.NewRows(def.Kinds), game.NewRows(nil)
		fast.AcceptBlocks()
		held.AcceptBlocks()
		channel := []game.Channel{game.All, game.All, game.Team(1)}[seed%3]
		want, got := delta.NewRing(tables, channel, 8), delta.NewRing(tables, channel, 8)
		var a, b delta.Encoder
		var slow slowReceivers
		inBlocks, all := 0, 0
		for frame := uint32(1); frame < 150; frame += 1 + uint32(e.IntN(40)/39) {
			before := plain.Digest()
			for range 1 + e.IntN(8)/7 { // some ticks have no state frame
				for range e.IntN(1 + int(seed%4)*3) {
					e.edit(state)
				}
				collect(m, plain)
				collect(m, fast)
			}
			if frame > 1 && held.Digest() != before {
				t.Fatalf("seed %d, frame %d: a copy of the rows before has changed", seed, frame)
			}
			fast.Copy(held)
			inBlocks, all = inBlocks+fast.Len()-len(fast.Loose()), all+fast.Len()
			now, kept := want.Add(frame, frame, plain.Channel(channel), plain), got.AddAll(frame, frame, fast)
			if err := sameRows(plain, held); err != nil {
				t.Fatalf("seed %d, frame %d: %v", seed, frame, err)
			}
			if !slow.agree(now, kept, e.IntN(4)*e.IntN(100)) {
				t.Fatalf("seed %d: frame %d differs on a slow link", seed, frame)
			}
			for _, base := range []uint32{frame - 1, frame - uint32(e.IntN(9))} {
				wantFrame := a.Encode(want.At(base), now, delta.Options{FullHash: true})
				gotFrame := b.Encode(got.At(base), kept, delta.Options{FullHash: true})
				if !bytes.Equal(gotFrame, wantFrame) || kept.Len() != now.Len() ||
					delta.Predicted(got.At(base), kept) != delta.Predicted(want.At(base), now) {
					t.Fatalf("seed %d: frame %d from %d differs", seed, frame, base)
				}
			}
		}
		if inBlocks < all/10 {
			t.Errorf("seed %d: only %d of %d rows were kept", seed, inBlocks, all)
		}
	}
}

type meadow struct {
	Props []stone `show:"all"`
}

func newMeadow(t testing.TB, props int) (*meadow, game.Match, *game.Rows, *delta.Ring) {
	def := define(t, structs.Rules[meadow]{})
	m, rows := play(t, def).Match, game.NewRows(def.Kinds)
	rows.AcceptBlocks()
	s := structs.State[meadow](m)
	for i := range props {
		s.Props = append(s.Props, stone{ID: uint32(1 + i), Name: strconv.Itoa(i)})
	}
	tables, err := delta.NewTables(def.Kinds)
	if err != nil {
		t.Fatal(err)
	}
	return s, m, rows, delta.NewRing(tables, game.All, 8)
}

// Texts are forgotten when no row has been written with them for a while.
func TestKeptRowsKeepTheirTexts(t *testing.T) {
	_, m, rows, _ := newMeadow(t, 200)
	for range 5000 {
		collect(m, rows)
	}
	last := rows.All()[199]
	if values := rows.Values(last); len(rows.Blocks()) == 0 || rows.TextOf(values[len(values)-1]) != "199" {
		t.Errorf("%d blocks, and the last row is %v", len(rows.Blocks()), values)
	}
}

// A list in which elements come and go stays mostly in blocks, and needs no new memory.
func TestKeptRowsSurviveShifts(t *testing.T) {
	s, m, rows, ring := newMeadow(t, 5000)
	r, frame, loose := game.NewRand(1), uint32(0), 0
	var enc delta.Encoder
	tick := func() {
		frame++
		i := r.IntN(len(s.Props))
		s.Props = append(slices.Delete(s.Props, i, i+1), stone{ID: 5000 + frame})
		collect(m, rows)
		before := ring.Last()
		enc.Encode(before, ring.AddAll(frame, frame, rows), delta.Options{})
		loose += len(rows.Loose())
	}
	for range 1000 {
		tick()
	}
	loose = 0
	if allocs := testing.AllocsPerRun(999, tick); allocs > 0 || loose/1000 > 400 {
		t.Errorf("%v allocations and %d written rows in a tick", allocs, loose/1000)
	}
}

func TestSlowReceiverSharesKeptRows(t *testing.T) {
	s, m, rows, ring := newMeadow(t, 5000)
	collect(m, rows)
	view, handled := delta.NewReduced(ring.AddAll(1, 1, rows), 10), 0
	for frame := uint32(2); frame < 40; frame++ {
		s.Props[77].X++
		collect(m, rows)
		if next := view.Next(ring.AddAll(frame, frame, rows), 100); next != nil {
			handled = 0
			next.EachBeyond(view.Has(), func(uint8, []int32) { handled++ })
			view.Sent()
		}
	}
	if handled == 0 || handled > 100 {
		t.Errorf("the last frame has handled %d rows", handled)
	}
}

type dungeon struct {
	Tiles  []uint8          `show:"all"`
	Rows   [][]uint8        `show:"all"`
	Board  [256][256]uint8  `show:"all"`
	Chests map[uint32]stone `show:"all"`
	Names  map[string]int32 `show:"all"`
}

// In each shape of a tile map or a Go map, a change writes few rows and allocates nothing.
func TestMapsKeepTheirRows(t *testing.T) {
	def := define(t, structs.Rules[dungeon]{})
	m, rows := play(t, def).Match, game.NewRows(def.Kinds)
	rows.AcceptBlocks()
	s := structs.State[dungeon](m)
	s.Tiles, s.Chests, s.Names = make([]uint8, 1<<16), map[uint32]stone{}, map[string]int32{}
	for i := range 2000 {
		s.Chests[uint32(i)], s.Names[strconv.Itoa(i)] = stone{ID: uint32(1 + i)}, 1
	}
	for range 256 {
		s.Rows = append(s.Rows, make([]uint8, 256))
	}
	most := 0
	tick := func() {
		s.Tiles[500]++
		s.Rows[7][9]++
		s.Board[200][3]++
		s.Names["77"]++
		s.Chests[9] = stone{ID: 10, X: s.Names["77"]}
		rows.Collect(m)
		most = max(most, len(rows.Loose()))
	}
	for range 20 {
		tick()
	}
	most = 0
	if allocs := testing.AllocsPerRun(20, tick); allocs > 0 || most > rows.Len()/20 {
		t.Errorf("%v allocations, and %d of %d rows written in a tick", allocs, most, rows.Len())
	}
}

type tower struct {
	Props  []stone `show:"all"`
	Floors []floor `show:"all"`
}

// newTower returns a state with 5,000 props and 16 floors of so many props. frame builds the next frame in rows.
func newTower(t testing.TB, perFloor int, cached bool) (s *tower, rows *game.Rows, frame func()) {
	def := define(t, structs.Rules[tower]{})
	m, rows := play(t, def).Match, game.NewRows(def.Kinds)
	if cached {
		rows.AcceptBlocks()
	}
	s = structs.State[tower](m)
	for i := range 5000 {
		s.Props = append(s.Props, stone{ID: uint32(1 + i)})
	}
	s.Floors = make([]floor, 16)
	for i := range s.Floors {
		s.Floors[i].Level = uint8(1 + i)
		for j := range perFloor {
			s.Floors[i].Props = append(s.Floors[i].Props, stone{ID: uint32(1 + j)})
		}
	}
	tables, err := delta.NewTables(def.Kinds)
	if err != nil {
		t.Fatal(err)
	}
	ring, n := delta.NewRing(tables, game.All, 8), uint32(0)
	var enc delta.Encoder
	return s, rows, func() {
		n++
		collect(m, rows)
		before := ring.Last()
		enc.Encode(before, ring.AddAll(n, n, rows), delta.Options{})
	}
}

// The memory of a large block must not end up in one small block after another.
func TestKeptRowsOfMixedSizesStaySmall(t *testing.T) {
	heap := func() int64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	s, _, frame := newTower(t, 60, true)
	r := game.NewRand(1)
	run := func(frames int) int64 {
		for range frames {
			s.Props[r.IntN(len(s.Props))].X++
			if r.Chance(1, 15) {
				s.Floors[0].Props[0].X++
			}
			frame()
		}
		return heap()
	}
	if before, after := run(100), run(2000); after-before > 4<<20 {
		t.Errorf("the heap has grown from %d to %d bytes", before, after)
	}
	runtime.KeepAlive(frame)
}

// Swap removal changes the rank of all later elements, so that blocks cost more than they save.
func TestKeptRowsPauseWhileTheyDoNotLast(t *testing.T) {
	s, m, rows, _ := newMeadow(t, 5000)
	frame := func() { rows.Collect(m) } // without the blocks of Settle
	r, kept := game.NewRand(1), 0
	for tick := range uint32(400) {
		s.Props[r.IntN(5000)], s.Props[4999] = s.Props[4999], stone{ID: 5001 + tick}
		if frame(); len(rows.Loose()) < 5000 {
			kept++
		}
	}
	for range 400 {
		frame()
	}
	if kept > 100 || len(rows.Loose()) > 100 {
		t.Errorf("rows were kept in %d ticks, and %d are written at rest", kept, len(rows.Loose()))
	}
}

func TestChangeInALongInnerListWritesOneChunk(t *testing.T) {
	s, rows, frame := newTower(t, 500, true)
	for range 20 {
		frame()
	}
	s.Floors[3].Props[7].X++
	if frame(); len(rows.Loose()) > 100 {
		t.Errorf("%d rows were written", len(rows.Loose()))
	}
}

// BenchmarkKeptRows compares the cache with writing every row, mostly where it cannot help.
func BenchmarkKeptRows(b *testing.B) {
	moveAll := func(every int) func(*tower, int) {
		return func(s *tower, tick int) {
			for i := 0; tick%every == 0 && i < len(s.Props); i++ {
				s.Props[i].X++
			}
		}
	}
	r := game.NewRand(1)
	for _, c := range []struct {
		name     string
		perFloor int
		edit     func(s *tower, tick int)
	}{
		{"rest", 0, func(*tower, int) {}},
		{"all move", 0, moveAll(1)},
		{"all move every 2", 0, moveAll(2)},
		{"all move every 3", 0, moveAll(3)},
		{"all move every 6", 0, moveAll(6)},
		{"all move every 15", 0, moveAll(15)},
		{"one in 200 moves", 0, func(s *tower, _ int) {
			for range 25 {
				s.Props[r.IntN(5000)].X++
			}
		}},
		{"swap removal", 0, func(s *tower, tick int) {
			s.Props[r.IntN(5000)], s.Props[4999] = s.Props[4999], stone{ID: uint32(5001 + tick)}
		}},
		{"nested every 6", 1000, func(s *tower, tick int) { s.Floors[0].Props[0].X = int32(tick / 6) }},
	} {
		for _, cached := range []bool{false, true} {
			b.Run(fmt.Sprintf("%s/cached=%t", c.name, cached), func(b *testing.B) {
				s, _, frame := newTower(b, c.perFloor, cached)
				for tick := 0; b.Loop(); tick++ {
					c.edit(s, tick)
					frame()
				}
			})
		}
	}
}
