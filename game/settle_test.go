package game_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
)

var thingKinds = []game.Kind{
	{Name: "crate", Fields: []game.Field{{Name: "n", Bits: 8}}},
	{Name: "sign", Fields: []game.Field{{Name: "text", Bits: 32, Text: true}}},
	{Name: "target", Past: true, Fields: []game.Field{{Name: "n", Bits: 8}}},
}

// thing is a row as a match on rows would keep it.
type thing struct {
	channel  game.Channel
	id       uint32
	kind     uint8
	value, x int32
}

func putThings(r *game.Rows, things []thing) {
	r.Reset()
	for _, t := range things {
		if t.kind == 1 {
			t.value = r.Text(string(rune('a' + t.value%20)))
		}
		switch t.channel {
		case game.Near:
			r.PutAt(t.x, 0, t.id, t.kind)[0] = t.value
		case game.NearTeam(1):
			r.PutTeamAt(1, t.x, 0, t.id, t.kind)[0] = t.value
		default:
			r.Put(t.channel, t.id, t.kind)[0] = t.value
		}
	}
	r.Sort()
	r.Settle()
}

func listThings(r *game.Rows) (list []thing) {
	for _, row := range r.All() {
		t := thing{row.Channel, row.ID, row.Kind, r.Values(row)[0], 0}
		if row.Channel.IsNear() {
			t.x, _ = r.Place(row)
		}
		list = append(list, t)
	}
	return list
}

// For random edits, with repeated ids and values that do not fit, settled rows are the rows that were put.
func TestSettledRowsEqualPutRows(t *testing.T) {
	channels := []game.Channel{game.All, game.All, game.Near, game.Near, game.Team(1), game.Own(1), game.NearTeam(1)}
	for seed := range uint64(4) {
		r := game.NewRand(seed)
		random := func(id int) thing {
			return thing{channels[r.IntN(len(channels))], uint32(id), uint8(r.IntN(9) / 4), int32(r.IntN(256)), 0}
		}
		var things []thing
		for id := range 2000 {
			things = append(things, random(id))
		}
		plain, fast := game.NewRows(thingKinds), game.NewRows(thingKinds)
		fast.AcceptBlocks()
		held := 0
		for tick := range 400 {
			switch i := r.IntN(len(things)); r.IntN(12 + 8*int(seed)) {
			case 0:
				things[i] = random(int(things[i].id))
			case 1:
				things[i].value = int32(r.IntN(300))
			case 2:
				things[i].x++
			case 3:
				things = slices.Delete(things, i, i+1)
			case 4:
				things = append(things, random(r.IntN(3000)))
			}
			for i := 0; i < len(things); i += 50 {
				things[i].value = int32(tick % 256)
			}
			putThings(plain, things)
			putThings(fast, things)
			held += fast.Len() - len(fast.Loose())
			if fmt.Sprint(fast.Check()) != fmt.Sprint(plain.Check()) || fast.Digest() != plain.Digest() ||
				!slices.Equal(listThings(fast), listThings(plain)) {
				t.Fatalf("seed %d, tick %d: the rows differ; Check says %v, want %v",
					seed, tick, fast.Check(), plain.Check())
			}
		}
		if held/400 < 300 {
			t.Errorf("seed %d: only %d rows were in blocks", seed, held/400)
		}
	}
}

// Rows that move do not keep those between them loose, and a change needs no new memory.
func TestSettleAmongMovingRows(t *testing.T) {
	things := make([]thing, 10000)
	for i := range things {
		things[i].id = uint32(1 + i)
	}
	r, rows, n := game.NewRand(1), game.NewRows(thingKinds), int32(0)
	rows.AcceptBlocks()
	tick := func() {
		n++
		for i := 0; i < len(things); i += 20 {
			things[i].value = n % 251
		}
		if n%10 == 0 {
			things[r.IntN(len(things))].value ^= 1
		}
		putThings(rows, things)
	}
	for range 300 {
		tick()
	}
	if allocs := testing.AllocsPerRun(300, tick); allocs > 0 || len(rows.Loose()) > 1000 {
		t.Errorf("%v allocations and %d loose rows in a tick", allocs, len(rows.Loose()))
	}
}
