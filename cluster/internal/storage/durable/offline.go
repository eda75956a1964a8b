package durable

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/folder"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/rows"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// This file works on stored matches without a node.

// Each calls visit for each match in a data folder, as some games would continue it. It changes nothing, so a server
// may be using the folder. The file of a match that runs in a cluster is only a marker.
func Each(data string, games host.Games, visit func(id string, f *matchfile.File)) error {
	if _, err := os.ReadDir(data); err != nil {
		return err
	}
	ids, err := folder.IDs(data)
	for _, id := range ids {
		f, _, err := folder.Peek(data, id)
		if errors.Is(err, os.ErrNotExist) { // it has just ended
			continue
		}
		if err != nil {
			f.Unreadable = fmt.Errorf("unreadable file: %w", err)
		}
		visit(id, f.For(games))
	}
	return err
}

// EachRow is Each for the matches in a database.
func EachRow(ctx context.Context, db *store.Store, games host.Games, visit func(id string, f *matchfile.File)) error {
	return rows.Each(ctx, db, games, visit)
}

// Upload copies the worlds and sleeping matches of a single node's data folder into a database, and returns their
// number. No node may be using the folder.
func Upload(ctx context.Context, data string, db *store.Store) (count int, err error) {
	return rows.Upload(ctx, data, db)
}

// CheckLock fails unless the lock that this process holds on a data folder keeps others out. Without that, two
// processes could resume the same matches.
func CheckLock(data, name string) error {
	unlock, err := disk.Lock(data, name)
	if err != nil {
		return nil
	}
	unlock()
	return fmt.Errorf("--durable requires a lock on %s, but its file system is full or has no file locks; "+
		"--durable=false starts without saving matches", data)
}
