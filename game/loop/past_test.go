package loop_test

import (
	"bytes"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

func arenaCore(t testing.TB, format journal.Format) *loop.Core {
	t.Helper()
	def := arena.Game().WithDefaults()
	c, err := loop.NewCore(def, journal.Header{Match: "m", Game: def.Name, Version: def.Version, Seed: 3, Hz: 30, Every: 1, Seats: 16, SeatHold: 900,
		Format: format, Settings: []byte(`{"score_limit":0}`)})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// marksmen are 16 players who run and shoot at what was on their screens one to eight ticks ago.
func marksmen(tick uint32, rnd *game.Rand) *journal.Record {
	rec := &journal.Record{Tick: tick}
	if tick <= 16 {
		rec.Events = append(rec.Events, journal.Event{Kind: game.EventJoin, Player: tick, Join: journal.Join{ID: string('a' + rune(tick)), Name: "p"}})
	}
	for p := uint32(1); p < min(tick, 17); p++ {
		in := game.Input{Seq: tick, Seen: max(tick, 9) - uint32(rnd.Range(1, 8)), Frac: uint8(rnd.IntN(256)), Buttons: 1,
			Axes: [4]int16{int16(rnd.Range(-32767, 32767)), int16(rnd.Range(-32767, 32767)), int16(tick*700 + p*4000)}}
		rec.Inputs = append(rec.Inputs, journal.Inputs{Player: p, Samples: []game.Input{in}, Ack: tick})
	}
	return rec
}

// What players saw survives the death of a node: one core plays on, another is saved and loaded into a new one every 7 ticks, and all states are equal.
func TestPastSurvives(t *testing.T) {
	a := arenaCore(t, journal.Latest())
	b := arenaCore(t, journal.Latest())
	without := arenaCore(t, journal.Format2)
	rnd, differ := game.NewRand(9), false
	for tick := uint32(1); tick <= 3000; tick++ {
		rec := marksmen(tick, rnd)
		for _, c := range []*loop.Core{a, b, without} {
			if err := c.Apply(rec); err != nil {
				t.Fatal(err)
			}
		}
		if a.Hash() != b.Hash() {
			t.Fatalf("tick %d: states differ", tick)
		}
		if tick%7 == 0 {
			saved := bytes.Clone(b.Save())
			b = arenaCore(t, journal.Latest())
			if err := b.Load(saved); err != nil {
				t.Fatal(err)
			}
		}
		differ = differ || a.Scores()[0] != without.Scores()[0]
	}
	if !differ {
		t.Error("the past changes nothing: nobody was hit where they were seen")
	}
}

// A state whose past is damaged is refused, and never panics.
func TestPastDamaged(t *testing.T) {
	c, rnd := arenaCore(t, journal.Latest()), game.NewRand(9)
	for tick := uint32(1); tick <= 40; tick++ {
		if err := c.Apply(marksmen(tick, rnd)); err != nil {
			t.Fatal(err)
		}
	}
	state := bytes.Clone(c.Save())
	refused := 0
	for range 3000 {
		bad := bytes.Clone(state)
		bad[rnd.IntN(len(bad))] ^= 1 << rnd.IntN(8)
		other := arenaCore(t, journal.Latest())
		if other.Load(bad) != nil {
			refused++
			continue
		}
		_ = other.Apply(&journal.Record{Tick: other.Tick() + 1})
	}
	if refused == 0 {
		t.Error("nothing was refused")
	}
}
