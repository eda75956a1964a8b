package gametest_test

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type hostel struct {
	Open bool `show:"all"`
	Away map[uint32]bool
}

type wakeUp struct{ Player uint32 }

// These panics need a seat that lapses, and the timers come long after the last tick of play.
func TestCheckFindsPanicsAfterASeatLapses(t *testing.T) {
	for name, c := range map[string]struct {
		seconds float64
		world   bool
	}{"leave": {}, "timer": {seconds: 60}, "timer of a world": {seconds: 86400, world: true}} {
		rules := structs.Rules[hostel]{
			Def:   game.Def{Name: "hostel", Version: 1},
			Start: func(m *hostel, _ game.Setup) error { m.Away = map[uint32]bool{}; return nil },
			Join:  func(_ *hostel, t *structs.Tick, p game.Player) { t.After(c.seconds, wakeUp{p.Number}) },
			Leave: func(m *hostel, _ *structs.Tick, player uint32) {
				if m.Away[player] && c.seconds == 0 {
					panic(name)
				}
			},
			Step: func(m *hostel, t *structs.Tick) {
				for _, p := range t.Players {
					m.Away[p.Number] = !p.Online
				}
			},
			Handlers: []structs.Handler[hostel]{structs.Timer(func(m *hostel, t *structs.Tick, e wakeUp) {
				if t.Player(e.Player).Number == 0 && m.Away[e.Player] {
					panic(name)
				}
			})},
		}
		if c.world {
			rules.Def.Worlds, rules.Def.Named = true, func(string) ([]byte, error) { return nil, nil }
		}
		func() {
			defer func() {
				if p := recover(); p != name {
					t.Errorf("%s: the panic is %v", name, p)
				}
			}()
			t.Log(gametest.Verify(rules.Game(), gametest.Options{Runs: 1, Ticks: 10}))
		}()
	}
}
