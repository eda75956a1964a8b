package server

import (
	"strings"
	"testing"
)

// releasedTavern is the state of the game in testdata/ba55478c/types.json, so it must not change.
type releasedTavern struct {
	Gold   int64             `show:"all,bigint"`
	Prices map[string]uint16 `show:"all"`
	Guests []struct {
		Number uint32   `show:"player"`
		Name   string   `show:"all"`
		Hand   [2]uint8 `show:"own"`
	} `show:"all"`
}

// "types --lang json" of commit ba55478c wrote the file. Authors keep such files for as long as their clients live.
func TestChecksClientsAgainstReleasedTypes(t *testing.T) {
	const file = "testdata/ba55478c/types.json"
	if code, out := runWithState[releasedTavern](2, 0, "check-clients", file); code != 0 {
		t.Errorf("the same types: exit code %d: %s", code, out)
	}
	type changed struct {
		Gold string `show:"all"`
	}
	code, out := runWithState[changed](2, 0, "check-clients", file)
	for _, want := range []string{"state.gold", "state.prices", "state.guests"} {
		if code != 1 || !strings.Contains(out, want) {
			t.Errorf("other types: exit code %d, want 1 and %q in:\n%s", code, want, out)
		}
	}
}
