package locator

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// lookupTime is how long a home has to answer.
const lookupTime = 250 * time.Millisecond

// Locate returns the nodes that are alive and may have something about some keys, each with those keys. The lists must
// not be modified.
func (x *Index) Locate(ctx context.Context, keys []string) map[string][]string {
	l, byNode := x.current(), map[string][]string{}
	if len(keys) > 0 && l.small() {
		for _, node := range l.nodes {
			byNode[node] = keys
		}
		return byNode
	}
	byHome := map[string][]string{}
	for _, key := range keys {
		home := l.nodes[l.homeOf(key)]
		byHome[home] = append(byHome[home], key)
	}
	ctx, cancel := x.peers.WithLimit(ctx, lookupTime, slices.Collect(maps.Keys(byHome))...)
	defer cancel()
	var mu sync.Mutex // guards byNode
	var asked sync.WaitGroup
	for home, keys := range byHome {
		asked.Go(func() {
			got := x.lookup(ctx, l, home, keys)
			mu.Lock()
			defer mu.Unlock()
			for _, node := range got.Unheard {
				byNode[node] = append(byNode[node], keys...)
			}
			for i, nodes := range got.Nodes {
				for _, node := range nodes {
					if _, alive := slices.BinarySearch(l.nodes, node); alive && !slices.Contains(got.Unheard, node) {
						byNode[node] = append(byNode[node], keys[i])
					}
				}
			}
		})
	}
	asked.Wait()
	return byNode
}

// lookup asks a home. If that fails, all nodes are unheard.
func (x *Index) lookup(ctx context.Context, l layout, home string, keys []string) found {
	if x.peers.Status(home) == peers.Alive {
		got, err := peers.Call(ctx, x.peers, home, lookupMethod, lookup{l.id, keys})
		if err == nil && len(got.Nodes) == len(keys) {
			return got
		}
	}
	x.fallbacks.Add(uint64(len(keys)))
	return found{Unheard: l.nodes}
}

// Ask is peers.AskEach for the nodes that Locate returns. call gets a node's keys.
func Ask[Out any](ctx context.Context, x *Index, keys []string,
	call func(ctx context.Context, node string, keys []string) (Out, error)) (got []Out, silent []string) {
	byNode := x.Locate(ctx, keys)
	nodes := slices.Sorted(maps.Keys(byNode))
	return peers.AskEach(ctx, x.peers, nodes, func(ctx context.Context, node string) (Out, error) {
		return call(ctx, node, byNode[node])
	})
}
