package playerapi_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/client"
)

func wantTotal(t *testing.T, s *client.Server, want int64) {
	t.Helper()
	b, err := s.Board(t.Context(), "total", client.Page{})
	check(t, err)
	if b.Me == nil && want != 0 || b.Me != nil && b.Me.Points != want {
		t.Fatalf("the entry is %+v, want %d points", b.Me, want)
	}
}

// playTwoRounds starts a node on which the first round adds 1 point and then calls backend, and the second adds 10.
func playTwoRounds(t *testing.T, cfg *cluster.Config, backend func()) (node, *client.Server) {
	cfg.Data = t.TempDir()
	cfg.OnResult = func(r cluster.Result, w *cluster.Writes) {
		if r.Round == 2 {
			w.Add("total", r.Players[0].ID, 10)
		} else if r.Round == 1 {
			w.Add("total", r.Players[0].ID, 1)
			backend()
		}
	}
	n := start(t, *cfg)
	ada := n.player("Ada")
	match := connect(t)(ada.Quickplay(t.Context(), "")).Match
	for range 2 {
		n.event(t, match, "round")
		time.Sleep(time.Second)
	}
	time.Sleep(5 * time.Second)
	return n, ada
}

func TestAFailedOnResultIsTriedAgain(t *testing.T) {
	for name, c := range map[string]struct {
		downtime time.Duration
		recovers bool
	}{"it recovers": {time.Hour, true}, "it never does": {24 * time.Hour, false}} {
		t.Run(name, func(t *testing.T) {
			simtest.Loopback(t, func(t *testing.T) {
				var up atomic.Bool
				var successes atomic.Int32
				var cfg cluster.Config
				n, ada := playTwoRounds(t, &cfg, func() {
					if !up.Load() {
						panic("the backend is down")
					}
					successes.Add(1)
				})
				wantTotal(t, ada, 10)
				n.stop()
				time.Sleep(c.downtime)
				up.Store(c.recovers)
				ada.URL = start(t, cfg).url
				time.Sleep(2 * time.Minute)
				wantTotal(t, ada, 11)
				if c.recovers && successes.Load() != 1 {
					t.Errorf("%d calls have succeeded", successes.Load())
				}
			})
		})
	}
}

func TestASlowOnResultHoldsUpNothing(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		_, ada := playTwoRounds(t, new(cluster.Config), func() { time.Sleep(20 * time.Second) })
		wantTotal(t, ada, 10)
		if p, err := ada.Profile(t.Context()); string(p.Saves["visits"]) == "" {
			t.Errorf("the save is not stored: %v", err)
		}
		time.Sleep(15 * time.Second)
		wantTotal(t, ada, 11)
	})
}

func TestAHangingOnResultRunsOnceAndIsGivenUp(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		var calls atomic.Int32
		var cfg cluster.Config
		release := make(chan struct{})
		free := sync.OnceFunc(func() { close(release) })
		defer free()
		n, ada := playTwoRounds(t, &cfg, func() {
			calls.Add(1)
			<-release
		})
		time.Sleep(3 * time.Minute)
		if got := calls.Load(); got != 1 {
			t.Errorf("%d calls run for one round", got)
		}
		n.stop()
		time.Sleep(24 * time.Hour)
		ada.URL = start(t, cfg).url
		time.Sleep(3 * time.Minute)
		free()
		time.Sleep(2 * time.Minute)
		wantTotal(t, ada, 10)
		if got := calls.Load(); got != 2 {
			t.Errorf("%d calls, want one in each process", got)
		}
	})
}
