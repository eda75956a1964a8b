package main

import "testing"

func TestScriptIsTestedWithoutGo(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	dir := guessFolder(t)
	runIn(t, dir, exitDone, "ok   game.test.ts", "test", "--ticks", "50")
	runIn(t, dir, exitUsage, "--settings must be JSON", "test", "--settings", "goal=5")
	runIn(t, dir, exitUsage, "must be positive", "test", "--runs", "0")
	runIn(t, ".", exitUsage, "run go test", "test")
	runIn(t, t.TempDir(), exitUsage, "is in no game", "test")

	dir = guessFolder(t, "  secret: int32,", "  hints: int32,\n  secret: int32,")
	runIn(t, dir, exitFound, "FAIL game.test.ts", "test", "--ticks", "50") // the test knows each field
}
