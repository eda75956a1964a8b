package peers

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/link"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
)

// Status says whether a node lives, with the evidence that there is for it. Later ones are worse: whoever only needs to know
// whether a node answers compares with Alive.
type Status uint8

const (
	Alive       Status = iota // in the view of membership, and no link to it broke
	Unreachable               // its link broke, or it does not answer, which also happens when the network between the two breaks
	Dead                      // membership gave it up, after seconds, or forgot it; a split of the network looks the same
	Exited                    // it said that it leaves, or its process has ended: it does nothing any more
)

func (s Status) String() string {
	return [...]string{"alive", "unreachable", "dead", "exited"}[s]
}

// Status says whether a node lives.
func (p *Peers) Status(node string) Status {
	if node == p.cfg.ID {
		return Alive
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.statusLocked(node)
}

func (p *Peers) statusLocked(node string) Status {
	x, known := p.view.Node(node)
	switch {
	case !known && !p.departed[node].IsZero(), p.exited[node], known && x.State == member.Left:
		return Exited
	case known && (x.State == member.Dead || p.broken[node]) && p.succeededLocked(x):
		return Exited
	case known && x.State == member.Dead && p.slowLocked(node):
		return Unreachable
	case !known, x.State == member.Dead:
		return Dead
	case p.broken[node]:
		return Unreachable
	}
	return Alive
}

// succeededLocked reports whether a later process listens at a node's address. That proves its exit even if it hung
// before, which a refused connection does not.
func (p *Peers) succeededLocked(x member.Node) bool {
	return x.Meta.Link != "" && !p.up[x.ID] && slices.ContainsFunc(p.view.Nodes, func(y member.Node) bool {
		return y.ID != x.ID && y.Meta.Link == x.Meta.Link && (y.ID == p.cfg.ID || p.up[y.ID])
	})
}

// Silent returns for how long nothing came from a node to which there is a link; the largest duration if nothing ever did.
func (p *Peers) Silent(node string) time.Duration { return p.links.Silent(node) }

// recentDeath is how long a node that died counts among those that there were before a split.
const recentDeath = 15 * time.Second

// Change is a node that came or was given up.
type Change struct {
	Node     string
	Alive    bool
	Majority bool // of one that was given up: most of the nodes that there were are on this side
}

// Changes returns the nodes that came, and those that were given up lately, of these all each time: whether most of the others are on this
// side may turn out later. orphans says whether a node has matches that no other took over: only then is that confirmed by asking
// the others. It is called by one goroutine.
func (p *Peers) Changes(now time.Time, orphans func(node string) bool) (list []Change) {
	bereft := false
	for _, x := range p.View().Nodes {
		bereft = bereft || x.State != member.Alive && now.Sub(x.Since) < recentDeath && orphans(x.ID)
	}
	var unlinked []string // they ended before there was a link to them, whose end would have told
	defer func() {
		for _, id := range unlinked {
			p.probe(id)
		}
	}()
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.view.Nodes) == 0 {
		if !p.reported[p.cfg.ID] {
			p.reported[p.cfg.ID] = true
			list = append(list, Change{Node: p.cfg.ID, Alive: true})
		}
		return list
	}
	here := living(p.view)
	p.majority.look(now, here, p.exited, p.broken)
	p.followLocked(now, here)
	most := !p.majority.minority(here) && !p.patientLocked(now) && (!bereft || p.confirmLocked(now, here))
	for _, x := range p.view.Nodes {
		was, known := p.reported[x.ID]
		switch {
		case x.State == member.Dead && was && p.slowLocked(x.ID):
		case x.State == member.Alive && !was:
			p.reported[x.ID] = true
			list = append(list, Change{Node: x.ID, Alive: true})
		case x.State != member.Alive && (was || !known || now.Sub(x.Since) < recentDeath):
			p.reported[x.ID] = false
			list = append(list, Change{Node: x.ID, Majority: most})
			if was && x.State == member.Left {
				p.majority.left(x.ID)
			} else if was && p.cfg.Probe && !p.up[x.ID] && !p.broken[x.ID] {
				unlinked = append(unlinked, x.ID)
			}
			if was || !known {
				p.cfg.Log.Info("node removed from the cluster", "node", x.ID, "state", x.State, "majority", most)
			}
		}
	}
	p.noteExitsLocked(now)
	p.forgetLocked()
	return list
}

