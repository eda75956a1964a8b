package failover

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// A stopping node resigns from its seats in the matches of other nodes, and exits when their owners have voted it out.
// A list that names an exited node would not survive the crash of either other member.

// resignation asks an owner to do without the caller as a standby, if no other node can take its place.
type resignation struct {
	Witness bool `json:"witness,omitempty"` // and as a witness
}

// resign sends a resignation to some owners, and reports whether none of them counts on this node. The node's votes
// protect their matches, so it gives those up last.
func (f *Failover) resign(ctx context.Context, seats []seat) (done bool) {
	ctx, cancel := context.WithTimeout(ctx, peers.CallTime)
	defer cancel()
	request := resignation{Witness: !slices.ContainsFunc(seats, func(s seat) bool { return s.standby })}
	asked := map[string]bool{}
	var all sync.WaitGroup
	var waits atomic.Bool
	for _, s := range seats {
		if asked[s.owner] {
			continue
		}
		asked[s.owner] = true
		all.Go(func() {
			listed, err := peers.Call(ctx, f.peers, s.owner, resignMethod, request)
			if listed || err != nil {
				waits.Store(true)
			}
		})
	}
	all.Wait()
	return !waits.Load()
}

// resigners are the nodes that have resigned from the seats of a match.
type resigners struct{ standby, witness string }

// seat is this node's place in a match whose owner stays.
type seat struct {
	owner   string
	standby bool // else it is the witness
}

// handleResign reports whether the caller is still a member of a match in which this node has a part.
func (f *Failover) handleResign(_ context.Context, from string, in resignation) (listed bool, err error) {
	for _, g := range f.list() {
		l := g.members.Load()
		if l == nil || !l.Has(from) {
			continue
		}
		listed = true
		if l.Owner == f.self && (l.Standby == from || in.Witness) {
			g.inbox.put(event{kind: eventResigned, from: from, tick: l.Epoch})
		}
	}
	return listed, nil
}

// takeResignation notes that a member of an epoch's list resigns, and looks for its successor.
func (g *group) takeResignation(node string, epoch uint32) {
	switch l := g.guard.List(); {
	case l.Epoch != epoch:
		return
	case l.Standby == node:
		g.resigned.standby = node
	case l.Witness == node:
		g.resigned.witness = node
	}
	g.replaceDraining()
}

// dropResigned votes a member out that has resigned, after a search for its successor has found none.
func (g *group) dropResigned() {
	l := g.guard.List()
	switch s, w := g.guard.Candidates(); {
	case s != "" || w != "" || l.Standby == "" || g.f.scheduler.Draining() || !g.allAnswered():
	case l.Standby == g.resigned.standby && g.sought.Standby:
		g.guard.Shrink(g.now())
	case l.Witness == g.resigned.witness && g.sought.Witness:
		g.guard.DropWitness(g.now())
	}
}
