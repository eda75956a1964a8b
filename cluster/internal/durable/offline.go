package durable

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/overtime-server/overtime/cluster/internal/disk"
	"github.com/overtime-server/overtime/cluster/internal/durable/folder"
	"github.com/overtime-server/overtime/cluster/internal/durable/rows"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/store"
)

// This file works on stored matches without a node.

// Checked is a stored match, as Check finds it.
type Checked struct {
	Match, Game string
	Version     uint32 // of the game that saved it; 0 if the file does not say
	Err         error  // why the games cannot continue it; nil if they can
}

func check(id string, f *matchfile.File, games host.Games) Checked {
	game, version := f.Saver()
	return Checked{id, game, version, f.Check(games)}
}

// Check loads the matches in a data folder with some games. It changes nothing, so a server may be using the folder.
// Of a match that runs in a cluster only the version can be checked.
func Check(data string, games host.Games) (list []Checked, err error) {
	if _, err := os.ReadDir(data); err != nil {
		return nil, err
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
		list = append(list, check(id, f.For(games), games))
	}
	return list, err
}

// CheckStore is Check for the matches in a database.
func CheckStore(ctx context.Context, db *store.Store, games host.Games) (list []Checked, err error) {
	err = rows.Each(ctx, db, games, func(id string, f *matchfile.File) { list = append(list, check(id, f, games)) })
	return list, err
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
	return fmt.Errorf("--durable requires a lock on %s, but its file system is full or has no file locks", data)
}
