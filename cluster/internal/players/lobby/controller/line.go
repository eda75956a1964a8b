package controller

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

// This file is the leader's part in the line; waiters.go is that of the nodes.

const (
	passTime  = 2 * time.Second // after which a pass begins again, since its full regions may have capacity by now
	slowTurn  = time.Second / 2 // after which the other regions go on without it
	briskFor  = 3 * time.Second // after somebody was served, the head has a turn each cycle; then one a second
	lineEvery = 2 * time.Second // between two announcements, unless lanes open or close
	fullAfter = 3 * time.Second // a shorter line is not logged: nodes may take that long to measure new matches
)

// OutcomeOf interprets the error of an attempt to create a match or to get a seat.
func OutcomeOf(err error) lobby.Outcome {
	switch {
	case err == nil:
		return lobby.Served
	case errors.Is(err, scheduler.ErrNeverFits):
		return lobby.Gone
	case errors.Is(err, peers.ErrUnwelcome):
		return lobby.Unwelcome
	case errors.Is(err, scheduler.ErrNoSeats):
		return lobby.NoSeats
	case errors.Is(err, vocab.ErrFull), errors.Is(err, peers.ErrNoRoom):
		return lobby.Full
	}
	return lobby.Gone
}

// Behind returns the vocab.ErrFull of somebody who may not pass the line of a region.
func Behind(region string) error {
	return explained{errors.New(lobby.FullText(region) + ", and other players wait in line"), vocab.ErrFull}
}

// serveLine is the goroutine that gives turns.
func (t *term) serveLine() {
	var served, tried time.Time
	t.every(lobby.CycleEvery, func() {
		var spare []lobby.Capacity
		t.match(func(m *lobby.Matcher) { spare = m.SpareCapacity() })
		for _, c := range spare {
			t.release(c)
			served = time.Now()
		}
		if t.moved.Swap(false) {
			served = time.Now()
		}
		if time.Since(served) > briskFor && time.Since(tried) < time.Second-lobby.CycleEvery/2 {
			return
		}
		tried = time.Now()
		for again := true; again && t.ctx.Err() == nil; {
			var pass *lobby.Pass
			t.match(func(m *lobby.Matcher) { pass = m.BeginPass(t.now()) })
			if pass == nil {
				served = time.Now()
			}
			again = pass != nil && t.pass(pass, nil)
		}
	})
}

// runningTurn is a turn that has been given.
type runningTurn struct {
	lobby.Turn
	outcome lobby.Outcome
	done    chan struct{} // closed when that is set
}

// pass goes through the line, and reports whether it must begin again. One that was split off has turns to begin with.
func (t *term) pass(pass *lobby.Pass, turns []*runningTurn) (again bool) {
	defer t.lineChanged.raise()
	apart, moved := turns != nil, false
	for began := time.Now(); ; {
		for _, turn := range turns {
			<-turn.done
			t.match(func(m *lobby.Matcher) { m.EndTurn(t.now(), pass, turn.Turn, turn.outcome) })
			switch {
			case turn.outcome == lobby.Served:
				moved = true
				t.moved.Store(true)
			case turn.outcome == lobby.NotFound && turn.Proposal != nil:
				again = true // its other tickets are first again
			case turn.outcome == lobby.NotFound:
				t.missed.Store(true)
			}
		}
		if !moved { // refusals alone, however slow, must not keep the pass from those behind them
			began = time.Now()
		}
		if again || time.Since(began) >= passTime || t.ctx.Err() != nil {
			return true
		}
		turns = t.giveTurns(pass)
		if turns == nil {
			return false
		}
		if !apart {
			turns = t.splitSlow(pass, turns)
		}
	}
}

func (t *term) giveTurns(pass *lobby.Pass) (running []*runningTurn) {
	var turns []lobby.Turn
	t.match(func(m *lobby.Matcher) { turns = m.NextTurns(t.now(), pass) })
	for _, turn := range turns {
		x := &runningTurn{Turn: turn, done: make(chan struct{})}
		running = append(running, x)
		go func() {
			defer close(x.done)
			x.outcome = t.give(turn)
		}()
	}
	return running
}

