package netcode

import (
	"os"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"
)

// virtualBell rings in virtual time, and notes when.
type virtualBell struct {
	timer *time.Timer
	gone  chan struct{}
	begin time.Time
	rang  []time.Duration // read when the alarm is closed
}

func (b *virtualBell) ring(in time.Duration) { b.timer.Reset(in) }

func (b *virtualBell) wait() error {
	select {
	case <-b.timer.C:
		b.rang = append(b.rang, time.Since(b.begin))
		return nil
	case <-b.gone:
		return os.ErrClosed
	}
}

func (b *virtualBell) close() error {
	close(b.gone)
	return nil
}

// Everybody is woken when their time has come, and not much later, whatever the order.
func TestAlarmRings(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		type order struct{ pause, in time.Duration }
		orders := rapid.SliceOfN(rapid.Custom(func(r *rapid.T) order {
			return order{
				time.Duration(rapid.IntRange(0, 500).Draw(r, "pause, 10 us")) * 10 * time.Microsecond,
				time.Duration(rapid.IntRange(1, 4000).Draw(r, "in, 10 us")) * 10 * time.Microsecond,
			}
		}), 1, 40).Draw(r, "orders")
		synctest.Test(t, func(*testing.T) {
			b := &virtualBell{timer: time.NewTimer(time.Hour), gone: make(chan struct{}), begin: time.Now()}
			a := newAlarmShard(b)
			var all sync.WaitGroup
			for _, o := range orders {
				time.Sleep(o.pause)
				wake, at := make(chan struct{}, 1), time.Now().Add(o.in)
				a.at(at, wake)
				all.Go(func() {
					<-wake
					if late := time.Since(at); late < 0 || late > alarmSlack {
						r.Errorf("woken %v late", late)
					}
				})
			}
			all.Wait()
			if err := a.close(); err != nil {
				r.Fatal(err)
			}
			if len(b.rang) > len(orders) {
				r.Errorf("rang %d times for %d", len(b.rang), len(orders))
			}
			if a.at(time.Now(), nil) {
				r.Error("a closed alarm takes orders")
			}
		})
	})
}

// Those who are close together are woken at once.
func TestAlarmRingsOnceForNeighbours(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &virtualBell{timer: time.NewTimer(time.Hour), gone: make(chan struct{}), begin: time.Now()}
		a := newAlarmShard(b)
		wake := make(chan struct{}, 6)
		for _, in := range []int{2000, 1040, 1000, 1020, 2030, 1060} { // in us
			a.at(b.begin.Add(time.Duration(in)*time.Microsecond), wake)
		}
		for range cap(wake) {
			<-wake
		}
		_ = a.close()
		want := []time.Duration{1040 * time.Microsecond, 1060 * time.Microsecond, 2030 * time.Microsecond}
		if !slices.Equal(b.rang, want) {
			t.Errorf("rang at %v, want %v", b.rang, want)
		}
	})
}

// What is more than an alarm keeps is left to the runtime's timers.
func TestAlarmIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAlarmShard(&virtualBell{timer: time.NewTimer(time.Hour), gone: make(chan struct{}), begin: time.Now()})
		for i := range maxAlarms + 10 {
			a.at(time.Now().Add(time.Duration(i%phases+1)*time.Second), nil)
		}
		if a.waiters != maxAlarms || len(a.due) != phases || a.at(time.Now(), nil) {
			t.Errorf("%d wait at %d moments", a.waiters, len(a.due))
		}
		_ = a.close()
	})
}

// The system's clock rings for what it was set to last, and is let go of while somebody waits for it.
func TestAlarmOfTheSystem(t *testing.T) {
	a, err := NewAlarm()
	if err != nil {
		t.Skip("no timerfd here: ", err)
	}
	defer a.Close()
	b, err := newKernelClock()
	if err != nil {
		t.Fatal(err)
	}
	b.ring(time.Hour)
	b.ring(time.Millisecond)
	if err := b.wait(); err != nil {
		t.Fatal(err)
	}
	b.ring(time.Hour)
	ended := make(chan error)
	go func() { ended <- b.wait() }()
	_ = b.close()
	if err := <-ended; err == nil {
		t.Error("a closed clock rang")
	}
}

// countingHold counts the calls of a Hold.
type countingHold struct{ acquired, released atomic.Int32 }

func (h *countingHold) Acquire()              { h.acquired.Add(1) }
func (h *countingHold) Release(time.Duration) { h.released.Add(1) }

// Every hold of a batch is acquired before its first match wakes. An alarm that a newer one replaced acquires none.
func TestAlarmAcquiresHoldsFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &virtualBell{timer: time.NewTimer(time.Hour), gone: make(chan struct{}), begin: time.Now()}
		a := newAlarmShard(b)
		defer a.close()
		var hold countingHold
		wake := make(chan struct{}, 8)
		for range 3 {
			a.add(waiter{time.Millisecond, wake, &holder{hold: &hold}})
		}
		early := &holder{hold: &hold}
		a.add(waiter{time.Millisecond, wake, early})
		a.add(waiter{time.Second, wake, early})
		<-wake
		if n := hold.acquired.Load(); n != 3 {
			t.Errorf("%d holds were acquired when the first match woke, want 3", n)
		}
	})
}

// Matches share one shard while they are few, and then spread over all. They go on ticking when the alarm is closed.
func TestAlarmShards(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var a Alarm
		for range 3 {
			bell := &virtualBell{timer: time.NewTimer(time.Hour), gone: make(chan struct{}), begin: time.Now()}
			a.shards = append(a.shards, newAlarmShard(bell))
		}
		e := startEdge(t, func(c *Config) { c.Alarm = &a })
		defer e.stop()
		grow := func(to int) (waiters []int) {
			for i := len(e.srv.Matches()); i < to; i++ {
				e.match(strconv.Itoa(i), nil)
			}
			synctest.Wait()
			for _, s := range a.shards {
				s.mu.Lock()
				waiters = append(waiters, s.waiters)
				s.mu.Unlock()
			}
			return waiters
		}
		if got := grow(shardMatches); got[0] != shardMatches {
			t.Errorf("few matches wait at %v", got)
		}
		if got := grow(5 * shardMatches); slices.Min(got) < shardMatches {
			t.Errorf("many matches wait at %v", got)
		}
		_ = a.Close()
		time.Sleep(time.Second)
		for _, m := range e.srv.Matches() {
			if m.Tick() < 29 {
				t.Fatalf("match %s is at tick %d", m.ID(), m.Tick())
			}
		}
	})
}
