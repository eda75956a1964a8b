package structs_test

import (
	"errors"
	"fmt"
	"log"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

func ExampleInput() {
	type Cart struct {
		X float64 `show:"linear"`
	}
	type Pedals struct {
		Throttle float64 // from -1 to 1
		Boost    bool
	}
	def := structs.Rules[Cart]{
		Def: game.Def{Name: "cart", Version: 1, Hz: 10, Seats: 1},
		Input: structs.Input(func(c *Cart, t *structs.Tick, _ uint32, in Pedals) {
			speed := 5.0 // per second
			if in.Boost {
				speed = 20
			}
			c.X += in.Throttle * speed * t.Dt
		}),
		Bot: func(_ *Cart, b *structs.Bot) { b.Input(Pedals{Throttle: 1, Boost: true}) },
	}.Game()

	sim, err := gametest.New(def, game.Setup{})
	if err != nil {
		log.Fatal(err)
	}
	sim.Bots(1, 50)
	sim.Step()  // the bot needs a first state to act on
	sim.Run(10) // one second
	fmt.Println(structs.State[Cart](sim.Match).X)
	// Output: 20
}

func ExampleRequest() {
	type Deck struct {
		Drawn int32 `show:"all"`
		Cards []string
	}
	draw := func(d *Deck, _ *structs.Tick, _ uint32, _ struct{}) (string, error) {
		if len(d.Cards) == 0 {
			return "", errors.New("the deck is empty")
		}
		card := d.Cards[0]
		d.Cards, d.Drawn = d.Cards[1:], d.Drawn+1
		return card, nil
	}
	def := structs.Rules[Deck]{
		Def:      game.Def{Name: "deck", Version: 1},
		Start:    func(d *Deck, _ game.Setup) error { d.Cards = []string{"ace"}; return nil },
		Commands: []structs.Handler[Deck]{structs.Request("draw", draw)},
	}.Game()

	sim, err := gametest.New(def, game.Setup{})
	if err != nil {
		log.Fatal(err)
	}
	player := sim.Join(game.Player{})
	sim.Command(player, []byte("draw#1 {}")) // what a client sends for match.call('draw', {})
	sim.Command(player, []byte("draw#2 {}"))
	sim.Step()
	for _, m := range sim.Sent {
		fmt.Printf("%s\n", m.Data)
	}
	// Output:
	// {"id":"1","value":"ace"}
	// {"id":"2","error":"the deck is empty"}
}

func ExampleSettings() {
	type Board struct {
		Size int32 `show:"all"`
	}
	type Options struct{ Size int32 }
	def := structs.Rules[Board]{
		Def: game.Def{Name: "board", Version: 1},
		Settings: structs.Settings(Options{Size: 9}, func(b *Board, o Options) error {
			if o.Size < 5 || o.Size > 19 {
				return errors.New("size must be 5 to 19")
			}
			b.Size = o.Size
			return nil
		}),
	}.Game()

	for _, settings := range []string{`{}`, `{"size":13}`, `{"size":100}`} {
		m, err := def.New(game.Setup{Settings: []byte(settings)})
		if err != nil {
			fmt.Println(err)
			continue
		}
		fmt.Println(structs.State[Board](m).Size)
	}
	// Output:
	// 9
	// 13
	// bad settings: size must be 5 to 19
}

func ExampleTick_After() {
	type Lobby struct {
		Greeted int32 `show:"all"`
	}
	type Greeting struct{ Name string }
	def := structs.Rules[Lobby]{
		Def:  game.Def{Name: "lobby", Version: 1, Hz: 10},
		Join: func(_ *Lobby, t *structs.Tick, p game.Player) { t.After(2, Greeting{Name: p.Name}) },
		Handlers: []structs.Handler[Lobby]{
			structs.Timer(func(l *Lobby, t *structs.Tick, g Greeting) {
				l.Greeted++
				t.Send(game.All, g)
			}),
		},
		Messages: []any{Greeting{}},
	}.Game()

	sim, err := gametest.New(def, game.Setup{})
	if err != nil {
		log.Fatal(err)
	}
	sim.Join(game.Player{Name: "Ann"})
	for range 30 {
		sim.Step()
		for _, m := range sim.Sent {
			fmt.Printf("tick %d: %s\n", sim.Tick, m.Data)
		}
	}
	// Output: tick 21: {"type":"greeting","value":{"name":"Ann"}}
}

// This example counts a player's visits across matches.
func ExampleSaved() {
	type Inn struct {
		Regulars int32 `show:"all"`
	}
	type Guest struct{ Visits int }
	def := structs.Rules[Inn]{
		Def: game.Def{Name: "inn", Version: 1, Saves: true},
		Join: func(inn *Inn, t *structs.Tick, p game.Player) {
			guest, err := structs.Saved[Guest](t, p.Number)
			if err == nil {
				guest.Visits++
				err = structs.SetSaved(t, p.Number, guest)
			}
			if err != nil {
				t.Kick(p.Number, "your progress is unavailable")
			} else if guest.Visits > 1 {
				inn.Regulars++
			}
		},
	}.Game()

	sim, err := gametest.New(def, game.Setup{})
	if err != nil {
		log.Fatal(err)
	}
	player := sim.Join(game.Player{})
	sim.Saves = map[uint32][]byte{player: []byte(`{"Visits":2}`)} // a server loads this from its store
	sim.Step()
	fmt.Printf("%s\n", sim.Saves[player])
	// Output: {"Visits":3}
}

// A saved state still loads after fields have been renamed, added or removed.
func ExampleLoad() {
	type V1 struct {
		Coins int16
		Title string
	}
	type V2 struct {
		Gold  int64 `save:"Coins"`
		Lives int32
	}
	saved := structs.Save(nil, &V1{Coins: 120, Title: "knight"})

	state := V2{Lives: 3}
	if err := structs.Load(saved, &state); err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%+v\n", state)
	// Output: {Gold:120 Lives:3}
}

func ExampleTick_Emit() {
	type Board struct {
		Moves int32 `show:"all"`
	}
	type Turn struct{ Player string }
	def := structs.Rules[Board]{
		Def: game.Def{Name: "board", Version: 1},
		Step: func(_ *Board, t *structs.Tick) {
			t.Emit("turn", Turn{Player: "ada"})
		},
	}.Game()

	sim, err := gametest.New(def, game.Setup{})
	if err != nil {
		log.Fatal(err)
	}
	sim.Step()
	fmt.Printf("%s %s\n", sim.Emitted[0].Name, sim.Emitted[0].Data)
	// Output: turn {"player":"ada"}
}