// noteExitsLocked remembers exits for MajorityMemory after membership has forgotten the nodes. The caller holds mu.
func (p *Peers) noteExitsLocked(now time.Time) {
	for _, x := range p.view.Nodes {
		if x.State != member.Alive && p.statusLocked(x.ID) == Exited {
			p.departed[x.ID] = now
		} else {
			delete(p.departed, x.ID)
		}
	}
	maps.DeleteFunc(p.departed, func(_ string, at time.Time) bool { return now.Sub(at) > MajorityMemory })
}

// drainPatience is how much longer the matches of a silent node are kept while another node drains.
const drainPatience = 12 * time.Second

// patientLocked reports whether it is too early to declare the matches of a silent node lost, because a node drains.
// A migration leaves a match without a usable standby for a moment, so a stall must not cost it. Nodes that drain also
// never make a majority for that decision. The caller holds mu.
func (p *Peers) patientLocked(now time.Time) bool {
	draining, staying, silent, recent := 0, 0, 0, false
	for _, x := range p.view.Nodes {
		switch {
		case x.State == member.Left, p.exited[x.ID]:
		case x.State == member.Alive && x.Load.Draining:
			draining++
		case x.State == member.Alive:
			staying++
		case !x.Load.Draining:
			silent++
			recent = recent || now.Sub(x.Since) < drainPatience
		}
	}
	return draining > 0 && silent > 0 && (recent || staying <= silent)
}

// forgetLocked forgets what is known of nodes that are in the view no more. The caller holds mu.
func (p *Peers) forgetLocked() {
	gone := func(id string) bool {
		_, ok := p.view.Node(id)
		return !ok
	}
	for id := range p.reported {
		if gone(id) {
			delete(p.reported, id)
			delete(p.answers, id)
		}
	}
	for _, set := range []map[string]bool{p.broken, p.exited, p.silenced} { // also of nodes to which a link broke when they had been forgotten
		for id := range set {
			if gone(id) {
				delete(set, id)
			}
		}
	}
}

// linkUp and linkDown are the link's callbacks.
func (p *Peers) linkUp(node string) {
	p.mu.Lock()
	delete(p.broken, node)
	delete(p.exited, node)
	delete(p.silenced, node)
	p.up[node] = true
	p.mu.Unlock()
	if p.cfg.Up != nil {
		p.cfg.Up(node)
	}
}

func (p *Peers) linkDown(node string, why error) {
	well := errors.Is(why, link.ErrIdle) || errors.Is(why, link.ErrReplaced)
	p.mu.Lock()
	delete(p.up, node)
	if !well {
		p.broken[node] = true
	}
	if !well && !link.Ended(why) {
		p.silenced[node] = true
	}
	p.mu.Unlock()
	if p.cfg.Down != nil {
		p.cfg.Down(node, why)
	}
	if well {
		return
	}
	if p.cfg.Probe {
		p.probe(node)
	}
	p.Suspect(node)
}

// Linked says whether there is a connection to a node.
func (p *Peers) Linked(node string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.up[node]
}

// Watch keeps a connection to a node up until release is called, so that its end is noticed.
func (p *Peers) Watch(node string) (release func()) {
	if p.links == nil {
		return func() {}
	}
	return p.links.Watch(node)
}

// Send sends a message that may get lost. It never blocks.
func (p *Peers) Send(node string, kind uint8, body []byte) error {
	if p.links == nil {
		return link.ErrDown
	}
	return p.links.Send(node, kind, body)
}
