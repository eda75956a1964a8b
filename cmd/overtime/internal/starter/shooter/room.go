package main

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game/structs"
)

// In a private room, each round waits until the host starts it. Meanwhile, players pick teams and the host adds bots.

const teamSize = 5

// roomSettings gives every room the same settings, whatever its creator asks for.
func roomSettings([]byte) ([]byte, error) { return []byte(`{"room": true}`), nil }

// Pick is the team that a player wants to be in.
type Pick struct{ Team uint32 }

func (m *Match) pickTeam(t *structs.Tick, from uint32, pick Pick) error {
	switch p := m.player(from); {
	case !m.Settings.Room || m.Begun || p == nil:
		return errors.New("you can pick a team only in a room, before the round")
	case pick.Team != red && pick.Team != blue:
		return errors.New("there is no such team")
	case pick.Team == p.Team:
	case people(t, pick.Team) >= teamSize:
		return errors.New("that team is full")
	default:
		m.switchTeam(t, p)
	}
	return nil
}

// hostCommand declares a command that only the host of a room may send, before the round.
func hostCommand(name string, run func(*Match, *structs.Tick)) structs.Handler[Match] {
	return structs.Command(name, func(m *Match, t *structs.Tick, from uint32, _ struct{}) error {
		if !m.Settings.Room || m.Begun || from != t.RoomHost() {
			return errors.New("only the host of a room can do that, before the round")
		}
		run(m, t)
		return nil
	})
}

func (m *Match) addBot(t *structs.Tick)    { m.Bots = min(m.Bots+1, seatsForBots(t)) }
func (m *Match) removeBot(t *structs.Tick) { m.Bots = max(0, min(m.Bots, seatsForBots(t))-1) }
func (m *Match) wantedBots() int           { return m.Bots }

func (m *Match) begin(*structs.Tick) { m.Begun = true }

// balanceBots moves bots to the smaller team.
func (m *Match) balanceBots(t *structs.Tick) {
	for i, p := range m.Players {
		if t.Player(p.Number).Bot && m.count(p.Team) > m.count(red+blue-p.Team)+1 {
			m.switchTeam(t, &m.Players[i])
		}
	}
}

// switchTeam lets a player spawn again, on the other side.
func (m *Match) switchTeam(t *structs.Tick, p *Player) {
	p.Team = red + blue - p.Team
	t.SetTeam(p.Number, p.Team)
	m.Soldiers = slices.DeleteFunc(m.Soldiers, func(s Soldier) bool { return s.Number == p.Number })
}

func seatsForBots(t *structs.Tick) int { return 2*teamSize - people(t, red) - people(t, blue) }

func people(t *structs.Tick, team uint32) (n int) {
	for _, p := range t.Players {
		if p.Team == team && !p.Bot && !p.Spectator {
			n++
		}
	}
	return n
}
