package loop

import (
	"math"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

func TestClockFollowsTheNodeAndNeverGoesBack(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var offset atomic.Int64
		now := func() time.Time { return time.Now().Add(time.Duration(offset.Load())) }
		anchors := 0
		m, l := startMarket(t, func(c *Config) {
			c.Now = now
			c.Observe = func(_ *Core, rec *journal.Record) {
				if rec != nil && len(rec.Events) > 0 && rec.Events[0].Kind == journal.EventClock {
					anchors++
				}
			}
		})
		wantNow := func() {
			t.Helper()
			if drift := marketOf(t, m).Now - game.Time(now().UnixMilli()); drift < -150 || drift > 150 {
				t.Fatalf("the clock is off by %d ms", drift)
			}
		}
		tell(t, m, l, "ring 3600000")
		wait(3000)
		wantNow()
		if anchors > 1 {
			t.Errorf("%d anchors", anchors)
		}
		offset.Store(int64(2 * time.Hour))
		wait(2)
		wantNow()
		offset.Add(int64(-2 * time.Second))
		wait(2100)
		wantNow()
		if state := marketOf(t, m); state.Back || len(state.Rung) != 1 {
			t.Errorf("%+v", state)
		}
	})
}

func TestWorldWakesForADate(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startMarket(t, nil)
		tell(t, m, l, "ring 86400000")
		ok(t, m.Leave(l))
		wait(40)
		ok(t, m.Stored(m.Tick()))
		wait(2)
		m.Retire(OverMoved, "asleep")
		<-m.Done()
		tick, state := m.Core().Tick(), slices.Clone(m.Core().Save())
		wantLeft := func(c *Core, hours float64) {
			t.Helper()
			if left := float64(c.IdleUntilAt(time.Now())-c.Tick()) / 30 / 3600; math.Abs(left-hours) > 0.001 {
				t.Errorf("it sleeps for %v hours, want %v", left, hours)
			}
		}
		wantLeft(m.Core(), 24)
		time.Sleep(20 * time.Hour)
		c, err := Wake(marketDef(), m.Header(), state, 1000*time.Hour, time.Now()) // as a node with a wrong clock would
		ok(t, err)
		if wantLeft(c, 4); c.Tick() != tick || c.now() != m.Core().now() {
			t.Errorf("sleep has led from tick %d to %d, and moved the clock to %d", tick, c.Tick(), c.now())
		}
		time.Sleep(30 * time.Hour)
		cfg := m.Config()
		cfg.Record = nil
		m, err = Continue(cfg, c, &sink{t: t})
		ok(t, err)
		defer stop(m)
		wait(3)
		if rung := marketOf(t, m).Rung; len(rung) != 1 || game.Time(time.Now().UnixMilli())-rung[0] > 200 {
			t.Errorf("the bell has rung at %v", rung)
		}
	})
}

func TestUpgradeLeavesTheClockAlone(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startMarket(t, nil)
		m.Retire(OverMoved, "asleep")
		<-m.Done()
		next, later := marketDef(), time.Now().Add(time.Hour)
		next.Version, next.Loads = next.Version+1, []uint32{next.Version}
		inner, seen := next.New, game.Time(0)
		next.New = func(s game.Setup) (game.Match, error) {
			w, err := inner(s)
			return datedMigration{w, &seen}, err
		}
		c, err := Wake(next, m.Header(), m.Core().Save(), time.Hour, later)
		ok(t, err)
		if seen != game.Time(later.UnixMilli()) || c.now() != m.Core().now() {
			t.Errorf("the migration has seen %d, and the clock has moved from %d to %d", seen, m.Core().now(), c.now())
		}
	})
}

type datedMigration struct {
	game.Match
	seen *game.Time
}

func (m datedMigration) Migrate(t *game.Tick, _ game.Migration) { *m.seen = t.Now() }
