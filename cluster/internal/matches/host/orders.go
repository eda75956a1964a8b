package host

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	moveTime   = time.Second      // for which an order waits while its match is handed over
	commitTime = 2 * time.Second  // for which it waits until the match cannot lose it any more
	endTime    = 15 * time.Second // for a match to end: the calls that players await, and its recording on a slow disk
)

// errUncertain is the answer to an order of which another node may not know that continues the match.
var errUncertain = fmt.Errorf("%w: the standby has not confirmed the change, so a failover could undo it",
	vocab.ErrUnreachable)

// HoldOrders holds orders back while the match is handed over. What came before is in its inbox when HoldOrders returns.
func (m *Match) HoldOrders() { m.gate.shut() }

// TakeOrders lets orders in again.
func (m *Match) TakeOrders() { m.gate.open() }

// Submit puts something into a match's inbox with order, which returns loop.ErrOver, loop.ErrBusy or loop.ErrSize, once the match is not being
// handed over. After vocab.ErrMoved it has not: the match continues elsewhere.
func (m *Match) Submit(ctx context.Context, order func() error) error {
	limit := time.NewTimer(moveTime)
	defer limit.Stop()
	for {
		shut, err := m.gate.pass(order)
		if shut == nil {
			return m.apiError(err)
		}
		select {
		case <-shut:
		case <-m.gone:
			return m.apiError(loop.ErrOver)
		case <-limit.C:
			return vocab.ErrMoved
		case <-ctx.Done():
			return vocab.ErrMoved
		}
	}
}

// Commit is Submit, and returns when what order put into the inbox survives this node: the ticks that can have taken it have been released,
// so another node has them, or there is none that could continue. An error that wraps vocab.ErrUnreachable says that it may or may not have
// been heeded.
func (m *Match) Commit(ctx context.Context, order func() error) error {
	if err := m.Submit(ctx, order); err != nil || !m.replicated {
		return err
	}
	now, _ := m.Clock()
	last := now + 2 // the next one may have emptied the inbox just before
	ctx, cancel := context.WithTimeout(ctx, commitTime)
	defer cancel()
	m.Replicate(last)
	if m.released.await(ctx, last, m.gone) {
		return nil
	}
	select {
	case <-m.gone:
		if !m.Moved() && !m.Stopped() {
			return nil // the end was released
		}
	default:
	}
	return errUncertain
}

// ended waits for a match to be over, which it is not where it continues elsewhere.
func (m *Match) ended(ctx context.Context) error {
	select {
	case <-m.gone:
		switch {
		case m.Moved(), m.Exit() == Fenced, m.Exit() == Failed:
			return vocab.ErrMoved
		case m.Stopped() && m.replicated:
			return errUncertain
		}
		return nil
	case <-time.After(endTime):
		return fmt.Errorf("%w: timed out waiting for the match to end", vocab.ErrBusy)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// apiError translates why a match refused an order into an error of the API.
func (m *Match) apiError(err error) error {
	switch {
	case errors.Is(err, loop.ErrOver) && (m.Moved() || m.interrupted() || m.Revives() && m.Exit() != Ended):
		return vocab.ErrMoved
	case errors.Is(err, loop.ErrOver):
		return vocab.ErrOver
	case errors.Is(err, loop.ErrBusy):
		return fmt.Errorf("%w: %w", vocab.ErrBusy, err)
	case errors.Is(err, loop.ErrSize):
		return fmt.Errorf("%w for a match", vocab.ErrTooLarge)
	}
	return err
}
