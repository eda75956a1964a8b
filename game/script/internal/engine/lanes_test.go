package engine

import (
	"testing"
	"testing/synctest"
	"time"
)

// setup is the party of a match that is being set up with some settings, or with "" that of a tick.
type setup string

func (setup) PlayerIDs() []string { return nil }
func (setup) Withdrawn() bool     { return false }
func (s setup) Settings() []byte  { return []byte(s) }

// fullPool returns a pool that lacks the memory for a fourth engine, and spreads sessions over the three that it has.
// They have no processes, so they take no requests.
func fullPool() *Pool {
	pool := &Pool{cfg: Config{Cores: 3}, began: time.Now(), done: make(chan struct{}), lacksMemory: true}
	pool.change.L = &pool.mu
	pool.cost.Store(int64(fill))
	for range 3 {
		pool.engines = append(pool.engines, &process{pool: pool})
	}
	return pool
}

func TestNestedSessionDoesNotWaitForItsOuterOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // which fails at a deadlock
		pool := fullPool()
		var outers []*Session
		for range pool.engines {
			s := pool.NewTenant().Open(setup(""))
			s.attach(0)
			s.sent = headerSize
			outers = append(outers, s)
		}
		for _, outer := range outers {
			tenant := outer.tenant
			tenant.heavyUntil = time.Hour
			inner := tenant.Open(setup(""))
			inner.attach(0)
			own := inner.engine
			inner.Close()
			outer.attach(0)
			if outer.engine != own || outer.sent != 0 {
				t.Error("the outer session does not begin again on the tenant's engine")
			}
			outer.Close()
		}
		for i, p := range pool.engines {
			if !p.status().usable || p.open.Load() != 0 {
				t.Errorf("engine %d is not free", i)
			}
		}
	})
}

func TestSlowSettingsPutOnlyUnknownOnesOnTrial(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool := fullPool()
		run := func(settings setup, takes time.Duration, want lane) {
			t.Helper()
			s, now := pool.NewTenant().Open(settings), pool.now()
			if w := s.place(now); w.lane != want || w.rank != now {
				t.Errorf("%q: lane %d and rank %v, want %d and %v", settings, w.lane, w.rank, want, now)
			}
			s.worked, s.replied = takes, now
			s.Close()
		}
		run("small", 0, shared)
		run("huge", time.Second, shared)
		run("huge", time.Second, trial)
		run("larger still", time.Second, trial)
		run("small", 0, shared)
		run("", 0, shared)
		run("medium", 0, trial)
		run("medium", time.Second, shared)
		run("medium", 0, trial)
		time.Sleep(suspectFor)
		run("new", 0, shared)
	})
}
