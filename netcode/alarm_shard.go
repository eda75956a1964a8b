package netcode

import (
	"slices"
	"sort"
	"sync"
	"time"
)

const (
	alarmSlack = 50 * time.Microsecond // by which a waiter may be woken late, together with its neighbours
	maxAlarms  = 1 << 16               // waiters of a shard; more are refused
	maxSpare   = 2 * phases            // empty lists of waiters that a shard keeps
)

// kernelClock is a timer of the kernel.
type kernelClock interface {
	ring(in time.Duration) // once, later. Called by one at a time, and not after close
	wait() error           // until it rings, or is closed, which is an error; it may also return in vain
	close() error
}

// alarmShard is one clock and its goroutine. Safe for concurrent use.
type alarmShard struct {
	clock kernelClock
	begin time.Time // base of all times
	ended sync.WaitGroup

	mu      sync.Mutex    // guards the following
	due     []moment      // earliest first
	waiters int           // in all of those
	spare   [][]waiter    // for new moments
	set     time.Duration // what the clock was set to last; 0: it is not set
	closed  bool
}

// moment has the waiters that are woken at once. Matches tick in batches, so there are few moments.
type moment struct {
	first, last time.Duration // at most alarmSlack apart
	waiters     []waiter
}

// waiter is who is woken at a time.
type waiter struct {
	at     time.Duration
	wake   chan<- struct{}
	holder *holder // may be nil
}

func (x waiter) signal() {
	select {
	case x.wake <- struct{}{}:
	default:
	}
}

func newAlarmShard(clock kernelClock) *alarmShard {
	a := &alarmShard{clock: clock, begin: time.Now()}
	a.ended.Go(a.run)
	return a
}

func (a *alarmShard) close() error {
	a.mu.Lock()
	a.closed = true
	err := a.clock.close()
	a.mu.Unlock()
	a.ended.Wait()
	return err
}

// at is Alarm.At.
func (a *alarmShard) at(t time.Time, wake chan<- struct{}) bool {
	return a.add(waiter{at: t.Sub(a.begin), wake: wake})
}

func (a *alarmShard) add(x waiter) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if x.holder != nil {
		x.holder.due = x.at
	}
	if a.closed || a.waiters == maxAlarms {
		return false
	}
	m := a.momentLocked(x.at)
	m.first, m.last, m.waiters = min(m.first, x.at), max(m.last, x.at), append(m.waiters, x)
	if a.waiters++; a.set == 0 || a.set != a.due[0].last {
		a.armLocked(time.Since(a.begin))
	}
	return true
}

// momentLocked finds or inserts the moment for a time.
func (a *alarmShard) momentLocked(at time.Duration) *moment {
	i := sort.Search(len(a.due), func(i int) bool { return a.due[i].last >= at })
	switch {
	case i < len(a.due) && a.due[i].last-at <= alarmSlack:
		return &a.due[i]
	case i > 0 && at-a.due[i-1].first <= alarmSlack:
		return &a.due[i-1]
	}
	m := moment{first: at, last: at}
	if n := len(a.spare) - 1; n >= 0 {
		m.waiters, a.spare = a.spare[n], a.spare[:n]
	}
	a.due = slices.Insert(a.due, i, m)
	return &a.due[i]
}

// run wakes those whose time has come whenever the clock rings, and sets it for the next.
func (a *alarmShard) run() {
	var batch []waiter
	for a.clock.wait() == nil {
		batch = a.takeDue(batch[:0])
		for _, x := range batch { // all before the first one can finish on another core
			if x.holder != nil {
				x.holder.hold.Acquire()
			}
		}
		for _, x := range batch {
			x.signal()
		}
		clear(batch)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, m := range a.due {
		for _, x := range m.waiters {
			time.AfterFunc(x.at-time.Since(a.begin), x.signal)
		}
	}
	a.closed, a.due = true, nil
}

// takeDue moves the waiters whose time has come to batch, and sets the clock for the rest.
func (a *alarmShard) takeDue(batch []waiter) []waiter {
	a.mu.Lock()
	defer a.mu.Unlock()
	now, n := time.Since(a.begin), 0
	for ; n < len(a.due) && a.due[n].last <= now; n++ {
		waiters := a.due[n].waiters
		for _, x := range waiters {
			if x.holder == nil || x.holder.due == x.at {
				batch = append(batch, x)
			}
		}
		a.waiters -= len(waiters)
		if clear(waiters); len(a.spare) < maxSpare {
			a.spare = append(a.spare, waiters[:0])
		}
	}
	a.due, a.set = slices.Delete(a.due, 0, n), 0
	if len(a.due) > 0 && !a.closed {
		a.armLocked(now)
	}
	return batch
}

// armLocked sets the clock for the first moment.
func (a *alarmShard) armLocked(now time.Duration) {
	a.set = a.due[0].last
	a.clock.ring(max(1, a.set-now))
}
