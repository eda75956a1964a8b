package netcode

import (
	"slices"
	"sync"
	"time"
)

// alarmSlack is how much later than asked for somebody may be woken, so that all whose times are that close are woken at once.
const alarmSlack = 50 * time.Microsecond

// maxAlarms bounds who waits for an Alarm; who comes then is refused.
const maxAlarms = 4096

// Alarm wakes matches when their ticks are due, by a timer of the kernel (timerfd). The runtime's own timers come up to a
// millisecond late in a process that is idle, for it waits for them with epoll_wait, which counts milliseconds, and often wakes in vain before.
// One serves all matches of a process.
type Alarm struct {
	clock kernelClock
	begin time.Time // base of all times
	ended sync.WaitGroup

	mu     sync.Mutex
	due    []waiter      // latest first, at most maxAlarms
	set    time.Duration // what the clock was set to last; 0: it is not set
	closed bool          // nobody is woken any more
}

// waiter is who is woken at a time.
type waiter struct {
	at     time.Duration
	wake   chan<- struct{}
	holder *holder // may be nil
}

// A Hold delays a node's writes to other nodes during a match's tick; link.Hold is one. Its methods are called from
// several goroutines, and must not block.
type Hold interface {
	// Acquire is called before the matches that tick together are woken.
	Acquire()
	// Release is called after the tick, with the time that the match's ticks take. It may come without Acquire.
	Release(worked time.Duration)
}

// holder acquires a match's Hold when its alarm rings, and releases it when the match sets the next one.
type holder struct {
	alarm *Alarm
	hold  Hold
	match *Match
	due   time.Duration // of the newest alarm; a match that ticks early leaves an older one. Guarded by the alarm's mu
}

// at is the match's loop.Config.Alarm.
func (h *holder) at(t time.Time, wake chan<- struct{}) bool {
	<-h.match.ready
	ok := h.alarm.add(waiter{t.Sub(h.alarm.begin), wake, h})
	h.hold.Release(h.match.TickTime())
	return ok
}

// kernelClock is a timer of the kernel.
type kernelClock interface {
	ring(in time.Duration) // once, later. Called by one at a time, and not after close
	wait() error           // until it rings, or is closed, which is an error
	close() error
}

// NewAlarm returns an alarm with a goroutine of its own, which Close ends. Error: the system has no timerfd.
func NewAlarm() (*Alarm, error) {
	clock, err := newKernelClock()
	if err != nil {
		return nil, err
	}
	return newAlarm(clock), nil
}

func newAlarm(clock kernelClock) *Alarm {
	a := &Alarm{clock: clock, begin: time.Now()}
	a.ended.Go(a.run)
	return a
}

// Close ends the alarm. At may still be called.
func (a *Alarm) Close() error {
	a.mu.Lock()
	a.closed = true
	err := a.clock.close()
	a.mu.Unlock()
	a.ended.Wait()
	return err
}

// At sends to wake, unless it is full, when a time has come. It returns false if it will not: it is closed, or too many wait. Any goroutine; it
// does not block.
func (a *Alarm) At(t time.Time, wake chan<- struct{}) bool {
	return a.add(waiter{at: t.Sub(a.begin), wake: wake})
}

func (a *Alarm) add(x waiter) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if x.holder != nil {
		x.holder.due = x.at
	}
	if a.closed || len(a.due) == maxAlarms {
		return false
	}
	i, _ := slices.BinarySearchFunc(a.due, x, func(e, x waiter) int { return int(x.at - e.at) })
	a.due = slices.Insert(a.due, i, x)
	if a.set == 0 || x.at+alarmSlack <= a.set {
		a.armLocked(time.Since(a.begin))
	}
	return true
}

// run wakes those whose time has come whenever the clock rings, and sets it for the next.
func (a *Alarm) run() {
	var batch []waiter
	for a.clock.wait() == nil {
		batch = a.takeDue(batch[:0])
		for _, x := range batch { // all before the first one can finish on another core
			if x.holder != nil {
				x.holder.hold.Acquire()
			}
		}
		for _, x := range batch {
			select {
			case x.wake <- struct{}{}:
			default:
			}
		}
		clear(batch)
	}
	a.mu.Lock()
	a.closed, a.due = true, nil
	a.mu.Unlock()
}

// takeDue moves the waiters whose time has come to batch, earliest first, and sets the clock for the rest.
func (a *Alarm) takeDue(batch []waiter) []waiter {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Since(a.begin)
	n := len(a.due)
	for ; n > 0 && a.due[n-1].at <= now; n-- {
		if x := a.due[n-1]; x.holder == nil || x.holder.due == x.at {
			batch = append(batch, x)
		}
	}
	clear(a.due[n:])
	a.due, a.set = a.due[:n], 0
	if n > 0 && !a.closed {
		a.armLocked(now)
	}
	return batch
}

// armLocked sets the clock for the next waiter, and for those who come soon after. Called with mu held, before Close, and with somebody
// asleep.
func (a *Alarm) armLocked(now time.Duration) {
	i := len(a.due) - 1
	for limit := a.due[i].at + alarmSlack; i > 0 && a.due[i-1].at <= limit; {
		i--
	}
	a.set = max(a.due[i].at, now+1)
	a.clock.ring(a.set - now)
}
