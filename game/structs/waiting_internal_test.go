package structs

import (
	"testing"

	"github.com/overtime-server/overtime/game"
)

// v0.5.0 saves the waiting list only if release.Highest is not 0.
func TestEarlierReleaseKeepsWhatWaits(t *testing.T) {
	type state struct {
		N int32 `show:"all"`
	}
	w, err := Rules[state]{Def: game.Def{Name: "bare", Version: 1}}.Game().New(game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	m := w.(*match)
	m.setWaiting([]timer{{ID: 1, Type: unhandledType}})
	if m.dropUnsaved(); m.release.Highest == 0 || m.rolledBack() {
		t.Errorf("%+v", m.release)
	}
}
