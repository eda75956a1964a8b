package durable

import (
	"context"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// Evict removes the players from the stored state of a world that does not run, and returns what the store must be
// given for their saves by a version of the game. Errors are those of matchfile.File.Evict and storage.Store.Rewrite.
func (s *Service) Evict(ctx context.Context, id string, def game.Def,
	dropTicks bool) (owed *loop.Info, err error) {
	if !isWorld(id) {
		return nil, vocab.ErrNotFound
	}
	err = s.worlds.Rewrite(ctx, id, func(x storage.Stored, _ bool) (*matchfile.File, error) {
		f := x.File
		f.Match.Epoch = max(f.Match.Epoch, x.Match.Epoch)
		saves, err := f.Evict(def, dropTicks)
		for i := range saves {
			saves[i].Data = journal.RemarkSave(saves[i].Data, f.Header.Version, def.Version)
		}
		epoch := max(f.Header.Epoch, f.Match.Epoch) + 1 // so that these saves replace all that the world has written
		owed = &loop.Info{ID: id, Game: f.Header.Game, Epoch: epoch, Pending: loop.Pending{Saves: saves}}
		return f, err
	})
	return owed, err
}
