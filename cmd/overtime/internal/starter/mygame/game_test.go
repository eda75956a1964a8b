package main

import (
	"testing"

	"github.com/overtime-server/overtime/game/gametest"
)

// Simulated players join, play, drop and leave. The check fails if the game is not deterministic, or if prediction
// needs a field that players are not sent.
func TestGame(t *testing.T) {
	gametest.Check(t, Game(), gametest.Options{})
}
