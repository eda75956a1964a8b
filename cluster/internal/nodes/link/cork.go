package link

import (
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

const (
	corkTimeout = 2 * time.Millisecond // the longest that a message waits for the rest of its batch
	corkPenalty = 8                    // batches that do not wait for a goroutine after it was slow
	corkShards  = 64                   // at most; a Cork uses one for each core
)

// A Cork delays messages while a batch of goroutines that were woken together is still working, so that all their
// messages to a peer leave in one write. No message waits for more than 2 ms, and calls and heartbeats never wait. The
// zero value is ready to use, and a nil Cork delays nothing. Safe for concurrent use.
type Cork struct {
	shards [corkShards]corkShard
	made   atomic.Uint32 // holds so far
	held   atomic.Int32  // shards with holds on the current batch

	mu      sync.Mutex        // guards the following; taken once for each batch and writer
	writers []chan<- struct{} // that wait for the batch; about one per connection
	timer   *time.Timer
}

// corkShard counts some of a Cork's holds. Only the first and the last of a batch touch the Cork itself.
type corkShard struct {
	mu    sync.Mutex // guards the following
	batch uint64     // counts timeouts
	holds int        // on the current batch
	late  int        // those of them from before the last timeout
	_     [32]byte   // fills a cache line
}

// A Hold is one goroutine's part in the batches of a Cork. Safe for concurrent use.
type Hold struct {
	cork  *Cork
	shard *corkShard // nil without a cork

	// guarded by the shard's mu
	held  bool
	batch uint64
	skip  int // batches left to stay out of
}

// NewHold returns a Hold that is not acquired.
func (c *Cork) NewHold() *Hold {
	if c == nil {
		return &Hold{}
	}
	return &Hold{cork: c, shard: &c.shards[c.made.Add(1)%uint32(min(runtime.GOMAXPROCS(0), corkShards))]}
}

// Acquire says that the goroutine is about to be woken, and will send messages. Repeated calls count as one.
func (h *Hold) Acquire() {
	s := h.shard
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case h.held:
	case h.skip > 0:
		h.skip--
	default:
		h.held, h.batch = true, s.batch
		if s.holds++; s.holds == 1 {
			h.cork.held.Add(1)
		}
	}
}

// Release says that the goroutine has sent its messages, after working for the given time. If that was long, the next
// batches do not wait for it. Release may be called without Acquire.
func (h *Hold) Release(worked time.Duration) {
	if h.shard != nil && h.release(worked) {
		h.cork.signal()
	}
}

// release reports whether this was the last hold of the batch.
func (h *Hold) release(worked time.Duration) (last bool) {
	s := h.shard
	s.mu.Lock()
	defer s.mu.Unlock()
	if worked > corkTimeout/2 {
		h.skip = corkPenalty
	}
	if h.held && s.batch-h.batch <= 1 {
		if h.batch != s.batch {
			s.late--
		}
		s.holds--
		last = s.holds == 0 && h.cork.held.Add(-1) == 0
	}
	h.held = false
	return last
}

// delay reports whether a writer must wait for the current batch. If so, it is signaled later.
func (c *Cork) delay(writer chan<- struct{}) bool {
	if c == nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.held.Load() == 0:
		return false
	case c.timer == nil:
		c.timer = time.AfterFunc(corkTimeout, c.timeOut)
	case len(c.writers) == 0:
		c.timer.Reset(corkTimeout)
	}
	c.writers = append(c.writers, writer)
	return true
}

// timeOut lets the waiting messages leave. A hold outlasts one timeout, or the rest of a long batch would need a write
// for each message. After the second, its goroutine counts as hanging.
func (c *Cork) timeOut() {
	for i := range c.shards {
		s := &c.shards[i]
		s.mu.Lock()
		if s.holds > 0 {
			s.holds -= s.late
			if s.batch, s.late = s.batch+1, s.holds; s.holds == 0 {
				c.held.Add(-1)
			}
		}
		s.mu.Unlock()
	}
	c.signal()
}

// signal wakes the writers of a batch that has ended.
func (c *Cork) signal() {
	c.mu.Lock()
	defer c.mu.Unlock()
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
