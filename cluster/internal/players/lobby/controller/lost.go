package controller

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/game/loop"
)

// Seated tells the leader in which match a player has got a seat for their position in line, so that they get the
// position back if that seat is lost. It does not block.
func (c *Controller) Seated(player, match string) { c.reportSeat(player, match, lobby.SeatGiven) }

func (c *Controller) reportSeat(player, match string, state lobby.SeatState) {
	c.batch.add(statusRequest{Seat: &lobby.SeatReport{Player: player, Match: match, State: state}}, batchSoon)
}

// Left takes a match that has left this node, after which the host no longer lists it. It does not block.
func (c *Controller) Left(m *host.Match) {
	c.lost.note(m)
	// The response that names a new room may have been lost, and no other request leads to that room.
	if i := m.Info(); i.Outcome == loop.OverEmpty && i.Entered == 0 && m.Creator() != "" {
		c.reportSeat(m.Creator(), i.ID, lobby.SeatLost)
	}
}

// lostSeats tells the leader whose reservations are worthless, because their match on this node has ended or locked.
// It repeats that once a second until they expire, since the leader may hear of a seat only after its loss. The zero
// value is ready. It locks itself.
type lostSeats struct {
	mu     sync.Mutex // guards closed
	closed map[*host.Match]*closedMatch
}

// closedMatch is owned by the reporting goroutine.
type closedMatch struct {
	lost []string // players, as of the last report
	sent time.Time
}

func (s *lostSeats) note(m *host.Match) {
	if i := m.Info(); i.Outcome == loop.OverMoved || i.Outcome == 0 && !i.Locked || m.Awaited() == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed == nil {
		s.closed = map[*host.Match]*closedMatch{}
	}
	if s.closed[m] == nil {
		s.closed[m] = new(closedMatch)
	}
}

func (s *lostSeats) report(c *Controller, running []*host.Match) {
	for _, m := range running {
		s.note(m)
	}
	s.mu.Lock()
	closed := maps.Clone(s.closed)
	s.mu.Unlock()
	for m, x := range closed {
		if time.Since(x.sent) >= time.Second && !x.report(c, m) {
			s.mu.Lock()
			delete(s.closed, m)
			s.mu.Unlock()
		}
	}
}

// report returns whether there will be more to report.
func (x *closedMatch) report(c *Controller, m *host.Match) bool {
	i := m.Info()
	pending, used := m.Reservations(i)
	for _, player := range x.lost {
		if slices.Contains(used, player) {
			c.reportSeat(player, i.ID, lobby.SeatTaken)
		}
	}
	x.lost, x.sent = nil, time.Now()
	for _, r := range pending {
		if r.Ticket == "" { // see lobby.Stranded for the others
			x.lost = append(x.lost, r.Player)
			c.reportSeat(r.Player, i.ID, lobby.SeatLost)
		}
	}
	return len(pending) > 0
}
