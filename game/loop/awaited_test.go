package loop

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// wager is a turn-based game in which a loser pays the other player 5 gold, in any kind of handler.
type wager struct {
	Purses   map[uint32]*wallet
	Told     []string `show:"all"` // what has happened, in its order
	Forfeits bool     // who leaves loses
	Due      uint32   // the player who loses in the next Step
	Ends     bool     // the next Step ends the round
}

type timeout struct {
	Loser uint32
	Then  string
}

var referee = structs.Service[uint32, bool]{Name: "referee"}

func (m *wager) lose(t *structs.Tick, loser uint32, how string) {
	if m.Purses[1] == nil || m.Purses[2] == nil {
		return
	}
	m.Purses[loser].Gold -= 5
	m.Purses[3-loser].Gold += 5
	m.Told = append(m.Told, how)
	t.Emit("lost", nil)
}

func wagerDef() game.Def {
	type tick = structs.Tick
	do := func(m *wager, t *tick, player uint32, order string) error {
		switch order {
		case "timer", "timer and end", "timer and removal":
			t.After(0.1, timeout{3 - player, order})
		case "date":
			t.At(t.Now()+100, timeout{3 - player, order})
		case "answer":
			referee.Call(t, 3-player)
		case "forfeits":
			m.Forfeits = true
		case "kick":
			t.Kick(3-player, "out")
		case "step":
			m.Due = 3 - player
		case "end in step":
			m.Ends = true
		case "end at once":
			t.End("ended")
		case "finish":
			t.Finish("finished")
		default:
			m.Told = append(m.Told, order)
		}
		return nil
	}
	return structs.Rules[wager]{
		Def:    game.Def{Name: "wager", Version: 1, Exact: true, Saves: true, Clock: true, Seats: 2},
		Result: "",
		Start:  func(m *wager, _ game.Setup) error { m.Purses = map[uint32]*wallet{}; return nil },
		Join:   func(m *wager, _ *tick, p game.Player) { m.Purses[p.Number] = &wallet{Gold: 100} },
		Leave: func(m *wager, t *tick, player uint32) {
			if m.Forfeits {
				m.Forfeits = false
				m.lose(t, player, "forfeit")
			}
			m.Told = append(m.Told, fmt.Sprint("left ", player))
		},
		Step: func(m *wager, t *tick) {
			if m.Due != 0 && t.Player(m.Due).Number != 0 {
				m.lose(t, m.Due, "step")
			}
			m.Due = 0
			if m.Ends {
				m.Told = append(m.Told, "end")
				t.End("ended")
			}
		},
		NextDeadline: func(*wager) uint32 { return 0 },
		Commands: []structs.Handler[wager]{
			structs.Command("do", do),
			structs.Await("appeal", referee, func(_ *wager, _ *tick, player uint32, _ struct{}) (uint32, error) {
				return 3 - player, nil
			}),
		},
		Handlers: []structs.Handler[wager]{
			structs.PlayerSave(func(m *wager, player uint32) *wallet { return m.Purses[player] }),
			structs.Timer(func(m *wager, t *tick, x timeout) {
				m.lose(t, x.Loser, x.Then)
				if x.Then == "timer and end" {
					t.End("timeout")
				}
				if x.Then == "timer and removal" {
					delete(m.Purses, x.Loser)
				}
			}),
			structs.Answer(referee, func(m *wager, t *tick, loser uint32, _ bool, _ error) error {
				m.lose(t, loser, "answer")
				return nil
			}),
		},
	}.Game()
}

// wagerRig is a match in which "a" (player 1, lease 1) has yielded, and "b" (player 2, lease 2) has not.
type wagerRig struct {
	*Match
	t    *testing.T
	a, b *link
	log  bytes.Buffer
}

func inWager(t *testing.T, name string, run func(w *wagerRig)) {
	t.Run(name, func(t *testing.T) {
		bubble(t, func(t *testing.T) {
			w := &wagerRig{t: t}
			w.Match = startRecorded(t, func(c *Config) {
				c.Game = wagerDef()
				c.Progress = true
				c.Format = journal.Latest()
				c.SeatHold = time.Hour
				c.Rounds, c.Log = 0, slog.New(slog.NewTextHandler(&w.log, nil))
			})
			w.a = enter(t, w.Match, "a", leased("a", 1))
			w.b = enter(t, w.Match, "b", leased("b", 2))
			ok(t, w.Yield(1))
			wait(2)
			run(w)
		})
	})
}

func leased(id string, lease uint64) Attach {
	a := who(id)
	a.Who.Lease, a.Who.Save = lease, `{"Gold":100}`
	return a
}

func (w *wagerRig) do(l *link, order string) {
	tell(w.t, w.Match, l, fmt.Sprintf("do %q", order))
	wait(5)
}

// renew gives "a" their save back, with which they have won 20 gold elsewhere.
func (w *wagerRig) renew() {
	ok(w.t, w.Renew(1, journal.Join{Lease: 9, Save: `{"Gold":120}`}))
	wait(4)
}

