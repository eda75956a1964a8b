package netcode

import (
	"errors"
	"runtime"
	"sync/atomic"
	"time"
)

// shardMatches is how many matches a server gets before it uses another shard of its Alarm, which costs a wake-up.
const shardMatches = 64

// Alarm wakes matches when their ticks are due, by timers of the kernel (timerfd). The runtime's own timers come up to
// a millisecond late in a process that is idle, for it waits for them with epoll_wait, which counts milliseconds, and
// often wakes in vain before. One serves all matches of a process, with a shard for each core.
type Alarm struct {
	shards []*alarmShard // static
	turn   atomic.Uint32 // counts the calls of shard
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
	alarm *alarmShard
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

// NewAlarm returns an alarm with goroutines of its own, which Close ends. Error: the system has no timerfd.
func NewAlarm() (*Alarm, error) {
	a := &Alarm{}
	for range runtime.GOMAXPROCS(0) {
		clock, err := newKernelClock()
		if err != nil {
			return nil, errors.Join(err, a.Close())
		}
		a.shards = append(a.shards, newAlarmShard(clock))
	}
	return a, nil
}

// Close ends the alarm, and leaves those who wait to the runtime's timers. At may still be called.
func (a *Alarm) Close() (err error) {
	for _, s := range a.shards {
		err = errors.Join(err, s.close())
	}
	return err
}

// At sends to wake, unless it is full, when a time has come. It returns false if it will not: it is closed, or too many
// wait. Any goroutine; it does not block.
func (a *Alarm) At(t time.Time, wake chan<- struct{}) bool { return a.shards[0].at(t, wake) }

// shard returns the shard for a new match of a server that has so many.
func (a *Alarm) shard(matches int) *alarmShard {
	return a.shards[a.turn.Add(1)%uint32(min(len(a.shards), 1+matches/shardMatches))]
}
