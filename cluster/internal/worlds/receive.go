package worlds

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	serialMethod  = "transfer_serial"
	offerMethod   = "transfer_offer"
	settleMethod  = "transfer_settle"
	inboundMethod = "transfer_inbound"

	// settleTime is how long arriving players wait for their sender to let go of their saves, which it may never do.
	settleTime = 10 * time.Second
	// lookEvery is how often the Info of a match is read while its arrivals wait.
	lookEvery = 4 * time.Millisecond
)

func (s *Service) handleSerial(_ context.Context, _ string, match string) (uint32, error) {
	m, err := s.cfg.Host.Find(match)
	if err != nil {
		return 0, err
	}
	if i := m.Info(); i.Outcome == 0 {
		return i.Serial, nil
	}
	return 0, admin.ErrMoved
}

type offerRequest struct {
	Match    string `json:"match"`
	Transfer []byte `json:"transfer"` // loop.Transfer.Append
}

// offerResponse is empty if the transfer is accepted.
type offerResponse struct {
	Refusal   string  `json:"refusal,omitempty"`
	Forgotten bool    `json:"forgotten,omitempty"`
	Serial    *uint32 `json:"serial,omitempty"` // with which a stale offer is to be repeated
}

// handleOffer answers once no crash can change the answer.
func (s *Service) handleOffer(ctx context.Context, _ string, in offerRequest) (out offerResponse, err error) {
	x, err := loop.ParseTransfer(in.Transfer)
	if err != nil {
		return out, fmt.Errorf("%w: %w", admin.ErrInvalid, err)
	}
	m, err := s.cfg.Host.Find(in.Match)
	if err != nil {
		return out, err
	}
	r, err := m.Ask(ctx, func() (<-chan loop.Reply, error) { return m.Offer(&x) })
	switch {
	case err != nil:
		return out, err
	case errors.Is(r.Err, loop.ErrForgotten):
		return offerResponse{Forgotten: true}, nil
	case errors.Is(r.Err, loop.ErrStale):
		return offerResponse{Serial: new(m.Info().Serial)}, nil
	case errors.Is(r.Err, game.ErrCallRefused):
		out.Refusal = r.Err.Error()
	case r.Err != nil:
		return out, peers.Unavailable("the match is busy") // it may have taken a copy of the offer in the same tick
	}
	return out, m.AwaitSync(ctx, r.Tick)
}

// handleSettle answers once the receipt is settled for good: the sender does not say it again.
func (s *Service) handleSettle(ctx context.Context, _ string, in loop.Target) (out peers.Nothing, err error) {
	m, err := s.cfg.Host.Find(in.Match)
	if err == nil {
		err = m.Commit(ctx, func() error { return m.Settle(in) })
	}
	if err == nil {
		now, _ := m.Clock()
		err = m.SyncThrough(ctx, now+1)
	}
	return out, err
}

// arrive runs loop.StageArrive of a call.
func (s *Service) arrive(ctx context.Context, m *host.Match, x *loop.Transfer, call uint32) error {
	for end := time.Now().Add(settleTime); ctx.Err() == nil && time.Now().Before(end); time.Sleep(lookEvery) {
		if i := m.Info(); i.Serial > x.Target.Serial && !slices.Contains(i.Unsettled, x.Target.Key) {
			break
		}
	}
	return retry(ctx, func(error) bool { return true }, func() error {
		var players []journal.Join
		for _, p := range x.Players {
			players = append(players, p.Join())
		}
		if s.cfg.Progress == nil {
			return errors.New("this node has no store")
		}
		players, err := s.cfg.Progress.LoadSaves(ctx, m.Match, players)
		if err != nil {
			return err
		}
		r, err := m.Ask(ctx, func() (<-chan loop.Reply, error) { return m.Arrive(call, players) })
		return errors.Join(err, r.Err)
	})
}

// AwaitSeat waits while a transfer loads the save of a player who has connected to its receiver. It reports false if
// ctx ends first.
func AwaitSeat(ctx context.Context, m *loop.Match, player string) bool {
	waits := func(in loop.Inbound) bool { return in.ID == player && !in.Seated }
	for slices.ContainsFunc(m.Info().Inbound, waits) && m.Info().Outcome == 0 {
		if time.Sleep(lookEvery); ctx.Err() != nil {
			return false
		}
	}
	return true
}

// Arrival is a seat that a transfer has given to a player who has not connected to it yet.
type Arrival struct {
	Match string       `json:"match"`
	Game  string       `json:"game"`
	From  game.Origin  `json:"from"`
	Who   journal.Join `json:"who"`
}

func (s *Service) handleInbound(_ context.Context, _ string, ids []string) (list []Arrival, _ error) {
	for _, m := range s.cfg.Host.All() {
		i := m.Info()
		for _, in := range i.Inbound {
			if i.Outcome == 0 && slices.Contains(ids, in.ID) {
				list = append(list, Arrival{i.ID, i.Game, in.From, in.Join()})
			}
		}
	}
	return list, nil
}

// Inbound returns where a transfer from a match has taken a player with some ids, unless they have connected there.
// from may be "" for any match.
func (s *Service) Inbound(ctx context.Context, from string, ids ...string) (Arrival, bool) {
	if !s.Transfers() {
		return Arrival{}, false
	}
	parts, _ := peers.CallAll[[]Arrival](ctx, s.cfg.Peers, inboundMethod, ids) // a silent node cannot seat them either
	for _, a := range slices.Concat(parts...) {
		if from == "" || a.From.Match == from {
			return a, true
		}
	}
	return Arrival{}, false
}