func (w *wagerRig) wantTold(want ...string) {
	w.t.Helper()
	ok(w.t, w.Look(func(_ uint32, g game.Match) {
		if got := structs.State[wager](g).Told; !slices.Equal(got, want) {
			w.t.Errorf("the game has seen %q, want %q\n%s", got, want, &w.log)
		}
	}))
}

// wantSaves checks the newest save of each player.
func (w *wagerRig) wantSaves(a, b int) {
	w.t.Helper()
	w.Refresh(w.Tick() + 1)
	wait(2)
	got := map[string]string{"a": `{"Gold":100}`, "b": `{"Gold":100}`}
	for _, x := range w.Info().Pending.Saves {
		got[x.ID] = x.Data
	}
	if got["a"] != fmt.Sprintf(`{"Gold":%d}`, a) || got["b"] != fmt.Sprintf(`{"Gold":%d}`, b) {
		w.t.Errorf("the saves are %v, want %d and %d", got, a, b)
	}
}

func (w *wagerRig) wantAwaited(want ...AwaitedSave) {
	w.t.Helper()
	w.Refresh(w.Tick() + 1)
	wait(2)
	if i := w.Info(); !slices.Equal(i.Awaited, want) || i.Waiting > 0 || strings.Contains(w.log.String(), "level=") {
		w.t.Errorf("awaited: %+v, want %+v; %d faults wait\n%s", i.Awaited, want, i.Waiting, &w.log)
	}
}

var awaitedA = AwaitedSave{ID: "a", Player: 1, Lease: 1}

func TestEventWaitsForAYieldedSave(t *testing.T) {
	for _, event := range []string{"timer", "date", "answer", "timer and removal"} {
		inWager(t, event, func(w *wagerRig) {
			w.do(w.b, event)
			if event == "answer" {
				ok(w.t, w.Resolve(1, []byte("true"), nil))
			}
			wait(5)
			w.do(w.a, "move of a")
			w.do(w.b, "move of b")
			w.wantTold("move of b")
			w.wantSaves(100, 100)
			w.wantAwaited(awaitedA)
			if events := w.Info().Pending.Events; len(events) > 0 {
				w.t.Errorf("it has emitted %+v", events)
			}
			w.renew()
			w.wantTold("move of b", event, "move of a")
			w.wantSaves(115, 105)
			w.wantAwaited()
		})
	}
}

func TestAwaitedSaveIsOverdueAfterAMinute(t *testing.T) {
	inWager(t, "timer", func(w *wagerRig) {
		w.do(w.b, "timer")
		w.Detach(w.a)
		w.Detach(w.b)
		_, err := w.Revoke(2, true)
		ok(w.t, err)
		wait(59 * 30)
		w.wantAwaited(awaitedA)
		ok(w.t, w.Look(func(uint32, game.Match) {
			w.core.pending.Stored(w.core.tick)
			if w.core.IdleUntil() != 0 {
				w.t.Error("the match may sleep")
			}
		}))
		wait(30)
		w.wantAwaited(AwaitedSave{ID: "a", Player: 1, Lease: 1, Overdue: true})
		w.renew()
		w.wantAwaited(AwaitedSave{ID: "b", Player: 2, Lease: 2, Overdue: true}) // the minute does not start again
	})
}

func TestAwaitedAnswerIsRepliedToWhenItRuns(t *testing.T) {
	inWager(t, "appeal", func(w *wagerRig) {
		tell(w.t, w.Match, w.b, "appeal#7")
		ok(w.t, w.Resolve(1, []byte("true"), nil))
		wait(5)
		before := w.b.texts()
		w.renew()
		if told := w.b.texts(); len(before) != 1 || len(told) != 2 || told[1] != `{"id":"7","value":true}` {
			w.t.Errorf("the player is told %q, and then %q", before, told)
		}
	})
}

func TestLeaveWaitsForAYieldedSave(t *testing.T) {
	for name, c := range map[string]struct {
		leave  func(w *wagerRig)
		leaver string
		told   []string
		a, b   int
	}{
		"own":   {func(w *wagerRig) { _ = w.Leave(w.a) }, "a", []string{"forfeit", "left 1"}, 115, 105},
		"kick":  {func(w *wagerRig) { w.do(w.b, "kick") }, "a", []string{"forfeit", "left 1"}, 115, 105},
		"other": {func(w *wagerRig) { _ = w.Leave(w.b) }, "b", []string{"forfeit", "left 2"}, 125, 95},
		"after a timer": {func(w *wagerRig) { w.do(w.b, "timer"); _ = w.Leave(w.a) }, "a",
			[]string{"timer", "forfeit", "left 1"}, 110, 110},
		"in a pause": {func(w *wagerRig) { _ = w.Pause(true); _ = w.Leave(w.a); wait(3); _ = w.Pause(false) }, "a",
			[]string{"forfeit", "left 1"}, 115, 105},
	} {
		inWager(t, name, func(w *wagerRig) {
			w.do(w.b, "forfeits")
			c.leave(w)
			wait(5)
			w.wantTold()
			w.wantAwaited(awaitedA)
			again, stranger := &link{name: "again"}, &link{name: "stranger"}
			ok(w.t, errors.Join(w.Attach(again, leased(c.leaver, 5)), w.Attach(stranger, leased("c", 6))))
			wait(2)
			if !slices.Equal(w.Info().Leaving, []string{c.leaver}) || again.refused == 0 ||
				stranger.refused != RefusedFull {
				w.t.Errorf("leaving: %v; refused: %v, %v", w.Info().Leaving, again.refused, stranger.refused)
			}
			w.renew()
			w.wantTold(c.told...)
			w.wantSaves(c.a, c.b)
			w.wantAwaited()
		})
	}
}

