package main

import (
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/shooter/collision"
	"github.com/overtime-server/overtime/game/structs"
)

// A player is sent only the enemies that they can see, or could see soon, so a wallhack shows little.

const (
	sightEvery   = 4   // ticks between two tests of a player's sight
	sightMargin  = 0.1 // seconds to look ahead beyond the player's lag: for those ticks, and for jitter
	sightSeconds = 0.5 // for which an enemy is still sent, so that they do not flicker behind a post
)

// Sighting says that an enemy is sent to a player.
type Sighting struct{ Enemy, Until uint32 }

func (m *Match) seesSoldier(number uint32, other *Soldier) bool {
	if p := m.player(number); p != nil && p.Team == other.Team {
		return true
	}
	s := m.soldier(number)
	return s != nil && slices.ContainsFunc(s.Spotted, func(x Sighting) bool { return x.Enemy == other.Number })
}

// seesGrenade hides a grenade that would give its thrower away, until it is about to come into sight.
func (m *Match) seesGrenade(number uint32, g *Grenade) bool {
	s := m.soldier(number)
	if s == nil || s.Team == g.Team {
		return s != nil || g.Owner == number
	}
	walls, at := m.world()[:1], g.Position.Up(2*grenadeRadius)
	const soon = 0.2 // seconds
	return walls.Clear(s.eye(), at) ||
		walls.Clear(reach(walls, s.eye(), s.Velocity.Scale(soon)), reach(walls, at, g.Velocity.Scale(soon)))
}

func (m *Match) updateSight(t *structs.Tick) {
	walls := m.world()[:1] // a lift may be gone in a moment
	for i := range m.Soldiers {
		s := &m.Soldiers[i]
		if (t.N+s.Number)%sightEvery != 0 {
			continue
		}
		s.Spotted = slices.DeleteFunc(s.Spotted, func(x Sighting) bool { return t.N >= x.Until })
		eyes := futureEyes(walls, s, t.Lag(s.Number)+sightMargin)
		for j := range m.Soldiers {
			if enemy := &m.Soldiers[j]; enemy.Team != s.Team && couldSee(walls, eyes, enemy) {
				s.Spotted = slices.DeleteFunc(s.Spotted, func(x Sighting) bool { return x.Enemy == enemy.Number })
				s.Spotted = append(s.Spotted, Sighting{enemy.Number, t.N + uint32(ticks(t, sightSeconds))})
			}
		}
	}
}

// futureEyes returns places from which a soldier may look within some seconds: if they stay, go on, jump, or run off
// in any direction.
func futureEyes(walls collision.World, s *Soldier, seconds float64) []Vec {
	const jumpHeight = jumpSpeed * jumpSpeed / (2 * gravity)
	ahead, far := s.Velocity.Scale(seconds), runSpeed*seconds
	eyes := append(make([]Vec, 0, 8), s.eye())
	for _, way := range [...]Vec{
		ahead, ahead.Flat().Up(min(jumpHeight, jumpSpeed*seconds)), {X: far}, {X: -far}, {Z: far}, {Z: -far},
	} {
		eyes = append(eyes, reach(walls, s.eye(), way))
	}
	return eyes
}

// couldSee tests the head, chest and outline of an enemy. That is wider by what they can run between two tests.
func couldSee(walls collision.World, eyes []Vec, enemy *Soldier) bool {
	side := enemy.Position.Sub(eyes[0]).Cross(Vec{Y: 1}).Unit().Scale(bodyRadius + runSpeed*sightMargin)
	for _, way := range [...]Vec{
		{}, {Y: 2 * headRadius}, side, side.Scale(-1), {Y: -bodyHeight / 3}, {Y: stepHeight - eyeHeight},
	} {
		point := reach(walls, enemy.eye(), way)
		if slices.ContainsFunc(eyes, func(eye Vec) bool { return walls.Clear(eye, point) }) {
			return true
		}
	}
	return false
}

// reach returns the end of a way, or a point just before the wall that blocks it.
func reach(walls collision.World, from, way Vec) Vec {
	hit, _ := walls.Raycast(from, from.Add(way))
	return from.Lerp(hit.Point, 0.99)
}
