package main

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/level"
	"github.com/overtime-server/overtime/game/structs"
)

// A player is sent only the enemies that they can see, or could see soon, so a wallhack shows little.

const (
	sightEvery   = 4   // ticks between two tests of a player's sight
	sightMargin  = 0.1 // seconds to look ahead beyond the player's lag: for those ticks, and for jitter
	sightSeconds = 0.5 // for which an enemy is still sent, so that they do not flicker behind a post
)

var sight = level.Sight{
	Capsule: walker.Capsule, Eye: eyeHeight, Margin: sightMargin,
	RunSpeed: runSpeed, JumpSpeed: jumpSpeed, JumpHeight: jumpSpeed * jumpSpeed / (2 * gravity),
}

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
	walls, at := m.walls(), g.Position.Up(2*grenadeRadius)
	const soon = 0.2 // seconds
	return walls.Clear(s.eye(), at) ||
		walls.Clear(walls.Reach(s.eye(), s.Velocity.Scale(soon)), walls.Reach(at, g.Velocity.Scale(soon)))
}

// viewpoint lets a dead player follow the teammate who has been alive for longest. An enemy's view would give the
// other team away.
func (m *Match) viewpoint(p game.Player, granted game.Viewpoint) game.Viewpoint {
	if !p.Spectator && m.soldier(p.Number) == nil {
		for _, s := range m.Soldiers {
			if s.Team == p.Team {
				return game.Viewpoint{Player: s.Number}
			}
		}
	}
	return granted
}

// showSpectators sends a soldier's shot to the overview, and to the coaches of the teams that see the soldier.
func (m *Match) showSpectators(t *structs.Tick, s *Soldier, shot Shot) {
	t.Send(game.Overview, shot)
	for _, team := range [...]uint32{red, blue} {
		if slices.ContainsFunc(m.Players, func(p Player) bool { return p.Team == team && m.seesSoldier(p.Number, s) }) {
			t.Send(game.TeamView(team), shot)
		}
	}
}

func (m *Match) updateSight(t *structs.Tick) {
	walls := m.walls() // a lift or a door may be gone in a moment
	for i := range m.Soldiers {
		s := &m.Soldiers[i]
		if (t.N+s.Number)%sightEvery != 0 {
			continue
		}
		s.Spotted = slices.DeleteFunc(s.Spotted, func(x Sighting) bool { return t.N >= x.Until })
		eyes := sight.Eyes(walls, level.Body{Position: s.Position, Velocity: s.Velocity}, t.Lag(s.Number))
		for j := range m.Soldiers {
			if enemy := &m.Soldiers[j]; enemy.Team != s.Team && sight.Sees(walls, eyes, enemy.Position) {
				s.Spotted = slices.DeleteFunc(s.Spotted, func(x Sighting) bool { return x.Enemy == enemy.Number })
				s.Spotted = append(s.Spotted, Sighting{enemy.Number, t.N + uint32(ticks(t, sightSeconds))})
			}
		}
	}
}
