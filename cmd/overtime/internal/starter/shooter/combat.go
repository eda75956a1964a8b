package main

import (
	"math"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/level"
	"github.com/overtime-server/overtime/game/structs"
)

//overtime:show
const (
	rifle, railgun             = 0, 1
	maxHealth                  = 100
	grenadeRadius, blastRadius = 0.12, 5.0
)

var weapons = [...]struct {
	seconds    float64 // between two shots
	body, head int32   // damage
}{rifle: {0.11, 14, 35}, railgun: {1.1, 60, 100}}

const (
	gunRange                    = 200.0
	grenadesPerLife             = 2
	throwSpeed, blastDamage     = 15.0, 130
	throwSeconds, fuseSeconds   = 0.3, 1.8
	respawnSeconds, healSeconds = 3, 5
)

var (
	head  = level.Capsule{Radius: headRadius, Height: 2 * headRadius}
	torso = level.Capsule{Radius: bodyRadius, Height: eyeHeight - headRadius}
	shell = level.Capsule{Radius: grenadeRadius, Height: 2 * grenadeRadius}
)

// Grenade bounces until its fuse ends. Its Position is its lowest point, which rounding brings to rest.
type Grenade struct {
	ID       uint32 `show:"id"`
	Owner    uint32 `show:"owner"`
	Team     uint32 `show:"all"`
	Position Vec    `show:"vector,linear"` //overtime:ignore rounding
	Velocity Vec    `show:"vector"`
	Fuse     int32  `show:"all"` // ticks
}

// Shot goes to those who are sent the shooter.
type Shot struct {
	Player   uint32
	Weapon   uint8
	From, To Vec
}

// Hurt goes to the attacker and the victim.
type Hurt struct {
	Attacker, Victim uint32
	Head             bool
	From             Vec
}

// Kill goes to everybody. After an accident, the victim is also the attacker.
type Kill struct {
	Attacker, Victim uint32
	Head             bool
}

// Blast goes to everybody.
type Blast struct{ At Vec }

// rounded returns a place for a message, in whole centimetres. Messages are JSON, in which a float has up to 17 digits.
func rounded(v Vec) Vec {
	return Vec{X: math.Round(v.X*100) / 100, Y: math.Round(v.Y*100) / 100, Z: math.Round(v.Z*100) / 100}
}

func (m *Match) useWeapons(t *structs.Tick, s *Soldier, in Input) {
	switch s.Cooldown, s.Throwing = max(0, s.Cooldown-1), max(0, s.Throwing-1); {
	case s.Throwing > 0:
	case in.Throw && s.Grenades > 0:
		s.Grenades, s.Throwing = s.Grenades-1, ticks(t, throwSeconds)
		m.Grenades = append(m.Grenades, Grenade{
			ID: t.NewID(), Owner: s.Number, Team: s.Team, Position: s.eye().Up(-0.3), Fuse: ticks(t, fuseSeconds),
			Velocity: direction(s.Yaw, s.Pitch).Scale(throwSpeed).Up(3),
		})
	case in.Fire && s.Cooldown == 0 && int(in.Weapon) < len(weapons):
		s.Cooldown = ticks(t, weapons[in.Weapon].seconds)
		m.shoot(t, s, s.eyeAt(t, m.world(), in.Moment), in.Weapon)
	}
}

