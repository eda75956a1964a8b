package loop

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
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
			f.breakForGood()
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

			fixed := f.fix()
			defer stop(fixed.Match)
			fixed.want(0, "left away", "left a", "x: X", "timer")
			fixed.arrive("t")
			fixed.want(0, "left away", "left a", "x: X", "timer", "got party")
		})
	}
}

// breakForGood has every Step fail as if that had gone on for 10 s, so that the next tick stops the world.
func (f *farmRig) breakForGood() {
	f.broken.Store(true)
	ok(f.t, f.Look(func(uint32, game.Match) { f.faults.steps.inARow = ticks(maxStepless, f.cfg.Hz) }))
}

// fix continues a world that has failed with a game that does not.
func (f *farmRig) fix() *farmRig {
	wait(2)
	_ = f.Stored(f.Tick()) // else it has left already
	<-f.Done()
	fixed, cfg := &farmRig{t: f.t, leases: f.leases}, Config{ID: "m"}
	fixed.configure(&cfg)
	core, err := Upgrade(cfg.Game, f.Header(), f.Core().Save())
	ok(f.t, err)
	fixed.Match, err = Continue(cfg, core, &sink{t: f.t, cfg: cfg})
	ok(f.t, err)
	return fixed
}

// arrive loads the save of the player whom a pending arrival waits for.
func (f *farmRig) arrive(id string) {
	f.t.Helper()
	calls := f.Info().Pending.Calls
	i := slices.IndexFunc(calls, func(c Call) bool { return pending.StageOf(&c.Call) == StageArrive })
	if i < 0 {
		f.t.Fatalf("no arrival is pending: %+v", calls)
	}
	_, err := f.Arrive(calls[i].Number, []journal.Join{f.who(id).Who})
	ok(f.t, err)
}

// A bug that Step and Leave share leaves no ghosts behind.
func TestLeavesThatPanicInAFailedWorldWaitForTheFix(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farmRig) {
		f.enter("a")
		f.enter("fragile")
		f.broken.Store(true)
		wait(10*30 - 1)
		if i := f.Info(); len(i.Present) != 2 {
			t.Errorf("the world has stopped too early: %+v", i)
		}
		wait(3)
		f.wantReturned("a", "left")
		f.wantReturned("fragile", "joined")
		fixed := f.fix()
		defer stop(fixed.Match)
		fixed.want(0, "left a", "left fragile")
	})
}

// An arrival whose players are seated in the very tick that fails gets them again after the fix. A refusal cannot, so
// its data is logged.
func TestFailureAmidTransfers(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farmRig) {
		f.send(f.enter("a"), "travel", "5 gold")
		ok(t, (<-f.offer("k", "loot", Traveler{ID: "t"})).Err)
		wait(2)
		f.arrive("t")
		f.breakForGood()
		resolveStage(t, f.Match, StageFind, nil, game.ErrCallRefused)
		wait(2)
		f.wantReturned("t", "")
		fixed := f.fix()
		defer stop(fixed.Match)
		fixed.want(0, "left a", "sent 5 gold: refused")
		fixed.wantLog(`players [a]; data \"5 gold\"`)
		fixed.arrive("t")
		fixed.want(0, "left a", "sent 5 gold: refused", "got loot")
		if i := fixed.Info(); !slices.Contains(i.Present, "t") || strings.Contains(fixed.log.String(), "loot") {
			t.Errorf("present %v\n%s", i.Present, &fixed.log)
		}
	})
}

func TestArrivalWithoutItsPlayersIsLogged(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farmRig) {
		ok(t, (<-f.offer("k", "loot", Traveler{ID: "t"})).Err)
		wait(2)
		_, err := f.Arrive(f.Info().Pending.Calls[0].Number, nil)
		ok(t, err)
		f.want(0, "got loot")
		f.wantLog(`players [t]; data \"loot\"`)
	})
}