// splitSlow gives each region with a slow turn a pass of its own, and returns the turns of the others.
func (t *term) splitSlow(pass *lobby.Pass, turns []*runningTurn) []*runningTurn {
	limit, cancel := context.WithTimeout(context.Background(), slowTurn)
	defer cancel()
	for _, turn := range turns {
		select {
		case <-turn.done:
		case <-limit.Done():
		}
	}
	for {
		i := slices.IndexFunc(turns, func(x *runningTurn) bool { return x.Home != "" && !x.ended() })
		if i < 0 {
			return turns
		}
		slow := turns[i].Turn
		var own *lobby.Pass
		t.match(func(m *lobby.Matcher) { own = m.Split(pass, slow) })
		its := slices.DeleteFunc(slices.Clone(turns), func(x *runningTurn) bool { return x.Home != slow.Home })
		turns = slices.DeleteFunc(turns, func(x *runningTurn) bool { return x.Home == slow.Home })
		t.c.peers.Go(func() {
			t.pass(own, its)
			t.match(func(m *lobby.Matcher) { m.Rejoin(own) })
		})
	}
}

func (x *runningTurn) ended() bool {
	select {
	case <-x.done:
		return true
	default:
		return false
	}
}

// give lets the node of a player repeat their request, or reserves capacity for a proposal and starts it.
func (t *term) give(turn lobby.Turn) lobby.Outcome {
	p := turn.Proposal
	if p == nil {
		if t.c.peers.Status(turn.Node) != peers.Alive {
			return lobby.NotFound
		}
		ctx, cancel := t.c.peers.WithLimit(t.ctx, peers.CallTime)
		defer cancel()
		in := turnRequest{turn.Player, turn.Kind, turn.Access}
		outcome, err := peers.Call(ctx, t.c.peers, turn.Node, turnMethod, in)
		if err != nil { // if they are served after all, their node reports that
			return lobby.NotFound
		}
		return outcome
	}
	if outcome := t.reserve(p, &turn.Access); outcome != lobby.Served {
		return outcome
	}
	if t.start([]lobby.Proposal{*p}, proposed) == 0 {
		t.release(p.Capacity)
		time.Sleep(waitPause) // or the next turn may reach the node first, and a cycle is lost
		return lobby.NotFound
	}
	return lobby.Served
}

// capacityFor is how long capacity is kept for a proposal, besides its ready check.
const capacityFor = 5 * time.Second

// reserve has a node keep capacity for the new match of a proposal, or renew that. If none does, it dissolves the
// proposal. turn is nil unless it comes from the line.
func (t *term) reserve(p *lobby.Proposal, turn *lobby.Access) lobby.Outcome {
	claim := scheduler.Claim{Match: p.Capacity.Match, Spec: t.c.specFor(p), Players: len(p.Seats), For: capacityFor}
	for _, x := range p.Held {
		if x.PartyRoom != "" {
			claim.Leaving = append(claim.Leaving, x.PartyRoom)
		}
	}
	var need lobby.Need
	t.match(func(m *lobby.Matcher) {
		need, claim.Regions = m.NeedOf(t.now(), p), m.RegionsFor(t.now(), p)
		if turn == nil {
			turn = new(m.Access(need))
		}
	})
	if claim.Match == "" {
		open := slices.DeleteFunc(slices.Clone(need.Regions), func(r string) bool {
			return !slices.Contains(turn.Create, r)
		})
		if len(open) == 0 {
			t.match(func(m *lobby.Matcher) { m.Park(t.now(), p, "") })
			return lobby.Full
		}
		if len(open) < len(need.Regions) {
			claim.Regions = open
		}
		claim.Match, claim.For = peers.NewID("m"), capacityFor+p.Rules.ReadyCheck
	} else if region := t.c.peers.RegionOf(p.Capacity.Node); region != "" {
		claim.Regions = []string{region}
	}
	node, err := t.c.scheduler.Reserve(t.ctx, claim)
	if err != nil {
		return t.fail(p, err)
	}
	if p.Capacity.Node != "" && p.Capacity.Node != node {
		t.release(p.Capacity)
	}
	t.match(func(m *lobby.Matcher) { m.Reserved(p, lobby.Capacity{Node: node, Match: claim.Match}) })
	return lobby.Served
}

