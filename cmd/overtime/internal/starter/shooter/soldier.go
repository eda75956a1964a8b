package main

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/level"
	"github.com/overtime-server/overtime/game/structs"
)

// Godot gets these for the camera, the models and the navigation mesh. Save the levels again after you change them.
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

var walker = level.Walker{
	Capsule: level.Capsule{Radius: bodyRadius, Height: bodyHeight},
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

// way returns where the player wants to go, with a length of at most 1.
func (in Input) way() Vec {
	forward := direction(in.Yaw, 0)
	return forward.Cross(Vec{Y: 1}).Scale(in.Move[0]).Sub(forward.Scale(in.Move[1])).Limit(1)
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
func (s *Soldier) eyeAt(t *structs.Tick, world level.World, moment int16) Vec {
	const longest = 0.07 // seconds; a client can claim any moment
	age := float64(int16((t.N-1)*momentSteps)-moment) / float64(momentSteps*t.Hz)
	if moment == 0 {
		age = 0
	}
	return world.Reach(s.eye(), s.Velocity.Scale(-min(max(age, -t.Dt), longest)))
}

func (s *Soldier) isCrushed(world level.World) bool {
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

	wish := in.way().Scale(runSpeed)
	grip := airGrip
	if s.Grounded {
		grip = groundGrip
	}
	if s.Grounded && in.Jump {
		s.Velocity.Y, s.Grounded = jumpSpeed, false
	}
	s.Velocity = s.Velocity.Add(wish.Sub(s.Velocity.Flat()).Limit(grip * t.Dt)).Up(-gravity * t.Dt)
	b := walker.Move(m.world(), level.Body{Position: s.Position, Velocity: s.Velocity, Grounded: s.Grounded}, t.Dt)
	s.Position, s.Velocity, s.Grounded = b.Position, b.Velocity, b.Grounded
}
