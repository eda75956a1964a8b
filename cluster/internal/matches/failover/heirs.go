package failover

import (
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game/loop"
)

// A match that can get no witness is also written to its owner's disk, as on a single node. After a crash, that file
// continues only if none of its heirs has continued the match: the nodes that could have become the next owner. So a
// node is named in the file before the guard hears of it.

// Replica is the loop.Config.Replica of a match in a cluster.
type Replica interface {
	loop.StateReplica
	loop.DeferringReplica
	loop.LazyReplica
	// Stored returns the first arguments of host.Keeper.Follow, as they are before the match starts.
	Stored() (on bool, heirs []string)
}

// storing is what an owner has told host.Keeper.Follow.
type storing struct {
	on       bool
	used     bool     // it has been on, so the disk may have a state
	expected []string // heirs from the start until the first search, whose standby need not wait for the disk
}

// storesTicks reports whether this node has a disk for the matches without a witness.
func (f *Failover) storesTicks() bool { return f.cfg.Marks != nil }

// fewOthers returns the other nodes that answer, and whether they are too few for a standby and a witness.
func (f *Failover) fewOthers() (nodes []string, few bool) {
	nodes = slices.DeleteFunc(f.peers.Others(), func(id string) bool { return f.peers.Status(id) != peers.Alive })
	return nodes, len(nodes) < 2
}

// firstStoring returns how a term begins. After a failover the disk begins with the next tick, because players wait.
func (g *group) firstStoring(takeover bool) storing {
	l := g.guard.List()
	if !g.f.storesTicks() || l.Witness != "" || takeover && l.Standby == "" {
		return storing{}
	}
	others, few := g.f.fewOthers()
	if !few {
		return storing{}
	}
	return storing{on: true, used: true, expected: distinct(g.guard.Heirs(), others)}
}

// noteMembers follows a change of the list.
func (g *group) noteMembers() {
	if g.f.storesTicks() && !g.storing.on && g.guard.List().Witness == "" {
		_, few := g.f.fewOthers()
		g.needDisk(few)
	}
	g.nameHeirs(nil)
}

// needDisk has the disk follow a match without a witness, if there is no node for a seat.
func (g *group) needDisk(vacant bool) {
	if vacant && g.f.storesTicks() && g.guard.List().Witness == "" {
		g.storing.on, g.storing.used = true, true
	}
}

// nameHeirs tells the disk of the heirs, including the nodes that an event is about to offer to the guard. It reports
// false if the event must wait; it then comes again.
func (g *group) nameHeirs(e *event, offered ...string) (ready bool) {
	s := &g.storing
	if !s.used || g.running == nil || g.guard.Role() != guard.RoleOwner {
		return true
	}
	if g.guard.List().Witness != "" && g.guard.Record().Protected {
		s.on = false
	}
	known := g.guard.Heirs()
	var again func()
	if slices.ContainsFunc(offered, func(id string) bool { return id != "" && !slices.Contains(known, id) }) {
		repeated := *e
		again = func() { g.inbox.put(repeated) }
	}
	return g.running.Follow(s.on, distinct(known, s.expected, offered), again)
}

// distinct returns the nodes of some lists in order, without "".
func distinct(lists ...[]string) []string {
	nodes := slices.DeleteFunc(slices.Concat(lists...), func(id string) bool { return id == "" })
	slices.Sort(nodes)
	return slices.Compact(nodes)
}
