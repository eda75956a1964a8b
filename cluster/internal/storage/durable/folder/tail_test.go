package folder

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/game/journal"
)

// After a power cut, the last write may be short, or end in zeros. The store accepts no checkpoint with damage.
func TestTailCountsAsFarAsItIsIntact(t *testing.T) {
	header := journal.Header{Match: "m1", Game: "game", Version: 1, Hz: 10, Every: 1, Seats: 2}
	d := matchfile.Description{Status: matchfile.GivenUp, Anchor: "anchor", Match: vocab.Match{ID: "m1"}}
	intact := matchfile.AppendState(nil, &d, &header, 7, []byte("state"))
	last := matchfile.AppendClock(nil, time.UnixMilli(1<<40))
	short := last[:len(last)-8]
	rests := map[string][]byte{"whole": nil, "short": short, "zeros": slices.Concat(short, make([]byte, 8))}
	for name, rest := range rests {
		s := New(Config{Data: t.TempDir(), Anchor: d.Anchor, Node: storage.Node{
			Log: slog.New(slog.DiscardHandler), Peers: peers.New(peers.Config{ID: "n1"}),
		}})
		path := s.tailPath("m1", matchSuffix)
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700),
			os.WriteFile(path, slices.Concat(intact, rest), 0o600))
		if err != nil {
			t.Fatal(err)
		}
		s.restoreTails()
		f, file, err := s.ReadTail("m1")
		if err != nil || s.EarlierTails()["m1"] == nil || f.LastTick() != 7 || !bytes.Equal(file, intact) {
			t.Errorf("%s: %d of %d bytes, tails %v, %v", name, len(file), len(intact), s.EarlierTails(), err)
		}
		if copies, _ := os.ReadDir(filepath.Join(s.cfg.Data, "damaged")); (len(copies) > 0) != (name == "zeros") {
			t.Errorf("%s: set aside %v", name, copies)
		}
	}
}
