package main

import (
	"testing"

	"github.com/overtime-server/overtime/game/gametest"
)

// Simulated players join, play, drop and leave. The check fails if the game is not deterministic, or if prediction
// needs a field that players are not sent.
// It also fails for common mistakes, and if the game would lose data of its earlier versions, kept in testdata.
func TestGame(t *testing.T) {
	gametest.CheckVersions(t, Game(), "testdata", gametest.Options{Strict: true})
}
