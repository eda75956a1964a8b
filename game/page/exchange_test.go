package page

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type runner struct {
	Number uint32   `show:"player"`
	X      int32    `show:"linear"`
	Name   string   `show:"all"`
	Score  int64    `show:"own"`
	Slots  [5]int16 `show:"all"`
}

type race struct {
	Runners []runner `show:"predict=all"`
}

type stride struct{ X int8 }

var raceGame = structs.Rules[race]{
	Def:      game.Def{Name: "race"},
	Messages: []any{stride{}},
	Input: structs.Input(func(s *race, t *structs.Tick, player uint32, in stride) {
		s.Runners[0].X += int32(in.X)
		t.SendPredicted(game.All, player, in)
	}),
}.Game()

// request encodes ints, floats and texts.
func request(parts ...any) (a answer) {
	for _, part := range parts {
		switch v := part.(type) {
		case int:
			a.put(v)
		case float64:
			a.floats(v)
		case string:
			a.bytes([]byte(v))
		}
	}
	return a
}

const strideMessage = `{"type":"stride","value":{"x":4},"tick":11,"key":1}`

// conversation returns requests of every type, for a server that has some more kinds.
func conversation(more ...game.Kind) []answer {
	kinds := slices.Concat(raceGame.Kinds, more)
	setup := request(opSetup, 30, 1, 4, 1, "m", raceGame.TypeInfo, "", "", len(kinds))
	for _, k := range kinds {
		setup = append(setup, request(k.Name, len(k.Fields))...)
		for _, f := range k.Fields {
			flags := bit(f.Signed) | bit(f.Wrap)<<1 | bit(f.Linear)<<2 | bit(f.Text)<<3
			setup = append(setup, request(f.Name, int(f.Bits), flags, int(f.Jump))...)
		}
	}
	return []answer{
		setup,
		request(opRows, 1, 0, 0, 1, 0, 0, 0, 1, 100, 7, 0, 0, 1<<26|1, 1, 0, 0),
		request(opState, 0.0, 10.5, 3.0, 10, 0, 1, 1, 0, 1, 1, 7, "Ada"),
		request(opFrame, 0.0, 10.5, 3.0, 8.0, 0, 0, 0, 4, 0, 0, 0),
		request(opMessage, strideMessage),
		request(opSamples, 11, 1, 0, 4, 0, 0, 0),
		request(opRows, 0, 1, 1, 0, 1, 0, 0, 0, 1, 90, 7, 0, 1, 2<<26|1, 2, 0, 5, 0, 0,
			3<<26|1032, 3, 0, 1, 5, 1, 2, 3, 4, 5),
		request(opState, 40.0, 11.5, 3.0, 11, 1, 1, 1, 0, 1, 0),
		request(opFrame, 50.0, 14.0, 3.0, 10.5, 12, 0, 0, 4, 0, 0, 0),
		request(opFrame, 60.0, 0.0, 3.0, 12.0, 0, 0, 0, 4, 0, 0, 0),
		request(opFigures), request(opInspect), request(opSent), request(opAdopt, 9, strideMessage),
	}
}

var newKind = game.Kind{Name: "state/new[]", Fields: []game.Field{{Name: "x", Bits: 8}}}

func TestAnswersAreAsDocumented(t *testing.T) {
	want := []answer{
		{0, 0, 0},
		{0, 1, 7},
		{0, 0, 0, 0, 0, 0},
		request(0, 0, 0, 4, 1, 1, 0.0, 1.0, 102.0, 7.0, 0, 1, 2, 2, 1, 0, 0, strideMessage),
		{0, 1},
	}
	for _, requests := range [][]answer{conversation(), conversation(newKind)} {
		var m module
		for i, r := range requests {
			if got := m.exchange(&raceGame, r); got[0] != 0 || i < len(want) && !slices.Equal(got, want[i]) {
				t.Fatalf("request %d: got %v, %q", i, got, asBytes(got))
			}
		}
	}
}

func TestMalformedRequestsAreErrors(t *testing.T) {
	for want, r := range map[string]answer{
		"ends too early":         {opRows, 0, math.MaxInt32},
		"unknown kind":           {opRows, 0, 0, 0, 1, 99, 0},
		"length is out of range": {opMessage, -1},
		"no rows before it":      {opState},
		"time is out of range":   request(opFrame, math.NaN()),
		"tick rate":              request(opSetup, 0, 1, 4, 1, "", "", "", "", 0),
		"older than the client":  {99},
	} {
		var m module
		m.exchange(&raceGame, conversation()[0])
		if got := m.exchange(&raceGame, r); got[0] != 1 || !strings.Contains(string(asBytes(got)), want) {
			t.Errorf("got %q, want %q", asBytes(got), want)
		}
	}
}

// FuzzExchange edits the requests of a conversation, four bytes for each edit, and sends them in any order.
func FuzzExchange(f *testing.F) {
	inOrder := []byte{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13}
	f.Add(true, inOrder, []byte{0, 1, 99, '$', 6, 0, 20, 3})
	f.Add(false, slices.Concat(inOrder, inOrder), []byte{2, 0, 31, 255})
	f.Fuzz(func(t *testing.T, later bool, order, edits []byte) {
		requests := conversation([]game.Kind{newKind}[:bit(later)]...)
		for ; len(edits) >= 4; edits = edits[4:] {
			b := asBytes(requests[max(0, int(edits[0])%20-6)]) // the setup is the longest
			b[(int(edits[1])<<8|int(edits[2]))%len(b)] = edits[3]
		}
		var m module
		for _, i := range order[:min(len(order), 64)] {
			got := m.exchange(&raceGame, requests[int(i)%len(requests)])
			if got[0] != 0 && got[1] == 0 || len(got) > 1<<16 {
				t.Fatalf("an answer of %d words begins with %v", len(got), got[:2])
			}
		}
	})
}
