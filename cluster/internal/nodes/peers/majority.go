package peers

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
)

// MajorityMemory is how long a node that sees only half of the cluster, or less, says of a match that no node here knows that it may be known
// elsewhere. After that it answers as if the rest were gone for good.
const MajorityMemory = 10 * time.Minute

// majority remembers which nodes were in the cluster when this node saw most of it. New nodes on the smaller side of a split do not make it the larger
// one. A split looks like several deaths, noticed one after the other, so recently lost nodes still count. It is pure; its owner locks.
type majority struct {
	were   map[string]time.Time // when each was seen last
	at     time.Time            // when most of them were
	size   int                  // how many lived at one time lately, at most: whoever takes the place of a dead node does not count besides it
	sizeAt time.Time
}

// look notes which nodes live, this one included. Membership takes some of them for alive whose processes have ended, or whose links are broken.
func (m *majority) look(now time.Time, living []string, ended, broken map[string]bool) {
	if m.minority(living) && now.Sub(m.at) > MajorityMemory {
		m.were, m.size = nil, 0 // the rest is gone for good
	}
	few := m.minority(living)
	if m.were == nil {
		m.were = map[string]time.Time{}
	}
	for _, id := range living {
		if _, was := m.were[id]; was || !few {
			m.were[id] = now
		}
	}
	if few {
		return
	}
	m.at = now
	alive, reached := 0, 0
	for _, id := range living {
		if !ended[id] {
			alive++
			if !broken[id] {
				reached++
			}
		}
	}
	switch {
	case alive >= m.size: // a silent node keeps the size up, as in a split, but does not add to it: it may have been replaced
		m.size, m.sizeAt = max(m.size, reached), now
	case now.Sub(m.sizeAt) > recentDeath:
		m.size, m.sizeAt = alive, now
	}
	maps.DeleteFunc(m.were, func(_ string, seen time.Time) bool { return now.Sub(seen) > recentDeath })
}

// follow notes which of the living say that they see most of the cluster. If that is more than half of them, this node does too: it was cut off while
// others died and were replaced, and cannot know that by itself.
func (m *majority) follow(now time.Time, living []string, settled func(id string) bool) {
	sure := 0
	for _, id := range living {
		if settled(id) {
			sure++
		}
	}
	if now.Sub(m.at) < trustAfter || 2*sure <= len(living) {
		return
	}
	m.were, m.size = nil, 0
	m.look(now, living, nil, nil)
}

// trustAfter is how long a node has seen few of the others when it believes those who say otherwise: by then they have noticed a split, too.
const trustAfter = 2 * recentDeath

// left notes that a node said that it leaves: it is not out of reach.
func (m *majority) left(id string) { delete(m.were, id) }

// minority says that these nodes are not more than half of those that there were. What they take for dead may well be alive.
func (m *majority) minority(living []string) bool {
	still := 0
	for _, id := range living {
		if _, was := m.were[id]; was {
			still++
		}
	}
	return len(m.were) > 0 && 2*still <= len(m.were)
}

// small says that they are a minority that has not been replaced by others either: then there is a larger part elsewhere, or soon will be.
func (m *majority) small(living []string) bool {
	return m.minority(living) && len(living) < min(m.size, len(m.were))
}

// living are the nodes of a view that live.
func living(v member.View) (ids []string) {
	for _, x := range v.Nodes {
		if x.State == member.Alive {
			ids = append(ids, x.ID)
		}
	}
	return ids
}

