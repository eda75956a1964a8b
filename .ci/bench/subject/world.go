//go:build structs

package main

import (
	"math/rand/v2"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// The worlds are games with a large visible state of which little changes. Players and monsters move in every tick.

const (
	worldSide = 1 << 16
	mapSide   = 256 // tiles
	hz        = game.DefaultHz
)

var nearby = game.Interest{Cell: 4096, Reach: 3072}

// actors is what moves in a world.
type actors struct {
	Players  []hero    `show:"all"`
	Monsters []monster `show:"all"`
}

type hero struct {
	Number    uint32 `show:"player"`
	X, Y      int32  `show:"linear"`
	Angle, HP uint8  `show:"all"`
	DX, DY    int32
}

type monster struct {
	ID     uint32 `show:"id"`
	X, Y   int32  `show:"linear"`
	HP     uint8  `show:"all"`
	DX, DY int32
}

type object struct {
	ID       uint32 `show:"id"`
	X, Y     uint16 `show:"all"`
	Kind, HP uint8  `show:"all"`
}

type steering struct{ X, Y int8 }

type listWorld struct {
	actors  `show:"all"`
	Objects []object `show:"all"`
}

type nearWorld struct {
	actors  `show:"all"`
	Objects []object `show:"near"`
}

type mapWorld struct {
	actors  `show:"all"`
	Objects map[uint32]object `show:"all"`
}

// crowd is a world of many players, each of whom sees about a tenth of its actors.
type crowd struct {
	Players  []hero    `show:"near"`
	Monsters []monster `show:"near"`
}

func (c *crowd) moving() *actors { return (*actors)(c) }

func crowdGame() game.Def {
	rules := worldRules("crowd", 500, game.Interest{Cell: 4096, Reach: 8192}, func(*crowd, *structs.Tick) {})
	rules.Def.Seats = 200
	return rules.Game()
}

type tileWorld struct {
	actors `show:"all"`
	Tiles  []uint8 `show:"all"`
}

func init() {
	list := func(n int) func(*listWorld, *structs.Tick) {
		return func(w *listWorld, t *structs.Tick) { w.Objects = rest(w.Objects, n, t) }
	}
	worlds = append(worlds,
		crowdGame(),
		world("empty", 0, game.Interest{}, list(0)),
		world("2k", 100, game.Interest{}, list(2000)),
		world("20k", 100, game.Interest{}, list(20000)),
		world("heavy", 100, game.Interest{}, func(w *listWorld, _ *structs.Tick) { w.avoidPillars() }),
		world("near", 100, nearby, func(w *nearWorld, t *structs.Tick) {
			w.Objects = rest(w.Objects, 20000, t)
		}),
		world("churn", 100, game.Interest{}, func(w *listWorld, t *structs.Tick) {
			w.Objects = rest(w.Objects, 20000, t) // replaces the two of the last tick
			for range 2 {
				i := t.Rand.IntN(len(w.Objects))
				w.Objects = slices.Delete(w.Objects, i, i+1)
			}
		}),
		world("tiles", 100, game.Interest{}, func(w *tileWorld, t *structs.Tick) {
			for len(w.Tiles) < mapSide*mapSide {
				w.Tiles = append(w.Tiles, uint8(t.Rand.IntN(8)))
			}
			if t.N%(hz/5) == 0 {
				w.Tiles[t.Rand.IntN(len(w.Tiles))] ^= 1
			}
		}),
		world("map", 100, game.Interest{}, func(w *mapWorld, t *structs.Tick) {
			const objects = 2000
			if w.Objects == nil {
				w.Objects = map[uint32]object{}
				for key := range uint32(objects) {
					w.Objects[key] = newObject(t)
				}
			}
			if t.N%hz == 0 {
				key := uint32(t.Rand.IntN(objects))
				o := w.Objects[key]
				o.HP--
				w.Objects[key] = o
			}
		}))
}

// pillars is the level of the game with heavy logic. It is no part of the state.
var pillars = func() (all [4000]struct{ x, y int32 }) {
	r := rand.New(rand.NewPCG(1, 1))
	for i := range all {
		all[i].x, all[i].y = r.Int32N(worldSide), r.Int32N(worldSide)
	}
	return all
}()

// avoidPillars turns back the monsters that would walk into a pillar. It tests every pair, so that it takes long.
func (a *actors) avoidPillars() {
	const radius = 80
	for i := range a.Monsters {
		m := &a.Monsters[i]
		x, y := m.X+m.DX, m.Y+m.DY
		for k := range pillars {
			if dx, dy := int64(x-pillars[k].x), int64(y-pillars[k].y); dx*dx+dy*dy < radius*radius {
				m.DX, m.DY = -m.DX, -m.DY
				break
			}
		}
	}
}

// rest fills a list up to n objects, and changes one of them every second.
func rest(objects []object, n int, t *structs.Tick) []object {
	for len(objects) < n {
		objects = append(objects, newObject(t))
	}
	if n > 0 && t.N%hz == 0 {
		objects[t.Rand.IntN(n)].HP--
	}
	return objects
}

func newObject(t *structs.Tick) object {
	return object{t.NewID(), uint16(anywhere(t)), uint16(anywhere(t)), uint8(t.Rand.IntN(8)), 100}
}

func anywhere(t *structs.Tick) int32 { return int32(t.Rand.IntN(worldSide)) }

// peopled is a pointer to a state with actors.
type peopled[S any] interface {
	*S
	moving() *actors
}

// world returns the game world-NAME. step is its part of a tick besides the actors.
func world[S any, P peopled[S]](name string, monsters int, near game.Interest, step func(P, *structs.Tick)) game.Def {
	return worldRules(name, monsters, near, step).Game()
}

func worldRules[S any, P peopled[S]](name string, monsters int, near game.Interest,
	step func(P, *structs.Tick)) structs.Rules[S] {
	rules := structs.Rules[S]{
		Def: game.Def{Name: "world-" + name, Version: 1, Seats: 16, Exact: true, Near: near},
		Join: func(s *S, t *structs.Tick, p game.Player) {
			a := P(s).moving()
			a.Players = append(a.Players,
				hero{Number: p.Number, X: anywhere(t), Y: anywhere(t), HP: 100, DX: 100, DY: 60})
		},
		Leave: func(s *S, _ *structs.Tick, number uint32) {
			a := P(s).moving()
			a.Players = slices.DeleteFunc(a.Players, func(p hero) bool { return p.Number == number })
		},
		Input: structs.Input(func(s *S, _ *structs.Tick, number uint32, in steering) {
			P(s).moving().steer(number, in)
		}),
		Step: func(s *S, t *structs.Tick) {
			step(s, t)
			P(s).moving().move(t, monsters)
		},
	}
	if near != (game.Interest{}) {
		rules.Look = func(s *S, look func(player uint32, x, y float64)) { // v0.3.0 finds no viewpoint by itself
			for _, p := range P(s).moving().Players {
				look(p.Number, float64(p.X), float64(p.Y))
			}
		}
	}
	return rules
}

func (a *actors) moving() *actors { return a }

func (a *actors) steer(number uint32, in steering) {
	for i := range a.Players {
		if p := &a.Players[i]; p.Number == number && in != (steering{}) {
			p.DX, p.DY, p.Angle = int32(in.X), int32(in.Y), uint8(in.X)
		}
	}
}

func (a *actors) move(t *structs.Tick, monsters int) {
	for len(a.Monsters) < monsters {
		a.Monsters = append(a.Monsters, monster{ID: t.NewID(), X: anywhere(t), Y: anywhere(t), HP: 100, DX: 20, DY: 20})
	}
	for i := range a.Players {
		p := &a.Players[i]
		p.X, p.Y = (p.X+p.DX)&(worldSide-1), (p.Y+p.DY)&(worldSide-1)
	}
	for i := range a.Monsters {
		m := &a.Monsters[i]
		if t.Rand.IntN(hz) == 0 {
			m.DX, m.DY = int32(t.Rand.IntN(101)-50), int32(t.Rand.IntN(101)-50)
		}
		m.X, m.Y = (m.X+m.DX)&(worldSide-1), (m.Y+m.DY)&(worldSide-1)
	}
}
