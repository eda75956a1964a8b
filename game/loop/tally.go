package loop

import (
	"sync/atomic"
	"time"
)

// fewMatches may add to one Stats at every tick. More would make their cores wait for each other's caches.
const fewMatches = 8

// tally is what a match has counted and not yet added to its Stats. Owned by the match's goroutine.
type tally struct {
	ticks, dropped, quiet, messages, corrected        uint64
	applied, merged, late, early, duplicate, commands uint64
	delivered                                         uint64
	duration, lateness, gate                          durations

	due time.Duration // since the match's start
}

// durations is a Histogram with one owner.
type durations struct {
	counts [len(Buckets) + 1]uint32
	sum    time.Duration
}

func (h *durations) add(d time.Duration) {
	i := 0
	for i < len(Buckets) && d > Buckets[i] {
		i++
	}
	h.counts[i]++
	h.sum += d
}

func (h *durations) addTo(to *Histogram) {
	for i, n := range h.counts {
		addCount(&to.counts[i], uint64(n))
	}
	to.sum.Add(int64(h.sum))
}

func addCount(to *atomic.Uint64, n uint64) {
	if n > 0 {
		to.Add(n)
	}
}

// addIfDue is called after every tick.
func (t *tally) addIfDue(s *Stats, now time.Duration) {
	if now < t.due {
		return
	}
	if t.addTo(s); s.running.Load() > fewMatches {
		t.due = now + time.Second
	}
}

// addTo empties the tally.
func (t *tally) addTo(s *Stats) {
	addCount(&s.Ticks, t.ticks)
	addCount(&s.Dropped, t.dropped)
	addCount(&s.Quiet, t.quiet)
	addCount(&s.Messages, t.messages)
	addCount(&s.Applied, t.applied)
	addCount(&s.Merged, t.merged)
	addCount(&s.Late, t.late)
	addCount(&s.Early, t.early)
	addCount(&s.Corrected, t.corrected)
	addCount(&s.Duplicate, t.duplicate)
	addCount(&s.Commands, t.commands)
	addCount(&s.Topics.Delivered, t.delivered)
	t.duration.addTo(&s.Duration)
	t.lateness.addTo(&s.Lateness)
	t.gate.addTo(&s.Gate)
	*t = tally{}
}
