package game_test

import (
	"fmt"
	"log"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Dungeon struct {
	Floor uint32 `show:"all"`
	Walls int32  `show:"all"`

	Gold map[uint32]int32 `show:"all" round:"keep"` // by player
	Chat []string         `show:"all" round:"keep"`
}

func (m *Dungeon) start(s game.Setup) error {
	m.Floor, m.Walls = s.Round, 1
	if m.Gold == nil { // nothing was kept
		m.Gold = map[uint32]int32{}
	}
	return nil
}

func (m *Dungeon) leave(_ *structs.Tick, player uint32) { delete(m.Gold, player) }

func (m *Dungeon) say(_ *structs.Tick, _ uint32, text string) error {
	m.Chat = append(m.Chat[max(0, len(m.Chat)-19):], game.CutText(text, 200))
	return nil
}

type Explosion struct{ Player uint32 }

func (m *Dungeon) bomb(t *structs.Tick, player uint32, _ struct{}) error {
	t.After(1.5, Explosion{Player: player})
	return nil
}

func (m *Dungeon) explode(t *structs.Tick, e Explosion) {
	if t.Player(e.Player).Number != 0 { // they may have left
		m.Gold[e.Player] += 10
	}
	if m.Walls--; m.Walls == 0 {
		t.End(nil)
	}
}

func DungeonGame() game.Def {
	return structs.Rules[Dungeon]{
		Def:   game.Def{Name: "dungeon", Version: 1, Exact: true},
		Start: (*Dungeon).start,
		Leave: (*Dungeon).leave,
		Commands: []structs.Handler[Dungeon]{
			structs.Command("bomb", (*Dungeon).bomb),
			structs.Command("say", (*Dungeon).say).DuringPause(),
		},
		Handlers: []structs.Handler[Dungeon]{structs.Timer((*Dungeon).explode)},
	}.Game()
}

// A game with a timer, whose gold and chat outlast a round.
func Example_rounds() {
	sim, err := gametest.New(DungeonGame(), game.Setup{})
	if err != nil {
		log.Fatal(err)
	}
	ann := sim.Join(game.Player{Name: "Ann"})
	sim.Command(ann, []byte("bomb"))
	sim.Run(100)
	fmt.Println("the round ended in tick", sim.Tick)

	sim.Command(ann, []byte(`say "next floor!"`))
	if err := sim.NextRound(); err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%+v\n", *structs.State[Dungeon](sim.Match))
	// Output:
	// the round ended in tick 46
	// {Floor:2 Walls:1 Gold:map[1:10] Chat:[next floor!]}
}
