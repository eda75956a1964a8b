package structs_test

import (
	"errors"
	"math"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// These have the layouts of common libraries.
type (
	namedVector struct{ X, Y, Z float64 }
	scalarFirst struct {
		W float32
		V [3]float32
	}
)

type flyer struct {
	Number   uint32        `show:"player"`
	Velocity [3]float32    `show:"own,vector"`
	Position namedVector   `show:"vector,linear,scale=100,jump=50"`
	Rotation scalarFirst   `show:"rotation,linear"`
	Trail    []namedVector `show:"vector"`
	Stick    flightStick   `show:"input"`
}

type flightStick struct {
	Thrust [3]float32  `input:"vector"`
	Look   scalarFirst `input:"rotation"`
	Slot   uint8
}

type airspace struct {
	Flyers []flyer `show:"predict,past,near"`
	Seen   flyer
	Lag    float64
}

func flight() game.Def {
	return structs.Rules[airspace]{
		Def: game.Def{Name: "flight", Version: 1, Exact: true, Near: game.Interest{Cell: 100, Reach: 100}},
		Join: func(m *airspace, _ *structs.Tick, p game.Player) {
			m.Flyers = append(m.Flyers, flyer{Number: p.Number})
		},
		Input: structs.Input(func(m *airspace, t *structs.Tick, number uint32, in flightStick) {
			for i := range m.Flyers {
				if f := &m.Flyers[i]; f.Number == number {
					f.Position.Z += float64(f.Velocity[2] + f.Rotation.V[1])
					f.Velocity, f.Rotation, f.Stick, f.Trail = in.Thrust, in.Look, in, []namedVector{f.Position}
				} else if in.Slot == 9 {
					m.Seen, m.Lag = structs.Saw(t, number, *f), t.Lag(number)
					m.Seen.Trail = nil
				}
			}
		}),
	}.Game()
}

func twoFlyers(t *testing.T) (*gametest.Sim, *airspace) {
	sim, err := gametest.New(flight(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	sim.Join(game.Player{})
	sim.Join(game.Player{})
	sim.Run(2)
	return sim, structs.State[airspace](sim.Match)
}

func yawed(degrees float64) scalarFirst {
	sin, cos := math.Sincos(degrees * math.Pi / 360)
	return scalarFirst{float32(cos), [3]float32{1: float32(sin)}}
}

func TestVectorsAndRotationsArePredictedExactly(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	gametest.Check(t, flight(), gametest.Options{})
}

func TestRotationsAreRewoundTheShortWay(t *testing.T) {
	sim, m := twoFlyers(t)
	for _, degrees := range []float64{170, -170, 0} {
		sim.Input(2, structs.Sample(flightStick{Look: yawed(degrees)}))
		sim.Run(1)
	}
	shot := structs.Sample(flightStick{Slot: 9})
	shot.Seen, shot.Frac = sim.Tick-2, 128
	sim.Input(1, shot)
	sim.Run(1)
	if m.Seen.Rotation != (scalarFirst{V: [3]float32{1: 1}}) || m.Lag != 0.1 {
		t.Errorf("between 170 and -170 degrees, the player saw %v with a lag of %v s", m.Seen.Rotation, m.Lag)
	}
}

func TestRotationsStayWithoutInput(t *testing.T) {
	sim, m := twoFlyers(t)
	sim.Input(1, structs.Sample(flightStick{Thrust: [3]float32{1}, Look: yawed(90)}))
	sim.Run(30)
	if f := m.Flyers[0]; math.Abs(float64(f.Rotation.V[1])-math.Sqrt2/2) > 1e-4 || f.Velocity[0] != 0 {
		t.Errorf("after a stall, the rotation is %v and the thrust %v", f.Rotation, f.Velocity)
	}
	if got := m.Flyers[1].Rotation; got != (scalarFirst{W: 1}) {
		t.Errorf("a player who has sent nothing has the rotation %v", got)
	}
}

func TestExtraAxesAreRepeatedAfterAFailover(t *testing.T) {
	def := flight().WithDefaults()
	core, err := loop.NewCore(def, journal.Header{Match: "m", Game: def.Name, Version: 1, Hz: 30, Every: 1, Seats: 2,
		Format: journal.Latest()})
	if err != nil {
		t.Fatal(err)
	}
	in := structs.Sample(flightStick{Look: yawed(90), Slot: 3})
	in.Seq = 1
	for _, r := range []*journal.Record{
		{Tick: 1, Events: []journal.Event{{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "a"}}}},
		{Tick: 2, Inputs: []journal.Inputs{{Player: 1, Ack: 1, Samples: []game.Input{in}}}},
	} {
		if err := core.Apply(r); err != nil {
			t.Fatal(err)
		}
	}
	standby, err := loop.Upgrade(def, core.Header(), core.TakeSaved(nil))
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(core.Apply(&journal.Record{Tick: 3}), standby.Apply(&journal.Record{Tick: 3}))
	if err != nil || standby.Hash() != core.Hash() {
		t.Errorf("the standby has repeated another input, or: %v", err)
	}
}

func TestNearIgnoresTheHeight(t *testing.T) {
	for position, want := range map[namedVector]int{{Y: 5000}: 2, {X: 5000}: 1, {Z: 5000}: 1} {
		sim, m := twoFlyers(t)
		m.Flyers[1].Position = position
		sim.Run(2)
		sim.Collect()
		got := 0
		sim.ViewOf(1).Each(0, func(uint32, []int32) { got++ })
		if got != want {
			t.Errorf("with the other at %v, a player receives %d flyers, want %d", position, got, want)
		}
	}
}

func TestMistakesWithVectors(t *testing.T) {
	for want, err := range map[string]error{
		"or add the word vector": stateError[struct {
			A namedVector `show:"linear"`
		}](),
		"or add the word rotation": stateError[struct {
			A scalarFirst `show:"all"`
		}](),
		".A: vector applies to a struct or an array of two or three floats": stateError[struct {
			A [3]int32 `show:"vector"`
		}](),
		".A: scale does not apply to a rotation": stateError[struct {
			A scalarFirst `show:"rotation,scale=10"`
		}](),
		"vector does not apply to this float64": stateError[struct {
			A []float64 `show:"vector"`
		}](),
		`input:"vector"`: inputError[struct{ A namedVector }](),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
