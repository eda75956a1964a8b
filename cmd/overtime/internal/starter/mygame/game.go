package main

import (
	"slices"
	"strconv"

	"github.com/overtime-server/overtime/game"
)

const side = 1000 // positions go from 0 to side
const speed = 10  // distance that a player moves per tick; there are 30 ticks per second
const reach = 35  // distance from which a coin is picked up
const coins = 5   // coins on the field
const goal = 20   // points that win the match

// match is the complete state of a running match. Only exported fields are saved.
type match struct {
	Players []player
	Coins   []coin
}

type player struct {
	ID     uint32 // of the player's row
	Number uint32 // of the player in this match
	X, Y   int32
	Points int32
}

type coin struct {
	ID   uint32
	X, Y int32
}

// Clients receive the state as rows of integers. These are the kinds of rows, as indexes into Def.Kinds.
const (
	kindPlayer = iota
	kindCoin
)

// Game describes the game to the server.
func Game() game.Def {
	return game.Def{
		Name:    "mygame",
		Version: 1,
		Exact:   true, // the game logic is deterministic
		Seats:   8,
		Kinds: []game.Kind{
			kindPlayer: {Name: "player", Fields: []game.Field{
				{Name: "x", Bits: 10, Linear: true}, // clients interpolate linear fields
				{Name: "y", Bits: 10, Linear: true},
				{Name: "number", Bits: 31},
				{Name: "points", Bits: 16},
			}},
			kindCoin: {Name: "coin", Fields: []game.Field{
				{Name: "x", Bits: 10},
				{Name: "y", Bits: 10},
			}},
		},
		New: func(game.Setup) (game.Match, error) { return &match{}, nil },
	}
}

// Step advances the match by one tick. Nothing else changes the state, and all randomness comes from t.Rand, so that
// a standby node computes the same state.
func (m *match) Step(t *game.Tick) {
	for _, e := range t.Events {
		switch {
		case e.Kind == game.EventJoin && !t.Player(e.Player).Spectator:
			x, y := randomPosition(t)
			m.Players = append(m.Players, player{ID: t.NewID(), Number: e.Player, X: x, Y: y})
		case e.Kind == game.EventLeave:
			m.Players = slices.DeleteFunc(m.Players, func(p player) bool { return p.Number == e.Player })
		}
	}
	for len(m.Coins) < coins {
		x, y := randomPosition(t)
		m.Coins = append(m.Coins, coin{ID: t.NewID(), X: x, Y: y})
	}
	for i := range m.Players {
		p := &m.Players[i]
		in, _ := t.Input(p.Number) // the axes go from -32767 to 32767
		p.X = game.Clamp(p.X+int32(in.Axes[0])*speed/32767, 0, side)
		p.Y = game.Clamp(p.Y+int32(in.Axes[1])*speed/32767, 0, side)

		before := len(m.Coins)
		m.Coins = slices.DeleteFunc(m.Coins, func(c coin) bool { return game.Length(p.X-c.X, p.Y-c.Y) < reach })
		p.Points += int32(before - len(m.Coins))
		if p.Points >= goal {
			t.Finish([]byte(`{"winner":` + strconv.Itoa(int(p.Number)) + `}`))
		}
	}
}

func randomPosition(t *game.Tick) (x, y int32) {
	return int32(t.Rand.IntN(side)), int32(t.Rand.IntN(side))
}

// Rows lists what clients see. Here, all players see everything.
func (m *match) Rows(r *game.Rows) {
	for _, p := range m.Players {
		r.Add(game.All, p.ID, kindPlayer, p.X, p.Y, int32(p.Number), p.Points)
	}
	for _, c := range m.Coins {
		r.Add(game.All, c.ID, kindCoin, c.X, c.Y)
	}
}

// See is the inverse of Rows. With it, the browser runs Step ahead of the server (client-side prediction), so that
// players see their own movement without delay.
func (m *match) See(s *game.Sight) {
	*m = match{}
	s.Each(kindPlayer, func(id uint32, row, _ []int32) {
		p := player{ID: id, X: row[0], Y: row[1], Number: uint32(row[2]), Points: row[3]}
		m.Players = append(m.Players, p)
		if p.Number == s.Me {
			s.Mine(id)
		}
	})
	s.Each(kindCoin, func(id uint32, row, _ []int32) {
		m.Coins = append(m.Coins, coin{ID: id, X: row[0], Y: row[1]})
	})
}

// Save and Load let the match move to another node.
func (m *match) Save(b []byte) []byte { return game.SaveJSON(b, m) }
func (m *match) Load(b []byte) error  { return game.LoadJSON(b, m) }
