package playerapi

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/peers"
)

const (
	abandonAfter = maxWait + 10*time.Second // without a poll by one of its players, a ticket is cancelled
	sweepEvery   = 2 * time.Second
	sweepBatch   = 2000
	maxPolls     = 1 << 17 // beyond, tickets are left to their queue's timeout
)

// poller is one player of a ticket.
type poller struct {
	Ticket string `json:"ticket"`
	Player string `json:"player"`
}

// polls remembers when players last asked this node about their tickets, so that a closed tab is not matched.
type polls struct {
	mu       sync.Mutex // guards the following
	last     map[poller]time.Time
	sweeping bool
}

func (a *API) notePolls(ticket string, players ...string) {
	p := &a.polls
	p.mu.Lock()
	if p.last == nil {
		p.last = map[poller]time.Time{}
	}
	for _, id := range players {
		if _, known := p.last[poller{ticket, id}]; known || len(p.last) < maxPolls {
			p.last[poller{ticket, id}] = time.Now()
		}
	}
	start := !p.sweeping
	p.sweeping = true
	p.mu.Unlock()
	if start {
		a.peers.Go(a.sweep)
	}
}

// sweep cancels abandoned tickets, and ends when no ticket is left. A player may have moved to another node, which then
// watches the ticket itself.
func (a *API) sweep() {
	for ctx := a.peers.Life(); ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(sweepEvery):
		}
		stale, more := a.polls.takeStale()
		if len(stale) > 0 {
			answers, _ := peers.CallAll[[]poller](ctx, a.peers, "polled", stale)
			polled := slices.Concat(answers...)
			for _, p := range stale {
				if !slices.Contains(polled, p) && errors.Is(a.cfg.Lobby.Remove(ctx, p.Ticket), admin.ErrUnreachable) {
					a.notePolls(p.Ticket, p.Player) // try again later
				}
			}
		}
		if !more {
			return
		}
	}
}

func (p *polls) takeStale() (stale []poller, more bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for who, at := range p.last {
		if time.Since(at) > abandonAfter && len(stale) < sweepBatch {
			stale = append(stale, who)
			delete(p.last, who)
		}
	}
	p.sweeping = len(p.last) > 0
	return stale, p.sweeping
}

// handlePolled returns those who have polled this node lately.
func (a *API) handlePolled(_ context.Context, _ string, list []poller) ([]poller, error) {
	a.polls.mu.Lock()
	defer a.polls.mu.Unlock()
	return slices.DeleteFunc(list, func(p poller) bool { return time.Since(a.polls.last[p]) > abandonAfter }), nil
}
