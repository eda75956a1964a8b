package main

import (
	"math"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/shooter/collision"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// Godot gets these for the camera, the models and the navigation mesh. Save the level again after you change them.
//
//overtime:show
const (
	bodyRadius, bodyHeight = 0.4, 1.8
	eyeHeight, headRadius  = 1.6, 0.2
	stepHeight             = 0.35
	maxSlope               = 0.8  // radians
	maxPitch               = 1.55 // radians
	momentSteps            = 16   // per tick; see Input
)

const (
	runSpeed, jumpSpeed = 6.0, 7.0   // m/s
	groundGrip, airGrip = 60.0, 15.0 // m/s²
	gravity             = 20.0
)

var walker = collision.Walker{
	Capsule: collision.Capsule{Radius: bodyRadius, Height: bodyHeight},
	Step:    stepHeight, Slope: game.CosFloat(maxSlope),
}

// Input is what a player sends in every tick.
type Input struct {
	Move       [2]float64 `input:"vector"` // to the right, and backwards
	Yaw, Pitch float64    `input:"angle"`
	Weapon     uint8
	Jump, Fire bool
	Throw      bool  `input:"press"`
	Moment     int16 // the predicted tick on screen, in momentSteps, modulo 2¹⁶; 0 if unknown
}

// Soldier is a player's body. Everything that its movement depends on is shown to that player, who predicts it.
type Soldier struct {
	Number     uint32  `show:"player"`
	Team       uint32  `show:"all"`
	Position   Vec     `show:"vector,linear,jump=3"` // of the feet
	Yaw, Pitch float64 `show:"angle,linear"`
	Velocity   Vec     `show:"own,vector"`
	Grounded   bool    `show:"own"`
	Health     int32   `show:"own"`
	Grenades   int32   `show:"own"`
	Cooldown   int32   `show:"own"`       // ticks until the next shot
	Throwing   int32   `show:"own"`       // ticks until the hands are free again
	Born       uint32  `show:"own"`       // the tick of its spawn
	Facing     float64 `show:"own,angle"` // the yaw at that spawn, to which the client turns its camera

	Unhurt  int32 // ticks since the last damage
	Spotted []Sighting
}

func (s *Soldier) eye() Vec { return s.Position.Up(eyeHeight) }

// eyeAt returns where the player's camera was when they aimed. At a low frame rate, that is some ticks ago.
func (s *Soldier) eyeAt(t *structs.Tick, world collision.World, moment int16) Vec {
	const longest = 0.07 // seconds; a client can claim any moment
	age := float64(int16((t.N-1)*momentSteps)-moment) / float64(momentSteps*t.Hz)
	if moment == 0 {
		age = 0
	}
	return reach(world, s.eye(), s.Velocity.Scale(-min(max(age, -t.Dt), longest)))
}

func (s *Soldier) isCrushed(world collision.World) bool {
	return world.Overlap(walker.Capsule, s.Position).Len() > bodyRadius*3/4
}

// direction returns where somebody looks.
func direction(yaw, pitch float64) Vec {
	return Vec{X: -game.SinFloat(yaw), Z: -game.CosFloat(yaw)}.Scale(game.CosFloat(pitch)).Up(game.SinFloat(pitch))
}

func (m *Match) control(t *structs.Tick, number uint32, in Input) {
	s := m.soldier(number)
	if s == nil || t.Predicting && s.Health == 0 { // a client knows only its own health, and predicts nobody else
		return
	}
	turns := in.Yaw != s.Yaw && t.N-s.Born > uint32(t.Hz) // at a spawn, the client turns by itself
	if p := m.player(number); p != nil && (turns || in.Move != [2]float64{} || in.Jump || in.Fire || in.Throw) {
		p.Idle = 0
	}
	s.Yaw, s.Pitch = in.Yaw, min(max(in.Pitch, -maxPitch), maxPitch)
	if !m.Begun {
		in = Input{}
	}
	m.useWeapons(t, s, in) // before the move

	forward := direction(s.Yaw, 0)
	wish := forward.Cross(Vec{Y: 1}).Scale(in.Move[0]).Sub(forward.Scale(in.Move[1])).Limit(1).Scale(runSpeed)
	grip := airGrip
	if s.Grounded {
		grip = groundGrip
	}
	if s.Grounded && in.Jump {
		s.Velocity.Y, s.Grounded = jumpSpeed, false
	}
	s.Velocity = s.Velocity.Add(wish.Sub(s.Velocity.Flat()).Limit(grip * t.Dt)).Up(-gravity * t.Dt)
	b := walker.Move(m.world(), collision.Body{Position: s.Position, Velocity: s.Velocity, Grounded: s.Grounded}, t.Dt)
	s.Position, s.Velocity, s.Grounded = b.Position, b.Velocity, b.Grounded
}

// Lift is the state of the level's lift with the same index. Nobody owns it, so every client predicts it.
type Lift struct {
	ID       uint32 `show:"id"`
	Position Vec    `show:"vector,linear"`
	Size     Vec    `show:"vector"`
	Age      int32  `show:"linear"` // ticks
}

// world returns the level, followed by its lifts.
func (m *Match) world() collision.World {
	world := append(make(collision.World, 0, 4), collision.Solid{Mesh: m.level.Mesh})
	for i := range min(len(m.Lifts), len(m.level.Lifts)) {
		world = append(world, collision.Solid{Mesh: m.level.Lifts[i].Mesh, Offset: m.Lifts[i].Position})
	}
	return world
}

// moveLifts also carries those who stand on them.
func (m *Match) moveLifts(t *structs.Tick) {
	world := m.world()
	for i, solid := range world[1:] {
		l, plan := &m.Lifts[i], m.level.Lifts[i]
		l.Age++
		period := ticks(t, plan.Seconds)
		part := 1.5 - math.Abs(float64(4*(l.Age%period))/float64(period)-2) // half of the time is spent at the stops
		l.Position = plan.Start.Add(plan.Travel.Scale(min(max(part, 0), 1)))
		for j := range m.Soldiers {
			s := &m.Soldiers[j]
			_, rides := collision.World{solid}.Sweep(walker.Capsule, s.Position, Vec{Y: -0.05})
			if rides && s.Grounded {
				s.Position = world[:1].Slide(walker.Capsule, s.Position, l.Position.Sub(solid.Offset))
			}
		}
	}
}
