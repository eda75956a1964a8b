package lockout

import (
	"slices"
	"sync"
	"time"
)

const (
	// Recently is how far a Window looks back, which is as far as the alerts do.
	Recently    = 5 * time.Minute
	sampleEvery = 10 * time.Second
)

// A Window tells how much some counters have grown recently. The zero value is ready. Any goroutine.
type Window struct {
	mu      sync.Mutex
	samples []sample          // of the last Recently, oldest first
	before  map[string]uint64 // the last one that is older
}

type sample struct {
	at     time.Time
	counts map[string]uint64
}

// Observe calls read if a sample is due, and keeps its result. Call it about once a second.
func (w *Window) Observe(now time.Time, read func() map[string]uint64) {
	w.mu.Lock()
	for len(w.samples) > 0 && now.Sub(w.samples[0].at) >= Recently {
		w.before = w.samples[0].counts
		w.samples = slices.Delete(w.samples, 0, 1)
	}
	due := len(w.samples) == 0 || now.Sub(w.samples[len(w.samples)-1].at) >= sampleEvery
	w.mu.Unlock()
	if !due {
		return
	}
	counts := read()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.samples = append(w.samples, sample{now, counts})
}

// Growth returns how much of a counter's present count is recent.
func (w *Window) Growth(name string, count uint64) uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return count - min(count, w.before[name])
}
