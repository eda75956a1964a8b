package structs_test

import (
	"errors"
	"fmt"
	"log"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// Auction is the state of a sealed-bid auction.
type Auction struct {
	Bidders []Bidder `show:"all"`
	Reserve int32    // no tag: saved, but never sent
}

type Bidder struct {
	Number uint32 `show:"player"`
	Name   string `show:"all"`
	Bid    int32  `show:"own"` // only this bidder receives it
}

// Sale is the result of an auction.
type Sale struct {
	Buyer string
	Price int32
}

func (a *Auction) start(game.Setup) error {
	a.Reserve = 10
	return nil
}

func (a *Auction) join(_ *structs.Tick, p game.Player) {
	a.Bidders = append(a.Bidders, Bidder{Number: p.Number, Name: p.Name})
}

func (a *Auction) leave(_ *structs.Tick, player uint32) {
	a.Bidders = slices.DeleteFunc(a.Bidders, func(b Bidder) bool { return b.Number == player })
}

func (a *Auction) bid(_ *structs.Tick, player uint32, amount int32) error {
	if amount < a.Reserve {
		return errors.New("the bid is too low")
	}
	for i := range a.Bidders {
		if b := &a.Bidders[i]; b.Number == player {
			b.Bid = amount
		}
	}
	return nil
}

// step ends the round once everybody has bid.
func (a *Auction) step(t *structs.Tick) {
	var best Sale
	for _, b := range a.Bidders {
		if b.Bid == 0 {
			return
		}
		if b.Bid > best.Price {
			best = Sale{Buyer: b.Name, Price: b.Bid}
		}
	}
	if best.Price > 0 {
		t.End(best)
	}
}

// This example defines a game with a command and hidden information, and plays one round without a server.
func Example() {
	def := structs.Rules[Auction]{
		Def:      game.Def{Name: "auction", Version: 1, Exact: true},
		Start:    (*Auction).start,
		Join:     (*Auction).join,
		Leave:    (*Auction).leave,
		Step:     (*Auction).step,
		Commands: []structs.Handler[Auction]{structs.Command("bid", (*Auction).bid)},
		Result:   Sale{},
	}.Game()

	sim, err := gametest.New(def, game.Setup{})
	if err != nil {
		log.Fatal(err)
	}
	ann, bob := sim.Join(game.Player{Name: "Ann"}), sim.Join(game.Player{Name: "Bob"})
	sim.Command(ann, []byte("bid 25"))
	sim.Command(bob, []byte("bid 5"))
	sim.Step()
	fmt.Printf("to %v: %s\n", sim.Sent[0].To, sim.Sent[0].Data)

	sim.Command(bob, []byte("bid 20"))
	sim.Step()
	fmt.Printf("result: %s\n", sim.Result)
	// Output:
	// to Own(2): {"id":"","error":"the bid is too low"}
	// result: {"buyer":"Ann","price":25}
}
