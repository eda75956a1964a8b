package loop

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

func TestRefusedGiftReturnsToItsPayer(t *testing.T) {
	for _, handler := range vaultHandlers {
		refunded := func(words string) func(*testing.T, *vaultRig) {
			return func(_ *testing.T, v *vaultRig) {
				v.order(2, "command", "take")
				v.play(handler, words)
				v.want(2, 95, "a>friend")
				v.resolve(nil, storeRefusal(calls.NoPlayer))
				v.want(2, 95, ">a")
			}
		}
		inVault(t, handler, refunded("take named"))
		for _, words := range []string{"take gift", "gift take"} {
			for format := journal.Format7; format <= journal.Format10; format++ {
				inVaultAt(t, handler+" "+words, format, vaultRules(), refunded(words))
			}
		}
	}
	inVault(t, "prize", func(t *testing.T, v *vaultRig) {
		v.play("timer", "earn gift")
		v.want(1, 105, ">friend")
		v.resolve(nil, storeRefusal(calls.NoKind))
		if v.want(1, 105); v.Info().Waiting != 1 {
			t.Error("the grant does not wait")
		}
	})
	inVault(t, "prize for a player who has too many", func(_ *testing.T, v *vaultRig) {
		v.play("timer", "earn gift")
		for range 2 {
			v.resolve(nil, storeRefusal(calls.TooMany))
			v.want(1, 105)
			v.pass(61 * 30)
			v.want(1, 105, ">friend")
		}
	})
	inVault(t, "unknown outcome", func(_ *testing.T, v *vaultRig) {
		v.play("command", "take gift")
		v.resolve(nil, game.ErrCallUnknown)
		v.want(1, 95)
	})
}

// withTimer returns a vault whose first timer is due in the next tick.
func withTimer(t *testing.T, format journal.Format) *Core {
	c, err := NewCore(vaultRules().Game(), journal.Header{Game: "vault", Version: 1, Hz: 30, Every: 1, Seats: 1,
		Format: format, Store: true, Outbox: true})
	ok(t, err)
	ok(t, c.Apply(&journal.Record{Tick: 1, Events: []journal.Event{
		{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "a", Lease: 1}},
		{Kind: game.EventCommand, Player: 1, Data: []byte(`do "timer:take send"`)},
	}}))
	return c
}

func TestTimerWaitsForCodeThatCanRunIt(t *testing.T) {
	timer := cause.ID{Kind: cause.Timer, Number: 1}
	deploy := func(c *Core, version uint32, handlers bool, skips ...cause.ID) *Core {
		r := vaultRules()
		r.Def.Version = version
		r.Def.Loads = slices.DeleteFunc([]uint32{1, 2, 3}, func(v uint32) bool { return v == version })
		if !handlers {
			r.Handlers = r.Handlers[1:2]
		}
		c, err := Upgrade(r.Game(), c.head, c.Save())
		ok(t, err)
		ok(t, c.Apply(&journal.Record{Tick: c.tick + 1, Events: cause.Encode(c.head.Format, skips)}))
		ok(t, c.Apply(&journal.Record{Tick: c.tick + 1}))
		return c
	}
	if c := deploy(deploy(deploy(withTimer(t, journal.Latest()), 2, false), 3, false), 4, true); len(c.Calls()) > 0 {
		t.Error("a timer outlasts two versions without its handler")
	}
	for fix := uint32(1); fix <= 3; fix++ {
		for name, bad := range map[string]*Core{
			"panic":      deploy(withTimer(t, journal.Latest()), 2, true, cause.Panicked.For(0), timer),
			"no handler": deploy(withTimer(t, journal.Latest()), 2, false),
		} {
			good := deploy(deploy(bad, fix, true), fix, true)
			if runs := structs.State[vault](good.world).Runs; (bad.Waiting() == 1) != (name == "panic") ||
				good.Waiting() != 0 || runs != 1 {
				t.Errorf("%s, then version %d: %d and %d wait, %d runs", name, fix, bad.Waiting(), good.Waiting(), runs)
			}
		}
	}
}

