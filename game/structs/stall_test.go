package structs_test

import (
	"math"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

type rangeTarget struct {
	ID uint32  `show:"id"`
	X  float64 `show:"linear,jump=20"`
}

type rangeState struct {
	Targets []rangeTarget `show:"all,past"`
	Kills   int
	Held    int       // ticks in which player 1 has held Draw
	Aim     float64   // of the last player
	Seen    []float64 // the target's place in each of those ticks
}

type rangeInput struct {
	Draw, Fire bool
	Aim        float64 `input:"angle"`
}

// playRange plays 100 ticks of two players, who see the target ten ticks late. A recording of an earlier release has
// hashes, and no record has RevisedInput. A second core follows the records, and is saved and loaded in every tick.
func playRange(t *testing.T, hz int, isRecording bool, input func(tick uint32) (rangeInput, bool)) (last rangeState) {
	t.Helper()
	def := structs.Rules[rangeState]{
		Def: game.Def{Name: "range", Version: 1, Hz: hz},
		Start: func(s *rangeState, _ game.Setup) error {
			s.Targets = []rangeTarget{{ID: 1}}
			return nil
		},
		Input: structs.Input(func(s *rangeState, t *structs.Tick, player uint32, in rangeInput) {
			seen := structs.Saw(t, player, s.Targets[0]).X
			if in.Fire && seen < 500 {
				s.Kills, s.Targets[0].X = s.Kills+1, 900
			}
			if s.Aim = in.Aim; in.Draw && player == 1 {
				s.Held, s.Seen = s.Held+1, append(s.Seen, seen)
			}
		}),
		Step: func(s *rangeState, _ *structs.Tick) { s.Targets[0].X++; last = *s },
	}.Game()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	head := journal.Header{Game: def.Name, Version: 1, Hz: hz, Every: 1, Seats: 2, Format: journal.Format6}
	owner, err := loop.NewCore(def, head)
	must(err)
	follower, err := loop.NewCore(def, head)
	must(err)
	for tick := uint32(1); tick <= 100; tick++ {
		rec := journal.Record{Tick: tick}
		if tick <= 2 {
			rec.Events = []journal.Event{{Kind: game.EventJoin, Player: tick, Join: journal.Join{ID: "ab"[:tick]}}}
		}
		if in, ok := input(tick); ok {
			samples := []game.Input{structs.Sample(in)}
			samples[0].Seq, samples[0].Seen = tick, tick-10
			rec.Inputs = []journal.Inputs{{Player: 1, Samples: samples}, {Player: 2, Samples: samples}}
		}
		if isRecording {
			rec.Hash = 1
		}
		must(follower.Load(slices.Clone(owner.Save())))
		must(owner.Apply(&rec))
		rec.Hash = owner.Hash()
		if must(follower.Apply(&rec)); follower.Hash() != rec.Hash {
			t.Fatalf("tick %d: the follower has another state", tick)
		}
	}
	return last
}

func oneSample(tick uint32) (rangeInput, bool) { return rangeInput{Draw: true, Aim: 2}, tick == 30 }

func TestStallKeepsKeysForATimeAndAnglesForGood(t *testing.T) {
	for hz, held := range map[int]int{10: 9, 30: 9, 60: 17, 128: 35} {
		if s := playRange(t, hz, false, oneSample); s.Held != held || math.Abs(s.Aim-2) > 0.001 {
			t.Errorf("%d Hz: held for %d ticks, want %d; aim %v", hz, s.Held, held, s.Aim)
		}
		if s := playRange(t, hz, true, oneSample); s.Held != 9 || s.Aim != 0 {
			t.Errorf("%d Hz, old recording: held for %d ticks; aim %v", hz, s.Held, s.Aim)
		}
	}
}

func TestRepeatedInputKeepsItsPictureForAFrame(t *testing.T) {
	for isRecording, want := range map[bool][]float64{false: {20, 20, 20, 20, 20, 25}, true: {20, 21, 22, 23, 24, 25}} {
		if got := playRange(t, 128, isRecording, oneSample).Seen[:6]; !slices.Equal(got, want) {
			t.Errorf("old recording %v: saw %v, want %v", isRecording, got, want)
		}
	}
}

func TestSawStopsAtARespawn(t *testing.T) {
	fire := func(tick uint32) (rangeInput, bool) { return rangeInput{Fire: true, Draw: true}, tick >= 30 }
	s := playRange(t, 30, false, fire)
	if behind := s.Targets[0].X - s.Seen[len(s.Seen)-1]; s.Kills != 1 || behind != 10 {
		t.Errorf("%d kills, want 1; later it is rewound by %v, want 10", s.Kills, behind)
	}
	if s := playRange(t, 30, true, fire); s.Kills != 20 {
		t.Errorf("old recording: %d kills, want 20", s.Kills)
	}
}

func TestSawLeavesAllPartsOfATeleportedElement(t *testing.T) {
	type player struct {
		Number uint32  `show:"player"`
		Deaths int32   `show:"all"`
		X      float64 `show:"own,linear,jump=20"`
	}
	type state struct {
		Players []player `show:"all,past"`
	}
	var seen player
	sim, err := gametest.New(structs.Rules[state]{
		Def:  game.Def{Name: "parts", Version: 1},
		Join: func(s *state, _ *structs.Tick, p game.Player) { s.Players = []player{{Number: p.Number}} },
		Step: func(s *state, t *structs.Tick) {
			if t.N == 5 {
				s.Players[0] = player{1, 1, 900}
			}
			seen = structs.Saw(t, 1, s.Players[0])
		},
	}.Game(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	me := sim.Join(game.Player{ID: "a"})
	for range 8 {
		sim.Input(me, game.Input{Seen: 3})
		sim.Step()
	}
	if seen != (player{1, 1, 900}) {
		t.Errorf("saw %+v", seen)
	}
}
