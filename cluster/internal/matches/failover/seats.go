package failover

import (
	"context"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/backoff"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game/loop"
)

// promisedSeats are the reservations of a match that has moved. Before journal.Format10, its state lacks them.
type promisedSeats struct {
	Match string         `json:"match"`
	Seats []promisedSeat `json:"seats"`
}

type promisedSeat struct {
	Player string        `json:"player"`
	Left   time.Duration `json:"left"`
}

// passSeats tells the new owner of a match who has yet to come. The lobby does that for the players of tickets. If it
// fails, as with a node of an earlier release, those whom the state lacks are newcomers there.
func (f *Failover) passSeats(ctx context.Context, h *host.Match, target string) {
	i, in := h.Info(), promisedSeats{Match: h.ID()}
	pending, _ := h.Reservations(i)
	for _, r := range pending {
		if r.Ticket == "" {
			in.Seats = append(in.Seats, promisedSeat{r.Player, time.Until(r.Until)})
		}
	}
	if len(in.Seats) == 0 || i.Outcome != 0 && i.Outcome != loop.OverMoved {
		return
	}
	ctx, cancel := f.peers.WithLimit(ctx, time.Second, target)
	defer cancel()
	for range backoff.Attempts(ctx, 5*time.Millisecond, 100*time.Millisecond) {
		if runs, err := peers.Call(ctx, f.peers, target, seatsMethod, in); runs || err != nil {
			return
		}
	}
}

// handleSeats reports whether the match runs here yet.
func (f *Failover) handleSeats(_ context.Context, _ string, in promisedSeats) (bool, error) {
	m := f.host.Get(in.Match)
	if m == nil {
		return false, nil
	}
	for _, s := range in.Seats {
		if !m.Promised(s.Player) {
			m.Reserve(host.Reservation{Player: s.Player, Until: time.Now().Add(s.Left)})
		}
	}
	return true, nil
}