// A record of v0.5.0 has no decisions, and must lead to the state that it did then.
func TestEarlierRecordsKeepTheirResults(t *testing.T) {
	c := withTimer(t, journal.Format6)
	ok(t, c.Apply(&journal.Record{Tick: 2, Hash: 1}))
	if g, _ := c.Calls()[0].Grant(); g.From != "" {
		t.Errorf("the grant is from %s", g.From)
	}
	refused := pending.EncodeAnswer(nil, calls.Error{Kind: game.ErrCallRefused})
	refusal := journal.Event{Kind: journal.EventAnswer, Number: 1, Data: refused}
	ok(t, c.Apply(&journal.Record{Tick: 3, Hash: 1, Events: []journal.Event{refusal}}))
	panicked := withTimer(t, journal.Format6)
	skip := cause.Encode(journal.Format7, []cause.ID{{Kind: cause.Timer, Number: 1}})
	ok(t, panicked.Apply(&journal.Record{Tick: 2, Hash: 1, Events: skip}))
	if c.Waiting()+len(c.Calls())+panicked.Waiting() > 0 {
		t.Error("something is kept")
	}
}

// The gift may have been free, or Step may return it.
func TestRefusedGrantWithoutRefundIsLeftToTheGame(t *testing.T) {
	for _, why := range []string{calls.NoPlayer, calls.NoKind, "malformed"} {
		inVault(t, why, func(t *testing.T, v *vaultRig) {
			v.play("command", "take send")
			v.resolve(nil, storeRefusal(why))
			if v.want(1, 95); v.Info().Waiting > 0 || !strings.Contains(v.log.String(), "grant failed") {
				t.Error(&v.log)
			}
		})
	}
}

func TestOperatorLearnsWhatBecomesOfWaitingEvents(t *testing.T) {
	for line, end := range map[string]func(v *vaultRig){
		"event lost":     func(v *vaultRig) { stop(v.Match) },
		"event ran late": func(v *vaultRig) { ok(v.t, v.Leave(v.links[0])); wait(200) },
	} {
		for _, handler := range []string{"timer", "answer", "outcome"} {
			inVault(t, line+" "+handler, func(t *testing.T, v *vaultRig) {
				v.play(handler, "earn nan")
				end(v)
				if _, rest, _ := strings.Cut(v.log.String(), line); !strings.Contains(rest, "earn nan") {
					t.Error(&v.log)
				}
			})
		}
	}
}

func TestArrivalThatPanicsWaitsForAFix(t *testing.T) {
	for lost, stays := range []bool{true, false} {
		inFarm(t, func(t *testing.T, f *farmRig) {
			f.inhospitable.Store(true)
			ok(t, (<-f.offer("k", "loot", Traveler{ID: "t"})).Err)
			wait(2)
			f.arrive("t")
			f.want(1)
			want := []string{"got loot"}
			if !stays {
				ok(t, f.Remove("t", "out"))
				want = []string{"left t", "got loot"}
			}
			wait(2)
			var state []byte
			ok(t, f.Look(func(uint32, game.Match) { state = slices.Clone(f.core.Save()) }))
			c, err := NewCore(new(farmRig).def(), f.core.head)
			ok(t, err)
			ok(t, c.Load(state))
			ok(t, c.Apply(&journal.Record{Tick: c.tick + 1}))
			told := slices.DeleteFunc(c.Notices(), func(n Notice) bool { return n.Kind != NoticeLost })
			seen := structs.State[farm](c.world).Seen
			if !slices.Equal(seen, want) || c.Waiting() > 0 || len(told) != lost {
				t.Errorf("the game has seen %q, %d wait, and the operator is told %v", seen, c.Waiting(), told)
			}
		})
	}
}

func TestWorldWakesForWaitingEvents(t *testing.T) {
	c := withTimer(t, journal.Latest())
	skips := cause.Encode(journal.Latest(), []cause.ID{cause.SaveInvalid.For(1), {Kind: cause.Timer, Number: 1}})
	ok(t, c.Apply(&journal.Record{Tick: 2, Events: append(skips, journal.Event{Kind: game.EventLeave, Player: 1})}))
	for range 300 {
		rec := journal.Record{Tick: c.tick + 1}
		if ok(t, c.Apply(&rec)); len(rec.Events) > 0 {
			t.Fatal("a retry keeps an empty match awake")
		}
	}
	c.head.World = true
	c.pending.Stored(c.tick)
	if until := c.IdleUntil(); until == math.MaxUint32 || until < c.tick+ticks(time.Minute, 30) {
		t.Errorf("it sleeps from tick %d to %d", c.tick, until)
	}
}
