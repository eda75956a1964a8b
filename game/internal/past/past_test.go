package past

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
)

var def = game.Def{Kinds: []game.Kind{
	{Name: "other", Fields: []game.Field{{Name: "v", Bits: 32}}},
	{Name: "body", Past: true, Fields: []game.Field{
		{Name: "x", Bits: 20, Signed: true, Linear: true, Jump: 1000}, {Name: "aim", Bits: 10, Wrap: true, Linear: true}, {Name: "health", Bits: 7},
		{Name: "name", Bits: 32, Text: true},
	}},
}}

// film keeps 40 ticks in which a body moves by 10 and turns by 100.
func film(every int, pause uint32) *Past {
	p, rows := New(def, 30, every), game.NewRows(def.Kinds)
	for tick := uint32(1); tick <= 40; tick++ {
		if tick > 30 && tick <= 30+pause {
			continue
		}
		rows.Reset()
		rows.Add(game.All, 1, 0, 5)
		rows.Add(game.All, 7, 1, int32(tick)*10-300, int32(tick)*100&1023, 99, rows.Text("who"))
		rows.Add(game.Team(2), 8, 1, 2000*int32(tick&1), 0, 1, 0)
		rows.Sort()
		p.Keep(tick, rows)
	}
	return p
}

func TestSaw(t *testing.T) {
	for _, c := range []struct {
		name  string
		every int
		pause uint32
		seen  uint32
		frac  uint8
		team  uint32
		row   uint32
		want  []int32
	}{
		{"a state frame", 1, 0, 35, 0, 0, 7, []int32{50, 3500 & 1023, 99, 0}},
		{"between two", 1, 0, 35, 128, 0, 7, []int32{55, 3550 & 1023, 99, 0}},
		{"the newest, and beyond", 1, 0, 40, 200, 0, 7, []int32{100, 4000 & 1023, 99, 0}},
		{"further back than it reaches", 1, 0, 10, 128, 0, 7, []int32{-10, 2900 & 1023, 99, 0}},
		{"frames of four ticks", 4, 0, 32, 128, 0, 7, []int32{40, 3400 & 1023, 99, 0}},
		{"a pause", 1, 6, 33, 0, 0, 7, []int32{0, 3000 & 1023, 99, 0}},
		{"a teleport", 1, 0, 35, 128, 2, 8, []int32{2000, 0, 1, 0}},
		{"of the other team", 1, 0, 35, 0, 1, 8, nil},
		{"a kind without a past", 1, 0, 35, 0, 0, 1, nil},
		{"nobody", 1, 0, 35, 0, 0, 99, nil},
	} {
		if got := film(c.every, c.pause).Saw(41, c.seen, c.frac, 3, c.team, c.row); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestReach(t *testing.T) {
	near := def
	near.Rewind = 100
	if a, b := Ticks(def, 30), Ticks(near, 30); a != 12 || b != 3 {
		t.Errorf("it reaches back for %d and %d ticks, want 12 and 3", a, b)
	}
	if New(game.Def{Kinds: def.Kinds[:1]}, 30, 1) != nil {
		t.Error("a game without a past has one")
	}
}

func FuzzLoad(f *testing.F) {
	f.Add(film(1, 0).Saved())
	f.Add([]byte{1, 0, 0, 0, 9, 0, 0, 0})
	f.Fuzz(func(t *testing.T, b []byte) {
		p := New(def, 30, 1)
		if p.Load(b) != (len(p.Saved()) == len(b)) && len(b) > 0 {
			t.Error("it keeps what it refuses")
		}
		for tick := range uint32(50) {
			p.Saw(41, tick, 77, 1, 2, 7)
		}
		p.Keep(1<<31, game.NewRows(def.Kinds))
	})
}

// The saved bytes are those of the last frames, however the number of rows changes. A steady match allocates nothing.
func TestKeepsTheLastFrames(t *testing.T) {
	p, rows := New(def, 30, 1), game.NewRows(def.Kinds)
	var tick uint32
	fill := func(tick, bodies uint32) *game.Rows {
		rows.Reset()
		for id := range bodies {
			v := rows.Put(game.All, id+1, 1)
			v[0], v[1] = int32(tick), int32(id)
		}
		rows.Sort()
		return rows
	}
	bodies := func(tick uint32) uint32 { return tick * tick / 700 % 9 * (tick / 50 % 3) * 4 }
	for range 400 {
		tick++
		p.Keep(tick, fill(tick, bodies(tick)))
		var want []byte
		for old := tick - min(tick, uint32(p.most)) + 1; old <= tick; old++ {
			one := New(def, 30, 1)
			one.Keep(old, fill(old, bodies(old)))
			want = append(want, one.Saved()...)
		}
		if !slices.Equal(p.Saved(), want) {
			t.Fatalf("tick %d: other bytes are saved", tick)
		}
	}
	steady := func() {
		for range 100 {
			tick++
			p.Keep(tick, fill(tick, 10))
		}
	}
	if n := testing.AllocsPerRun(3, steady); n > 0 {
		t.Errorf("%v allocations in 100 ticks", n)
	}
}
