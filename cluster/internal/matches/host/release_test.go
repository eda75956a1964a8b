package host

import (
	"testing"

	"github.com/overtime-server/overtime/game/journal"
)

func TestMarkNamesALaterVersionOnlyForALaterRelease(t *testing.T) {
	program := func(town, crypt uint32) Games {
		return Games{{Name: "town", Version: town, TypeInfo: "{}"}, {Name: "crypt", Version: crypt}}
	}
	own := program(3, 8)
	for want, from := range map[uint32]Games{0: nil, 3: program(2, 8), 4: program(3, 9), 6: program(6, 8)} {
		data, got := journal.SplitSave(string(own.Mark(own[0], []byte("{}"), from.Release())))
		if got != want || data != "{}" {
			t.Errorf("%q has the mark %d, want %d", data, got, want)
		}
		if data := own.Mark(own[1], []byte("{}"), from.Release()); string(data) != "{}" {
			t.Errorf("a game on rows gets %q", data)
		}
	}
}
