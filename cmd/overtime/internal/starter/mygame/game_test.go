package main

import (
	"testing"

	"github.com/overtime-server/overtime/game/gametest"
)

// Simulated players join, play, drop and leave. The check fails if the game is not deterministic, or if prediction
// needs a field that players are not sent.
// It also fails if the game cannot continue from its earlier versions, whose states it keeps in testdata.
func TestGame(t *testing.T) {
	gametest.CheckVersions(t, Game(), "testdata", gametest.Options{})
}
