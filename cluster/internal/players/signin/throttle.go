package signin

import (
	"sync"
	"time"
)

// A node's share of Discord's limit of 50 requests a second.
const (
	throttleEvery = time.Second / 15
	throttleBurst = 30
)

// throttle limits the requests to one part of a provider's API. It is safe for concurrent use.
type throttle struct {
	mu     sync.Mutex
	full   time.Time // when the whole burst is available again
	paused time.Time // no requests until then
}

// allow reports whether a request may be made now, and counts it.
func (t *throttle) allow(now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	used := max(0, t.full.Sub(now))
	if now.Before(t.paused) || used > (throttleBurst-1)*throttleEvery {
		return false
	}
	t.full = now.Add(used + throttleEvery)
	return true
}

func (t *throttle) pause(until time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.paused = until
}
