package folder

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/game/journal"
)

// A crash while a file is being replaced leaves two. The new one counts once its snapshot is whole.
func TestInterruptedReplacement(t *testing.T) {
	file := func(tick uint32) []byte {
		header := journal.Header{Match: "m1", Game: "game", Version: 1, Hz: 10, Every: 1, Seats: 2}
		d := matchfile.Description{Status: matchfile.Running}
		return matchfile.AppendState(nil, &d, &header, tick, []byte("state"))
	}
	next := matchfile.AppendClock(file(20), time.Now())
	for size, want := range map[int]uint32{0: 7, len(file(20)) - 1: 7, len(file(20)) + 1: 20} {
		s := New(Config{Data: t.TempDir(), Node: storage.Node{
			Log: slog.New(slog.DiscardHandler), Peers: peers.New(peers.Config{ID: "n1"}), Host: host.New(host.Config{}),
		}})
		path := s.path("m1")
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, file(7), 0o600),
			os.WriteFile(path+disk.NewSuffix, next[:size], 0o600))
		ids, _ := IDs(s.cfg.Data)
		got := s.load("m1", nil, vocab.Match{})
		if left, _ := filepath.Glob(path + "*"); err != nil || got.Tick != want || len(left) != 1 || len(ids) != 1 {
			t.Errorf("new file of %d bytes: tick %d, files %v, ids %v, %v", size, got.Tick, left, ids, err)
		}
	}
}
