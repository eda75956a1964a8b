package game_test

import (
	"fmt"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Poker struct {
	Hands   []PokerHand       `show:"all"`
	Follows map[uint32]uint32 `round:"keep"` // players, by spectator
}

type PokerHand struct {
	Number uint32 `show:"player"`
	Card   int32  `show:"own"`
}

func (m *Poker) follow(t *structs.Tick, from uint32, player uint32) error {
	if m.Follows == nil {
		m.Follows = map[uint32]uint32{}
	}
	maps.DeleteFunc(m.Follows, func(spectator, _ uint32) bool { return t.Player(spectator).Number == 0 })
	m.Follows[from] = player
	return nil
}

func (m *Poker) viewpoint(p game.Player, granted game.Viewpoint) game.Viewpoint {
	if player := m.Follows[p.Number]; player != 0 && granted.Overview { // only those who may see everything
		return game.Viewpoint{Player: player}
	}
	return granted
}

func ExampleViewpoint() {
	def := structs.Rules[Poker]{
		Def:       game.Def{Name: "poker", Version: 1, Overview: true},
		Reveal:    []any{PokerHand{}},
		Viewpoint: (*Poker).viewpoint,
		Commands:  []structs.Handler[Poker]{structs.Command("follow", (*Poker).follow).AllowSpectators()},
		Join: func(m *Poker, _ *structs.Tick, p game.Player) {
			m.Hands = append(m.Hands, PokerHand{p.Number, 10 + int32(p.Number)})
		},
	}.Game()
	sim, _ := gametest.New(def, game.Setup{})
	ann, _, stranger := sim.Join(game.Player{}), sim.Join(game.Player{}), sim.Join(game.Player{Spectator: true})
	sim.Command(stranger, []byte("follow 1"))
	sim.Step()

	cards := func(v game.View) (list []int32) {
		kind := slices.IndexFunc(def.Kinds, func(k game.Kind) bool { return k.Fields[0].Name == "card" })
		v.Each(uint8(kind), func(_ uint32, row []int32) { list = append(list, row[0]) })
		return list
	}
	fmt.Println(cards(sim.ViewFrom(game.Viewpoint{Overview: true})))
	fmt.Println(cards(sim.ViewFrom(game.Viewpoint{Player: ann})))
	fmt.Println(cards(sim.ViewOf(stranger)))
	// Output:
	// [11 12]
	// [11]
	// []
}
