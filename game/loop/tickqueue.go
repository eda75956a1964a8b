package loop

import (
	"runtime"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"time"
)

// yieldEvery is for how long the ticks of a queue run before other goroutines get the core.
const yieldEvery = 5 * time.Millisecond

// tickQueue lets late ticks start one by one, so that they wait here and not in front of links and connections in the
// runtime's scheduler. Its head is runnable, and wakes the next tick as soon as it gets a core. So no tick waits while
// a core is idle, nor for another that is slow or blocks. Safe for concurrent use.
type tickQueue struct {
	busy atomic.Bool // it has a head; written with mu held

	mu      sync.Mutex // guards the following
	waiting []*turn    // behind the head, the next one last; at most one for each match
	since   time.Time  // when it was last empty
	yielded time.Time
}

// turn is a match's place in a tickQueue.
type turn struct {
	rank time.Time     // the earliest goes first
	head chan struct{} // of size 1: it has become the head
}

// wait blocks until a tick may start, and reports true. It gives the place up and reports false if wake comes first.
func (q *tickQueue) wait(t *turn, wake <-chan struct{}) bool {
	q.enter(t, time.Now())
	select {
	case <-t.head:
	case <-wake:
		if q.leave(t) {
			return false
		}
		<-t.head
	}
	if q.mustYield(time.Now()) {
		// Goroutines that the network wakes go to the scheduler's global queue, which is rarely served while matches
		// wake each other. Queuing there too gives them their turn.
		runtime.Gosched()
	}
	q.advance()
	return true
}

func (q *tickQueue) enter(t *turn, now time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.busy.Load() {
		i := sort.Search(len(q.waiting), func(i int) bool { return !q.waiting[i].rank.After(t.rank) })
		q.waiting = slices.Insert(q.waiting, i, t)
		return
	}
	q.busy.Store(true)
	q.since = now
	t.head <- struct{}{}
}

// leave reports false if the turn has become the head.
func (q *tickQueue) leave(t *turn) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	i := slices.Index(q.waiting, t)
	if i >= 0 {
		q.waiting = slices.Delete(q.waiting, i, i+1)
	}
	return i >= 0
}

func (q *tickQueue) mustYield(now time.Time) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if now.Sub(q.yielded) < yieldEvery {
		return false
	}
	q.yielded = now
	return true
}

// advance is called by the head when its tick starts.
func (q *tickQueue) advance() {
	q.mu.Lock()
	defer q.mu.Unlock()
	n := len(q.waiting)
	if n == 0 {
		q.busy.Store(false)
		return
	}
	q.waiting[n-1].head <- struct{}{}
	q.waiting = slices.Delete(q.waiting, n-1, n)
}

// standing returns for how long some tick has been waiting for a core at every instant.
func (q *tickQueue) standing(now time.Time) time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.busy.Load() {
		return 0
	}
	return now.Sub(q.since)
}
