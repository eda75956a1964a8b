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

type lair[C any] struct {
	Delvers C
	Pile    int32 `show:"all"`
}

// lairRules is a game in which join makes a delver, whose pouch find returns.
func lairRules[C any](join func(*C), find func(*C) *pouch) structs.Rules[lair[C]] {
	return structs.Rules[lair[C]]{
		Def:  game.Def{Name: "lair", Version: 1, Saves: true},
		Join: func(m *lair[C], _ *structs.Tick, _ game.Player) { join(&m.Delvers) },
		Handlers: []structs.Handler[lair[C]]{
			structs.PlayerSave(func(m *lair[C], _ uint32) *pouch { return find(&m.Delvers) }),
		},
	}
}

type twoLists struct {
	Values   []delver
	Pointers []*delver
}

func (l *twoLists) first() *pouch {
	switch {
	case len(l.Values) > 0:
		return &l.Values[0].Pouch
	case len(l.Pointers) > 0:
		return &l.Pointers[0].Pouch
	}
	return nil
}

func inLair[C any]() game.Def { return lairRules(func(*C) {}, func(*C) *pouch { return nil }).Game() }

func TestASaveNeedsAStablePlace(t *testing.T) {
	addValue := func(l *twoLists) { l.Values = append(l.Values, delver{}) }
	addPointer := func(l *twoLists) { l.Pointers = append(l.Pointers, &delver{}) }
	for i, c := range []struct {
		def game.Def
		fix string
	}{
		{inLair[[]delver](), "change it to Delvers []*delver"},
		{inLair[[][2]delver](), "change it to Delvers []*"},
		{inLair[[]*struct{ Team []delver }](), "change it to Team []*delver"},
		{inLair[map[uint32]delver](), "change it to Delvers map[uint32]*delver"},
		{inLair[structs.Collection[uint32, delver]](), "change it to Delvers map[uint32]*delver"},
		{inLair[structs.Collection[uint32, struct{ Pouch *pouch }]](), "change it to Delvers map[uint32]*"},
		{lairRules(addValue, (*twoLists).first).Game(), "change it to Values []*delver"},
		{lairRules(addPointer, (*twoLists).first).Game(), ""},
		{inLair[[]*delver](), ""},
		{inLair[[]struct{ Pouch *pouch }](), ""},
		{inLair[[2]delver](), ""},
		{inLair[delver](), ""},
	} {
		_, err := gametest.New(c.def, game.Setup{})
		if (err == nil) != (c.fix == "") || !strings.Contains(fmt.Sprint(err), c.fix) {
			t.Errorf("game %d: got %v, want %q", i, err, c.fix)
		}
	}
}

// reported is a test that keeps what gametest.Check tells it.
type reported struct {
	testing.TB
	text strings.Builder
}

func (r *reported) Logf(format string, args ...any)   { fmt.Fprintf(&r.text, format, args...) }
func (r *reported) Errorf(format string, args ...any) { r.Logf("fails: "+format, args...) }

func TestTheCheckFindsSavesThatAreLost(t *testing.T) {
	if testing.Short() {
		t.Skip("runs the go command: make test-long")
	}
	late := lairRules(func(*twoLists) {}, (*twoLists).first)
	late.Step = func(m *lair[twoLists], _ *structs.Tick) { m.Delvers.Values = []delver{{}} }
	respawning := lairRules(func(d **delver) { *d = &delver{Pouch: pouch{5}} }, func(d **delver) *pouch {
		if *d == nil {
			return nil
		}
		return &(*d).Pouch
	})
	respawning.Step = func(m *lair[*delver], t *structs.Tick) {
		if t.N%4 == 0 {
			m.Delvers = &delver{}
		}
	}
	for rule, def := range map[string]game.Def{"(save-place)": late.Game(), "(zero-save)": respawning.Game()} {
		r := &reported{TB: t}
		gametest.Check(r, def, gametest.Options{Runs: 1, Ticks: 100})
		text := r.text.String()
		if !strings.Contains(text, rule) || strings.Contains(text, "fails: ") != (rule == "(save-place)") {
			t.Errorf("want %s, got: %s", rule, text)
		}
	}
}

