package routing

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
)

func (r *Router) handleNamed(_ context.Context, _ string, prefix string) (got whereResponse, _ error) {
	if rec, ok := r.dir.Get(cmp.Or(r.dir.Named(prefix), r.dir.Room(prefix))); ok {
		got.Record = directory.Append(nil, rec)
	}
	missing, _ := r.dir.Missing(prefix)
	got.Stored, got.Missing = r.Stored(prefix), missing.Match
	return got, nil
}

// Room returns the id of the live room with a prefix, or "". A room that this node does not know yet is looked for at
// its homes, if the cluster is large enough for batches.
func (r *Router) Room(ctx context.Context, prefix string) string {
	if id := r.dir.Room(prefix); id != "" {
		return id
	}
	others := r.peers.Others()
	if len(others) <= askedFirst {
		return ""
	}
	homes := place.Homes(prefix, others)
	ctx, cancel := r.peers.WithLimit(ctx, askFirst, homes...)
	defer cancel()
	var asked sync.WaitGroup
	for _, node := range homes {
		asked.Go(func() {
			got, _ := peers.Call(ctx, r.peers, node, namedMethod, prefix) // the others may know
			if recs, _ := directory.Parse(got.Record); len(recs) > 0 {
				r.Learn(recs)
				cancel()
			}
		})
	}
	asked.Wait()
	return r.dir.Room(prefix)
}

// Named finds the match whose name has a prefix, and wakes it if it sleeps. It also wakes a room that the
// directory does not list. With thorough it asks all nodes, whose directories may be ahead of this one's. Errors are
// vocab.ErrNotFound and vocab.ErrUnreachable.
func (r *Router) Named(ctx context.Context, prefix string, thorough bool) (directory.Record, error) {
	stored, missing := false, []string(nil)
	if thorough && r.dir.Named(prefix) == "" {
		answers, _ := peers.CallAll(ctx, r.peers, namedMethod, prefix)
		for _, got := range answers {
			recs, _ := directory.Parse(got.Record) // none if it is malformed
			r.Learn(recs)
			stored, missing = stored || got.Stored, append(missing, got.Missing)
		}
	}
	if match := r.dir.Named(prefix); match != "" {
		if rec, err := r.Running(ctx, match); !errors.Is(err, vocab.ErrNotFound) {
			return rec, err
		}
	}
	own, _ := r.dir.Missing(prefix)
	missing = append(missing, own.Match)
	slices.Sort(missing)
	for _, match := range slices.Compact(missing) { // its nodes may only be frozen, so the name is not free yet
		if rec, err := r.Running(ctx, match); !errors.Is(err, vocab.ErrNotFound) { // which "" is
			return rec, err
		}
	}
	if stored {
		return directory.Record{}, peers.Unavailable("the match is stored, and waits for other nodes")
	}
	return r.disk.Wake(ctx, prefix)
}

// NewRoomID returns an id whose code is free. While the database is down, a room that sleeps there may have it.
func (r *Router) NewRoomID(ctx context.Context) string {
	for tries := 0; ; tries++ {
		id := rooms.NewID()
		prefix := id[:directory.RoomPrefix]
		if r.Room(ctx, prefix) == "" && (tries >= 2 || !r.MayExist(ctx, prefix)) {
			return id
		}
	}
}
