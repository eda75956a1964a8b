package upgrade

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game/journal"
)

func TestFolderDecidesOnASingleNode(t *testing.T) {
	converted := begunWith(journal.Previous)
	for _, c := range []struct {
		file, content string
		want          state
	}{
		{"secret", "", begunWith(journal.Latest())}, // which an operator may have put there
		{usedFile, "", converted},
		{stageFile, `{"format":8,"stage":0}`, begunWith(journal.Latest())}, // after a start that has failed
		{stageFile, `{"format":8,"stage":1}`, converted},
		{stageFile, `{"format":8,"stage":2}`, converted},
		{stageFile, `{"format":8,"stage":3}`, converted},
		{stageFile, `{"format":9,"stage":1}`, converted},
		{stageFile, `{"format":9,"stage":3}`, converted},
		{stageFile, `{"format":10,"stage":1}`, converted},
		{stageFile, `{"format":10,"stage":3}`, converted},
		{stageFile, `{"format":11,"stage":1}`, converted},
		{stageFile, `{"format":11,"stage":3}`, converted},
		{stageFile, `{"format":12,"stage":1}`, state{12, fresh}},
		{stageFile, `{"format":12,"stage":3}`, state{12, confirmed}},
		{stageFile, `{"format":7,"stage":3}`, converted},
		{stageFile, `{"form`, converted},
	} {
		dir := t.TempDir()
		for _, file := range []string{c.file, usedFile} { // the second start finds a folder that is in use
			if err := os.WriteFile(filepath.Join(dir, file), []byte(c.content), 0o600); err != nil {
				t.Fatal(err)
			}
			p := peers.New(peers.Config{ID: "n"})
			tracker := Open(Config{Peers: p, Log: slog.New(slog.DiscardHandler), Data: dir})
			if got := tracker.StoreFormat(); got != c.want.writes() {
				t.Errorf("%+v: an empty database gets the schema of format %d", c, got)
			}
			tracker.Start(nil)
			if got := tracker.current(); got != c.want {
				t.Errorf("%+v: %v after writing %s", c, got, file)
			}
			p.Close()
		}
	}
}
