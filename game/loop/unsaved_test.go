package loop

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/structs"
)

var vaultHandlers = []string{
	"command", "timer", "answer", "outcome", "method", "grant", "input", "step", "join", "leave",
}

func TestUnsavedEventDoesNotHappen(t *testing.T) {
	for _, handler := range vaultHandlers {
		for words, why := range map[string]error{
			"fill fill": cause.SaveTooLarge, "nan": cause.SaveInvalid, "set": cause.SaveInvalid,
		} {
			inVault(t, handler+" "+words, func(t *testing.T, v *vaultRig) {
				v.order(2, "command", "earn")
				v.play(handler, "take send "+words)
				v.want(1, 100)
				told := fmt.Sprint(v.told, v.links[0].texts(), v.links[0].why, v.links[len(v.links)-1].why)
				if !strings.Contains(told, why.Error()) && handler != "leave" {
					t.Errorf("the player is told %s", told)
				}
				s := v.cfg.Stats
				if s.Notices[NoticeUnsaved].Load() == 0 || s.Panics.Load() > 0 || !v.links[1].holds() ||
					len(v.Info().Removed) > 0 || !strings.Contains(v.log.String(), NoticeUnsaved.String()) {
					t.Errorf("%+v\n%s", v.Info(), &v.log)
				}
			})
		}
	}
}

func TestUnsavedEventWaitsForRoom(t *testing.T) {
	for _, handler := range []string{"timer", "answer", "outcome"} {
		inVault(t, handler, func(t *testing.T, v *vaultRig) {
			if v.play("command", "fill"); v.cfg.Stats.Notices[NoticeNearLimit].Load() != 1 {
				t.Error("the operator is not warned")
			}
			v.play(handler, "earn fill")
			v.pass(200)
			v.want(1, 100)
			before := v.Info().Waiting
			v.play("command", "empty")
			v.pass(400)
			if v.want(3, 105); before != 1 || v.Info().Waiting != 0 {
				t.Errorf("%d events waited, and %d still do", before, v.Info().Waiting)
			}
		})
	}
}

func TestManyUnsavedEventsSpareTheOthers(t *testing.T) {
	inVault(t, "timers", func(_ *testing.T, v *vaultRig) {
		for range 3 * exactRuns {
			v.order(1, "timer", "take send nan")
			v.order(1, "timer", "earn")
		}
		v.want(3*exactRuns, 100+5*3*exactRuns)
	})
}

// A release adds fields to a save that was just within its limit.
func TestOutgrownSaveCanShrink(t *testing.T) {
	inVault(t, "join", func(_ *testing.T, v *vaultRig) {
		v.join("c", `{"Junk":"`+strings.Repeat("x", game.MaxSave-12)+`"}`)
		v.order(3, "command", "take send")
		v.want(0, 100)
		v.order(3, "command", "empty take send")
		v.want(1, 100, "c>friend")
	})
}

func TestUnfitSaveIsCounted(t *testing.T) {
	inVault(t, "join", func(t *testing.T, v *vaultRig) {
		v.join("c", `{"Gold":0.5}`)
		if v.cfg.Stats.Notices[NoticeUnfit].Load() != 1 || !strings.Contains(v.log.String(), "player_id=c") {
			t.Error(&v.log)
		}
	})
}

// hoarder is a game on rows that sends a grant with a save that is too large: for a command, and by itself in tick 20.
type hoarder struct{ game.Match }

func (hoarder) Step(t *game.Tick) {
	if t.N == 20 || len(t.Events) > 0 && t.Events[0].Kind == game.EventCommand {
		_ = t.Grant(game.Grant{Kind: "gold", To: "friend", From: "a"})
		t.Save(1, make([]byte, game.MaxDefaultSave+1))
	}
}

func TestUnsavedGiftOnRows(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, a := startMarket(t, func(c *Config) {
			inner := c.Game.New
			c.Game.Door = nil
			c.Game.New = func(s game.Setup) (game.Match, error) {
				w, err := inner(s)
				return hoarder{w}, err
			}
		})
		ok(t, m.Command(a, 1, []byte("give")))
		wait(40)
		if i := m.Info(); len(i.Pending.Calls) != 1 || i.Pending.Calls[0].Tick != 20 || i.Failure != "" {
			t.Errorf("%+v", i)
		}
	})
}

