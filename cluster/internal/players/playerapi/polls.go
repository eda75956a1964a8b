package playerapi

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
)

const (
	pollGrace = 5 * time.Second // for the next poll of a client that polls without pauses
	maxPolls  = 1 << 17         // beyond, the first poll of a ticket is refused
)

// poll is how one player polls a ticket on this node.
type poll struct {
	open   int       // requests in progress
	ended  time.Time // of the last one
	grace  time.Duration
	rest   time.Duration // the part of grace for which the player was told to pause
	source string        // see controller.Poller
	since  time.Time     // see caller

	excused bool // see controller.Poller
}

// polls remembers which players poll their tickets on this node. The lobby's leader asks, so that a closed tab is not
// matched. The zero value is ready.
type polls struct {
	lenient bool           // a poll excuses the player from further ones, unless they hang up; static
	locator *locator.Index // static; lets the leader find this node

	mu    sync.Mutex // guards the following, and their entries
	all   map[controller.Poller]*poll
	swept time.Time
}

func (x *poll) stale() bool { return x.open == 0 && time.Since(x.ended) > lobby.AbandonAfter }

// entry returns the entry of a player who has made a request, or nil if there is no room. The caller holds p.mu.
func (p *polls) entry(who controller.Poller, from netip.Addr, since time.Time) *poll {
	if p.all == nil {
		p.all = map[controller.Poller]*poll{}
	}
	if time.Since(p.swept) > pollGrace {
		maps.DeleteFunc(p.all, func(_ controller.Poller, x *poll) bool { return x.stale() })
		p.swept = time.Now()
	}
	x := p.all[who]
	if x == nil {
		if len(p.all) >= maxPolls {
			return nil
		}
		x = &poll{ended: time.Now()}
		p.all[who] = x
	}
	x.since, x.source = since, ""
	if from.IsValid() && !from.IsLoopback() {
		x.source = address.Network(from, 56).String()
	}
	return x
}

// excuse lets the players of a ticket be matched before their first poll. It has no effect on those who have polled.
func (p *polls) excuse(ticket string, players []string, from netip.Addr, since time.Time) {
	for _, player := range players {
		p.locator.Note(controller.Poller{Ticket: ticket, Player: player}.Key())
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, player := range players {
		who := controller.Poller{Ticket: ticket, Player: player}
		if p.all[who] != nil {
			continue
		}
		if x := p.entry(who, from, since); x != nil {
			x.excused = true
		}
	}
}

// begin notes a poll. When it is over, the caller must call end with the pause that the player is told to make. end is
// nil if there is no room.
func (p *polls) begin(ticket, player string, from netip.Addr, since time.Time) (
	end func(hungUp bool, rest time.Duration)) {
	p.locator.Note(controller.Poller{Ticket: ticket, Player: player}.Key())
	p.mu.Lock()
	defer p.mu.Unlock()
	x, grace := p.entry(controller.Poller{Ticket: ticket, Player: player}, from, since), pollGrace
	if x == nil {
		return nil
	}
	if x.open == 0 { // a client that pauses between its polls is expected to do so again
		grace = max(grace, 2*(time.Since(x.ended)-x.rest))
	}
	x.open++
	return func(hungUp bool, rest time.Duration) {
		p.mu.Lock()
		defer p.mu.Unlock()
		x.open--
		x.ended, x.excused = time.Now(), p.lenient
		x.grace, x.rest = rest+grace, rest
		if hungUp {
			x.grace, x.excused = 0, false
		}
	}
}

// has reports whether the poller with a key has polled here lately.
func (p *polls) has(key string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	x := p.all[controller.PollerOf(key)]
	return x != nil && !x.stale()
}

// Count adds to the counters of a node that is in a cluster.
func (a *API) Count(c *vocab.ClusterCounters) {
	a.polls.mu.Lock()
	defer a.polls.mu.Unlock()
	c.Gauges["ticket_pollers"] = len(a.polls.all)
}

// handle serves the method "polled"; see controller.Poller.
func (p *polls) handle(_ context.Context, _ string, list []controller.Poller) ([]controller.Poller, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	list = slices.DeleteFunc(list, func(who controller.Poller) bool { return p.all[who] == nil || p.all[who].stale() })
	for i, who := range list {
		x := p.all[who]
		if list[i].Source, list[i].Age = x.source, time.Since(x.since); x.open == 0 {
			list[i].Idle = time.Since(x.ended)
			list[i].Away, list[i].Excused = list[i].Idle >= x.grace, x.excused
			list[i].Resting = x.rest > 0
		}
	}
	return list, nil
}
