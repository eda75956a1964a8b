package rows

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// rejoinTime is how long after its start a node waits to be found by the standby of a tail.
const rejoinTime = 15 * time.Second

// uploadTails makes the tails that a crash has left the last checkpoints of their worlds, from which those are then
// revived. A tail waits while a standby may still take over: it can have ticks that the standby lacks, and would fence
// that off.
func (s *Store) uploadTails() {
	tails, p := s.cfg.Folder.EarlierTails(), s.cfg.Peers
	storage.InParallel(rowWorkers, slices.Collect(maps.Keys(tails)), func(id string) {
		d := tails[id]
		if len(p.Others())+1 < d.ClusterSize() && time.Since(p.Began()) < rejoinTime {
			return
		}
		taken, unsure := s.cfg.Inquiry.Ask(s.life, id, &matchfile.File{Description: *d, Alive: d.Time})
		if taken || s.cfg.Host.Get(id) != nil || !unsure && s.uploadTail(id) == nil {
			s.cfg.Folder.RemoveTail(id)
		}
	})
}

// uploadTail returns an error if it is to be called again.
func (s *Store) uploadTail(id string) error {
	f, file, err := s.cfg.Folder.ReadTail(id)
	if err != nil {
		s.cfg.Log.Error("cannot read the last ticks of a world: it goes back to its checkpoint", "match", id, "err", err)
		return nil
	}
	f.Synced, f.Match.Tick = f.LastTick(), f.LastTick()
	return s.transfer(s.life, len(file), func(ctx context.Context, db *store.Store) error {
		err := upload(ctx, db, f, file, nil)
		if _, refused := errors.AsType[rejection](err); refused {
			return nil
		}
		return err
	})
}
