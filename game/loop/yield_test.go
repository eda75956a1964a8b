package loop

import (
	"bytes"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// inYieldedVault runs a test after the seat of "a" has given its save up.
func inYieldedVault(t *testing.T, name string, run func(*testing.T, *vaultRig)) {
	inYieldedVaultAt(t, name, journal.Latest(), run)
}

func inYieldedVaultAt(t *testing.T, name string, f journal.Format, run func(*testing.T, *vaultRig)) {
	inVaultAt(t, name, f, vaultRules(), func(t *testing.T, v *vaultRig) {
		ok(t, v.Yield(1))
		wait(3)
		if !slices.Equal(v.Info().Yielded, []uint64{1}) {
			t.Fatalf("yielded: %v", v.Info().Yielded)
		}
		run(t, v)
	})
}

// wantLive checks the recipes that have run on the server, and the gold that it shows of "a".
func (v *vaultRig) wantLive(runs, gold int32) {
	v.t.Helper()
	wait(3)
	ok(v.t, v.Look(func(_ uint32, w game.Match) {
		if m := structs.State[vault](w); m.Runs != runs || m.Chests[1].Gold != gold {
			v.t.Errorf("%d runs, %d gold; want %d, %d", m.Runs, m.Chests[1].Gold, runs, gold)
		}
	}))
}

func TestYieldedSaveRefusesCommands(t *testing.T) {
	for _, words := range []string{"take", "take send", "overfill"} {
		inYieldedVault(t, words, func(t *testing.T, v *vaultRig) {
			v.order(1, "command", words)
			v.order(2, "command", "earn")
			v.order(1, "command", "nothing")
			v.wantLive(2, 100)
			told, stats := fmt.Sprint(v.links[0].texts()), v.cfg.Stats
			if !strings.Contains(told, cause.SaveYielded.Error()) || len(v.Info().Pending.Calls) > 0 ||
				stats.Notices[NoticeDropped].Load()+stats.Panics.Load() > 0 {
				t.Errorf("the player is told %s\n%s", told, &v.log)
			}
		})
	}
}

func TestYieldedSaveDropsOtherChangesInFormat11(t *testing.T) {
	for _, handler := range []string{"timer", "outcome", "input", "step", "join", "leave"} {
		inYieldedVaultAt(t, handler, journal.Format11, func(t *testing.T, v *vaultRig) {
			v.play(handler, "earn")
			if handler != "leave" {
				v.wantLive(1, 100)
			}
			wait(31)
			if save := v.Info().Pending.Saves[0]; save.Lease != 1 || !strings.HasPrefix(save.Data, `{"Gold":100,`) ||
				!strings.Contains(v.log.String(), cause.SaveYielded.Error()) ||
				v.cfg.Stats.Notices[NoticeDropped].Load() == 0 || v.cfg.Stats.Notices[NoticeUnsaved].Load() > 0 {
				t.Errorf("pending: %+v\n%s", save, &v.log)
			}
		})
	}
}

func TestDroppedAnswerIsLoggedWithItsRequest(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var log bytes.Buffer
		m, l := startMarket(t, func(c *Config) {
			c.Game.Door = nil
			c.World = false
			c.Name = ""
			c.Format = journal.Format11
			c.Log = slog.New(slog.NewTextHandler(&log, nil))
		})
		tell(t, m, l, "buy")
		ok(t, m.Yield(7))
		ok(t, m.Resolve(1, []byte("3"), nil))
		wait(3)
		if !strings.Contains(log.String(), "event=answer player_id=a data=1") {
			t.Errorf("the log has %s", &log)
		}
	})
}

func TestYieldedSavePaysForNoGrant(t *testing.T) {
	inYieldedVault(t, "timer", func(t *testing.T, v *vaultRig) {
		v.order(1, "timer", "take send")
		v.wantLive(0, 100)
		if len(v.Info().Pending.Calls) > 0 {
			t.Error("the grant is sent")
		}
		ok(t, v.Renew(1, journal.Join{Lease: 9, Save: `{"Gold":40}`}))
		wait(400)
		v.wantLive(1, 35)
		if len(v.Info().Pending.Calls) != 1 {
			t.Error("the grant is not sent")
		}
	})
}

func TestRenewedSaveComesBeforeHeldCommands(t *testing.T) {
	inVaultAt(t, "pause", journal.Latest(), vaultRules(), func(t *testing.T, v *vaultRig) {
		ok(t, v.Pause(true))
		wait(2)
		v.order(1, "command", "take")
		wait(2)
		_, err := v.Revoke(1, true)
		ok(t, err)
		_, err = v.Revoke(8, false)
		ok(t, err)
		ok(t, v.Renew(1, journal.Join{Lease: 8, Save: `{"Gold":80}`}))
		wait(3)
		if !slices.Equal(v.Info().Yielded, []uint64{1}) {
			t.Fatalf("a revoked lease has renewed the seat: %+v", v.Info())
		}
		ok(t, v.Renew(1, journal.Join{Lease: 9, Save: `{"Gold":40}`}))
		wait(3)
		ok(t, v.Look(func(uint32, game.Match) {
			state := v.core.Save()
			loaded, err := NewCore(v.core.def, v.core.head)
			if err != nil || loaded.Load(state) != nil || !bytes.Equal(loaded.Save(), state) ||
				len(loaded.saves.HandRenewals(loaded.savesTick(), nil)) != 1 {
				t.Errorf("the state does not keep the renewal: %v", err)
			}
		}))
		ok(t, v.Pause(false))
		v.wantLive(1, 35)
		wait(31)
		if saves := v.Info().Pending.Saves; saves[len(saves)-1].Lease != 9 {
			t.Errorf("pending: %+v", saves)
		}
	})
}

// diarist is a game on rows that appends each command "w" to the save of player 1.
type diarist struct{ game.Match }

func (diarist) Step(t *game.Tick) {
	for _, e := range t.Events {
		if e.Kind == game.EventCommand && string(e.Data) == "w" {
			t.Save(1, append(t.Saved(1), 'w'))
		}
		if e.Kind == game.EventCommand || e.Kind == game.EventSave {
			t.Send(game.All, fmt.Appendf(nil, "got %s%s;", e.Data, t.Saved(1)))
		}
	}
}

func TestYieldedSaveOnRows(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, a := startMarket(t, func(c *Config) {
			inner := c.Game.New
			c.Game.Door = nil
			c.World = false
			c.Name = ""
			c.Format = journal.Latest()
			c.Game.New = func(s game.Setup) (game.Match, error) {
				w, err := inner(s)
				return diarist{w}, err
			}
		})
		ok(t, m.Yield(7))
		ok(t, m.Command(a, 1, []byte("w")))
		ok(t, m.Command(a, 2, []byte("x")))
		wait(3)
		ok(t, m.Renew(7, journal.Join{Lease: 8, Save: "new"}))
		wait(3)
		told := fmt.Sprint(a.texts())
		if strings.Contains(told, "got w") || !strings.Contains(told, "got x") || !strings.Contains(told, "got new;") ||
			m.cfg.Stats.Panics.Load() > 0 {
			t.Errorf("the player is told %s", told)
		}
	})
}
