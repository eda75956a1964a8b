package durable

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/history"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
)

const (
	// historyAgain is how often the historian looks for worlds that are due, and the pause after a failure.
	historyAgain = time.Minute
	// maxWoken bounds the worlds that wait for the historian after they have continued. Further ones are counted, and
	// have their turn after historyAgain if they still run.
	maxWoken = 1024
)

// historian adds the periodic entries to the histories of the worlds that run on this node, one at a time. It takes
// them from the store, so it costs their ticks nothing. It also erases the histories of worlds that ended long ago.
type historian struct {
	// static
	node   *storage.Node
	store  storage.Store
	folder storage.Histories // which may have some from before the node joined a cluster
	life   context.Context
	end    context.CancelFunc
	woken  chan string
	work   sync.WaitGroup

	mu       sync.Mutex      // guards the following
	turns    map[string]turn // of the worlds that run here, or have done so in the last hour
	overflow int             // worlds for which woken had no room, since the last sweep
}

// turn says when a world is next compared with its history. The history cannot, if the world has not changed.
type turn struct {
	onWake  time.Time // when it continues after this
	running time.Time // or else at this time, if it runs
}

func newHistorian(node *storage.Node, store storage.Store, folder storage.Histories) *historian {
	h := &historian{node: node, store: store, folder: folder, woken: make(chan string, maxWoken),
		turns: map[string]turn{}}
	h.life, h.end = context.WithCancel(node.Peers.Life())
	return h
}

// follow notes that a world has started or continues here. It does not block.
func (h *historian) follow(id string, isNew bool) {
	now := time.Now()
	h.mu.Lock()
	defer h.mu.Unlock()
	t, soon := h.turns[id], now.Add(historyAgain)
	if isNew {
		t.running = now.Add(history.Interval)
	} else if !now.Before(t.onWake) {
		select {
		case h.woken <- id:
			t.onWake = soon
		default:
			h.overflow++
		}
	}
	if t.running.Before(soon) { // the host does not have it yet, so a sweep would forget it
		t.running = soon
	}
	h.turns[id] = t
}

// start starts the goroutine, which ends with close.
func (h *historian) start() {
	h.work.Go(func() {
		ticker := time.NewTicker(historyAgain)
		defer ticker.Stop()
		var expired time.Time
		for {
			select {
			case id := <-h.woken:
				h.serve(id)
			case <-ticker.C:
				h.sweep()
				if time.Since(expired) >= history.Interval {
					expired = time.Now()
					h.expire()
				}
			case <-h.life.Done():
				return
			}
		}
	})
}

// sweep serves the running worlds that are due, and forgets the others. Those that wake meanwhile go first, since
// their entries are to precede a visit.
func (h *historian) sweep() {
	due, overflow := h.takeDue()
	if overflow > 0 {
		h.node.Log.Warn("worlds wake faster than their histories are written: entries skipped", "worlds", overflow)
	}
	for _, id := range due {
		for range len(h.woken) {
			h.serve(<-h.woken)
		}
		if h.node.Host.Get(id) != nil {
			h.serve(id)
		}
	}
}

func (h *historian) expire() {
	span := h.node.History
	err := errors.Join(expireHistories(h.life, h.folder, span), expireHistories(h.life, h.store, span))
	if err != nil && h.life.Err() == nil {
		h.node.Log.Warn("cannot delete the histories of ended worlds", "err", err)
	}
}

func (h *historian) takeDue() (due []string, overflow int) {
	now := time.Now()
	h.mu.Lock()
	defer h.mu.Unlock()
	for id, t := range h.turns {
		if !now.Before(t.running) {
			due = append(due, id)
			delete(h.turns, id)
		}
	}
	overflow, h.overflow = h.overflow, 0
	return due, overflow
}

func (h *historian) serve(id string) {
	if h.life.Err() != nil {
		return
	}
	pause := h.look(id)
	next := time.Now().Add(pause)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.turns[id] = turn{next, next}
}

// look adds an entry if one is due, and returns the time until the next one is.
func (h *historian) look(id string) time.Duration {
	head, err := h.store.ReadHistory(h.life, id, true)
	switch left := history.Interval - time.Since(history.Newest(head).Time); {
	case err != nil:
	case h.node.History <= 0 && len(head) > 0:
		_, err = eraseHistory(h.life, h.store, id)
	case h.node.History <= 0:
	case len(head) > 0 && left > 0:
		return min(left, history.Interval)
	default:
		err = h.add(id)
	}
	if err != nil && !errors.Is(err, vocab.ErrNotFound) && h.life.Err() == nil {
		h.node.Log.Warn("cannot update the history of a world", "match", id, "err", err)
	}
	if errors.Is(err, vocab.ErrUnreachable) {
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

// close waits for the goroutine.
func (h *historian) close() {
	h.end()
	h.work.Wait()
}
