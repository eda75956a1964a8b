package scheduler

import (
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
)

// settleTime is how long the nodes must have stayed the same before running matches change to a node's partners.
const settleTime = 30 * time.Second

// partners remembers this node's place.Partners until nodes come, go or drain. The zero value is ready.
type partners struct {
	mu    sync.Mutex   // guards the following
	nodes []place.Node // without their loads
	since time.Time    // when they last changed
	ids   []string     // never modified
	sole  bool         // this node is the only partner of another
}

// of returns the partners of self among nodes, and since when the nodes are the same.
func (p *partners) of(self string, nodes []place.Node) (ids []string, since time.Time) {
	nodes = slices.Clone(nodes)
	for i := range nodes {
		nodes[i].Load, nodes[i].Matches, nodes[i].Free = 0, 0, 0
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if !slices.Equal(nodes, p.nodes) {
		all := place.Partners(nodes)
		p.nodes, p.since = nodes, time.Now()
		p.ids, p.sole = all[self], false
		for _, theirs := range all {
			p.sole = p.sole || len(theirs) == 1 && theirs[0] == self
		}
	}
	return p.ids, p.since
}

// soleHeir reports whether this node would inherit all matches of another, by the nodes of the last call.
func (p *partners) soleHeir() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sole
}

// SettledPartners returns the nodes that should be the standbys of this node's matches, or nil while the cluster is
// changing. The result must not be modified.
func (s *Scheduler) SettledPartners() []string {
	ids, since := s.partners.of(s.peers.ID(), s.nodes())
	if time.Since(since) < settleTime {
		return nil
	}
	return ids
}