// Isolated says that this node does not see most of the cluster, or has not found it yet: what it does not know may well be known to nodes that
// it does not see.
func (p *Peers) Isolated() bool {
	if p.halved() {
		return true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.majority.small(living(p.view))
}

// CutOffSince reports whether this node is Isolated from nodes that may still run, and since when. Membership notices
// that some seconds after the contact is lost. It reports false after MajorityMemory.
func (p *Peers) CutOffSince() (since time.Time, cutOff bool) {
	if !p.Joined() {
		return p.began, time.Since(p.began) < MajorityMemory
	}
	if !p.Isolated() || !p.AnyMayRun(p.Missing()) {
		return time.Time{}, false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.majority.at, time.Since(p.majority.at) < MajorityMemory
}

// AnyMayRun reports whether any of some nodes is not known to have exited.
func (p *Peers) AnyMayRun(nodes []string) bool {
	return slices.ContainsFunc(nodes, func(id string) bool { return p.Status(id) != Exited })
}

// halved says that this node has not found the cluster yet, or that half of the nodes that were there a minute ago are dead.
func (p *Peers) halved() bool {
	if !p.Joined() {
		return true
	}
	living, dead := 0, 0
	for _, x := range p.View().Nodes {
		switch x.State {
		case member.Alive:
			living++
		case member.Dead:
			dead++
		}
	}
	return dead > 0 && living <= dead
}

// Missing returns the nodes that were there when this node saw most of the cluster, or a minute ago, and are not seen now though they did not
// say that they leave.
func (p *Peers) Missing() (ids []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, x := range p.view.Nodes {
		if x.State == member.Dead {
			ids = append(ids, x.ID)
		}
	}
	for id := range p.majority.were {
		if x, known := p.view.Node(id); (!known || x.State != member.Alive) && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// Remember lets this node believe that these were in the cluster just now, for tests of what it says when it is isolated.
func (p *Peers) Remember(ids ...string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.majority = majority{were: map[string]time.Time{}, at: time.Now(), size: len(ids)}
	for _, id := range ids {
		p.majority.were[id] = time.Now()
	}
}

// A split takes many nodes away at once, but membership notices their deaths one after the other, in some seconds. Until it has noticed half of
// them, those on a small island look like most of the cluster. So while a match of a node that has just died may have to be declared lost,
// the others are called: only those that answer count.

const (
	pingTime  = time.Second     // for an answer
	pingFresh = 3 * time.Second // for which an answer counts
)

var hereMethod = Declare[Nothing, presence]("here")

// presence is the answer of a node that is asked whether it is there.
type presence struct {
	Settled bool `json:"settled,omitempty"` // it sees most of the cluster

	// In Unix microseconds.
	Clock int64 `json:"clock,omitempty"` // its own time
	Time  int64 `json:"time,omitempty"`  // the cluster's, if it knows that

	Trips trips `json:"trips,omitempty"` // from its region
}

// answer is when a node answered pingAll last, and what.
type answer struct {
	at time.Time
	presence
}

// askLocked has the others asked whether they are there, unless that is under way. The caller holds mu.
func (p *Peers) askLocked(here []string) {
	if p.confirming || p.closed {
		return
	}
	p.confirming = true
	others := slices.DeleteFunc(slices.Clone(here), func(id string) bool { return id == p.cfg.ID })
	p.work.Go(func() { p.pingAll(others) })
}

// followLocked asks the others whether they see most of the cluster when this node does not. The caller holds mu.
func (p *Peers) followLocked(now time.Time, here []string) {
	if !p.majority.small(here) || now.Sub(p.majority.at) < trustAfter-pingFresh {
		return
	}
	p.askLocked(here)
	p.majority.follow(now, here, func(id string) bool { a := p.answers[id]; return a.Settled && now.Sub(a.at) < pingFresh })
}

// confirmLocked says whether most of the nodes that there were have answered lately, and asks them. The caller holds mu.
func (p *Peers) confirmLocked(now time.Time, here []string) bool {
	if p.closed {
		return false
	}
	p.askLocked(here)
	var there []string
	for _, id := range here {
		if id == p.cfg.ID || now.Sub(p.answers[id].at) < pingFresh {
			there = append(there, id)
		}
	}
	return !p.majority.minority(there)
}

// pingAll asks nodes whether they are there.
func (p *Peers) pingAll(nodes []string) {
	ctx, cancel := p.WithLimit(p.life, pingTime)
	defer cancel()
	var asked sync.WaitGroup
	for _, id := range nodes {
		asked.Go(func() {
			got, err := Call(ctx, p, id, hereMethod, Nothing{})
			if !errors.Is(err, vocab.ErrUnreachable) {
				p.mu.Lock()
				p.answers[id] = answer{time.Now(), got}
				p.mu.Unlock()
			}
		})
	}
	asked.Wait()
	p.mu.Lock()
	p.confirming = false
	p.mu.Unlock()
}

// here answers that this node is there.
func (p *Peers) here(context.Context, string, Nothing) (presence, error) {
	x := presence{Settled: !p.Isolated(), Trips: p.ownTrips()}
	p.tellTime(&x)
	return x, nil
}
