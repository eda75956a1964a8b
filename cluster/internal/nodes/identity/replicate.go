package identity

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

const (
	syncEvery = 5 * time.Second
	syncBatch = 5000 // links in one response
)

// cursor is a position in the table of one process.
type cursor struct {
	Began int64 `json:"began"` // Unix nanoseconds
	Next  int   `json:"next"`
}

type batch struct {
	Links  []Link `json:"links"`
	Cursor cursor `json:"cursor"`
}

// Methods are what other nodes may call.
func (r *Registry) Methods() []peers.Handler {
	return []peers.Handler{
		peers.Handle(addMethod, r.handleAdd),
		peers.Handle(listMethod, r.handleList),
	}
}

func (r *Registry) publish(ctx context.Context, links []Link) {
	if len(links) == 0 {
		return
	}
	r.add(links)
	peers.CallAll(ctx, r.cfg.Peers, addMethod, links) // a silent node fetches them later
	r.awaitFile(ctx)
}

func (r *Registry) handleAdd(_ context.Context, _ string, links []Link) (peers.Nothing, error) {
	r.add(links)
	return peers.Nothing{}, nil
}

func (r *Registry) handleList(_ context.Context, _ string, from cursor) (batch, error) {
	if began := r.cfg.Peers.Began().UnixNano(); from.Began != began {
		from = cursor{Began: began}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	t := &r.table
	first := min(max(0, from.Next-t.dropped), len(t.log))
	end := min(first+syncBatch, len(t.log))
	return batch{slices.Clone(t.log[first:end]), cursor{from.Began, t.dropped + end}}, nil
}

// SyncWith fetches the links that a node has learned since the last time. It does not block.
func (r *Registry) SyncWith(node string) {
	if r.cfg.Enabled() {
		r.cfg.Peers.Go(func() { r.fetch(node) })
	}
}

func (r *Registry) fetch(node string) {
	r.mu.Lock()
	from := r.cursors[node]
	r.mu.Unlock()
	for more := true; more; {
		ctx, cancel := r.cfg.Peers.Within(peers.CallTime)
		got, err := peers.Call(ctx, r.cfg.Peers, node, listMethod, from)
		if cancel(); err != nil {
			return // Run tries again
		}
		r.catchUp(got.Links)
		from, more = got.Cursor, len(got.Links) == syncBatch
		r.mu.Lock()
		r.cursors[node] = from
		r.mu.Unlock()
	}
}

// catchUp adds fetched links. A full table skips those that are older than its oldest: each would push out the next one
// of the same fetch, and in the end the newest links.
func (r *Registry) catchUp(links []Link) {
	r.mu.Lock()
	if log := r.table.log; len(log) >= maxLinks {
		links = slices.DeleteFunc(slices.Clone(links), func(l Link) bool { return l.Time < log[0].Time })
	}
	r.mu.Unlock()
	r.add(links)
}

// Run fetches the links that this node has missed, rewrites the file after a disk error, and records the games, until
// the node stops.
func (r *Registry) Run() {
	for {
		_ = r.recordGames(r.cfg.Peers.Life()) // it is tried again
		select {
		case <-r.cfg.Peers.Life().Done():
			return
		case <-time.After(syncEvery):
		}
		nodes := r.cfg.Peers.Others()
		r.mu.Lock()
		maps.DeleteFunc(r.cursors, func(node string, _ cursor) bool { return !slices.Contains(nodes, node) })
		r.mu.Unlock()
		for _, node := range nodes {
			r.SyncWith(node)
		}
		r.repairFile()
	}
}
