package gametest_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type (
	till struct {
		Drawer *drawer
		Stuck  bool `show:"all"`
	}
	drawer struct{ Gold int32 }
	Sold   struct{}
)

func newTill(t *testing.T) (*gametest.Sim, *till, uint32) {
	sim, err := gametest.New(ruled(structs.Rules[till]{
		Start:    func(m *till, _ game.Setup) error { m.Drawer = &drawer{}; return nil },
		Messages: []any{Sold{}},
		Commands: []structs.Handler[till]{
			structs.Command("sell", func(m *till, t *structs.Tick, _ uint32, price int32) error {
				if price == 0 {
					return errors.New("nothing is free")
				}
				m.Drawer.Gold += price
				t.Send(game.All, Sold{})
				t.Log("sale", "price", price)
				if price < 0 {
					return errors.New("no refunds")
				}
				return nil
			}),
		},
		Step: func(m *till, _ *structs.Tick) {
			if m.Stuck {
				panic("stuck")
			}
		},
	}), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	player := sim.Join(game.Player{})
	sim.Step()
	return sim, structs.State[till](sim.Match), player
}

func TestSimUndoesARefusal(t *testing.T) {
	sim, m, player := newTill(t)
	m.Drawer.Gold = 100
	sim.Command(player, []byte("sell -5"))
	sim.Command(player, []byte("sell 7"))
	sim.Step()
	logged := []string{"sale price=-5", "sale price=7"}
	if m.Drawer.Gold != 107 || len(sim.Sent) != 2 || !slices.Equal(sim.Logged, logged) {
		t.Errorf("%d gold, %d messages, and the log %q", m.Drawer.Gold, len(sim.Sent), sim.Logged)
	}
}

func TestHarmlessRefusalKeepsPointersIntoTheState(t *testing.T) {
	sim, m, player := newTill(t)
	held := m.Drawer
	for _, command := range []string{"sell 1", "sell 0", "sell 2"} {
		sim.Command(player, []byte(command))
	}
	sim.Step()
	if held != m.Drawer || held.Gold != 3 {
		t.Errorf("the test holds %+v, and the match %+v", held, m.Drawer)
	}
}

func TestSimStopsAtTheFirstFailedStep(t *testing.T) {
	sim, m, _ := newTill(t)
	m.Stuck = true
	defer func() {
		if p := recover(); p != "stuck" {
			t.Errorf("Step ends with %v", p)
		}
	}()
	sim.Step()
}
