package link

import (
	"sync"
	"time"
)

const (
	corkTimeout = 2 * time.Millisecond // the longest that a message waits for the rest of its batch
	corkPenalty = 8                    // batches that do not wait for a goroutine after it was slow
)

// A Cork delays messages while a batch of goroutines that were woken together is still working, so that all their
// messages to a peer leave in one write. No message waits for more than 2 ms, and calls and heartbeats never wait. The
// zero value is ready to use, and a nil Cork delays nothing. Safe for concurrent use.
type Cork struct {
	mu      sync.Mutex
	batch   uint64            // number of the current batch
	holds   int               // on the current batch
	writers []chan<- struct{} // that wait for it; about one per connection
	timer   *time.Timer
}

// A Hold is one goroutine's part in the batches of a Cork. Safe for concurrent use.
type Hold struct {
	cork *Cork

	// guarded by the cork's mu
	held  bool
	batch uint64
	skip  int // batches left to stay out of
}

// NewHold returns a Hold that is not acquired.
func (c *Cork) NewHold() *Hold { return &Hold{cork: c} }

// Acquire says that the goroutine is about to be woken, and will send messages. Repeated calls count as one.
func (h *Hold) Acquire() {
	c := h.cork
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case h.held:
	case h.skip > 0:
		h.skip--
	default:
		h.held, h.batch = true, c.batch
		c.holds++
	}
}

// Release says that the goroutine has sent its messages, after working for the given time. If that was long, the next
// batches do not wait for it. Release may be called without Acquire.
func (h *Hold) Release(worked time.Duration) {
	c := h.cork
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if worked > corkTimeout/2 {
		h.skip = corkPenalty
	}
	if h.held && h.batch == c.batch {
		if c.holds--; c.holds == 0 {
			c.flushLocked()
		}
	}
	h.held = false
}

// delay reports whether a writer must wait for the current batch. If so, it is signaled later.
func (c *Cork) delay(writer chan<- struct{}) bool {
	if c == nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.holds == 0:
		return false
	case c.timer == nil:
		c.timer = time.AfterFunc(corkTimeout, c.flush)
	case len(c.writers) == 0:
		c.timer.Reset(corkTimeout)
	}
	c.writers = append(c.writers, writer)
	return true
}

func (c *Cork) flush() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.flushLocked()
}

// flushLocked ends the current batch, and signals its writers.
func (c *Cork) flushLocked() {
	c.batch, c.holds = c.batch+1, 0
	if len(c.writers) > 0 {
		c.timer.Stop()
	}
	for _, w := range c.writers {
		select {
		case w <- struct{}{}:
		default:
		}
	}
	clear(c.writers)
	c.writers = c.writers[:0]
}
