package main

import (
	"testing"

	"github.com/overtime-server/overtime/game/gametest"
)

// Simulated players join, play, drop and leave. The check fails if the game is not deterministic, or if Save, Load or
// See loses part of the state.
func TestGame(t *testing.T) {
	gametest.Check(t, Game(), gametest.Options{})
}