func TestInputRemovesASaveAndStepMakesTheNext(t *testing.T) {
	rules := lairRules(func(l *twoLists) { l.Pointers = []*delver{{Pouch: pouch{5}}} }, (*twoLists).first)
	rules.Input = structs.Input(func(m *lair[twoLists], t *structs.Tick, _ uint32, _ struct{ Fire bool }) {
		if t.N == 2 {
			m.Delvers.Pointers = nil
		}
	})
	rules.Step = func(m *lair[twoLists], _ *structs.Tick) {
		if m.Delvers.Pointers == nil {
			m.Delvers.Pointers = []*delver{{}}
		}
	}
	sim, err := gametest.New(rules.Game(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	sim.Join(game.Player{})
	sim.Run(3)
	if save := string(sim.Saves[1]); !strings.Contains(save, ":5}") || len(sim.Logged) > 0 {
		t.Errorf("the save is %s, and the log has %q", save, sim.Logged)
	}
}

func TestAListOfStructsLoadsAsPointersAndBack(t *testing.T) {
	values := lair[[]delver]{Delvers: []delver{{1, pouch{10}}, {2, pouch{20}}}}
	var pointers lair[[]*delver]
	if err := structs.Load(structs.Save(nil, &values), &pointers); err != nil {
		t.Fatal(err)
	}
	if want := []*delver{&values.Delvers[0], &values.Delvers[1]}; !reflect.DeepEqual(pointers.Delvers, want) {
		t.Fatalf("got %+v", pointers)
	}
	pointers.Delvers = slices.Insert(pointers.Delvers, 1, nil)
	var back lair[[]delver]
	if err := structs.Load(structs.Save(nil, &pointers), &back); err != nil || !reflect.DeepEqual(back, values) {
		t.Errorf("got %+v, error %v", back, err)
	}
}

func TestPointersNeedANewVersion(t *testing.T) {
	m, err := inLair[[]*delver]().New(game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	typed, _ := structs.Inspect(m)
	if changes := typed.Changes(structs.Save(nil, &lair[[]delver]{}), nil); len(changes) != 1 {
		t.Errorf("the changes are %+v", changes)
	}
}

// BenchmarkCommandsAmongSaves has the cost of following the saves after each handler.
func BenchmarkCommandsAmongSaves(b *testing.B) {
	type state = lair[map[uint32]*delver]
	def := structs.Rules[state]{
		Def: game.Def{Name: "lair", Version: 1, Saves: true, Seats: 200},
		Start: func(m *state, _ game.Setup) error {
			m.Delvers = map[uint32]*delver{}
			return nil
		},
		Join: func(m *state, _ *structs.Tick, p game.Player) { m.Delvers[p.Number] = &delver{} },
		Commands: []structs.Handler[state]{
			structs.Command("dig", func(m *state, _ *structs.Tick, player uint32, _ struct{}) error {
				m.Delvers[player].Pouch.Gold++
				return nil
			}),
		},
		Handlers: []structs.Handler[state]{
			structs.PlayerSave(func(m *state, player uint32) *pouch { return &m.Delvers[player].Pouch }),
		},
	}.Game()
	sim, err := gametest.New(def, game.Setup{})
	if err != nil {
		b.Fatal(err)
	}
	for range def.Seats {
		sim.Join(game.Player{})
	}
	for b.Loop() {
		for player := range uint32(10) {
			sim.Command(player+1, []byte("dig {}"))
		}
		sim.Step()
	}
}

type graveyard struct {
	Slots      [2]delver
	Live, Dead []*delver
}

// Another player's commands take a delver's player away, and make the next delver, within one tick.
func TestAStructThatStaysWithoutItsPlayer(t *testing.T) {
	for name, c := range map[string]struct {
		spawn, vacate func(*graveyard)
	}{
		"array": {func(g *graveyard) { g.Slots[0] = delver{Number: 1} }, func(g *graveyard) { g.Slots[0].Number = 0 }},
		"corpses": {
			func(g *graveyard) { g.Live = append(g.Live, &delver{Number: 1}) },
			func(g *graveyard) { g.Live, g.Dead = nil, append(g.Dead, g.Live...) },
		},
	} {
		find := func(m *lair[graveyard], number uint32) *pouch {
			for _, d := range append([]*delver{&m.Delvers.Slots[0]}, m.Delvers.Live...) {
				if d.Number == number {
					return &d.Pouch
				}
			}
			return nil
		}
		for _, loot := range []int32{0, 4} {
			act := func(m *lair[graveyard], _ *structs.Tick, _ uint32, kills bool) error {
				if !kills {
					c.spawn(&m.Delvers)
					return nil
				}
				find(m, 1).Gold -= loot
				c.vacate(&m.Delvers)
				return nil
			}
			sim, err := gametest.New(structs.Rules[lair[graveyard]]{
				Def:      game.Def{Name: "lair", Version: 1, Saves: true},
				Handlers: []structs.Handler[lair[graveyard]]{structs.PlayerSave(find)},
				Commands: []structs.Handler[lair[graveyard]]{structs.Command("act", act)},
			}.Game(), game.Setup{})
			if err != nil {
				t.Fatal(err)
			}
			sim.Saves = map[uint32][]byte{1: []byte(`{"Gold":10}`)}
			sim.Join(game.Player{})
			sim.Join(game.Player{})
			for _, commands := range [][]string{{"act false"}, {"act true", "act false"}} {
				for _, text := range commands {
					sim.Command(2, []byte(text))
				}
				sim.Run(2)
			}
			reported := strings.Contains(fmt.Sprint(sim.Logged), "is not stored")
			if !strings.Contains(string(sim.Saves[1]), `"Gold":10`) || reported != (loot > 0) {
				t.Errorf("%s, with %d of loot: the save is %s; log: %q", name, loot, sim.Saves[1], sim.Logged)
			}
		}
	}
}
