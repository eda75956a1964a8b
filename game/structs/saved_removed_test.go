package structs_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type pouch struct{ Gold int32 }

type delver struct {
	Number uint32
	Pouch  pouch
}

// In a barrow, each handler does to player 1 what a list of words says.
type barrow struct {
	Delvers         []*delver
	Pile            int32 `show:"all"`
	InStep, InLeave string
}

func (m *barrow) find(player uint32) *delver {
	if i := slices.IndexFunc(m.Delvers, func(d *delver) bool { return d.Number == player }); i >= 0 {
		return m.Delvers[i]
	}
	return nil
}

func (m *barrow) add(player uint32) { m.Delvers = append(m.Delvers, &delver{Number: player}) }

func (m *barrow) act(t *structs.Tick, words string) error {
	for word := range strings.FieldsSeq(words) {
		switch d := m.find(1); word {
		case "drop":
			m.Pile += d.Pouch.Gold
			d.Pouch.Gold = 0
		case "earn":
			d.Pouch.Gold += 2
		case "remove":
			m.Delvers = slices.DeleteFunc(m.Delvers, func(d *delver) bool { return d.Number == 1 })
		case "add":
			m.add(1)
		case "vacate":
			*d = delver{}
		case "read":
			_, _ = structs.Saved[pouch](t, 1)
		case "set":
			_ = structs.SetSaved(t, 1, pouch{7})
		case "refuse":
			return errors.New("no")
		}
	}
	return nil
}

func barrowDef() game.Def {
	type (
		state = barrow
		tick  = structs.Tick
	)
	do := func(m *state, t *tick, _ uint32, order string) error {
		switch when, words, _ := strings.Cut(order, ":"); when {
		case "step":
			m.InStep = words
		case "leave":
			m.InLeave = words
		default:
			return m.act(t, words)
		}
		return nil
	}
	find := func(m *state, player uint32) *pouch {
		if d := m.find(player); d != nil {
			return &d.Pouch
		}
		return nil
	}
	return structs.Rules[state]{
		Def:   game.Def{Name: "barrow", Version: 1, Saves: true},
		Join:  func(m *state, _ *tick, p game.Player) { m.add(p.Number) },
		Leave: func(m *state, t *tick, _ uint32) { _ = m.act(t, m.InLeave) },
		Step: func(m *state, t *tick) {
			_ = m.act(t, m.InStep)
			m.InStep = ""
		},
		Commands: []structs.Handler[state]{structs.Command("do", do)},
		Handlers: []structs.Handler[state]{structs.PlayerSave(find)},

		NextDeadline: func(*state) uint32 { return 0 }, // so that a seat can yield its save
	}.Game()
}

// playBarrow runs some orders in one tick, and returns the pile and the stored gold of player 1, who has had 10.
// Player 1 sends those that begin with "own", and player 2 the others.
func playBarrow(t *testing.T, orders string, reload bool) string {
	sim, err := gametest.New(barrowDef(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	sim.Saves = map[uint32][]byte{1: []byte(`{"Gold":10}`)}
	sim.Join(game.Player{})
	sim.Join(game.Player{})
	sim.Step()
	if reload { // as on a node that takes over
		if err := sim.Match.Load(sim.Match.Save(nil)); err != nil {
			t.Fatal(err)
		}
	}
	for order := range strings.SplitSeq(orders, ", ") {
		sender := uint32(2)
		if strings.HasPrefix(order, "own") {
			sender = 1
		}
		sim.Command(sender, fmt.Appendf(nil, "do %q", order))
		if strings.HasPrefix(order, "leave") {
			sim.Leave(1)
		}
	}
	sim.Run(2)
	var stored pouch
	if err := json.Unmarshal(sim.Saves[1], &stored); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(structs.State[barrow](sim.Match).Pile, stored.Gold)
}

func TestTheSaveOfARemovedStruct(t *testing.T) {
	cases := map[string]string{
		"own:drop, other:remove":                     "10 0",
		"other:drop, step:remove":                    "10 0",
		"other:drop, step:vacate":                    "10 0",
		"other:drop, leave:remove":                   "10 0",
		"own:earn, own:remove, other:add, step:earn": "0 14",
		"other:remove, step:add":                     "0 10",
		"step:remove read add":                       "0 10",
		"step:remove add":                            "0 0",
		"step:vacate":                                "0 10",
		"own:earn, step:remove set":                  "0 7",
		"own:earn, step:set remove":                  "0 7",
		"leave:earn remove set":                      "0 7",
		"own:drop remove refuse":                     "0 10",
		"other:remove, other:add":                    "0 10",
		"own:drop remove":                            "10 0",
		"other:drop remove":                          "10 0",
		"other:drop, other:remove":                   "10 0",
		"step:drop remove":                           "10 0",
		"leave:drop remove":                          "10 0",
		"step:earn remove read add":                  "0 12",
	}
	for orders, want := range cases {
		for _, reload := range []bool{false, true} {
			if got := playBarrow(t, orders, reload); got != want {
				t.Errorf("%s, reload %v: pile and save have %s, want %s", orders, reload, got, want)
			}
		}
	}
}

// A node that has loaded the state while a save was yielded has no image of it, and must decide as the others do.
func TestAYieldedSaveMayLeaveAndReturnUnchanged(t *testing.T) {
	for _, reload := range []bool{false, true} {
		c, to := gametest.NewCluster(barrowDef()), game.Destination{Game: "barrow"}
		c.Saves[gametest.SaveKey{Name: "barrow", Player: "ann"}] = []byte(`{"Gold":10}`)
		first, _, err := c.Enter(to, game.Player{ID: "ann"})
		if err != nil {
			t.Fatal(err)
		}
		first.Join(game.Player{ID: "bob"})
		c.Step()
		if _, _, err := c.Enter(to, game.Player{ID: "ann"}); err != nil {
			t.Fatal(err)
		}
		c.Run(2)
		if reload {
			if err := first.Match.Load(first.Match.Save(nil)); err != nil {
				t.Fatal(err)
			}
		}
		first.Command(2, []byte(`do "other:remove"`))
		first.Command(2, []byte(`do "other:add"`))
		c.Step()
		if d := structs.State[barrow](first.Match).find(1); d == nil || d.Pouch.Gold != 10 {
			t.Errorf("reload %v: the delver is %+v, want one with 10 gold", reload, d)
		}
	}
}
