package loop

import (
	"errors"
	"fmt"
	"testing"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

func pinnedDef(version uint32, level string) game.Def {
	return game.Def{
		Name: "diary", Version: version, Loads: []uint32{1}, MinClient: version, Pinned: true,
		Static: func(game.Setup) []byte { return []byte(level) },
		New:    func(game.Setup) (game.Match, error) { return diary{}, nil },
	}
}

func TestWhatAMatchKeepsThroughARelease(t *testing.T) {
	unpinned, panicking := pinnedDef(2, "new"), pinnedDef(1, "")
	unpinned.Pinned, panicking.Static = false, func(game.Setup) []byte { panic("no such level") }
	for i, c := range []struct {
		name   string
		format journal.Format
		next   game.Def
		want   string // the level, the minimum, and whether the match is superseded
	}{
		{"", journal.Latest(), pinnedDef(1, "old"), "old 1 false"},
		{"", journal.Latest(), pinnedDef(1, "new"), "old 1 true"},
		{"", journal.Latest(), pinnedDef(2, "old"), "old 1 true"},
		{"", journal.Latest(), unpinned, "old 2 true"},
		{"", journal.Latest(), panicking, "old 1 true"},
		{"", journal.Format7, pinnedDef(2, "new"), "new 2 false"},
		{"town", journal.Latest(), pinnedDef(2, "new"), "new 2 false"},
	} {
		head := journal.Header{Game: "diary", Version: 1, Hz: 1, Every: 1, Seats: 1, Format: c.format, Name: c.name}
		core, err := NewCore(pinnedDef(1, "old"), head)
		ok(t, err)
		ok(t, core.pin())
		ok(t, journal.DecodeHeader(journal.AppendHeader(nil, &core.head), &head))
		shared := core.head.Static
		core, err = Upgrade(c.next, head, core.Save())
		ok(t, err)
		if head.Pinned && unsafe.StringData(core.head.Static) != unsafe.StringData(shared) {
			t.Errorf("case %d: the match has its own copy of the static data", i)
		}
		if got := fmt.Sprintf("%s %d %t", core.Static(), core.minClient(), core.superseded()); got != c.want {
			t.Errorf("case %d: %s, want %s", i, got, c.want)
		}
	}
}

func TestStaticDataOfAnotherNode(t *testing.T) {
	var there, here staticCache
	for i := range 2 * maxCachedStatics {
		level := fmt.Sprint("level ", i)
		deflated := there.deflate([]byte(level))
		if got, err := here.inflate(deflated); err != nil || string(got.plain) != level {
			t.Fatalf("%q, %v", got.plain, err)
		}
		if _, err := here.inflate(deflated[:3]); err == nil {
			t.Fatal("cut-off data was accepted")
		}
	}
	if len(here.entries) != maxCachedStatics {
		t.Errorf("%d entries", len(here.entries))
	}
	large := Core{def: game.Def{Pinned: true}, head: journal.Header{Format: journal.Latest()},
		static: make([]byte, journal.MaxStatic+1)}
	if _, err := here.inflate(there.deflate(large.static)); err == nil || !errors.Is(large.pin(), journal.ErrLimit) {
		t.Error("data above the limit was accepted")
	}
}