func TestLeaveInAPauseGetsTheSaveOfTheNewSeat(t *testing.T) {
	inWager(t, "pause", func(w *wagerRig) {
		w.do(w.b, "forfeits")
		ok(w.t, errors.Join(w.Pause(true), w.Leave(w.a)))
		wait(3)
		again := leased("a", 9)
		again.Who.Save = `{"Gold":120}`
		enter(w.t, w.Match, "again", again)
		ok(w.t, w.Pause(false))
		wait(3)
		w.wantTold("forfeit", "left 1")
		w.wantSaves(115, 105)
		w.wantAwaited()
	})
}

func TestLeaveThatChangesNoYieldedSaveDoesNotWait(t *testing.T) {
	inWager(t, "leave", func(w *wagerRig) {
		ok(w.t, w.Leave(w.a))
		wait(2)
		w.wantTold("left 1")
	})
}

func TestEndOfTheRoundWaitsForAwaitedSaves(t *testing.T) {
	for _, c := range []struct{ timer, end, result string }{
		{"timer", "end in step", `"ended"`}, {"timer", "finish", `"finished"`}, {"timer and end", "finish", `"timeout"`},
	} {
		inWager(t, c.timer+", "+c.end, func(w *wagerRig) {
			w.do(w.b, c.timer)
			w.do(w.b, c.end)
			w.do(w.b, "too late")
			wait(31)
			if i := w.Info(); i.Phase != Running || i.Result != nil {
				w.t.Fatalf("it has ended: %+v", i)
			}
			if c.end == "finish" {
				w.wantTold()
			} else {
				w.wantTold("end") // once
			}
			w.renew()
			w.wantSaves(115, 105)
			if i := w.Info(); string(i.Result) != c.result || (i.Outcome != 0) != (c.result == `"finished"`) {
				w.t.Errorf("result %s, outcome %v", i.Result, i.Outcome)
			}
		})
	}
}

func TestAnswerAfterTheEndWaitsForItsSave(t *testing.T) {
	inWager(t, "answer", func(w *wagerRig) {
		w.do(w.b, "answer")
		w.do(w.b, "finish")
		ok(w.t, w.Resolve(1, []byte("true"), nil))
		wait(20 * 30)
		if i := w.Info(); i.Outcome != 0 || !i.Lingering || w.b.gone != GoneOver {
			w.t.Fatalf("%+v; the link is gone for %v", i, w.b.gone)
		}
		w.renew()
		w.wantSaves(115, 105)
		if w.Info().Outcome != OverFinished {
			w.t.Error("the match goes on")
		}
	})
}

func TestNextRoundWaitsForAwaitedSaves(t *testing.T) {
	inWager(t, "timer", func(w *wagerRig) {
		tell(w.t, w.Match, w.b, `do "timer"`)
		wait(2)
		w.do(w.b, "end at once") // in the tick of the timer
		wait(30 * 30)
		if i := w.Info(); i.Phase != Ended || i.Round != 1 {
			w.t.Fatalf("round %d is %v", i.Round, i.Phase)
		}
		w.renew()
		w.wantSaves(115, 105)
		if i := w.Info(); i.Round != 2 {
			w.t.Errorf("round %d is %v", i.Round, i.Phase)
		}
	})
}

func TestStepRemovesThePlayerOfAYieldedSave(t *testing.T) {
	for _, forfeits := range []bool{false, true} {
		inWager(t, fmt.Sprint("forfeits ", forfeits), func(w *wagerRig) {
			if forfeits {
				w.do(w.b, "forfeits")
			}
			w.do(w.b, "step")
			if forfeits {
				w.wantTold()
			} else {
				w.wantTold("left 1")
			}
			w.wantSaves(100, 100)
			if i := w.Info(); w.a.gone != GoneRemoved || len(i.Awaited)+len(i.Leaving) > 0 || i.Seated("a") {
				w.t.Errorf("%+v; the link is gone for %v", i, w.a.gone)
			}
		})
	}
}

func TestNothingWaitsForASaveThatIsGone(t *testing.T) {
	for name, lose := range map[string]func(w *wagerRig) error{
		"deletion":      func(w *wagerRig) error { return w.Forget("a", "deleted") },
		"forfeit":       func(w *wagerRig) error { return w.Forfeit(1) },
		"after a leave": func(w *wagerRig) error { _ = w.Leave(w.a); wait(3); return w.Forfeit(1) },
	} {
		inWager(t, name, func(w *wagerRig) {
			w.do(w.b, "timer")
			ok(w.t, lose(w))
			wait(5)
			w.wantTold("timer", "left 1")
			w.wantSaves(100, 105)
		})
	}
}
