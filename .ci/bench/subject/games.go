package main

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
	"github.com/overtime-server/overtime/game/cards"
)

// encoder saves and loads the state of the starter game.
type encoder struct {
	save func(b []byte, state any) []byte
	load func(b []byte, state any) error
}

var jsonEncoder = encoder{game.SaveJSON, game.LoadJSON}

// binaryEncoder is that of package structs in checkouts that have it, and JSON in older ones.
var binaryEncoder = jsonEncoder

// worlds has the games of files with build tags.
var worlds []game.Def

// games returns the arena, cards, the worlds, and the starter game under names such as json-1 and binary-100.
func games() []game.Def {
	all := append([]game.Def{arena.Game(), cards.Game(), shownProps()}, worlds...)
	all = append(all, costly("light", 8, 300_000), costly("heavy", 4, 1_500_000))
	for _, kB := range []int{1, 10, 100} {
		all = append(all, starter("json", kB, jsonEncoder), starter("binary", kB, binaryEncoder))
	}
	return all
}

const (
	side       = 1000 // of the field
	speed      = 10   // of a player, per tick
	reach      = 35   // distance at which a coin is picked up
	coins      = 5
	propsPerKB = 19 // as JSON
)

// state is that of the starter game, in which players collect coins, with props to make it larger. One prop changes in
// every tick, and players see none.
type state struct {
	Players []player
	Coins   []coin
	Props   []prop
}

type player struct{ Number, X, Y, Points int32 }

type coin struct{ ID, X, Y int32 }

type prop struct {
	ID, X, Y, Health int32
	Kind             string
}

type match struct {
	state
	encoder encoder
	shown   bool   // players see the props
	work    int    // rounds of arithmetic in each tick
	noise   uint64 // their result, so that they are not optimized away
}

func starter(name string, kB int, e encoder) game.Def {
	return game.Def{
		Name: fmt.Sprint(name, "-", kB), Version: 1, Exact: true, Seats: 8,
		Kinds: []game.Kind{
			{Name: "player", Fields: []game.Field{
				{Name: "x", Bits: 10, Linear: true}, {Name: "y", Bits: 10, Linear: true}, {Name: "points", Bits: 16},
			}},
			{Name: "coin", Fields: []game.Field{{Name: "x", Bits: 10}, {Name: "y", Bits: 10}}},
		},
		New: func(game.Setup) (game.Match, error) {
			m := &match{encoder: e}
			for i := range int32(kB * propsPerKB) {
				m.Props = append(m.Props, prop{i, i * 37 % side, i * 91 % side, 100, "tree"})
			}
			return m, nil
		},
	}
}

// shownProps is the world on rows: the starter game with 20,000 props that everybody sees.
func shownProps() game.Def {
	def := starter("", 20000/propsPerKB, binaryEncoder)
	def.Name, def.Seats = "world-rows", 16
	def.Kinds = append(def.Kinds, game.Kind{Name: "prop", Fields: []game.Field{
		{Name: "x", Bits: 10}, {Name: "y", Bits: 10}, {Name: "health", Bits: 8},
	}})
	hidden := def.New
	def.New = func(s game.Setup) (game.Match, error) {
		m, err := hidden(s)
		m.(*match).shown = true
		return m, err
	}
	return def
}

// costly is the starter game with a fixed amount of further work in each tick, for the launch curves.
func costly(name string, seats, work int) game.Def {
	def := starter("", 1, binaryEncoder)
	def.Name, def.Seats = name, seats
	plain := def.New
	def.New = func(s game.Setup) (game.Match, error) {
		m, err := plain(s)
		m.(*match).work = work
		return m, err
	}
	return def
}

func (m *match) Step(t *game.Tick) {
	noise := m.noise
	for range m.work {
		noise = (noise^noise>>29)*6364136223846793005 + 1
	}
	m.noise = noise
	anywhere := func() int32 { return int32(t.Rand.IntN(side)) }
	m.Props[int(t.N)%len(m.Props)].Health = int32(t.Rand.IntN(200))
	for _, e := range t.Events {
		switch e.Kind {
		case game.EventJoin:
			m.Players = append(m.Players, player{Number: int32(e.Player), X: anywhere(), Y: anywhere()})
		case game.EventLeave:
			m.Players = slices.DeleteFunc(m.Players, func(p player) bool { return p.Number == int32(e.Player) })
		}
	}
	for len(m.Coins) < coins {
		m.Coins = append(m.Coins, coin{int32(t.NewID()), anywhere(), anywhere()})
	}
	for i := range m.Players {
		p := &m.Players[i]
		in, _ := t.Input(uint32(p.Number))
		p.X = game.Clamp(p.X+int32(in.Axes[0])*speed/32767, 0, side)
		p.Y = game.Clamp(p.Y+int32(in.Axes[1])*speed/32767, 0, side)
		before := len(m.Coins)
		m.Coins = slices.DeleteFunc(m.Coins, func(c coin) bool { return game.Length(p.X-c.X, p.Y-c.Y) < reach })
		p.Points += int32(before - len(m.Coins))
	}
}

func (m *match) Rows(r *game.Rows) {
	for _, p := range m.Players {
		r.Add(game.All, uint32(p.Number), 0, p.X, p.Y, p.Points)
	}
	for _, c := range m.Coins {
		r.Add(game.All, 1000+uint32(c.ID), 1, c.X, c.Y)
	}
	for i := 0; m.shown && i < len(m.Props); i++ {
		p := &m.Props[i]
		r.Add(game.All, 1<<20+uint32(p.ID), 2, p.X, p.Y, p.Health)
	}
}

func (m *match) Save(b []byte) []byte { return m.encoder.save(b, &m.state) }
func (m *match) Load(b []byte) error  { return m.encoder.load(b, &m.state) }
