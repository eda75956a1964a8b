package durable

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/durable/history"
	"github.com/overtime-server/overtime/cluster/internal/durable/storage"
	"github.com/overtime-server/overtime/cluster/internal/host"
)

// historyAgain is the pause after a periodic entry could not be added.
const historyAgain = time.Minute

// historian adds the periodic entries to the histories of the worlds that run on this node. It takes them from the
// store, so it costs their ticks nothing.
type historian struct {
	// static
	node  *storage.Node
	store storage.Store
	life  context.Context
	end   context.CancelFunc
	turn  chan struct{} // has an entry while a world is looked at

	mu   sync.Mutex // orders the start of a goroutine and end
	work sync.WaitGroup
}

func newHistorian(node *storage.Node, store storage.Store) *historian {
	h := &historian{node: node, store: store, turn: make(chan struct{}, 1)}
	h.life, h.end = context.WithCancel(node.Peers.Life())
	return h
}

// follow looks at a world when it continues here, and then whenever an entry is due. It does not block.
func (h *historian) follow(m *host.Match) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.life.Err() != nil {
		return
	}
	h.work.Go(func() { // ends with the match
		pause := history.Interval
		if m.First > 0 { // it is not new
			pause = h.look(m.ID())
		}
		for ; ; pause = h.look(m.ID()) {
			select {
			case <-time.After(pause):
			case <-m.Done():
				return
			case <-h.life.Done():
				return
			}
		}
	})
}

// look adds an entry if one is due, and returns the time until the next one is.
func (h *historian) look(id string) time.Duration {
	select {
	case h.turn <- struct{}{}:
		defer func() { <-h.turn }()
	case <-h.life.Done():
		return history.Interval
	}
	head, err := h.store.ReadHistory(h.life, id, true)
	switch left := history.Interval - time.Since(history.Newest(head).Time); {
	case err != nil:
	case h.node.History <= 0 && len(head) > 0:
		err = h.store.UpdateHistory(h.life, id, func([]byte) ([]byte, error) { return nil, nil })
	case h.node.History <= 0:
	case len(head) > 0 && left > 0:
		return min(left, history.Interval)
	default:
		err = h.add(id)
	}
	if err != nil && !errors.Is(err, admin.ErrNotFound) && h.life.Err() == nil {
		h.node.Log.Warn("cannot update the history of a world", "match", id, "err", err)
	}
	if errors.Is(err, admin.ErrUnreachable) {
		return historyAgain
	}
	return history.Interval
}

// add compares states by the game's part, because the rest changes with every tick.
func (h *historian) add(id string) error {
	x, err := h.store.Read(h.life, id)
	if err != nil || x.File.State == nil {
		return err
	}
	saved, err := x.File.GameState(h.node.Host)
	if err == nil {
		_, err = h.node.Remember(h.life, h.store, id, history.Periodic, x.File, x.File.Standalone(), saved)
	}
	return err
}

// close waits for the goroutines.
func (h *historian) close() {
	h.mu.Lock()
	h.end()
	h.mu.Unlock()
	h.work.Wait()
}
