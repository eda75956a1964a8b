package main

import (
	"os"
	"testing"

	"github.com/overtime-server/overtime/game/gametest"
)

func TestWriteSteps(t *testing.T) {
	steps, err := gametest.Steps(Game(), "player", "x", "y")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile("starter-steps.json", steps, 0o644); err != nil {
		t.Fatal(err)
	}
}
