package host

import (
	"context"
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

type invokeRequest struct {
	Match    string `json:"match"`
	Method   string `json:"method"`
	Argument []byte `json:"argument"`
}

type invokeResponse struct {
	Reply     []byte  `json:"reply"`
	Error     *string `json:"error,omitempty"`
	Unhandled bool    `json:"unhandled,omitempty"` // Error is not the game's
}

func (h *Host) handleInvoke(ctx context.Context, _ string, in invokeRequest) (out invokeResponse, err error) {
	m, err := h.Find(in.Match)
	if err != nil {
		return out, err
	}
	r, err := m.Ask(ctx, func() (<-chan loop.Reply, error) { return m.Invoke(in.Method, in.Argument) })
	switch {
	case err != nil:
		return out, err
	case r.Err != nil:
		return invokeResponse{Error: new(r.Err.Error()), Unhandled: errors.Is(r.Err, loop.ErrNotInvoked)}, nil
	}
	return invokeResponse{Reply: r.Data}, nil
}

// Ask is Submit for a request that has a reply, and waits for that. After an vocab.ErrUnreachable the match may have
// handled the request; after other errors it has not. Any goroutine.
func (m *Match) Ask(ctx context.Context, request func() (<-chan loop.Reply, error)) (loop.Reply, error) {
	var replies <-chan loop.Reply
	err := m.Submit(ctx, func() (err error) {
		replies, err = request()
		return err
	})
	if err != nil {
		return loop.Reply{}, err
	}
	select {
	case r := <-replies:
		switch {
		case errors.Is(r.Err, loop.ErrOver):
			return r, m.apiError(r.Err)
		case errors.Is(r.Err, loop.ErrUnreleased):
			return r, errUncertain
		}
		return r, nil
	case <-ctx.Done():
		return loop.Reply{}, errUncertain
	}
}

// Invoke calls a method of the game in a match, wherever it runs; see cluster.Node.Invoke.
func (h *Host) Invoke(ctx context.Context, match, method string, argument []byte) ([]byte, error) {
	if len(argument) > game.MaxCallData {
		return nil, fmt.Errorf("%w: the argument has %d bytes, the maximum is %d", game.ErrCallRefused, len(argument),
			game.MaxCallData)
	}
	if _, err := h.cfg.Router.Running(ctx, match); err != nil {
		return nil, fmt.Errorf("%w: match %s: %w", game.ErrCallRefused, match, err)
	}
	in := invokeRequest{match, method, argument}
	out, err := routing.CallOwner(ctx, h.cfg.Router, match, invokeMethod, in)
	switch {
	case err == nil && out.Error == nil:
		return out.Reply, nil
	case err == nil && out.Unhandled:
		return nil, fmt.Errorf("%w: %s", game.ErrCallRefused, *out.Error)
	case err == nil:
		return nil, errors.New(*out.Error)
	}
	for _, unsent := range []error{vocab.ErrNotFound, vocab.ErrOver, vocab.ErrMoved, vocab.ErrBusy, vocab.ErrTooLarge} {
		if errors.Is(err, unsent) {
			return nil, fmt.Errorf("%w: match %s: %w", game.ErrCallRefused, match, err)
		}
	}
	return nil, fmt.Errorf("%w: match %s: %w", game.ErrCallUnknown, match, err)
}