func TestHandlerDecidesAfterAnErrorOfSetSaved(t *testing.T) {
	for _, handler := range []string{"command", "failure", "timer", "answer", "method", "step"} {
		for words, grants := range map[string]int{"set": 0, "overpay": 0, "overpay mail": 1, "overfill send": 1} {
			inVault(t, handler+" "+words, func(t *testing.T, v *vaultRig) {
				v.play(handler, words)
				runs, done := v.runs(), 1
				if handler == "failure" && behavior.UndoneRefusals.In(v.Header().Format) {
					done = 0
				}
				if i := v.Info(); int(runs) != done || len(i.Pending.Calls) != done*grants ||
					i.Waiting > 0 || !v.links[0].holds() {
					t.Errorf("%d runs, %+v", runs, i)
				}
			})
		}
		for _, words := range []string{"overpay send", "send overpay", "bytes send"} {
			inVault(t, handler+" "+words, func(_ *testing.T, v *vaultRig) {
				v.play(handler, words)
				v.want(0, 100)
			})
		}
	}
}

func TestUnsavedCommandsCostBoundedReruns(t *testing.T) {
	inVault(t, "flood", func(t *testing.T, v *vaultRig) {
		for range maxFault {
			v.order(1, "command", "nan")
			wait(1)
		}
		if wait(2); v.links[0].holds() || !v.links[1].holds() || len(v.Info().Removed) > 0 {
			t.Errorf("%+v", v.Info())
		}
	})
}

func TestJoinedMayChangeAFullSave(t *testing.T) {
	for name, effect := range map[string]func(*vault, *structs.Tick){
		"none":  func(*vault, *structs.Tick) {},
		"state": func(m *vault, _ *structs.Tick) { m.Runs++ },
		"grant": func(_ *vault, t *structs.Tick) { gold.Send(t, "friend", 5) },
		"call":  func(_ *vault, t *structs.Tick) { recipeService.Call(t, recipe{}) },
		"timer": func(_ *vault, t *structs.Tick) { t.After(0, recipe{}) },
	} {
		r := vaultRules()
		r.Joined = func(m *vault, t *structs.Tick, p game.Player) {
			if p.ID == "c" {
				m.Chests[p.Number].Gold += 1e9
				effect(m, t)
			}
		}
		for _, room := range []int{12, 32} { // too large before Joined, or only after it
			inVaultWith(t, fmt.Sprint(name, room), r, func(t *testing.T, v *vaultRig) {
				v.join("c", `{"Junk":"`+strings.Repeat("x", game.MaxSave-room)+`"}`)
				v.want(0, 100)
				in, lockouts := v.links[2].holds(), v.cfg.Stats.Unjoined.Load()
				if in != (name == "none") || in != (lockouts == 0) {
					t.Fatalf("entered: %v, with %d lockouts", in, lockouts)
				}
				if in {
					v.order(3, "command", "take send")
					v.want(0, 100)
					v.order(3, "command", "empty take send")
					v.want(1, 100, "c>friend")
				}
			})
		}
	}
}

func TestEventsThatDoNotFitCostLinearWork(t *testing.T) {
	const count = 32
	for _, handler := range []string{"grant", "timer"} {
		r, runs := vaultRules(), new(atomic.Int32)
		run := func(m *vault, t *structs.Tick, s recipe) { runs.Add(1); m.run(t, s) }
		r.Handlers[0] = structs.Timer(run)
		r.Handlers[2] = structs.Receive(recipeGrant, func(m *vault, t *structs.Tick, _ uint32, s recipe) error {
			if handler == "timer" {
				t.After(0, s)
			} else {
				run(m, t, s)
			}
			return nil
		})
		inVaultWith(t, handler, r, func(t *testing.T, v *vaultRig) {
			runs.Store(0)
			v.play("command", "fill")
			for i := range uint64(3 * count) {
				words := "fill"
				if i%count == count-1 {
					words = "earn"
				}
				data := fmt.Appendf(nil, `{"Player":1,"Words":%q}`, words)
				_, err := v.Grant(1, i+1, game.Grant{Kind: "recipe", To: "a", Data: data})
				if ok(t, err); words == "earn" {
					wait(31)
				}
			}
			told := strings.Count(fmt.Sprint(v.links[0].texts()), cause.SaveTooLarge.Error())
			save := v.Info().Pending.Saves[0].Data
			if runs.Load() > 3*(2*count+1) || told != 1 || !strings.HasPrefix(save, `{"Gold":115,`) {
				t.Errorf("%d handlers have run, the player has %d errors and the save %.20s", runs.Load(), told, save)
			}
		})
	}
}

func TestTimerWithAnOversizedGrantIsKept(t *testing.T) {
	inVault(t, "timer", func(t *testing.T, v *vaultRig) {
		v.order(1, "timer", "take bulky")
		wait(40)
		i := v.Info()
		if i.Waiting != 1 || !strings.HasPrefix(i.Pending.Saves[0].Data, `{"Gold":100,`) ||
			!strings.Contains(v.log.String(), "event=timer") {
			t.Errorf("%+v\n%s", i, &v.log)
		}
	})
}
