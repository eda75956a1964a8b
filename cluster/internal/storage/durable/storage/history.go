package storage

import (
	"context"
	"errors"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/history"
)

// Histories is the part of a Store that has the histories of its worlds; see package history. A history outlasts its
// world, until it is deleted.
type Histories interface {
	// ReadHistory returns the history of a world, which is empty if it has none. With head it returns only what
	// history.Newest needs.
	ReadHistory(ctx context.Context, id string, head bool) ([]byte, error)
	// UpdateHistory replaces a history atomically by what change returns, and deletes it if that is empty. change may
	// be called again, and its error is returned. A world that has ended gets no new one.
	UpdateHistory(ctx context.Context, id string, change func(old []byte) ([]byte, error)) error
	// EndedWorlds returns up to limit ended worlds that have a history, and whose ids come after one, in order.
	EndedWorlds(ctx context.Context, after string, limit int) ([]EndedWorld, error)
}

// EndedWorld is a world of which only the history is left.
type EndedWorld struct {
	ID    string
	Ended time.Time
}

// Remember adds a match file to the history of a world, and returns the number of its entry. f is that file decoded.
// Files with equal parts count as the same state. The number is 0 if the node keeps no history.
func (n *Node) Remember(ctx context.Context, in Histories, id string, why history.Reason, f *matchfile.File,
	file, part []byte) (number int, err error) {
	if n.History <= 0 {
		return 0, nil
	}
	_, version := f.Saver()
	e := history.Entry{Time: time.Now().UTC().Round(time.Millisecond), Reason: why, Version: version,
		Tick: f.LastTick(), Sum: xxhash.Sum64(part)}
	err = in.UpdateHistory(ctx, id, func(old []byte) ([]byte, error) {
		updated, added, err := history.Add(old, e, file, n.History)
		number = added.Number
		return updated, err
	})
	return number, err
}

// RememberVersion is called before another version of its game overwrites the state of a match. It logs errors, and
// reports false if a later attempt may succeed.
func (n *Node) RememberVersion(ctx context.Context, in Histories, f *matchfile.File) bool {
	id := f.Header.Match
	if !names.IsWorld(id) || n.History <= 0 {
		return true
	}
	_, err := n.Remember(ctx, in, id, history.Version, f, f.Standalone(), f.State)
	if err != nil {
		n.Log.Warn("cannot add the state before a change of version to the world's history", "match", id, "err", err)
	}
	return !errors.Is(err, vocab.ErrUnreachable)
}

// RememberEnd is called before the last state of a world is removed. It runs no game logic. If the file has no state,
// the newest entry is repeated, so that the history says when its world has ended.
func (n *Node) RememberEnd(ctx context.Context, in Histories, id string, f *matchfile.File) error {
	if f.Unreadable != nil || f.State == nil || f.Header.Match != id {
		data, err := in.ReadHistory(ctx, id, false)
		if err != nil {
			return err
		}
		file, _ := history.File(data, history.Newest(data).Number) // there may be none
		if f, err = matchfile.Decode(file); err != nil || f.State == nil {
			return nil
		}
	}
	file := f.Standalone()
	_, err := n.Remember(ctx, in, id, history.Ended, f, file, file)
	return err
}
