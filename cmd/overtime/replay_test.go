package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/journal"
)

// renamed is a recording of the first release as one of another game or version would be.
func renamed(t *testing.T, game string, version uint32) []byte {
	t.Helper()
	file, err := os.ReadFile("../../game/journal/testdata/332c350/tag.otj")
	if err != nil {
		t.Fatal(err)
	}
	r, err := journal.NewReader(bytes.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	head := r.Header()
	head.Game, head.Version = game, version
	var b bytes.Buffer
	w, err := journal.NewWriter(&b, head)
	for err == nil {
		var e journal.Entry
		if e, err = r.Next(); err != nil {
			break
		}
		switch e.Kind {
		case journal.KindRecord:
			err = w.WriteRecord(e.Record)
		case journal.KindCheckpoint:
			err = w.WriteCheckpoint(e.Tick, e.State)
		case journal.KindEnd:
			err = w.End(e.Reason)
		}
	}
	if !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	return b.Bytes()
}

// A recording whose rules are not in this program cannot be replayed, but says what it holds.
func TestReplayWithoutTheRules(t *testing.T) {
	const holds = `match        mgi4s446b47ld2tl7, epoch 1
game         GAME, version 999
started      2026-12-22T18:35:39Z
players      2
ticks        306, 10.2 s at 30 Hz
ended        finished
`
	for game, has := range map[string]string{"tag": "has version ", "chess": "does not have this game"} {
		path := filepath.Join(t.TempDir(), "old.otj")
		if err := os.WriteFile(path, renamed(t, game, 999), 0o600); err != nil {
			t.Fatal(err)
		}
		needs := "old.otj: the recording requires version 999 of game " + game + "; this program " + has
		p := start(nil, "replay", path)
		if code := p.wait(t); code != exitUsage || p.out.String() != strings.Replace(holds, "GAME", game, 1) || !strings.Contains(p.err.String(), needs) {
			t.Errorf("%s: exit code %d\n%s\n%s", game, code, p.out.String(), p.err.String())
		}
		p = start(nil, "replay", "--json", path)
		code := p.wait(t)
		var report struct {
			Game, Started, End      string
			Version, Ticks, Players int
			OK                      bool
		}
		if err := json.Unmarshal([]byte(p.out.String()), &report); err != nil {
			t.Fatalf("%v\n%s", err, p.out.String())
		}
		want := report
		want.Game, want.Started, want.End, want.Version, want.Ticks, want.Players, want.OK = game, "2026-12-22T18:35:39.443Z", "finished", 999, 306, 2, false
		if code != exitUsage || report != want || !strings.Contains(p.err.String(), needs) {
			t.Errorf("%s: exit code %d, report %+v\n%s", game, code, report, p.err.String())
		}
	}
}
