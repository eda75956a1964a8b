package cluster_test

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

func (m *Market) join(_ *structs.Tick, p game.Player) {
	m.Traders = append(m.Traders, &Trader{Number: p.Number, Basket: Basket{Apples: 3}})
}

func (m *Market) leave(_ *structs.Tick, player uint32) {
	m.Traders = slices.DeleteFunc(m.Traders, func(x *Trader) bool { return x.Number == player })
}

// A player brings their basket from one match to the next. See docs/persistence/saves.md.
func Example_playerSave() {
	def := structs.Rules[Market]{
		Def:      game.Def{Name: "market", Version: 1, Saves: true},
		Join:     (*Market).join,
		Leave:    (*Market).leave,
		Handlers: []structs.Handler[Market]{structs.PlayerSave((*Market).basket)},
	}.Game()

	c := gametest.NewCluster(def)
	first, ada, _ := c.Enter(game.Destination{Game: "market"}, game.Player{ID: "ada"})
	c.Step()
	structs.State[Market](first.Match).basket(ada).Apples = 7
	first.Leave(ada)
	c.Run(2)
	second, ada, _ := c.Enter(game.Destination{Game: "market"}, game.Player{ID: "ada"})
	c.Step()
	fmt.Println("apples:", structs.State[Market](second.Match).basket(ada).Apples)
	// Output: apples: 7
}

// Ada gives an apple to Bob, who is in another match. See docs/persistence/grants.md.
func Example_gift() {
	def := structs.Rules[Market]{
		Def:      game.Def{Name: "market", Version: 1, Saves: true},
		Join:     (*Market).join,
		Leave:    (*Market).leave,
		Commands: []structs.Handler[Market]{structs.Command("give", (*Market).give)},
		Handlers: []structs.Handler[Market]{
			structs.PlayerSave((*Market).basket),
			structs.Receive(Apple, (*Market).receive),
		},
	}.Game()

	c := gametest.NewCluster(def)
	hers, ada, _ := c.Enter(game.Destination{Game: "market"}, game.Player{ID: "ada"})
	his, bob, _ := c.Enter(game.Destination{Game: "market"}, game.Player{ID: "bob"})
	c.Step()
	hers.Command(ada, []byte(`give "bob"`))
	c.Run(5)
	fmt.Println("Ada:", structs.State[Market](hers.Match).basket(ada).Apples)
	fmt.Println("Bob:", structs.State[Market](his.Match).basket(bob).Apples)
	// Output:
	// Ada: 2
	// Bob: 4
}
