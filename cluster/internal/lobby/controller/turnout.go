package controller

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/lobby"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/game/loop"
)

// countArrivals tells the matcher where the players of the tickets are that it has assigned lately.
func (t *term) countArrivals() {
	var due map[string][]string
	t.match(func(m *lobby.Matcher) { due = m.Arriving() })
	found, byNode := map[string]lobby.Presence{}, map[string][]string{}
	for match, tickets := range due {
		for _, id := range tickets {
			found[id] = lobby.Unknown
		}
		if r, ok := t.c.router.Record(match); ok && t.c.peers.Status(r.Owner) < peers.Dead {
			byNode[r.Owner] = append(byNode[r.Owner], tickets...)
		}
	}
	ask := func(ctx context.Context, node string) (map[string]lobby.Presence, error) {
		return peers.Call[map[string]lobby.Presence](ctx, t.c.peers, node, "ticket_presence", byNode[node])
	}
	answers, _ := peers.AskEach(t.ctx, t.c.peers, slices.Collect(maps.Keys(byNode)), ask)
	for _, answer := range answers {
		maps.Copy(found, answer)
	}
	t.match(func(m *lobby.Matcher) { m.Arrived(t.now(), found, time.Duration(t.c.ticketHold.Load())) })
}

// assignment is a ticket that has seats in a match of this node. It is not modified.
type assignment struct {
	match   *host.Match // kept after its end, since a game may end the match as soon as a player leaves
	players []string
	until   time.Time
}

// assignments has them by ticket, for as long as the seats are reserved. The zero value is ready. It locks itself.
type assignments struct {
	mu  sync.Mutex
	all map[string]assignment
}

func (s *assignments) add(m *host.Match, list []host.Reservation) {
	added := map[string]assignment{}
	for _, r := range list {
		added[r.Ticket] = assignment{m, append(added[r.Ticket].players, r.Player), r.Until}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.all == nil {
		s.all = map[string]assignment{}
	}
	maps.Copy(s.all, added)
}

func (s *assignments) get(ticket string) assignment {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.all[ticket]
}

func (s *assignments) expire(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.all, func(_ string, a assignment) bool { return now.After(a.until) })
}

func (c *Controller) handlePresence(_ context.Context, _ string, tickets []string) (map[string]lobby.Presence, error) {
	found := map[string]lobby.Presence{}
	for _, id := range tickets {
		a := c.assignments.get(id)
		if a.match == nil || a.match.Moved() {
			continue
		}
		i := a.match.Info()
		pending, _ := a.match.Reservations(i)
		for _, player := range a.players {
			seat := a.match.SeatID(player)
			found[id] = max(found[id], presence(i, seat, host.Reserved(pending, seat)))
		}
	}
	return found, nil
}

// presence blames nobody for leaving a match that the others have left, or whose first round is over.
func presence(i *loop.Info, player string, reserved bool) lobby.Presence {
	rounds := len(i.Results)
	if i.Outcome != 0 {
		rounds-- // the last Info shows who was there as the last round ended
	}
	switch {
	case slices.Contains(i.Playing, player):
		return lobby.Playing
	case reserved && i.Outcome == 0:
		return lobby.Awaited
	case !reserved && len(i.Playing) > 0 && rounds <= 0:
		return lobby.Left
	}
	return lobby.Unknown
}
