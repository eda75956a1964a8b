package main

import (
	"math"
	"slices"

	"github.com/overtime-server/overtime/game/level"
	"github.com/overtime-server/overtime/game/structs"
)

const (
	doorRange   = 3.0 // metres within which a soldier opens a door
	doorSeconds = 1.0 // for which it then stays open
)

// Lift is the state of the level's lift with the same index. Nobody owns it, so every client predicts it.
type Lift struct {
	ID       uint32 `show:"id"`
	Position Vec    `show:"vector,linear"`
	Age      int32  `show:"linear"` // ticks
}

// Door is the state of the level's door with the same index.
type Door struct {
	ID   uint32  `show:"id"`
	Open float64 `show:"linear"` // from 0 to 1
	Hold int32   `show:"all"`    // ticks until it begins to close
}

// level returns the level of this round. Clients and bots learn from the state which one that is.
func (m *Match) level() *level.Level {
	names := m.levels.Names
	l, err := m.levels.Load(names[max(0, slices.Index(names, m.Level))])
	if err != nil { // only in a client, for a level that it cannot load; it then plays without prediction
		panic(err)
	}
	return l
}

// fitLevel brings the state up to date if the level has changed. Whoever is now inside a wall spawns again.
func (m *Match) fitLevel() {
	l := m.level()
	if m.Level = l.Name; m.Checksum == l.Checksum {
		return
	}
	m.Checksum, m.Lifts, m.Doors = l.Checksum, nil, nil
	for i, lift := range l.Lifts {
		m.Lifts = append(m.Lifts, Lift{ID: uint32(i + 1), Position: lift.Start})
	}
	for i := range l.Doors {
		m.Doors = append(m.Doors, Door{ID: uint32(i + 1)})
	}
	world := m.world()
	m.Soldiers = slices.DeleteFunc(m.Soldiers, func(s Soldier) bool {
		return world.Encloses(s.eye()) || s.isCrushed(world)
	})
}

// world returns all that blocks in this tick.
func (m *Match) world() level.World { return slices.Concat(m.walls(), m.lifts(), m.doors()) }

func (m *Match) walls() level.World { return level.World{{Mesh: m.level().Mesh}} }

func (m *Match) lifts() (solids level.World) {
	plans := m.level().Lifts
	for i := range min(len(m.Lifts), len(plans)) {
		solids = append(solids, level.Solid{Mesh: plans[i].Mesh, Offset: m.Lifts[i].Position})
	}
	return solids
}

func (m *Match) doors() (solids level.World) {
	plans := m.level().Doors
	for i := range min(len(m.Doors), len(plans)) {
		solids = append(solids, plans[i].At(m.Doors[i].Open))
	}
	return solids
}

// moveLifts also carries those who stand on them.
func (m *Match) moveLifts(t *structs.Tick) {
	for i, solid := range m.lifts() {
		l, plan := &m.Lifts[i], m.level().Lifts[i]
		l.Age++
		period := ticks(t, plan.Seconds)
		part := 1.5 - math.Abs(float64(4*(l.Age%period))/float64(period)-2) // half of the time is spent at the stops
		l.Position = plan.At(part).Offset
		for j := range m.Soldiers {
			s := &m.Soldiers[j]
			_, rides := level.World{solid}.Sweep(walker.Capsule, s.Position, Vec{Y: -0.05})
			if rides && s.Grounded {
				s.Position = m.walls().Slide(walker.Capsule, s.Position, l.Position.Sub(solid.Offset))
			}
		}
	}
}

// moveDoors opens each door while a soldier is near.
func (m *Match) moveDoors(t *structs.Tick) {
	sensor := level.Capsule{Radius: doorRange, Height: 2 * doorRange}
	for i := range m.doors() {
		d, plan := &m.Doors[i], m.level().Doors[i]
		closed := level.World{plan.At(0)}
		d.Hold = max(0, d.Hold-1)
		for _, s := range m.Soldiers {
			if closed.Overlap(sensor, s.eye().Up(-doorRange)) != (Vec{}) {
				d.Hold = ticks(t, doorSeconds)
			}
		}
		change := max(t.Dt/plan.Seconds, 0.001) // the state is rounded to thousandths
		if d.Hold == 0 {
			change = -change
		}
		d.Open = min(max(d.Open+change, 0), 1)
	}
}
