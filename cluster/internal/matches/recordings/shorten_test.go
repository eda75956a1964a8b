package recordings

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game/journal"
)

// Where only the last minute of a match is kept, the file is a whole recording at every moment: it begins with a state, and has that minute.
func TestKeepsTheLastMinute(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		f, err := Open(Config{Dir: dir, Last: time.Minute, Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		file, err := f.Create("m", 1)
		if err != nil {
			t.Fatal(err)
		}
		w, err := journal.NewWriter(file, journal.Header{Match: "m", Epoch: 1, Game: "g", Version: 1, Hz: 10, Every: 1, Seats: 1})
		if err != nil {
			t.Fatal(err)
		}
		state := bytes.Repeat([]byte("state"), 100)
		for tick := uint32(1); tick <= 3000; tick++ { // five minutes
			time.Sleep(100 * time.Millisecond)
			if err := w.WriteRecord(&journal.Record{Tick: tick}); err != nil {
				t.Fatal(err)
			}
			if tick%10 == 0 {
				if err := w.WriteCheckpoint(tick, state); err != nil {
					t.Fatal(err)
				}
			}
			if tick%250 != 0 {
				continue
			}
			first, last := ticksOf(t, filepath.Join(dir, "m.otj"))
			if last != tick || first > max(600, tick)-600 || tick > 1300 && first < tick-1220 {
				t.Errorf("after tick %d there are %d to %d", tick, first, last)
			}
		}
		info, err := os.Stat(filepath.Join(dir, "m.otj"))
		if err != nil || info.Size() != f.bytes {
			t.Errorf("the file has %d bytes, the folder counts %d: %v", info.Size(), f.bytes, err)
		}
		if err := file.Close(); err != nil {
			t.Error(err)
		}
	})
}

// ticksOf reads a recording that is being written: the tick that it begins after, and its last one.
func ticksOf(t *testing.T, path string) (first, last uint32) {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	r, err := journal.NewReader(bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	for n := 0; ; n++ {
		e, err := r.Next()
		var torn *journal.TornError
		if errors.As(err, &torn) {
			return first, last
		}
		if err != nil {
			t.Fatal(err)
		}
		if n == 0 && e.Kind == journal.KindCheckpoint {
			first = e.Tick
		}
		last = e.Tick
	}
}
