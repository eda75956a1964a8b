package durable

import (
	"context"
	"errors"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
)

// ErrNotHung is the error of RetryWorld for a world that no hang keeps from running.
var ErrNotHung = errors.New("the world is not stopped because its game logic has hung")

// RetryWorld lets the version of the game that has hung on a world load it again, and wakes it. Errors are ErrNotHung
// and those of storage.Store.Rewrite.
func (s *Service) RetryWorld(ctx context.Context, id string) error {
	if !isWorld(id) {
		return vocab.ErrNotFound
	}
	retry := func(x storage.Stored, _ bool) (*matchfile.File, error) {
		if x.File.Hang == (matchfile.Hang{}) {
			return nil, ErrNotHung
		}
		x.File.Hang = matchfile.Hang{}
		return x.File, nil
	}
	x, err := s.worlds.Read(ctx, id)
	if err == nil {
		_, err = retry(x, false) // first, since Rewrite would stop a world that runs
	}
	if err == nil {
		err = s.worlds.Rewrite(ctx, id, retry)
	}
	if err == nil {
		_, _ = s.node.Router.Running(ctx, id) // else its next visitor wakes it
	}
	return err
}
