package memory

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const (
	mib   = 1 << 20
	limit = 128 * mib
)

// fakeHeap is collected only on request, which is the worst case. It also takes the log.
type fakeHeap struct {
	mu      sync.Mutex
	reading Reading
	held    int64
	log     bytes.Buffer
}

func (h *fakeHeap) Read() Reading {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.reading
}

func (h *fakeHeap) Collect() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.reading.Live, h.reading.Cycles = h.held, h.reading.Cycles+1
}

func (h *fakeHeap) Write(b []byte) (int, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.log.Write(b)
}

// allocate frees memory if kept is negative. It returns what is held now.
func (h *fakeHeap) allocate(kept, garbage int) int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.held += int64(kept)
	h.reading.Allocated += int64(max(0, kept) + garbage)
	return h.held
}

func withBudget(t *testing.T, f func(*testing.T, *Budget, *fakeHeap)) {
	synctest.Test(t, func(t *testing.T) {
		h := &fakeHeap{reading: Reading{Limit: limit}}
		b := New(h, slog.New(slog.NewTextHandler(h, nil)))
		go b.Run(t.Context())
		f(t, b, h)
	})
}

func TestBurstsFillTheNodeAndNoMore(t *testing.T) {
	for name, game := range map[string]struct{ state, unsaved, garbage int }{
		"worlds":                {state: mib / 2},
		"large worlds":          {state: 2 * mib},
		"data beside the state": {state: 100, unsaved: 5 * mib},
		"garbage":               {state: mib / 2, garbage: 50 * mib},
	} {
		t.Run(name, func(t *testing.T) {
			withBudget(t, func(t *testing.T, b *Budget, h *fakeHeap) {
				for burst := range 3 {
					for i := range 100 {
						go func() {
							done, err := b.Admit(t.Context())
							if err != nil {
								return
							}
							time.Sleep(10 * time.Millisecond)
							h.allocate(3*game.state+game.unsaved, game.garbage)
							b.Started(fmt.Sprint(burst, i), game.state)
							done()
							time.Sleep(2 * time.Second)
							h.allocate(4*game.state, 0)
						}()
					}
					time.Sleep(10 * time.Second)
					if held := h.allocate(0, 0); held < limit*55/100 || held > limit*80/100 {
						t.Errorf("after burst %d, matches hold %d MiB", burst, held/mib)
					}
				}
			})
		})
	}
}

func TestShortageIsReportedAndEnds(t *testing.T) {
	withBudget(t, func(t *testing.T, b *Budget, h *fakeHeap) {
		h.allocate(95*mib, 0)
		h.Collect()
		time.Sleep(time.Minute)
		if _, err := b.Admit(t.Context()); !errors.Is(err, ErrShort) || b.Spare(0) {
			t.Errorf("Admit: %v; Spare: %v", err, b.Spare(0))
		}
		if s := b.Status(); !s.Short || s.Capacity < 1 || s.Refused != 1 {
			t.Errorf("%#v", s)
		}
		if b.CheckCopy("big", 2*mib, false) == nil || b.CheckMove("big", 2*mib, false) != nil ||
			b.CheckMove("huge", 9*mib, false) == nil {
			t.Error("a match that has to move must get all free memory, and no more")
		}
		if b.CheckCopy("a", mib, true) != nil || b.CheckCopy("b", mib, true) == nil {
			t.Error("want room for exactly one standby")
		}
		h.allocate(-60*mib, 0)
		time.Sleep(15 * time.Second)
		if s := b.Status(); b.CheckNew() != nil || s.Short || s.Used != 35*mib {
			t.Errorf("after memory was freed: %#v", s)
		}
		cycles := h.Read().Cycles
		if time.Sleep(time.Hour); h.Read().Cycles != cycles {
			t.Error("collections are forced without a shortage")
		}
		if log := h.log.String(); strings.Count(log, "WARN") != 1 || strings.Count(log, "no longer") != 1 {
			t.Error(log)
		}
	})
}

func TestAllCopiesFitAsMatches(t *testing.T) {
	withBudget(t, func(t *testing.T, b *Budget, h *fakeHeap) {
		copies := 0
		for ; b.CheckCopy(fmt.Sprint(copies), mib/2, true) == nil; copies++ {
			h.allocate(copyFactor*mib/2, 0)
			b.SetCopy(fmt.Sprint(copies), mib/2)
			time.Sleep(5 * time.Second)
		}
		if need := copies * matchFactor * mib / 2; need < limit*3/4 || need > limit*85/100 {
			t.Errorf("%d copies need %d MiB as matches", copies, need/mib)
		}
		for i := range copies {
			b.SetCopy(fmt.Sprint(i), 0)
			h.allocate(-copyFactor*mib/2, 0)
		}
		if time.Sleep(10 * time.Second); b.Status().Used != 0 {
			t.Errorf("without copies: %v", b.Status())
		}
	})
}

func TestStartsThatHangKeepNobodyOut(t *testing.T) {
	withBudget(t, func(t *testing.T, b *Budget, _ *fakeHeap) {
		var admitted atomic.Int32
		for range 10 {
			go func() {
				if _, err := b.Admit(t.Context()); err == nil {
					admitted.Add(1)
				}
			}()
		}
		if time.Sleep(guessTime + time.Millisecond); admitted.Load() != 10 {
			t.Errorf("%d of 10 admitted", admitted.Load())
		}
	})
}

func TestHeapLimit(t *testing.T) {
	const none = math.MaxInt64
	for _, c := range []struct{ system, collector, want int64 }{
		{0, none, 0}, {0, limit, limit}, {1000 * mib, none, 900 * mib}, {limit, none, 96 * mib},
		{1000 * mib, 950 * mib, 950 * mib}, {1000 * mib, 1000 * mib, 900 * mib}, {32 * mib, none, 16 * mib},
	} {
		if got := heapLimit(c.system, c.collector); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestProcessCountsNoGarbage(t *testing.T) {
	p := &process{children: func() int64 { return 0 }, system: func() int64 { return 0 }, collector: math.MaxInt64}
	data := make([]byte, 64*mib)
	p.Collect()
	with := p.Read()
	runtime.KeepAlive(data)
	p.Collect()
	if without := p.Read(); with.Live-without.Live < 60*mib || without.Cycles <= with.Cycles || with.Allocated < 64*mib {
		t.Errorf("%+v with 64 MiB of data, %+v without", with, without)
	}
}
