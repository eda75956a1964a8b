package crypt

import (
	"maps"
	"math"
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/level"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// Kind is the class of a monster's object in Tiled.
type Kind string

// The monsters.
const (
	Slime  Kind = "slime"
	Bat    Kind = "bat"
	Archer Kind = "archer"
	Ogre   Kind = "ogre"
	Lich   Kind = "lich"
)

type breed struct {
	health, damage int32   // on the first floor
	speed, reach   float64 // tiles per second, and tiles
	windUp         int32   // ticks before a blow, in which a hero can get away
	bolts          int     // that it shoots; 0: it strikes
	boss           bool
}

var breeds = map[Kind]breed{
	Slime:  {health: 7, damage: 2, speed: 1.9, reach: 1.3, windUp: 13},
	Bat:    {health: 3, damage: 1, speed: 4.2, reach: 1.1, windUp: 7},
	Archer: {health: 5, damage: 2, speed: 1.8, reach: 6, windUp: 22, bolts: 1},
	Ogre:   {health: 30, damage: 4, speed: 2.4, reach: 2, windUp: 22, boss: true},
	Lich:   {health: 110, damage: 2, speed: 1.5, reach: 7, windUp: 26, bolts: 12, boss: true},
}

const (
	restTicks = 18  // after a blow
	boltSpeed = 6.5 // tiles per second
)

// Monster chases the nearest hero that it sees, and attacks after a warning.
type Monster struct {
	ID uint32 `show:"id"`
	level.Point
	Kind              Kind    `show:"all"`
	Health, MaxHealth int32   `show:"all"`
	WindUp            int32   `show:"all"`       // ticks until its blow lands; 0 if it is not attacking
	Reach             float64 `show:"scale=100"` // of that blow; 0 if it shoots

	rest int32
	goal level.Point // where it last saw a hero
}

// Bolt is a missile.
type Bolt struct {
	ID uint32 `show:"id"`
	level.Point

	dx, dy float64
	damage int32
}

// onThisFloor scales a monster's health or damage.
func (m *Crypt) onThisFloor(n int32) int32 { return n * (2 + int32(m.Floor)) / 3 }

// kindOf returns "" for a class that is no monster. With a conversion, Kind would be a plain string in TypeScript.
func kindOf(class string) Kind {
	for _, kind := range slices.Sorted(maps.Keys(breeds)) {
		if string(kind) == class {
			return kind
		}
	}
	return ""
}

func (m *Crypt) place(t *structs.Tick, o level.Object) {
	kind := kindOf(o.Class)
	b, monster := breeds[kind]
	if !monster {
		m.drop(t, o.Point, Loot{Kind: Chest})
		return
	}
	health := m.onThisFloor(b.health) * int32(1+len(m.Heroes)) / 2 // more for a larger party
	e := Monster{ID: t.NewID(), Point: o.Point, Kind: kind, Health: health, MaxHealth: health, goal: o.Point}
	if b.bolts == 0 {
		e.Reach = b.reach
	}
	m.Monsters = append(m.Monsters, e)
}

// prey returns the nearest hero that a monster sees, or nil.
func (m *Crypt) prey(e *Monster) (nearest *Hero) {
	within := sight
	for _, h := range m.Heroes {
		if h.active() && m.InSight(e.Point, h.Point, within) {
			nearest = h
			_, _, within = e.Toward(h.Point)
		}
	}
	return nearest
}

func (m *Crypt) think(t *structs.Tick, e *Monster) {
	b, prey := breeds[e.Kind], m.prey(e)
	if prey != nil {
		e.goal = prey.Point
	}
	x, y, distance := e.Toward(e.goal)
	switch {
	case e.Health <= 0:
	case e.rest > 0:
		e.rest--
	case e.WindUp > 0:
		if e.WindUp--; e.WindUp == 0 {
			m.attack(t, e, x, y)
			e.rest = restTicks
		}
	case prey != nil && distance < 0.8*b.reach:
		e.WindUp = b.windUp
	case distance > 0.2:
		m.Move(&e.Point, x*b.speed*t.Dt, y*b.speed*t.Dt)
		m.keepApart(e)
	}
}

// keepApart stops monsters from merging into one.
func (m *Crypt) keepApart(e *Monster) {
	for _, other := range m.Monsters {
		if other.ID != e.ID && other.Within(e.Point, 0.7) {
			x, y, _ := other.Toward(e.Point)
			m.Move(&e.Point, 0.04*x, 0.04*y)
		}
	}
}

// attack strikes all heroes in reach, or shoots a ring of bolts whose first flies in a direction.
func (m *Crypt) attack(t *structs.Tick, e *Monster, x, y float64) {
	b := breeds[e.Kind]
	damage := m.onThisFloor(b.damage)
	for _, h := range m.Heroes {
		if b.bolts == 0 && m.InSight(e.Point, h.Point, b.reach) {
			m.hurt(t, h, damage)
		}
	}
	for i := range b.bolts {
		// Unlike math.Sin, these give the same result on every machine.
		turn := 2 * math.Pi * float64(i) / float64(b.bolts)
		sin, cos := game.SinFloat(turn), game.CosFloat(turn)
		m.Bolts = append(m.Bolts, Bolt{t.NewID(), e.Point, x*cos - y*sin, x*sin + y*cos, damage})
	}
}

func (m *Crypt) moveBolts(t *structs.Tick) {
	flying := m.Bolts[:0]
	for _, b := range m.Bolts {
		b.X, b.Y = b.X+b.dx*boltSpeed*t.Dt, b.Y+b.dy*boltSpeed*t.Dt
		i := slices.IndexFunc(m.Heroes, func(h *Hero) bool { return h.active() && h.Within(b.Point, 0.4) })
		if hit := i >= 0 && m.hurt(t, m.Heroes[i], b.damage); !hit && m.At(b.Point) != level.Wall {
			flying = append(flying, b)
		}
	}
	m.Bolts = flying
}

// bury replaces dead monsters by their loot.
func (m *Crypt) bury(t *structs.Tick) {
	for _, e := range m.Monsters {
		if e.Health <= 0 {
			m.scatter(t, e.Point, breeds[e.Kind].boss)
		}
	}
	m.Monsters = slices.DeleteFunc(m.Monsters, func(e Monster) bool { return e.Health <= 0 })
}
