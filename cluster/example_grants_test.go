package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

// Market is a world in which players give each other apples.
type Market struct {
	Traders []*Trader `show:"all"`
	Gifts   []Gift
}

type Trader struct {
	Number uint32 `show:"player"`
	Basket Basket `show:"own"`
}

type Basket struct {
	Apples int32 `show:"own"`
}

func (m *Market) basket(player uint32) *Basket {
	if i := slices.IndexFunc(m.Traders, func(x *Trader) bool { return x.Number == player }); i >= 0 {
		return &m.Traders[i].Basket
	}
	return nil
}

type Gift struct{ From, To string }

var Apple = structs.Grant[Gift]{Name: "apple"}

// give is a command. The apple leaves the basket in the tick in which it is sent.
func (m *Market) give(t *structs.Tick, player uint32, to string) error {
	if m.basket(player).Apples == 0 {
		return errors.New("you have no apple")
	}
	m.basket(player).Apples--
	from := t.Player(player).ID
	Apple.SendFrom(t, from, to, Gift{From: from, To: to})
	return nil
}

// receive runs in whichever match the player is, or enters next.
func (m *Market) receive(_ *structs.Tick, player uint32, _ Gift) error {
	if m.basket(player).Apples >= 100 {
		return errors.New("the basket is full") // the apple waits
	}
	m.basket(player).Apples++
	return nil
}

// sent notes a gift, or returns an apple that nobody will get.
func (m *Market) sent(t *structs.Tick, to string, g Gift, err error) {
	switch {
	case errors.Is(err, game.ErrCallRefused) && to != g.From:
		Apple.SendFrom(t, "", g.From, g)
	case err != nil:
		t.Log("apple not delivered", "to", to, "err", err)
	case to != g.From:
		m.Gifts = append(m.Gifts[max(0, len(m.Gifts)-9):], g)
		t.AddPoints("generous", g.From, 1)
	}
}

var Forget = structs.Method[[]string, bool]{Name: "forget"}

func (m *Market) forget(_ *structs.Tick, ids []string) (bool, error) {
	m.Gifts = slices.DeleteFunc(m.Gifts, func(g Gift) bool {
		return slices.Contains(ids, g.From) || slices.Contains(ids, g.To)
	})
	return true, nil
}

func MarketGame() game.Def {
	return structs.Rules[Market]{
		Def: game.Def{Name: "market", Version: 1, Exact: true, Saves: true, Worlds: true,
			Named: func(string) ([]byte, error) { return nil, nil }},
		Join: func(m *Market, _ *structs.Tick, p game.Player) {
			m.Traders = append(m.Traders, &Trader{p.Number, Basket{Apples: 3}})
		},
		Leave: func(m *Market, _ *structs.Tick, player uint32) {
			m.Traders = slices.DeleteFunc(m.Traders, func(x *Trader) bool { return x.Number == player })
		},
		Commands: []structs.Handler[Market]{structs.Command("give", (*Market).give)},
		Handlers: []structs.Handler[Market]{
			structs.PlayerSave((*Market).basket),
			structs.Receive(Apple, (*Market).receive),
			structs.GrantOutcome(Apple, (*Market).sent),
			structs.Handle(Forget, (*Market).forget),
		},
	}.Game()
}

func onDelete(ctx context.Context, node *cluster.Node, ids []string) error {
	for _, id := range ids { // each player has a world of their own
		if err := node.DeleteWorld(ctx, "market", id); err != nil {
			return err
		}
	}
	town, err := node.Lookup(ctx, "market", "town")
	if errors.Is(err, admin.ErrNotFound) {
		return nil
	} else if err == nil {
		_, err = cluster.Invoke(ctx, node, town, Forget, ids)
	}
	return err
}

// giver sends one command.
type giver struct {
	client.Nop
	command string
}

func (g *giver) Frame(c *client.Client, _ uint32) {
	if g.command != "" && c.Command([]byte(g.command)) == nil {
		g.command = ""
	}
}

func (g *giver) Message(c *client.Client, _ uint8, _ []byte) { c.Leave() }

// A player who is away gets an apple from another player, and one from the server. See docs/persistence/grants.md.
func ExampleGive() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	data, err := os.MkdirTemp("", "overtime")
	must(err)
	defer os.RemoveAll(data)
	node, err := cluster.Start(cluster.Config{
		Games: []game.Def{MarketGame()}, Data: data, OnDelete: onDelete,
		Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler),
	})
	must(err)
	defer func() { must(node.Stop(ctx)) }()
	enter := func(s *client.Server, h client.Handler) (string, *client.Client) {
		place, err := s.Enter(ctx, "market", "town")
		must(err)
		c, err := client.New(place.Config(h))
		must(err)
		return place.Player, c
	}

	ann, bob := &client.Server{URL: node.URL()}, &client.Server{URL: node.URL()}
	player, c := enter(bob, &giver{command: `give#1 "nobody"`}) // which comes back
	must(c.Run(ctx))
	_, c = enter(ann, &giver{command: fmt.Sprintf("give#1 %q", player)})
	must(c.Run(ctx))
	for range 2 {
		err = cluster.Give(ctx, node, Apple, player, Gift{To: player}, "outage-12-"+player)
		must(err)
	}

	_, c = enter(bob, client.Nop{})
	go func() { _ = c.Run(ctx) }() // until the node stops
	var basket Basket
	for ; basket.Apples < 5; time.Sleep(10 * time.Millisecond) {
		basket, err = cluster.ReadSave[Basket](ctx, node, player, "market")
		must(err)
	}
	fmt.Println("apples:", basket.Apples)
	// Output: apples: 5
}
