package upgrade

import (
	"testing"

	"github.com/overtime-server/overtime/game/journal"
)

func TestPredict(t *testing.T) {
	old, eight := journal.Default(), journal.Format8
	for name, c := range map[string]struct {
		folder            state
		requested, schema journal.Format
		recorded          bool
		want              journal.Format
	}{
		"new":                       {undecided, 0, 0, false, journal.Latest()},
		"new, as if upgraded":       {undecided, old, 0, false, old},
		"old folder":                {untracked, 0, 0, false, old},
		"old database":              {undecided, 0, old, false, old},
		"old folder, new database":  {untracked, 0, eight, false, old},
		"about to be confirmed":     {untracked, eight, old, false, eight},
		"confirmed in the folder":   {state{eight, confirmed}, 0, 0, false, eight},
		"confirmed in the database": {untracked, 0, eight, true, eight},
	} {
		dir := t.TempDir()
		if err := writeFolder(dir, c.folder); err != nil {
			t.Fatal(err)
		}
		if got := Predict(dir, c.requested, c.schema, c.recorded); got != c.want {
			t.Errorf("%s: format %d, want %d", name, got, c.want)
		}
	}
}
