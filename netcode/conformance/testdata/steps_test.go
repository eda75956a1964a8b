package main

import (
	"os"
	"testing"

	"github.com/overtime-server/overtime/game/gametest"
)

func TestWriteSteps(t *testing.T) {
	// The names of the kind and its fields are those in the output of overtime types --lang csharp.
	steps, err := gametest.Steps(Game(), "state/players[]", "x:10", "y:10")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile("starter-steps.json", steps, 0o644); err != nil {
		t.Fatal(err)
	}
}
