package main

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

func TestFriendsPlayAgainstBotsInARoom(t *testing.T) {
	settings, _ := roomSettings(nil)
	sim, err := gametest.New(Game(), game.Setup{Seed: 1, Settings: settings})
	if err != nil {
		t.Fatal(err)
	}
	m := structs.State[Match](sim.Match)
	send := func(from uint32, commands ...string) {
		for _, command := range commands {
			sim.Command(from, []byte(command))
			sim.Run(2)
		}
	}
	host, friend := sim.Join(game.Player{ID: "host"}), sim.Join(game.Player{ID: "friend"})
	send(host, "removeBot", "addBot", "addBot", "addBot", "removeBot")
	sim.Bots(m.wantedBots(), 50) // as the server does
	send(friend, "addBot", "start", `pickTeam {"team": 1}`, `pickTeam {"team": 3}`)
	if m.Begun || m.Bots != 2 || m.soldier(friend).Team != red || m.count(blue) != 2 {
		t.Fatalf("begun: %v, with %d bots and the players %+v", m.Begun, m.Bots, m.Players)
	}
	sim.Leave(host)
	if send(friend, "start", `pickTeam {"team": 2}`); !m.Begun || m.player(friend).Team != red {
		t.Fatalf("under the next host, begun: %v, with the players %+v", m.Begun, m.Players)
	}
	m.Points[0] = m.Settings.Points
	sim.Run(1)
	if err := sim.NextRound(); err != nil {
		t.Fatal(err)
	}
	sim.Run(2)
	if m = structs.State[Match](sim.Match); m.Begun || m.Bots != 2 || m.player(friend).Team != red {
		t.Errorf("in the next round, begun: %v, with %d bots and the players %+v", m.Begun, m.Bots, m.Players)
	}
}
