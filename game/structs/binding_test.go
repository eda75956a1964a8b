package structs_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/game/structs"
)

// The version of a game that has shipped in a client.

type shippedHero struct {
	Number uint32   `show:"player"`
	X      float64  `show:"linear,scale=10"`
	Y      float64  `show:"linear,scale=10"`
	Ammo   uint8    `show:"own"`
	Gold   uint8    `show:"all"`
	Heat   float32  `show:"all"`
	Slots  [6]int32 `show:"all"`
}

type shippedShot struct {
	ID uint32  `show:"id"`
	X  float64 `show:"linear"`
}

type shippedState struct {
	Heroes []shippedHero `show:"predict"`
	Shots  []shippedShot `show:"predict"`
}

type shippedInput struct {
	X    int8
	Fire bool
}

func shippedGame(start shippedState) game.Def {
	return structs.Rules[shippedState]{
		Def:   game.Def{Name: "g", Version: 1},
		Start: func(s *shippedState, _ game.Setup) error { *s = start; return nil },
		Input: structs.Input(func(s *shippedState, t *structs.Tick, _ uint32, in shippedInput) {
			h := &s.Heroes[0]
			h.X += float64(in.X)
			if in.Fire {
				h.Ammo, h.Gold, h.Heat, h.Slots[5] = h.Ammo-1, h.Gold-1, h.Heat+0.5, h.Slots[0]
				s.Shots = append(s.Shots[1:], shippedShot{t.NewID(), h.X})
				slices.Reverse(s.Heroes)
				slices.Reverse(s.Shots)
			}
		}),
	}.Game()
}

// A later version.

type quad[T any] struct {
	A, B, C, D T `show:"all"`
}

type laterHero struct {
	Ammo   int64          `show:"own"`
	Stats  quad[[4]int32] `show:"all"`
	Y      float64        `show:"linear"`
	Z      float64        `show:"linear"`
	More   [4]int8        `show:"all"` // the first part is full
	Number uint32         `show:"player"`
	X      float64        `show:"linear"`
	Gold   int32          `show:"all"`
	Heat   float64        `show:"scale=100"`
	Slots  [30]int32      `show:"all"`
}

type laterShot struct {
	Color uint8   `show:"all"`
	X     float32 `show:"linear,scale=100"`
	ID    uint32  `show:"id"`
}

type laterState[Extra, Shot any] struct {
	Extra  Extra       `show:"all"`
	Shots  []Shot      `show:"predict"`
	Heroes []laterHero `show:"predict"`
}

type laterInput struct {
	Jump, Fire bool
	Y, X       int8
}

func laterGame[Extra, Input, Shot any](shots ...Shot) game.Def {
	type state = laterState[Extra, Shot]
	return structs.Rules[state]{
		Def: game.Def{Name: "g", Version: 2},
		Start: func(s *state, _ game.Setup) error {
			s.Shots = shots
			s.Heroes = []laterHero{{Number: 1, Ammo: 5, X: 1.5, Y: 2.345, Z: 7, Gold: 1000, Heat: 1,
				Slots: [30]int32{0: 3, 6: 4, 29: 5}}}
			return nil
		},
		Input: structs.Input(func(*state, *structs.Tick, uint32, Input) {}),
	}.Game()
}

