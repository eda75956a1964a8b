package loop

import (
	"errors"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
)

// A world whose Step or Loaded fails sends its players away with their saves, and continues under a fix with everything
// that it had not handled.
func TestFailedWorldReturnsTheSaves(t *testing.T) {
	for _, inLoaded := range []bool{false, true} {
		inFarm(t, func(t *testing.T, f *farmRig) {
			a, away := f.enter("a"), f.enter("away")
			cut(f.Match, away)
			f.send(a, "buy", "x")
			wait(1)
			if r := <-f.offer("k1", "party", Traveler{ID: "t"}); r.Err != nil {
				t.Fatal(r.Err)
			}
			f.send(a, "plant", "timer")
			wait(1)
			ok(t, f.Resolve(1, []byte(`"X"`), nil))
			offered, newcomer := f.offer("k2", "gold"), &link{name: "newcomer"}
			ok(t, f.Attach(newcomer, f.who("newcomer")))
			f.broken.Store(true)
			f.unloaded.Store(inLoaded)
			wait(2)
			late := &link{name: "late"}
			ok(t, f.Attach(late, f.who("late")))
			wait(2)
			if a.gone != GoneFailed || a.why != FailedText || newcomer.gone != GoneFailed ||
				late.refused != RefusedFailed || !errors.Is((<-offered).Err, game.ErrCallRefused) {
				t.Errorf("a %+v, newcomer %+v, late %+v", a, newcomer, late)
			}
			save := "left"
			if inLoaded { // Leave would see a state that is out of date
				save = "joined"
			}
			f.wantReturned("a", save)
			f.wantReturned("away", save)
			f.wantReturned("newcomer", "")
			wait(10 * 30)
			if i := f.Info(); i.Outcome != 0 || !strings.Contains(i.Failure, "skip_test.go:") || len(i.Inbound) > 0 {
				t.Fatalf("while the saves are not stored: %+v", i)
			}
			ok(t, f.Stored(f.Tick()))
			<-f.Done()
			if f.sink.over != OverFailed || !f.Halted() || f.cfg.Stats.Failed.Load() != 1 {
				t.Errorf("outcome %v", f.sink.over)
			}

			fixed, cfg := &farmRig{t: t}, Config{ID: "m"}
			fixed.configure(&cfg)
			core, err := Upgrade(cfg.Game, f.Header(), f.Core().Save())
			ok(t, err)
			fixed.Match, err = Continue(cfg, core, &sink{t: t, cfg: cfg})
			ok(t, err)
			defer stop(fixed.Match)
			fixed.want(0, "left away", "left a", "x: X", "got party", "timer")
		})
	}
}
