package failover

import (
	"maps"
	"slices"
	"sync"
)

// groupTable finds groups by their match. Every tick looks there three times, with cold caches, for which a sync.Map
// has too many levels. The zero value is empty. Safe for concurrent use.
type groupTable struct {
	mu      sync.RWMutex // guards the following
	byMatch map[string]*group
}

// get returns the group of a match, or nil.
func (t *groupTable) get(match []byte) *group {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.byMatch[string(match)]
}

func (t *groupTable) add(g *group) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byMatch == nil {
		t.byMatch = map[string]*group{}
	}
	t.byMatch[g.match] = g
}

// remove does nothing if another group has taken the place of g.
func (t *groupTable) remove(g *group) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byMatch[g.match] == g {
		delete(t.byMatch, g.match)
	}
}

func (t *groupTable) len() int {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return len(t.byMatch)
}

func (t *groupTable) all() []*group {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return slices.AppendSeq(make([]*group, 0, len(t.byMatch)), maps.Values(t.byMatch))
}
