package structs_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type (
	lurker struct {
		ID     uint32  `show:"id"`
		Room   int32   `show:"all"`
		Name   string  `show:"all"`
		Loot   []int32 `show:"all"`
		Traces []trace `show:"all"`
	}
	trace struct {
		Room int32 `show:"all"`
	}
	explorer struct {
		Number uint32 `show:"player"`
		Room   int32  `show:"all"`
		Plan   int32  `show:"team"`
		Secret int32  `show:"own"`
	}
	cave struct {
		Explorers []explorer `show:"predict"`
		Levels    []struct {
			Lurkers []lurker `show:"all"`
		} `show:"all"`
		Boss *lurker `show:"all"`
	}
)

func (m *cave) roomOf(player uint32) int32 {
	for _, e := range m.Explorers {
		if e.Number == player {
			return e.Room
		}
	}
	return -1
}

func caveRules(seen map[uint32]*cave) structs.Rules[cave] {
	return structs.Rules[cave]{
		Start: func(m *cave, _ game.Setup) error {
			m.Levels = make([]struct {
				Lurkers []lurker `show:"all"`
			}, 70) // enough for kept rows
			for i := range int32(200) {
				l := &m.Levels[i%2]
				l.Lurkers = append(l.Lurkers,
					lurker{uint32(300 - i), i % 7, fmt.Sprint("bat ", i), make([]int32, 400), []trace{{i % 7}, {9}}})
			}
			m.Boss = &lurker{ID: 1, Room: 2}
			return nil
		},
		Join: func(m *cave, _ *structs.Tick, p game.Player) {
			m.Explorers = append(m.Explorers, explorer{p.Number, 0, 5, 6})
		},
		Step: func(m *cave, t *structs.Tick) {
			for i := range m.Explorers {
				m.Explorers[i].Room = int32(t.N/10*(m.Explorers[i].Number/2+1)) % 7
			}
		},
		Handlers: []structs.Handler[cave]{
			structs.Sees(func(m *cave, player uint32, l *lurker) bool { return l.Room == m.roomOf(player) }),
			structs.Sees(func(m *cave, player uint32, x *trace) bool { return x.Room == m.roomOf(player) }),
			structs.Sees(func(m *cave, player uint32, e *explorer) bool {
				return e.Number != player && e.Room == m.roomOf(player)
			}),
		},
		Bot: func(view *cave, b *structs.Bot) {
			if seen != nil {
				seen[b.Player] = view
			}
		},
	}
}

func TestPlayersAreSentWhatTheySee(t *testing.T) {
	seen := map[uint32]*cave{}
	s := play(t, define(t, caveRules(seen)))
	teams := []uint32{0, 1, 1, 2}
	for _, team := range teams[1:] {
		s.Bot(50, team)
	}
	watcher := s.Join(game.Player{Spectator: true})
	s.Drive(watcher, s.Def.Brain(game.BrainSetup{}))
	s.Rows.AcceptBlocks()
	for range 60 {
		s.Step()
		s.Think()
		m := structs.State[cave](s.Match)
		for player, view := range seen {
			var explorers []explorer
			for _, e := range m.Explorers {
				if e.Room != m.roomOf(player) {
					continue
				}
				if e.Number != player {
					e.Secret = 0
				}
				if teams[e.Number] != teams[player] {
					e.Plan = 0
				}
				explorers = append(explorers, e)
			}
			var lurkers []lurker
			for _, l := range m.Levels[1].Lurkers {
				if l.Traces = l.Traces[:1]; l.Room == m.roomOf(player) {
					lurkers = append(lurkers, l)
				}
			}
			got := view.Levels[1].Lurkers
			if fmt.Sprint(view.Explorers) != fmt.Sprint(explorers) || (view.Boss != nil) != (m.roomOf(player) == 2) ||
				len(got)+len(lurkers) > 0 && !reflect.DeepEqual(got, lurkers) {
				t.Fatalf("tick %d: player %d sees %v, %d lurkers and the boss %v; want %v and %d lurkers",
					s.Tick, player, view.Explorers, len(got), view.Boss, explorers, len(lurkers))
			}
		}
	}
	if len(seen) != 4 {
		t.Errorf("%d players have looked", len(seen))
	}
}

func TestCheckPassesAPredictedGameWithSees(t *testing.T) {
	r := caveRules(nil)
	r.Start, r.Step = nil, nil
	r.Input = structs.Input(func(m *cave, _ *structs.Tick, player uint32, in struct{ On bool }) {
		for i := range m.Explorers {
			if e := &m.Explorers[i]; e.Number == player && in.On {
				e.Room = (e.Room + 1) % 3
			}
		}
	})
	gametest.Check(t, define(t, r), gametest.Options{Runs: 1, Ticks: 100})
}

func seesError[S, E any](near game.Interest) error {
	return rulesError(structs.Rules[S]{Def: game.Def{Near: near},
		Handlers: []structs.Handler[S]{structs.Sees(func(*S, uint32, *E) bool { return true })}})
}

func TestMistakesWithSees(t *testing.T) {
	for want, err := range map[string]error{
		"no shown slice, array, map or pointer":  seesError[cave, spot](game.Interest{}),
		"it needs a struct":                      seesError[cave, int32](game.Interest{}),
		"pos: Sees cannot hide a struct that is": seesError[walker, spot](game.Interest{}),
		"Ships[]: Sees replaces the tag near": seesError[struct {
			Ships []walker `show:"near"`
		}, walker](game.Interest{Cell: 1}),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// secretRows returns how many rows of a state hold the number 77, if nobody sees a trace.
func secretRows[S any](t *testing.T, state S) (count int) {
	t.Helper()
	s := play(t, define(t, structs.Rules[S]{
		Start:    func(s *S, _ game.Setup) error { *s = state; return nil },
		Handlers: []structs.Handler[S]{structs.Sees(func(*S, uint32, *trace) bool { return false })},
	}))
	s.Join(game.Player{})
	s.Run(2)
	rows := game.NewRows(s.Def.Kinds)
	rows.Collect(s.Match)
	for _, r := range rows.Loose() {
		if slices.Contains(rows.Values(r), 77) {
			count++
		}
	}
	return count
}

func TestSeesHidesInEveryContainer(t *testing.T) {
	type wrapped struct {
		Traces [1]trace `show:"all"`
	}
	type state struct {
		Array    [2]trace          `show:"all"`
		Map      map[string]trace  `show:"all"`
		Pointers map[int32]*trace  `show:"all"`
		List     []*trace          `show:"all"`
		Grid     [][]trace         `show:"all"`
		Inner    wrapped           `show:"all"`
		Groups   map[int32][]trace `show:"all"`
		Shown    int32             `show:"all"`
	}
	x := trace{77}
	if n := secretRows(t, state{[2]trace{x, x}, map[string]trace{"a": x}, map[int32]*trace{1: {77}}, []*trace{{77}},
		[][]trace{{x}}, wrapped{[1]trace{x}}, map[int32][]trace{1: {x}}, 77}); n != 1 {
		t.Errorf("%d rows have the number, want only that of Shown", n)
	}
}
