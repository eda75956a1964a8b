package failover

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/backoff"
	"github.com/overtime-server/overtime/cluster/internal/matches/balance"
	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
)

// A node that stops or fails leaves its matches to their standbys, and its successor starts empty. So a rolling deploy
// of three nodes ends with all matches on one, and all copies on another. This file spreads both again.

const (
	roundEvery = time.Second
	idlePause  = 5 * time.Second // after a survey that has led to no move

	// stableTime is how long the nodes must have stayed the same, and a match must have run here.
	stableTime = 5 * time.Second
	// regroupTime is for how long after a change of the nodes standbys are replaced for balance. Later differences come
	// from matches that end, and new matches fill those.
	regroupTime = 10 * time.Minute
	// retryPause is how long a match is left alone after a move has failed, since an attempt can delay its players.
	retryPause = 10 * time.Minute
)

// route is a way to bring a match to another node. Lower ones disturb it less.
type route int

const (
	routeHandover   route = iota // the node is the standby
	routeDirect                  // it has no role
	routeViaStandby              // it replaces the standby first, so that the state stays in two zones
	routeSharedZone              // it is in the witness's zone, so respread will replace the witness
	routeWitness                 // it is the witness, and changes seats with the node that it replaces
)

func routeTo(node string, r *guard.Record, zones map[string]string) route {
	switch zone := zones[node]; {
	case node == r.Standby:
		return routeHandover
	case zone == zones[r.Standby] && zone != zones[r.Owner]: // even if it is the witness
		return routeViaStandby
	case node == r.Witness:
		return routeWitness
	case zone == zones[r.Owner]:
		return routeDirect
	case zone == zones[r.Witness]:
		return routeSharedZone
	}
	return routeDirect
}

// rebalancer is the state of Rebalance.
type rebalancer struct {
	f      *Failover
	region scheduler.Region
	skip   map[string]time.Time // matches that are left alone, and until when
}

// Rebalance moves matches of this node, and their copies, to nodes of the region that have less load. It returns when
// the node ends.
func (f *Failover) Rebalance() {
	b, ctx := rebalancer{f: f, skip: map[string]time.Time{}}, f.peers.Life()
	ticker := time.NewTicker(roundEvery)
	defer ticker.Stop()
	var next time.Time
	for round := 0; ; round++ {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		now := time.Now()
		b.region = f.scheduler.Region(strconv.Itoa(round))
		if b.region.Stable < stableTime || now.Before(next) || f.scheduler.Draining() || f.host.Count() == 0 {
			continue
		}
		maps.DeleteFunc(b.skip, func(_ string, until time.Time) bool { return now.After(until) })
		if !b.spreadMatches(ctx) && !b.spreadCopies(ctx) {
			next = now.Add(idlePause)
		}
	}
}

// spreadMatches runs one round, and reports whether a match has moved.
func (b *rebalancer) spreadMatches(ctx context.Context) bool {
	reports := b.f.scheduler.Survey(ctx, b.region.Lighter)
	var others []balance.Node
	for _, r := range reports {
		if r.Open {
			others = append(others, r.Matches)
		}
	}
	if len(others) == 0 {
		return false
	}
	return b.carryOut(ctx, balance.Plan(b.f.scheduler.Report().Matches, others, b.movable(reports, "")), false)
}

// spreadCopies does the same for the standbys among this node's partners. A copy costs as many ticks as its match,
// either by its replay or after a failover.
func (b *rebalancer) spreadCopies(ctx context.Context) bool {
	if b.region.Stable > regroupTime || len(b.region.Partners) < 2 {
		return false
	}
	reports := b.f.scheduler.Survey(ctx, b.region.Partners)
	slices.SortStableFunc(reports, func(x, y scheduler.Report) int { return cmp.Compare(y.Copies.Load, x.Copies.Load) })
	for _, from := range reports {
		var others []balance.Node
		for _, r := range reports {
			if r.Open && balance.Improves(from.Copies, r.Copies, 1) {
				others = append(others, r.Copies)
			}
		}
		if others != nil && b.carryOut(ctx, balance.Plan(from.Copies, others, b.movable(reports, from.Copies.ID)), true) {
			return true
		}
	}
	return false
}

