package upgrade

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/peers"
)

func TestFolderDecidesOnASingleNode(t *testing.T) {
	for _, c := range []struct {
		file, content string
		want          Stage
	}{
		{"secret", "", Fresh}, // which an operator may have put there
		{usedFile, "", Unconfirmed},
		{stageFile, `{"format":8,"stage":0}`, Fresh}, // after a start that has failed
		{stageFile, `{"format":8,"stage":2}`, Unconfirmed},
		{stageFile, `{"format":8,"stage":3}`, Confirmed},
		{stageFile, `{"format":7,"stage":3}`, Unconfirmed},
		{stageFile, `{"form`, Unconfirmed},
	} {
		dir := t.TempDir()
		for _, file := range []string{c.file, usedFile} { // the second start finds a folder that is in use
			if err := os.WriteFile(filepath.Join(dir, file), []byte(c.content), 0o600); err != nil {
				t.Fatal(err)
			}
			p := peers.New(peers.Config{ID: "n"})
			tracker := Open(Config{Peers: p, Log: slog.New(slog.DiscardHandler), Data: dir})
			tracker.Start(nil)
			if got := tracker.Stage(); got != c.want {
				t.Errorf("%+v: stage %d after writing %s", c, got, file)
			}
			p.Close()
		}
	}
}