// shoot tests a ray against the enemies where the shooter has seen them.
func (m *Match) shoot(t *structs.Tick, s *Soldier, eye Vec, weapon uint8) {
	wall, _ := m.world().Raycast(eye, eye.Add(direction(s.Yaw, s.Pitch).Scale(gunRange)))
	shot, hurt := Shot{s.Number, weapon, eye, wall.Point}, Hurt{Attacker: s.Number, From: eye}
	var damage int32
	for _, enemy := range m.Soldiers {
		if enemy.Team == s.Team {
			continue
		}
		at := structs.Saw(t, s.Number, enemy).Position
		if point, ok := head.Raycast(at.Up(torso.Height), shot.From, shot.To); ok {
			shot.To, hurt.Victim, hurt.Head, damage = point, enemy.Number, true, weapons[weapon].head
		} else if point, ok := torso.Raycast(at, shot.From, shot.To); ok {
			shot.To, hurt.Victim, hurt.Head, damage = point, enemy.Number, false, weapons[weapon].body
		}
	}
	shot.From, shot.To = rounded(shot.From), rounded(shot.To)
	for _, p := range m.Players {
		if m.seesSoldier(p.Number, s) {
			t.SendPredicted(game.Own(p.Number), s.Number, shot)
		}
	}
	m.showSpectators(t, s, shot)
	m.damage(t, hurt, damage)
}

func (m *Match) moveGrenades(t *structs.Tick) {
	world := m.world()
	for i := range m.Grenades {
		g := &m.Grenades[i]
		g.Position, g.Velocity = world.Free(shell, g.Position), g.Velocity.Up(-gravity*t.Dt)
		hit, bounces := world.Sweep(shell, g.Position, g.Velocity.Scale(t.Dt))
		if g.Position = g.Position.Add(g.Velocity.Scale(t.Dt * hit.Fraction)); bounces {
			g.Velocity = g.Velocity.Sub(hit.Normal.Scale(1.7 * g.Velocity.Dot(hit.Normal))).Scale(0.6)
		}
		if g.Fuse--; g.Fuse <= 0 {
			m.explode(t, g)
		}
	}
	m.Grenades = slices.DeleteFunc(m.Grenades, func(g Grenade) bool { return g.Fuse <= 0 })
}

func (m *Match) explode(t *structs.Tick, g *Grenade) {
	at := g.Position.Up(grenadeRadius)
	t.SendPredicted(game.All, g.Owner, Blast{rounded(at)})
	for _, s := range m.Soldiers {
		chest := s.Position.Up(bodyHeight / 2)
		force := 1 - chest.Sub(at).Len()/blastRadius
		if force > 0 && (s.Team != g.Team || s.Number == g.Owner) && m.world().Clear(at, chest) {
			m.damage(t, Hurt{Attacker: g.Owner, Victim: s.Number, From: at}, int32(force*blastDamage))
		}
	}
}

// damage leaves the dead in the list until the end of the tick, so that the order of the players decides no duel.
func (m *Match) damage(t *structs.Tick, h Hurt, amount int32) {
	s, victim := m.soldier(h.Victim), m.player(h.Victim)
	if t.Predicting || s == nil || victim == nil || s.Health <= 0 {
		return
	}
	s.Health, s.Unhurt = s.Health-amount, 0
	h.From = rounded(h.From)
	if t.Send(game.Own(h.Victim), h); h.Attacker != h.Victim {
		t.Send(game.Own(h.Attacker), h)
	}
	if s.Health > 0 {
		return
	}
	victim.Deaths, victim.Wait = victim.Deaths+1, ticks(t, respawnSeconds)
	m.Points[s.Team%2]++ // of the other team
	if attacker := m.player(h.Attacker); attacker != nil && attacker != victim {
		attacker.Kills++
	}
	t.Send(game.All, Kill{h.Attacker, h.Victim, h.Head})
}

// updateHealth heals those who have been left alone, and removes the dead.
func (m *Match) updateHealth(t *structs.Tick) {
	lifts := m.lifts()
	for i := range m.Soldiers {
		s := &m.Soldiers[i]
		if s.Position.Y < m.level().Bottom-10 || s.isCrushed(lifts) {
			m.damage(t, Hurt{Attacker: s.Number, Victim: s.Number, From: s.Position}, maxHealth)
		}
		if s.Unhurt++; s.Unhurt > ticks(t, healSeconds) {
			s.Health = min(s.Health+1, maxHealth)
		}
	}
	m.Soldiers = slices.DeleteFunc(m.Soldiers, func(s Soldier) bool { return s.Health <= 0 })
}
