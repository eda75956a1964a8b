package main

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// Simulated players join, leave and send random commands. The check fails if the game panics or is not deterministic.
// It also fails for common mistakes, and if the game would lose data of its earlier versions, kept in testdata.
func TestGame(t *testing.T) {
	gametest.CheckVersions(t, Game(), "testdata", gametest.Options{Strict: true})
}

func TestBotsPlayToTheEnd(t *testing.T) {
	sim, err := gametest.New(Game(), game.Setup{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	sim.Command(sim.Bots(3, 50), []byte("start"))
	sim.Run(300 * hz)
	if m := structs.State[Match](sim.Match); !sim.Finished || m.diceOnTable() > diceEach {
		t.Errorf("no winner after five minutes: %+v", m)
	}
}
