package structs_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/game/structs"
)

type (
	archer struct {
		Number uint32  `show:"player"`
		Input  skates  `show:"input"`
		X      float64 `show:"linear"`
		Trail  []float64
	}
	flyingArrow struct {
		ID    int32   `show:"id"`
		Owner uint32  `show:"owner"`
		X     float64 `show:"linear"`
	}
	strawBale struct {
		Wear int32 `show:"all"`
	}
	archeryRange struct {
		Archers []archer                          `show:"predict=all"`
		Arrows  []flyingArrow                     `show:"predict=all"`
		Bales   []strawBale                       `show:"all"`
		Holes   structs.Collection[uint32, int32] `show:"all"`
		Shots   map[uint32]int32
	}
	// cachingRange has a field that no copy includes.
	cachingRange struct {
		Archers []archer `show:"predict"`
		Steps   *int     `save:"-"`
	}
)

// archeryRules returns a game in which an archer's place depends on every kind of field.
func archeryRules(steps *int) structs.Rules[archeryRange] {
	return structs.Rules[archeryRange]{
		Def:      game.Def{Name: "range", Version: 1, Seats: 4},
		Messages: []any{shoved{}},
		Start: func(m *archeryRange, _ game.Setup) error {
			m.Bales, m.Shots = make([]strawBale, 40), map[uint32]int32{}
			m.Arrows = []flyingArrow{{ID: -5, Owner: 1}} // its id looks provisional
			return nil
		},
		Join: func(m *archeryRange, _ *structs.Tick, p game.Player) {
			m.Archers = append(m.Archers, archer{Number: p.Number, Input: skates{Shove: true, Boost: true}})
		},
		Input: structs.Input(func(m *archeryRange, t *structs.Tick, player uint32, in skates) {
			a := &m.Archers[player-1]
			holes, _ := m.Holes.Get(player)
			a.Trail = append(a.Trail, float64(in.X))
			a.Trail[0] += float64(in.X)
			a.X += a.Trail[0]/3 + float64(m.Bales[7].Wear+m.Shots[player]+holes)
			if t.Predicting && (in.Shove || in.Boost && t.N%3 == 0) {
				m.Arrows = append(m.Arrows, flyingArrow{int32(t.NewID()), player, a.X})
				m.Bales[7].Wear++
				m.Shots[player]++
				m.Holes.Set(player, holes+1)
				t.SendPredicted(game.All, player, shoved{player})
			}
		}),
		Step: func(m *archeryRange, _ *structs.Tick) {
			*steps++
			for i := range m.Arrows {
				m.Arrows[i].X++
			}
			if len(m.Arrows) > 4 {
				m.Arrows = slices.Delete(m.Arrows, 1, 2)
			}
		},
	}
}

// waver predicts from one state with input that changes in every frame, and compares that with predictions from the
// start. It returns how many steps each has taken.
func waver(t *testing.T, def game.Def, steps *int) (resumed, anew int) {
	sim, r := rinkOf(t, def, 2), game.NewRand(1)
	for range 30 {
		kept, s := clientOf(t, sim)
		fresh, other := clientOf(t, sim)
		sent, seq := sim.Tick, uint32(0)
		input := func() game.Input {
			return structs.Sample(skates{X: float32(r.Range(-9, 9)) / 9, Shove: r.Chance(1, 5)})
		}
		for range 40 {
			if r.Chance(1, 2) {
				sent, seq = sent+1+uint32(r.IntN(5)/4), seq+1
				s.Waiting = append(s.Waiting, predict.Sample{Input: input(), Tick: sent})
				s.Waiting[seq-1].Seq = seq
			}
			to, now := sent+uint32(r.Range(-1, 4)/2)-uint32(r.IntN(10)/9), input()
			other.Waiting, *steps = s.Waiting, 0
			got := fmt.Sprint(kept.Play(s, to, now), kept.Messages(), s.Own)
			resumed += *steps
			*steps, s.Unchanged = 0, true
			if want := fmt.Sprint(fresh.Play(other, to, now), fresh.Messages(), other.Own); got != want {
				t.Fatalf("resumed %s\nanew %s", got, want)
			}
			anew += *steps
		}
	}
	return resumed, anew
}

func TestAResumedPredictionEqualsANewOne(t *testing.T) {
	var steps int
	if resumed, anew := waver(t, archeryRules(&steps).Game(), &steps); 2*resumed > anew {
		t.Errorf("resumed predictions took %d steps, and new ones %d", resumed, anew)
	}
}

func TestAStateWithAFieldThatIsNotSavedIsNotCopied(t *testing.T) {
	waver(t, structs.Rules[cachingRange]{
		Def: game.Def{Name: "range", Version: 1, Seats: 4},
		Join: func(m *cachingRange, _ *structs.Tick, p game.Player) {
			m.Archers = append(m.Archers, archer{Number: p.Number})
		},
		Input: structs.Input(func(m *cachingRange, _ *structs.Tick, player uint32, _ skates) {
			if m.Steps == nil {
				m.Steps = new(int)
			}
			*m.Steps++
			m.Archers[player-1].X = float64(*m.Steps)
		}),
	}.Game(), new(int))
}
