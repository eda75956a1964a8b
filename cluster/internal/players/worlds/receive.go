package worlds

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	// settleTime is how long arriving players wait for their sender to let go of their saves, which it may never do.
	settleTime = 10 * time.Second
)

func (s *Service) handleSerial(_ context.Context, _ string, match string) (uint32, error) {
	m, err := s.cfg.Host.Find(match)
	if err != nil {
		return 0, err
	}
	if i := m.Info(); i.Outcome == 0 {
		return i.Serial, nil
	}
	return 0, vocab.ErrMoved
}

type offerRequest struct {
	Match    string `json:"match"`
	Transfer []byte `json:"transfer"` // loop.Transfer.Append

	Release host.Release `json:"release,omitempty"` // of the sender
}

// offerResponse is empty if the transfer is accepted.
type offerResponse struct {
	Refusal   string  `json:"refusal,omitempty"`
	Door      bool    `json:"door,omitempty"` // has made the Refusal
	Forgotten bool    `json:"forgotten,omitempty"`
	Serial    *uint32 `json:"serial,omitempty"` // with which a stale offer is to be repeated
}

// handleOffer answers once no crash can change the answer.
func (s *Service) handleOffer(ctx context.Context, _ string, in offerRequest) (out offerResponse, err error) {
	x, err := loop.ParseTransfer(in.Transfer)
	if err != nil {
		return out, fmt.Errorf("%w: %w", vocab.ErrInvalid, err)
	}
	m, err := s.cfg.Host.Find(in.Match)
	if err != nil {
		return out, err
	}
	// The ids of seats are the same in all games, except for early accounts.
	for i := 0; i < len(x.Players) && s.cfg.Host.Players().UsesFirstGuest(m.Config().Game.Name); i++ {
		if x.Players[i].ID, err = m.EntryID(ctx, x.Players[i].ID); err != nil {
			return out, err
		}
	}
	if games := s.cfg.Host.Games(); games.Precede(in.Release) || m.Info().LaterVersion != 0 {
		x.Data = games.Mark(m.Config().Game, x.Data, in.Release)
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
		out.Refusal, out.Door = r.Err.Error(), m.RefusedByDoor(&x, r.Err)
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
	limited, cancel := context.WithTimeout(ctx, settleTime)
	defer cancel()
	_, _ = host.AwaitInfo(limited, m.Match.Match, func(i *loop.Info) bool {
		return i.Serial > x.Target.Serial && !slices.Contains(i.Unsettled, x.Target.Key)
	})
	return retry(ctx, func(error) bool { return true }, func() error {
		// A world that has failed keeps the arrival for later, and must not take its players from where they are.
		if i, err := m.AwaitTick(ctx, m.First+1); err != nil || i.Failure != "" {
			return err
		}
		var players []journal.Join
		for _, p := range x.Players {
			players = append(players, p.Join())
		}
		if s.cfg.Saves == nil {
			return errors.New("this node has no store")
		}
		players, err := s.cfg.Saves.LoadSaves(ctx, m.Match, players)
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
	_, err := host.AwaitInfo(ctx, m, func(i *loop.Info) bool { return !slices.ContainsFunc(i.Inbound, waits) })
	return err == nil
}