// movable returns the matches that may move now, or if standby is set, their copies on that node. A match never changes
// the version of its game for balance.
func (b *rebalancer) movable(reports []scheduler.Report, standby string) (list []balance.Match) {
	byNode := map[string]scheduler.Report{}
	for _, r := range reports {
		byNode[r.Matches.ID] = r
	}
	for _, h := range b.f.host.All() {
		r, rules := b.f.Record(h.ID()), scheduler.RulesOf(h)
		if r == nil || standby != "" && r.Standby != standby || !b.steady(h) {
			continue
		}
		m := balance.Match{ID: h.ID(), Weight: 1, Cost: func(to string) int {
			way := routeTo(to, r, b.region.Zones)
			if byNode[to].Versions[rules.Game] != rules.Version || byNode[to].Short && way != routeHandover ||
				way == routeViaStandby && b.region.Stable > regroupTime {
				return -1
			}
			return int(way)
		}}
		if standby == "" {
			sender, rests := b.f.scheduler.Sender(h.ID())
			if rests {
				continue
			}
			m.Weight, m.Sender = scheduler.Weight(h), sender
		}
		list = append(list, m)
	}
	slices.SortFunc(list, func(x, y balance.Match) int { return cmp.Compare(x.ID, y.ID) })
	return list
}

// steady reports whether a match is as safe as the region can make it, and nothing else is happening to it.
func (b *rebalancer) steady(h *host.Match) bool {
	p, _ := h.Protection()
	_, skip := b.skip[h.ID()]
	safe, info := p.Protected || p.Copied && p.Witness == "" && len(b.region.Zones) == 2, h.Info()
	return safe && !skip && info.Outcome == 0 && info.Failure == "" && !info.Paused &&
		time.Since(h.Began) >= stableTime
}

// carryOut makes the moves that their receivers accept, and reports whether one has succeeded.
func (b *rebalancer) carryOut(ctx context.Context, moves []balance.Move, onlyCopy bool) (moved bool) {
	ctx, cancel := context.WithTimeout(ctx, scheduler.RebalanceTime)
	defer cancel()
	f, outcomes := b.f, map[*host.Match]*error{}
	var all sync.WaitGroup
	for _, move := range moves {
		h := f.host.Get(move.Match)
		if h == nil || !f.scheduler.Offer(ctx, h, move, onlyCopy) {
			b.skip[move.Match] = time.Now().Add(2 * idlePause) // a smaller one may be accepted
			continue
		}
		err := new(error)
		outcomes[h] = err
		all.Go(func() { *err = b.move(ctx, h, move.To, onlyCopy) })
	}
	all.Wait()
	for h, err := range outcomes {
		switch {
		case *err == nil && onlyCopy:
			f.rebalancedCopies.Add(1)
		case *err == nil:
			f.rebalanced.Add(1)
		case f.host.Get(h.ID()) == h && !f.scheduler.Draining():
			f.rebalanceFailures.Add(1)
			f.log.Warn("cannot rebalance a match: it continues here", "match", h.ID(), "err", *err)
			b.skip[h.ID()] = time.Now().Add(retryPause)
		}
		moved = moved || *err == nil
	}
	return moved
}

// move makes a node the owner of a match, or with onlyCopy its standby.
func (b *rebalancer) move(ctx context.Context, h *host.Match, node string, onlyCopy bool) error {
	f, r := b.f, b.f.Record(h.ID())
	f.log.Info("rebalancing a match to a node with less load", "match", h.ID(), "node", node, "only_standby", onlyCopy)
	if onlyCopy || r != nil && routeTo(node, r, b.region.Zones) == routeViaStandby {
		if err := f.replaceStandby(ctx, h, node); err != nil || onlyCopy {
			return err
		}
	}
	if !f.scheduler.Expect(h.ID(), node) {
		return errors.New("the target node is draining or unreachable")
	}
	return f.Move(ctx, h, node)
}

// replaceStandby makes a node the standby of a match, and waits until it protects the match.
func (f *Failover) replaceStandby(ctx context.Context, h *host.Match, node string) error {
	g, refused := f.get([]byte(h.ID())), make(chan error, 1)
	before, _ := h.Protection()
	if g == nil || !g.inbox.put(event{kind: eventReplaceStandby, text: node, done: refused}) {
		return errors.New("the match is over")
	}
	for range backoff.Attempts(ctx, moveAgain/4, 2*moveAgain) {
		p, _ := h.Protection()
		if p.Protected && p.Standby == node {
			return nil
		}
		if len(refused) > 0 {
			return <-refused
		}
		if f.host.Get(h.ID()) != h || p.Protected && p.Epoch > before.Epoch {
			break
		}
	}
	return errors.New("the target node did not become the standby")
}

// replaceStandby begins to make a node the standby, or sends the reason why not to refused.
func (g *group) replaceStandby(node string, refused chan<- error) {
	switch now := g.now(); {
	case g.running == nil || g.move != nil || g.seeking || !g.guard.Record().Protected || g.f.scheduler.Draining():
		refused <- errors.New("the nodes of the match are changing")
	case now < g.respreadPause.till:
		refused <- errors.New("another standby was too slow lately")
	default:
		g.seek(scheduler.Want{Standby: true, Only: []string{node}})
	}
}