// drawnAgainst returns the fields other than 0 that the shipped game draws one tick after a server's first state, by
// table and key.
func drawnAgainst(server game.Def, in game.Input) (map[string]string, error) {
	setup, screen, rows := game.Setup{Hz: 30}, &predict.Screen{}, game.NewRows(server.Kinds)
	m, err := server.New(setup)
	if err != nil {
		return nil, err
	}
	match := predict.Match{Setup: setup, Player: 1, Every: 1, Kinds: server.Kinds, Description: server.TypeInfo}
	if _, err := screen.Setup(shippedGame(shippedState{}), match); err != nil {
		return nil, err
	}
	m.Rows(rows)
	c := &predict.Change{Tick: 1, Whole: true, Players: []game.Player{{Number: 1}}}
	for _, r := range rows.All() {
		c.Rows = append(c.Rows, game.SightRow{Channel: r.Channel, ID: r.ID, Kind: r.Kind, Values: rows.Values(r),
			Moved: make([]int32, game.MaxFields)})
	}
	_, err = screen.Receive(c)
	in.Seq = 1
	screen.AddSample(predict.Sample{Input: in, Tick: 2})
	drawn := map[string]string{}
	for _, o := range screen.Draw(predict.Frame{Time: predict.Time{Input: 2}}).Rows {
		kind := server.Kinds[o.Kind]
		table, _, _ := strings.Cut(strings.TrimPrefix(kind.Name, "state/"), "~")
		name := fmt.Sprint(table, o.ID&0xff)
		if o.ID >= predict.Made {
			name = table + "new"
		}
		if o.Mode == predict.Hide {
			drawn[name] = "hidden"
		}
		for i, v := range o.Values {
			if v != 0 {
				drawn[name] += fmt.Sprintf("%s=%.0f ", kind.Fields[i].Name, v)
			}
		}
	}
	return drawn, err
}

func TestShippedLogicPredictsALaterServer(t *testing.T) {
	want := map[string]string{
		"heroes[]1":           "y:1000=2345 z:1000=7000 number=1 x:1000=3500 gold=1000 heat:100=150 ammo:l=4 ",
		"heroes[]/slots[30]8": "$in=1 $end=22 0=3 5=3 6=4 ",
		"shots[]8":            "hidden",
		"shots[]9":            "$at=1 color=2 x:100=125 id:=9 ",
		"shots[]new":          "x:100=350 id:=2147483776 ",
	}
	shots := []laterShot{{1, 0, 8}, {2, 1.25, 9}}
	for name, server := range map[string]game.Def{
		"few lists":  laterGame[[]laterShot, laterInput](shots...),
		"many lists": laterGame[quad[quad[quad[[]int8]]], laterInput](shots...),
	} {
		got, err := drawnAgainst(server, structs.Sample(laterInput{Fire: true, X: 2, Y: 9}))
		if err != nil || !maps.Equal(got, want) {
			t.Errorf("%s: got %q, %v\nwant %q", name, got, err, want)
		}
	}
}

func TestShippedLogicSaysWhatDoesNotFit(t *testing.T) {
	type without struct {
		ID uint32 `show:"id"`
	}
	type retyped struct {
		without
		X string `show:"all"`
	}
	type rekeyed struct {
		Serial uint32 `show:"id"`
		ID, X  uint32 `show:"all"`
	}
	for want, server := range map[string]game.Def{
		"no field x in state/shots[]":               laterGame[int, laterInput, without](),
		"field x of state/shots[] has another type": laterGame[int, laterInput, retyped](),
		"state/shots[] have another id field":       laterGame[int, laterInput, rekeyed](),
		"input has no field fire":                   laterGame[int, struct{ X, Fire int8 }, laterShot](),
		"has no state/heroes[]":                     structs.Rules[quad[int]]{Def: game.Def{Name: "g"}}.Game(),
	} {
		if _, err := drawnAgainst(server, game.Input{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// The game reverses both slices, but the other hero is not predicted.
func TestAPartlyPredictedSliceKeepsTheServersOrder(t *testing.T) {
	start := shippedState{[]shippedHero{{Number: 1}, {Number: 2}}, []shippedShot{{ID: 8}, {ID: 9}}}
	got, err := drawnAgainst(shippedGame(start), structs.Sample(shippedInput{Fire: true}))
	if err != nil || !strings.HasPrefix(got["heroes[]1"], "number=1") || !strings.HasPrefix(got["shots[]9"], "$at=1") {
		t.Errorf("got %q, %v", got, err)
	}
}
