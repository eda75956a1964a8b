package loop

import (
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// stagedMatch returns a match without a goroutine that ticks in stages, and calls gather in each further tick.
func stagedMatch(t *testing.T, gather func(*Match)) *Match {
	t.Helper()
	m, err := newMatch(Config{ID: "m", Game: counterDef(nil), Hz: 30}, noSink{})
	if err != nil {
		t.Fatal(err)
	}
	m.SetStaged(true)
	if n := ticksUntilStaged(m); n != steadyTicks {
		t.Fatalf("staged after %d ticks, want %d", n, steadyTicks)
	}
	m.gather = func() { gather(m) }
	return m
}

// ticksUntilStaged steps punctual ticks, and gives up after 100.
func ticksUntilStaged(m *Match) (n int) {
	for ; !m.Staged() && n < 100; n++ {
		m.step(time.Since(m.began), true)
	}
	return n
}

// othersRun is an EndStage that takes some virtual time.
func othersRun(m *Match, d time.Duration) {
	time.Sleep(d)
	m.stages.resume(d)
}

func TestEndStageLetsOthersRun(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, func(t *testing.T) {
		m := stagedMatch(t, func(*Match) {})
		var ran atomic.Bool
		go ran.Store(true)
		for range 10 { // now and then the scheduler returns to the goroutine that has yielded
			m.EndStage()
		}
		if !ran.Load() {
			t.Error("a goroutine that was ready has not run")
		}
	})
}

func TestStagesCountOnlyOwnTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const own = 100 * time.Microsecond
		m := stagedMatch(t, func(m *Match) {
			time.Sleep(own)
			othersRun(m, 2*time.Millisecond)
		})
		for range 8 {
			m.step(time.Since(m.began), true)
		}
		if m.load.slowest() != own || m.throttle.cost() != own || m.TickTime() > own {
			t.Errorf("ticks of %v: slowest %v, cost %v, mean %v", own, m.load.slowest(), m.throttle.cost(), m.TickTime())
		}
		if now := time.Since(m.began); m.throttle.ended != now || !m.Staged() {
			t.Errorf("the last tick ended at %v, want %v; staged: %v", m.throttle.ended, now, m.Staged())
		}
	})
}

func TestStagesPauseAfterDelay(t *testing.T) {
	const delay = 2 * queueAfter
	for name, disturb := range map[string]func(*Match){
		"late tick":  func(m *Match) { m.step(time.Since(m.began)-delay, true) },
		"long stage": func(m *Match) { othersRun(m, delay) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m := stagedMatch(t, func(*Match) {})
				disturb(m)
				if n := ticksUntilStaged(m); n != steadyTicks {
					t.Errorf("staged again after %d ticks, want %d", n, steadyTicks)
				}
			})
		})
	}
}
