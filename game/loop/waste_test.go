package loop

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
)

// wastefulDef returns the counter, in which "say 400ms" reports that it has taken so long. ran counts those reports.
func wastefulDef(ran *int) game.Def {
	return counterDef(func(_ *counter, t *game.Tick) {
		tracker := cause.Of(t)
		for i, e := range t.Events {
			took, err := time.ParseDuration(strings.TrimPrefix(string(e.Data), "say "))
			id := tracker.At(cause.Events, i)
			if err == nil {
				tracker.Run(id, cause.Detail{}, func() {
					*ran++
					tracker.Spend(id, int64(took))
				})
			}
		}
	})
}

func TestWastedTimeDelaysCommandsInAllMatches(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var governor Governor
		var ran int
		config := func(c *Config) { c.Game, c.Governor = wastefulDef(&ran), &governor }
		first, _ := startTest(t, config)
		second, _ := startTest(t, config)
		a := enter(t, first, "a", who("a"))
		again := enter(t, second, "a", who("a"))
		b := enter(t, second, "b", who("b"))
		for range 3 {
			tell(t, first, a, "say 402ms")
		}
		wait(1)
		tell(t, second, again, "say late")
		tell(t, second, b, "say prompt")
		wait(30)
		if heard(second) != "2:say prompt;" {
			t.Errorf("with a debt of 1.2 s: %q", heard(second))
		}
		wait(40)
		if heard(second) != "2:say prompt;1:say late;" || !a.holds() || !again.holds() {
			t.Errorf("after 2 s: %q, %+v, %+v", heard(second), a, again)
		}

		// The backlog of a debtor runs at a tenth of the time, and none of it is lost.
		ran = 0
		for range 10 {
			tell(t, first, a, "say 402ms")
		}
		wait(30 * 10)
		if ran != 3 {
			t.Errorf("%d commands have run in 10 s", ran)
		}
		wait(30 * 30)
		if ran != 10 || !a.holds() {
			t.Errorf("%d commands have run in 40 s, %+v", ran, a)
		}
	})
}

func TestCheapCommandsAreNoDebt(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var ran int
		m, _ := startTest(t, func(c *Config) { c.Game = wastefulDef(&ran) })
		a := enter(t, m, "a", who("a"))
		for range 150 {
			tell(t, m, a, "say 2ms")
		}
		wait(1)
		if ran != 150 || m.waste.debts.some.Load() {
			t.Errorf("%d commands have run", ran)
		}
	})
}

func TestBurstOfSlowCommandsIsDroppedAndJournaled(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var file bytes.Buffer
		var ran int
		m, _ := startTest(t, func(c *Config) { c.Game, c.Record = wastefulDef(&ran), &file })
		a, b := enter(t, m, "a", who("a")), enter(t, m, "b", who("b"))
		for n := range uint32(40) {
			ok(t, m.Command(a, n+1, []byte("say 402ms")))
		}
		ok(t, m.Command(b, 1, []byte("say kept")))
		wait(3)
		if ran != 5 || heard(m) != "2:say kept;" || a.holds() || !b.holds() {
			t.Errorf("%d slow commands have run; heard %q, %+v, %+v", ran, heard(m), a, b)
		}
		stop(m)
		head, recs, _ := readJournal(t, file.Bytes())
		played, err := NewCore(counterDef(nil), head) // in which nothing takes time
		ok(t, err)
		ok(t, played.Replay(recs))
	})
}
