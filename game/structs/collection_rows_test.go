package structs_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/delta"
)

// Kept pages yield the same rows, frames and view hashes as writing every element does.
func TestKeptPagesEqualWrittenRows(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	for _, channel := range []game.Channel{game.All, game.Team(1), game.Own(2)} {
		def := define(t, realmRules(9000+int(channel%7)))
		tables, err := delta.NewTables(def.Kinds)
		if err != nil {
			t.Fatal(err)
		}
		sim, r := play(t, def, 1, 1, 2), game.NewRand(1)
		plain, fast, held := game.NewRows(def.Kinds), game.NewRows(def.Kinds), game.NewRows(nil)
		fast.AcceptBlocks()
		held.AcceptBlocks()
		want, got := delta.NewRing(tables, channel, 8), delta.NewRing(tables, channel, 8)
		var a, b delta.Encoder
		var slow slowReceivers
		loose, all := 0, 0
		for frame := uint32(1); frame < 150; frame += 1 + uint32(r.IntN(40)/39) {
			if r.Chance(1, 30) {
				sim.Players[r.IntN(3)].Team = uint32(r.IntN(3))
			}
			for range 1 + r.IntN(8)/6 { // some ticks have no state frame
				sim.Step()
				collect(sim.Match, plain)
				fast.Collect(sim.Match)
				loose, all = loose+len(fast.Loose()), all+fast.Len()
				fast.Sort()
				fast.Settle()
			}
			fast.Copy(held)
			now, kept := want.Add(frame, frame, plain.Channel(channel), plain), got.AddAll(frame, frame, fast)
			if err := sameRows(plain, held); err != nil {
				t.Fatalf("%v, frame %d: %v", channel, frame, err)
			}
			if !slow.agree(now, kept, r.IntN(4)*r.IntN(100)) {
				t.Fatalf("%v: frame %d differs on a slow link", channel, frame)
			}
			for _, base := range []uint32{frame - 1, frame - uint32(r.IntN(9))} {
				o := delta.Options{FullHash: true}
				if !bytes.Equal(b.Encode(got.At(base), kept, o), a.Encode(want.At(base), now, o)) ||
					kept.Len() != now.Len() {
					t.Fatalf("%v: frame %d from %d differs", channel, frame, base)
				}
			}
		}
		if loose > all/4 {
			t.Errorf("%v: %d of %d rows were in no block", channel, loose, all)
		}
	}
}

// newRows counts the rows that are loose, or in blocks above a serial, which it raises.
func newRows(rows *game.Rows, serial *uint64) (n int) {
	last := *serial
	for _, b := range rows.Blocks() {
		if *serial = max(*serial, b.Serial()); b.Serial() > last {
			n += len(b.Rows().Loose())
		}
	}
	return n + len(rows.Loose())
}

func TestRowsOfACollectionCostWhatWasWritten(t *testing.T) {
	type coffers = holder[structs.Collection[int64, coffer]]
	def := define(t, structs.Rules[coffers]{})
	m, rows, serial := play(t, def, 1, 1).Match, game.NewRows(def.Kinds), uint64(0)
	c := &structs.State[coffers](m).Objects
	for id := int64(1); id <= 20_000; id++ {
		c.Set(id, coffer{id, uint32(id % 500), 1, "motto"}) // most owners have left
	}
	rows.AcceptBlocks()
	for tick := range int64(3000) { // beyond the life of an unused text
		if tick < 50 {
			c.Delete(tick * 320)
			c.Update(1+tick*333, func(x *coffer) { x.Gold++ })
		}
		collect(m, rows)
		if n := newRows(rows, &serial); tick > 1 && (n > 100 || len(rows.Blocks()) > 200) {
			t.Fatalf("tick %d: %d rows were written, and there are %d blocks", tick, n, len(rows.Blocks()))
		}
	}
	if allocs := testing.AllocsPerRun(100, func() { collect(m, rows) }); allocs > 0 || len(rows.Blocks()) != 4 {
		t.Errorf("%v allocations at rest, and %d blocks for four channels", allocs, len(rows.Blocks()))
	}
	if team := rows.Channel(game.Team(1)); len(team) != 80 || rows.TextOf(rows.Values(team[79])[0]) != "motto" {
		t.Errorf("the team has %d rows, or their text is forgotten", len(team))
	}
}

func TestNestedCollectionsCostWhatWasWritten(t *testing.T) {
	type zone = holder[stones]
	type world struct {
		Sign   string                        `show:"all"` // too long, which must not affect other rows
		Layers []zone                        `show:"all"`
		Zones  structs.Collection[int, zone] `show:"all"`
	}
	def := define(t, structs.Rules[world]{})
	for _, zones := range []int{4, 20, 1000} {
		m, rows, serial := play(t, def).Match, game.NewRows(def.Kinds), uint64(0)
		w, z := structs.State[world](m), zone{}
		for id := range uint32(10_000 / zones) {
			z.Objects.Set(id+1, stone{ID: id + 1})
		}
		for i := range zones {
			w.Zones.Set(i+1, z)
			w.Layers = append(w.Layers, z)
		}
		w.Sign = strings.Repeat("x", game.MaxText+1)
		rows.AcceptBlocks()
		for tick := range 12 {
			w.Layers[2].Objects.Update(3, func(s *stone) { s.X++ })
			w.Zones.Set(2, w.Layers[2])
			collect(m, rows)
			if n := newRows(rows, &serial); tick > 8 && n > 250 {
				t.Fatalf("%d zones: %d rows were written", zones, n)
			}
		}
	}
}