func (t *term) release(c lobby.Capacity) { t.c.scheduler.Release(c.Node, c.Match) }

// lineNews is what the leader tells all nodes while there is a line.
type lineNews struct {
	lobby.LineStatus
	Hurry   bool `json:"hurry,omitempty"`   // a turn has not found its player, who may be in some node's next batch
	Relayed bool `json:"relayed,omitempty"` // it is only for a node that has never heard from a leader

	heard    time.Time
	restored bool // it is not from a leader; see UseLineMark
}

// announceLine is the goroutine that counts the line, and tells the nodes about it.
func (t *term) announceLine() {
	last := lineNews{LineStatus: t.c.lineStatus()}
	for tick := time.Tick(time.Second); ; {
		select {
		case <-t.ctx.Done():
			return
		case <-t.lineChanged:
		case <-tick:
			t.recount()
		}
		news := lineNews{Hurry: t.missed.Swap(false), heard: time.Now()}
		t.match(func(m *lobby.Matcher) { news.LineStatus = m.LineStatus() })
		t.c.line.Store(&news)
		for _, region := range t.shortages.note(news.Waiting) {
			t.c.log.Warn("players wait in line: "+lobby.FullText(region), "players", news.Waiting[region])
		}
		due := len(news.Waiting)+len(news.Closed) > 0 && time.Since(last.heard) >= lineEvery
		if due || news.Hurry || len(news.Waiting) != len(last.Waiting) || !maps.Equal(news.Closed, last.Closed) {
			peers.CallAll(t.ctx, t.c.peers, lineMethod, news) // a silent node hears the next one
			last = news
		}
	}
}

func (t *term) recount() {
	seated, all := map[string]int{}, 0
	for _, x := range t.c.peers.Nodes() {
		if t.c.peers.Status(x.ID) == peers.Alive {
			seated[x.Meta.Region] += x.Load.Players
			all += x.Load.Players
		}
	}
	if t.c.peers.Regions() == nil {
		seated = map[string]int{"": all}
	}
	t.match(func(m *lobby.Matcher) {
		m.SetSeated(seated)
		m.Recount(t.now())
	})
}

// shortages remembers since when each region has had a line. It locks itself, and the zero value is ready.
type shortages struct {
	mu  sync.Mutex // guards all
	all map[string]shortage
}

type shortage struct {
	since, logged time.Time
	players       int
}

// note takes the numbers of waiting players, and returns the regions whose line is to be logged: once, and at most one
// new line of a region in repeatAfter.
func (s *shortages) note(waiting map[string]int) (fresh []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := map[string]shortage{}
	for region, x := range s.all {
		if time.Since(x.logged) < repeatAfter {
			next[region] = shortage{logged: x.logged}
		}
	}
	for region, players := range waiting {
		x := s.all[region]
		if x.players == 0 {
			x.since = time.Now()
		}
		if time.Since(x.since) >= fullAfter && x.logged.Before(x.since) && time.Since(x.logged) >= repeatAfter {
			x.logged, fresh = time.Now(), append(fresh, region)
		}
		x.players = players
		next[region] = x
	}
	s.all = next
	return fresh
}

// Problems has a sentence for each region in which players wait for capacity. It is empty unless this node leads.
func (c *Controller) Problems() map[string]string {
	t := c.leading()
	if t == nil {
		return nil
	}
	t.shortages.mu.Lock()
	defer t.shortages.mu.Unlock()
	texts := map[string]string{}
	for region, x := range t.shortages.all {
		if x.players > 0 {
			texts[region] = fmt.Sprintf("%s, and have been for %v; players who wait in line: %d (add a node)",
				lobby.FullText(region), time.Since(x.since).Round(time.Second), x.players)
		}
	}
	return texts
}
