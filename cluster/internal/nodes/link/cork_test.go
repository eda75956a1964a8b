package link

import (
	"testing"
	"testing/synctest"
	"time"
)

func corkedOutbox(c *Cork) *outbox {
	o := newOutbox(1 << 20)
	o.cork = c
	return o
}

func putMessage(o *outbox) { o.put(&frame{typ: frameMessage, body: []byte("tick")}, 0) }

// signaled reports whether the writer was woken, and then takes what is queued as the writer would.
func signaled(o *outbox) bool {
	synctest.Wait()
	select {
	case <-o.wake:
		b, _, _ := o.take()
		o.wrote(len(b))
		o.back(b)
		return true
	default:
		return false
	}
}

func TestCorkWakesEachWriterOncePerBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Cork
		a, b := corkedOutbox(&c), corkedOutbox(&c)
		if putMessage(a); !signaled(a) {
			t.Fatal("a message outside a batch waits")
		}
		holds := []*Hold{c.NewHold(), c.NewHold(), c.NewHold()}
		for _, h := range holds {
			h.Acquire()
			h.Acquire()
		}
		for i, h := range holds {
			putMessage(a)
			putMessage(b)
			h.Release(0)
			if last := i == len(holds)-1; signaled(a) != last || signaled(b) != last {
				t.Fatalf("after hold %d the writers are woken: %v", i, !last)
			}
		}
	})
}

func TestCorkDelaysOnlyMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Cork
		o := corkedOutbox(&c)
		c.NewHold().Acquire()
		putMessage(o)
		if o.put(&frame{typ: framePing}, 0); !signaled(o) {
			t.Error("a ping waits for the batch")
		}
	})
}

func TestCorkGathersTheRestOfALongBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Cork
		o, holds := corkedOutbox(&c), []*Hold{c.NewHold(), c.NewHold(), c.NewHold()}
		for range 3 {
			for _, h := range holds {
				h.Acquire()
			}
			putMessage(o)
			if time.Sleep(corkTimeout); !signaled(o) {
				t.Fatal("a message still waits after the timeout")
			}
			for i, h := range holds {
				putMessage(o)
				h.Release(0)
				if last := i == len(holds)-1; signaled(o) != last {
					t.Fatalf("after hold %d the writer is woken: %v", i, !last)
				}
			}
		}
	})
}

// A goroutine that hangs or is slow delays two batches by the timeout, and no later one.
func TestCorkDoesNotWaitForSlowHold(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Cork
		o, slow, quick := corkedOutbox(&c), c.NewHold(), c.NewHold()
		batch := func() bool {
			slow.Acquire()
			quick.Acquire()
			putMessage(o)
			quick.Release(0)
			return signaled(o)
		}
		for i := range 2 {
			if batch() {
				t.Fatalf("batch %d did not wait", i)
			}
			if time.Sleep(corkTimeout); !signaled(o) {
				t.Fatalf("batch %d still waits after the timeout", i)
			}
		}
		if !batch() {
			t.Fatal("a batch waits for a goroutine that hangs")
		}
		for range 3 * corkPenalty {
			if slow.Release(20 * time.Millisecond); !batch() {
				t.Fatal("a batch waits for a goroutine that is slow")
			}
		}
		for range corkPenalty - 1 {
			slow.Release(0)
			batch()
		}
		if slow.Release(0); batch() {
			t.Fatal("a goroutine that is quick again stays out of batches")
		}
	})
}

func TestCorkAllocatesNothing(t *testing.T) {
	var c Cork
	h, wake := c.NewHold(), make(chan struct{}, 1)
	allocs := testing.AllocsPerRun(100, func() {
		h.Acquire()
		c.delay(wake)
		h.Release(0)
	})
	if allocs > 0 {
		t.Errorf("%v allocations per batch", allocs)
	}
}

func TestOutboxKeepsItsBuffers(t *testing.T) {
	o := newOutbox(1 << 20)
	allocs := testing.AllocsPerRun(100, func() {
		putMessage(o)
		b, _, _ := o.take()
		o.wrote(len(b))
		o.back(b)
		o.take() // the writer looks again before it waits
	})
	if allocs > 0 {
		t.Errorf("%v allocations per write", allocs)
	}
}

// Only the first and the last holds of a batch need what all cores share.
func TestCorkIsNotLockedWithinBatch(t *testing.T) {
	var c Cork
	c.NewHold().Acquire()
	c.mu.Lock()
	defer c.mu.Unlock()
	for range 2 * corkShards {
		h := c.NewHold()
		h.Acquire()
		h.Release(0)
	}
	if n := c.held.Load(); n != 1 {
		t.Errorf("%d shards are held, want 1", n)
	}
}
