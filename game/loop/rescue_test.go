package loop

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/finale"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

func TestEndMakesTheAttemptThatTheMatchWouldHave(t *testing.T) {
	for _, why := range []string{calls.NoKind, calls.TooMany} {
		inVault(t, why, func(t *testing.T, v *vaultRig) {
			v.play("timer", "earn gift")
			v.resolve(nil, storeRefusal(why))
			var state []byte
			ok(t, v.Look(func(uint32, game.Match) { state = slices.Clone(v.core.Save()) }))
			stop(v.Match)
			last, lost := v.Info().Pending.Calls, strings.Contains(v.log.String(), "event lost")
			if lost == v.core.has(behavior.RescuedRefusals) || lost != (len(last) == 0) {
				t.Fatalf("pending: %+v; log: %s", last, &v.log)
			}
			if lost {
				return
			}
			if last[0].Tick == 0 {
				t.Error("the attempt does not wait for the sync of its refusal")
			}
			def := v.core.def
			if why == calls.TooMany {
				rules := vaultRules()
				rules.Handlers = append(rules.Handlers, structs.GrantOutcome(refundedGold,
					func(*vault, *structs.Tick, string, int32, error) { t.Error("a new handler could refund it") }))
				def = rules.Game().WithDefaults()
			}
			c, err := Upgrade(def, v.core.head, state) // the end is undone
			ok(t, err)
			ok(t, c.Apply(&journal.Record{Tick: c.tick + 1}))
			ok(t, c.Load(slices.Clone(c.Save())))
			c.pending.Retract(c.tick)
			same := func(a, b Call) bool {
				return a.Repeats != "" && a.Repeats == b.Repeats && bytes.Equal(a.Request, b.Request) &&
					a.Paid && b.Paid && a.Refund && b.Refund
			}
			if !slices.EqualFunc(last, c.Calls(), same) || len(finale.LastGrants(c.finaleFacts())) > 0 {
				t.Errorf("the end has sent %+v, and the match %+v", last, c.Calls())
			}
		})
	}
}

func TestNewOwnerAsksAgainAboutAnUnhandledRefusal(t *testing.T) {
	for format, want := range map[journal.Format]int{journal.Format7: 0, journal.Latest(): 1} {
		cfg := busyConfig(0)
		cfg.Format, cfg.Dispatch = format, func() {}
		m, err := newMatch(cfg, newLedger(nil))
		ok(t, err)
		m.step(0, true)
		sendGold(m.core)
		answerCall(t, m.core, lastCall(m.core), storeRefusal(calls.NoPlayer))
		m.announceOwner()
		m.step(0, true)
		list := slices.DeleteFunc(m.describe().Pending.Calls, func(c Call) bool { return !c.Paid })
		if len(list) != want {
			t.Errorf("format %v: pending %+v", format, list)
		}
	}
}
