package playback

import (
	"bytes"
	"errors"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

type fuse struct {
	Lit bool `show:"all"`
}

// Only package structs knows of timers, so it must learn through the cursor's host which ones a record skips.
func TestPlaysPastATimerThatWasDropped(t *testing.T) {
	def := structs.Rules[fuse]{
		Def:      game.Def{Name: "fuse", Version: 1, Exact: true},
		Join:     func(_ *fuse, t *structs.Tick, _ game.Player) { t.After(0, fuse{}) },
		Handlers: []structs.Handler[fuse]{structs.Timer(func(*fuse, *structs.Tick, fuse) { panic("bang") })},
	}.Game()
	head := journal.Header{Match: "m", Game: "fuse", Version: 1, Hz: 30, Every: 1, Seats: 1, Format: journal.Latest()}
	var file bytes.Buffer
	core, err := loop.NewCore(def, head)
	w, failed := journal.NewWriter(&file, head)
	if err = errors.Join(err, failed); err != nil {
		t.Fatal(err)
	}
	const timer = 8 // as stored
	for i, e := range []journal.Event{
		{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "a"}},
		{Kind: journal.EventSkip, Data: []byte{timer, 0, 1}},
	} {
		rec := journal.Record{Tick: uint32(i + 1), Events: []journal.Event{e}}
		err = errors.Join(err, core.Apply(&rec))
		rec.Hash = core.Hash()
		err = errors.Join(err, w.WriteRecord(&rec))
	}
	if err = errors.Join(err, w.End("finished")); err != nil {
		t.Fatal(err)
	}
	if err := newCursor(readRecording(t, file.Bytes(), def)).seek(2); err != nil {
		t.Error(err)
	}
}
