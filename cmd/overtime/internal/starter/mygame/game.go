package main

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

const side = 1000 // positions go from 0 to side
const speed = 10  // distance that a player moves per tick; there are 30 ticks per second
const reach = 35  // distance from which a coin is picked up
const coins = 3   // coins on the field
const goal = 20   // points that win the match; the files in page have this number too

// Match is the complete state of a running match. Clients receive the fields that have a show tag.
type Match struct {
	Players []*Player `show:"predict"` // each browser predicts its own player, who therefore moves without delay
	Coins   []Coin    `show:"all"`
}

type Player struct {
	Number uint32  `show:"player"`
	X, Y   float64 `show:"linear,scale=10"` // interpolated, and rounded to a tenth
	Points int32   `show:"all"`
}

type Coin struct {
	ID   uint32  `show:"id"`
	X, Y float64 `show:"scale=1"`
}

// Input is what each client sends in every tick. The numbers go from -1 to 1.
type Input struct {
	X, Y float64
}

type Result struct {
	Winner uint32
}

// Game describes the game to the server.
func Game() game.Def {
	return structs.Rules[Match]{
		Def:    game.Def{Name: "mygame", Version: 1, Seats: 8, Exact: true, Renames: true},
		Join:   (*Match).join,
		Leave:  (*Match).leave,
		Input:  structs.Input((*Match).move),
		Step:   (*Match).step,
		Result: Result{},
		Bot:    think,
		Bots:   func(*Match) int { return 0 }, // makes those of --bots give way to people

		Commands: []structs.Handler[Match]{structs.Command("shuffle", (*Match).shuffle)},
	}.Game()
}

func (m *Match) join(t *structs.Tick, p game.Player) {
	isPerson := func(other *Player) bool { return !t.Player(other.Number).Bot }
	if !p.Bot && !slices.ContainsFunc(m.Players, isPerson) { // bots get no head start on the first person
		for _, other := range m.Players {
			other.Points = 0
		}
	}
	m.Players = append(m.Players, &Player{Number: p.Number, X: randomPosition(t), Y: randomPosition(t)})
}

func (m *Match) leave(_ *structs.Tick, number uint32) {
	m.Players = slices.DeleteFunc(m.Players, func(p *Player) bool { return p.Number == number })
}

func (m *Match) move(_ *structs.Tick, number uint32, in Input) {
	stride := speed / max(1, math.Sqrt(in.X*in.X+in.Y*in.Y)) // so that a diagonal is no faster
	for _, p := range m.Players {
		if p.Number == number {
			p.X = min(max(p.X+in.X*stride, 0), side)
			p.Y = min(max(p.Y+in.Y*stride, 0), side)
		}
	}
}

// shuffle is a command: for one point, a player has all coins replaced. An error goes back to that player.
func (m *Match) shuffle(_ *structs.Tick, number uint32, _ struct{}) error {
	for _, p := range m.Players {
		if p.Number == number && p.Points > 0 {
			p.Points--
			m.Coins = nil
			return nil
		}
	}
	return errors.New("you need a point for that")
}

// step runs once per tick, after the input.
func (m *Match) step(t *structs.Tick) {
	for len(m.Coins) < coins {
		m.Coins = append(m.Coins, Coin{ID: t.NewID(), X: randomPosition(t), Y: randomPosition(t)})
	}
	for _, p := range m.Players {
		before := len(m.Coins)
		m.Coins = slices.DeleteFunc(m.Coins, p.reaches)
		p.Points += int32(before - len(m.Coins))
		if p.Points >= goal {
			t.Finish(Result{Winner: p.Number})
		}
	}
}

func (p *Player) reaches(c Coin) bool {
	return p.distance(c) < reach
}

func (p *Player) distance(c Coin) float64 {
	x, y := p.X-c.X, p.Y-c.Y
	return math.Sqrt(x*x + y*y)
}

// All randomness comes from t.Rand, so that a standby node computes the same state.
func randomPosition(t *structs.Tick) float64 {
	return float64(t.Rand.IntN(side))
}

// think plays a bot. Like a browser, it sees what its player is sent, and answers with input.
func think(view *Match, b *structs.Bot) {
	b.Input(Input{})
	i := slices.IndexFunc(view.Players, func(p *Player) bool { return p.Number == b.Player })
	if i < 0 || len(view.Coins) == 0 {
		return
	}
	me := view.Players[i]
	if j := slices.IndexFunc(view.Coins, func(c Coin) bool { return c.ID == b.Memory }); j >= 0 {
		coin := view.Coins[j]
		pace := float64(100+b.Skill) / 200 / max(1, me.distance(coin)) // at the usual skill, 3/4 of a person's speed
		b.Input(Input{X: (coin.X - me.X) * pace, Y: (coin.Y - me.Y) * pace})
	} else if b.Rand.Chance(3, b.Hz) { // its coin is gone, and it takes about a third of a second to choose the next
		choice := slices.Clone(view.Coins)
		slices.SortFunc(choice, func(c, d Coin) int { return cmp.Compare(me.distance(c), me.distance(d)) })
		b.Memory = choice[b.Rand.IntN(min(2, len(choice)))].ID // one of the two nearest, or all bots would run together
	}
}
