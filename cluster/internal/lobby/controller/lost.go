package controller

import (
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/lobby"
	"github.com/overtime-server/overtime/game/loop"
)

// Seated tells the leader in which match a player has got a seat for their place in line, so that they get the place
// back if that seat is lost. It does not block.
func (c *Controller) Seated(player, match string) { c.reportSeat(player, match, lobby.SeatGiven) }

func (c *Controller) reportSeat(player, match string, state lobby.SeatState) {
	c.batch.add(statusRequest{Seat: &lobby.SeatReport{Player: player, Match: match, State: state}}, batchSoon)
}

// lostSeats tells the leader whose reservations are worthless, because their match on this node has ended or locked.
// It repeats that once a second until they expire, since the leader may hear of a seat only after its loss.
type lostSeats struct {
	last   []*host.Match // of the previous call: a match that ends leaves the host at once
	closed map[*host.Match]*closedMatch
}

type closedMatch struct {
	lost []string // players, as of the last report
	sent time.Time
}

func isClosed(i *loop.Info) bool { return i.Outcome != loop.OverMoved && (i.Outcome != 0 || i.Locked) }

func (s *lostSeats) report(c *Controller, matches []*host.Match) {
	if s.closed == nil {
		s.closed = map[*host.Match]*closedMatch{}
	}
	for _, m := range s.last {
		if isClosed(m.Info()) && s.closed[m] == nil && m.Awaited() > 0 {
			s.closed[m] = new(closedMatch)
		}
	}
	s.last = slices.Clone(matches)
	for m, x := range s.closed {
		if time.Since(x.sent) >= time.Second && !x.report(c, m) {
			delete(s.closed, m)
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
