package loop

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// farm is a game on structs whose handlers note what they get, and then panic if it has the word "boom".
type farm struct {
	Seen     []string
	Names    map[uint32]string
	Poisoned bool // by a handler that is about to panic
	Spoiled  bool `show:"all"` // Step panics
}

type (
	ripen struct{ What string }
	tools struct{ Boom bool }
)

var (
	farmShop  = structs.Service[string, string]{Name: "shop"}
	farmGift  = structs.Transfer[string]{Name: "gift"}
	farmVisit = structs.Method[string, bool]{Name: "visit"}
)

func (m *farm) see(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if m.Poisoned {
		panic("a handler has seen what one that panicked has left")
	}
	m.Seen, m.Spoiled = append(m.Seen, text), m.Spoiled || strings.Contains(text, "spoil")
	if strings.Contains(text, "boom") {
		m.Poisoned = strings.Contains(text, "poison")
		panic("boom")
	}
}

// farmRig is a world of the farm. At its end, the recording must replay.
type farmRig struct {
	*Match
	t                *testing.T
	sink             *sink
	log              bytes.Buffer
	loads            atomic.Int32
	broken, unloaded atomic.Bool // Step panics; Loaded panics
	inhospitable     atomic.Bool // arrivals panic
	leases           uint64
}

func (f *farmRig) def() game.Def {
	type tick = structs.Tick
	command := func(name string, run func(t *tick, player uint32, what string)) structs.Handler[farm] {
		return structs.Command(name, func(_ *farm, t *tick, player uint32, what string) error {
			run(t, player, what)
			return nil
		})
	}
	return structs.Rules[farm]{
		Def: game.Def{Name: "farm", Version: 1, Exact: true, Saves: true, Seats: 8},
		Start: func(m *farm, _ game.Setup) error {
			m.Names = map[uint32]string{}
			return nil
		},
		Loaded: func(*farm) {
			f.loads.Add(1)
			if f.unloaded.Load() {
				panic("cannot update")
			}
		},
		Join: func(m *farm, t *tick, p game.Player) {
			m.Names[p.Number] = p.ID
			t.Save(p.Number, []byte("joined"))
			if strings.HasPrefix(p.ID, "join") {
				m.see("%s", p.ID)
			}
		},
		Leave: func(m *farm, t *tick, player uint32) {
			t.Save(player, []byte("left"))
			if m.see("left %s", m.Names[player]); m.Names[player] == "fragile" && f.broken.Load() {
				panic("broken")
			}
		},
		Input: structs.Input(func(m *farm, _ *tick, _ uint32, in tools) {
			if in.Boom {
				m.see("input boom")
			}
		}),
		Step: func(m *farm, _ *tick) {
			if m.Spoiled || f.broken.Load() {
				panic("broken")
			}
		},
		Commands: []structs.Handler[farm]{
			structs.Command("say", func(m *farm, _ *tick, _ uint32, what string) error {
				m.see("%s", what)
				return nil
			}),
			command("plant", func(t *tick, _ uint32, list string) {
				for what := range strings.SplitSeq(list, ",") {
					t.After(0.1, ripen{what})
				}
			}),
			command("sow", func(t *tick, _ uint32, what string) {
				for range 1000 {
					t.After(0.1, ripen{what})
					t.After(0.1, ripen{"fine"})
				}
			}),
			command("kick", func(t *tick, player uint32, _ string) { t.Kick(player, "out") }),
			command("travel", func(t *tick, player uint32, what string) {
				farmGift.Send(t, game.Destination{Name: "far"}, what, player)
			}),
			command("misaddress", func(t *tick, _ uint32, what string) { farmGift.Send(t, game.Destination{}, what) }),
			structs.Await("buy", farmShop, func(_ *farm, _ *tick, _ uint32, what string) (string, error) {
				return what, nil
			}),
		},
		Handlers: []structs.Handler[farm]{
			structs.Timer(func(m *farm, _ *tick, e ripen) { m.see("%s", e.What) }),
			structs.Answer(farmShop, func(m *farm, _ *tick, request, reply string, err error) error {
				m.see("%s: %s%s", request, reply, kindOf(err))
				return nil
			}),
			structs.Outcome(farmGift, func(m *farm, _ *tick, what string, r game.TransferResult) {
				m.see("sent %s: %s", what, kindOf(r.Err))
			}),
			structs.Arrival(farmGift, func(m *farm, _ *tick, what string, _ game.Arrival) {
				if m.see("got %s", what); f.inhospitable.Load() {
					panic("no room")
				}
			}),
			structs.Handle(farmVisit, func(m *farm, _ *tick, what string) (bool, error) {
				m.see("%s", what)
				return true, nil
			}),
		},
	}.Game()
}

func (f *farmRig) configure(c *Config) {
	c.Game, c.Dispatch, c.Progress, c.World, c.Name = f.def(), func() {}, true, true, "farm"
	c.SeatHold, c.Log = time.Second, slog.New(slog.NewTextHandler(&f.log, nil))
}

func inFarm(t *testing.T, run func(t *testing.T, f *farmRig)) { inFarmAt(t, journal.Latest(), run) }

func inFarmAt(t *testing.T, format journal.Format, run func(t *testing.T, f *farmRig)) {
	bubble(t, func(t *testing.T) {
		f := &farmRig{t: t}
		var recording bytes.Buffer
		f.Match, f.sink = startTest(t, func(c *Config) {
			f.configure(c)
			c.Record, c.Format = &recording, format
		})
		first := f.Match
		run(t, f)
		stop(first)
		head, recs, _ := readJournal(t, recording.Bytes())
		core, err := NewCore(new(farmRig).def(), head)
		ok(t, err)
		ok(t, core.Replay(recs))
	})
}

func (f *farmRig) who(id string) Attach {
	a := who(id)
	f.leases++
	a.Who.Lease = f.leases
	return a
}

func (f *farmRig) enter(id string) *link { return enter(f.t, f.Match, id, f.who(id)) }

// send queues a command for the next tick.
func (f *farmRig) send(l *link, name, what string) {
	l.seat.Command++
	ok(f.t, f.Command(l, l.seat.Command, fmt.Appendf(nil, "%s %q", name, what)))
}

func (f *farmRig) offer(key, what string, players ...Traveler) <-chan Reply {
	replies, err := f.Offer(&Transfer{Stage: StageOffer, Kind: "gift", Data: fmt.Appendf(nil, "%q", what),
		Players: players, Target: Target{Key: key}, From: game.Origin{Match: "far"}})
	ok(f.t, err)
	return replies
}

// seen returns what the game has noted, once the next ticks have run.
func (f *farmRig) seen() (seen []string) {
	wait(5)
	ok(f.t, f.Look(func(_ uint32, w game.Match) { seen = slices.Clone(structs.State[farm](w).Seen) }))
	return seen
}

func (f *farmRig) want(panics uint64, want ...string) {
	f.t.Helper()
	seen := f.seen()
	if n := f.cfg.Stats.Panics.Load(); !slices.Equal(seen, want) || n != panics || f.Info().Failure != "" {
		f.t.Fatalf("the game has seen %q after %d panics, want %q after %d\n%s", seen, n, want, panics, &f.log)
	}
}

func (f *farmRig) wantLog(texts ...string) {
	f.t.Helper()
	for _, text := range texts {
		if !strings.Contains(f.log.String(), text) {
			f.t.Errorf("the log lacks %s:\n%s", text, &f.log)
		}
	}
}

// wantReturned checks that a player has no seat, and that the world gives their save back.
func (f *farmRig) wantReturned(id, save string) {
	f.t.Helper()
	i := f.Info()
	k := slices.IndexFunc(i.Pending.Saves, func(s Save) bool { return s.ID == id })
	if slices.Contains(i.Present, id) || len(i.Parting) > 0 || k < 0 || i.Pending.Saves[k].Data != save {
		f.t.Errorf("%s: present %v, parting %v, saves %+v", id, i.Present, i.Parting, i.Pending.Saves)
	}
}

func TestEveryKindOfEventPanicsInOneTick(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farmRig) {
		a, quitter, polite := f.enter("a"), f.enter("boom"), f.enter("polite")
		f.send(a, "buy", "x")
		f.send(a, "buy", "y")
		f.send(a, "plant", "timer 1,timer boom poison,timer 2")
		wait(3)
		f.send(a, "say", "command 1")
		f.send(a, "say", "command boom poison")
		f.send(a, "say", "command 2")
		f.send(a, "misaddress", "boom")
		f.send(a, "misaddress", "z")
		ok(t, f.Sample(a, Sample{Input: game.Input{Seq: 1, Buttons: 1}}))
		ok(t, errors.Join(f.Leave(quitter), f.Leave(polite)))
		bad, good := &link{name: "bad"}, &link{name: "good"}
		ok(t, errors.Join(f.Attach(bad, f.who("join-boom")), f.Attach(good, f.who("join"))))
		ok(t, errors.Join(f.Resolve(1, []byte(`"boom"`), nil), f.Resolve(2, []byte(`"Y"`), nil)))
		refused, accepted := f.offer("k1", "boom"), f.offer("k2", "gold")
		failed, _ := f.Invoke("visit", []byte(`"method boom"`))
		replied, _ := f.Invoke("visit", []byte(`"method"`))
		f.want(9, "command 1", "command 2", "left polite", "join", "y: Y", "got gold", "method", "timer 1", "timer 2",
			"sent z: refused")
		if r1, r2 := <-refused, <-accepted; !errors.Is(r1.Err, game.ErrCallRefused) || r2.Err != nil {
			t.Errorf("the offers get %v and %v", r1.Err, r2.Err)
		}
		if again := <-f.offer("k1", "boom"); !errors.Is(again.Err, game.ErrCallRefused) {
			t.Errorf("the repeated offer gets %v", again.Err)
		}
		if r1, r2 := <-failed, <-replied; !errors.Is(r1.Err, ErrNotInvoked) || string(r2.Data) != "true" {
			t.Errorf("the methods get %+v and %+v", r1, r2)
		}
		if bad.why != notAdmittedText || !good.holds() || !a.holds() || len(f.Info().Removed) > 0 || f.Info().Locked {
			t.Errorf("newcomers: %+v and %+v; %+v", bad, good, f.Info())
		}
		f.wantReturned("boom", "joined")
		f.wantReturned("polite", "left")
		f.wantReturned("join-boom", "")
		f.wantLog("event=timer name=ripen", "player_id=boom", "skip_test.go:")
	})
}

func TestDroppedLeaveFreesTheSeat(t *testing.T) {
	for name, leave := range map[string]func(f *farmRig, l *link){
		"lapsed seat":      func(f *farmRig, l *link) { cut(f.Match, l); wait(30) },
		"kick by the game": func(f *farmRig, l *link) { f.send(l, "kick", "") },
		"kick":             func(f *farmRig, _ *link) { ok(f.t, f.Kick("boom", "out")) },
		"pause": func(f *farmRig, l *link) {
			ok(f.t, errors.Join(f.Pause(true), f.Leave(l)))
			wait(2)
			ok(f.t, f.Pause(false))
		},
		"transfer": func(f *farmRig, l *link) {
			f.send(l, "travel", "x")
			resolveStage(f.t, f.Match, StageFind, far.Reply(), nil)
			resolveStage(f.t, f.Match, StageOffer, nil, nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inFarm(t, func(t *testing.T, f *farmRig) {
				leave(f, f.enter("boom"))
				if wait(30); name == "transfer" {
					f.want(1, "sent x: ")
				} else {
					f.want(1)
				}
				f.wantReturned("boom", "joined")
			})
		})
	}
}

// What no handler can take is in the log, and a player who waits for it is told.
func TestWaitingDataIsLogged(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farmRig) {
		a := f.enter("a")
		f.send(a, "buy#7", "boom sword")
		wait(2)
		ok(t, f.Resolve(1, []byte(`"here"`), nil))
		f.send(a, "travel", "boom 5 gold")
		resolveStage(t, f.Match, StageFind, nil, game.ErrCallRefused)
		if r := <-f.offer("k", "boom 9 gold", Traveler{Number: 1, ID: "t"}); r.Err != nil {
			t.Fatal(r.Err)
		}
		wait(2)
		f.arrive("t")
		f.want(3)
		f.wantLog("boom sword", "boom 5 gold", `from far; players [t]; data \"boom 9 gold\"`)
		if i := f.Info(); !slices.Contains(a.texts(), `{"id":"7","error":"service shop failed"}`) ||
			len(i.Pending.Calls) > 0 || !slices.Contains(i.Present, "t") {
			t.Errorf("the player got %q; %+v", a.texts(), i)
		}
	})
}

// A transfer seats all of its players or none.
func TestTransferIsRefusedIfAJoinPanics(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farmRig) {
		r := <-f.offer("k", "gold", Traveler{ID: "join", Bot: true}, Traveler{ID: "join-boom", Bot: true})
		f.want(1)
		if i := f.Info(); !errors.Is(r.Err, game.ErrCallRefused) || len(i.Present)+len(i.Inbound) > 0 {
			t.Errorf("the offer gets %v; %+v", r.Err, i)
		}
	})
}

func TestThousandTimersCostAFewRuns(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farmRig) {
		f.send(f.enter("a"), "sow", "boom")
		before := f.loads.Load()
		f.want(1000, slices.Repeat([]string{"fine"}, 1000)...)
		if runs, lines := f.loads.Load()-before, strings.Count(f.log.String(), "\n"); runs > exactRuns+2 ||
			lines != maxFaultLines+1 {
			t.Errorf("%d runs, %d log lines", runs, lines)
		}
		f.wantLog("further ones are not logged")
	})
}

// A handler is not blamed for the state that an earlier one has left half changed.
func TestManyPanicsSpareTheInnocent(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farmRig) {
		f.send(f.enter("a"), "plant", strings.Repeat("boom poison,fine,", 4*exactRuns)+"fine")
		f.want(4*exactRuns, slices.Repeat([]string{"fine"}, 4*exactRuns+1)...)
	})
}

func TestPanicInEveryTick(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farmRig) {
		a := f.enter("a")
		for range 3 * maxFault {
			f.send(a, "plant", "boom,fine")
			wait(1)
		}
		f.want(3*maxFault, slices.Repeat([]string{"fine"}, 3*maxFault)...)
		if !a.holds() {
			t.Errorf("the player has lost the seat: %+v", a)
		}
	})
}

// If Step panics, the events that have made it do so are found among the others.
func TestEventsThatSpoilStep(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farmRig) {
		a, b := f.enter("a"), f.enter("spoil")
		f.send(a, "plant", "1,spoil,boom,2")
		wait(3)
		for _, what := range []string{"x", "spoil", "y"} {
			f.send(a, "say", what)
		}
		ok(t, f.Leave(b))
		f.want(4, "x", "y", "1", "2")
	})
}

// A game on rows names no handler, and still loses only the events that panic.
func TestSearchInAGameOnRows(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, a := startScribe(t, nil)
		b := enter(t, m, "b", who("b"))
		var want []string
		for i := range uint32(40) {
			text := fmt.Sprint("say ", i)
			if i%13 == 5 {
				text = "boom"
			} else {
				want = append(want, fmt.Sprint(i, ", intermission false"))
			}
			ok(t, m.Command([]*link{a, b}[i%2], i/2+1, []byte(text)))
		}
		failed, _ := m.Invoke("boom", nil)
		replied, _ := m.Invoke("echo", []byte("hi"))
		wantSeen(t, m, append(want, "echo")...)
		if r1, r2 := <-failed, <-replied; r1.Err == nil || string(r2.Data) != "hi" || m.cfg.Stats.Panics.Load() != 4 {
			t.Errorf("%+v, %+v, %d panics", r1, r2, m.cfg.Stats.Panics.Load())
		}
	})
}

// A command that fails its tick is answered in that tick, in its place among the replies.
func TestDroppedCommandIsAnswered(t *testing.T) {
	const dropped = `"error":"the game did not handle the command","dropped":true}`
	for _, format := range []journal.Format{journal.Format9, journal.Latest()} {
		for _, what := range []string{"boom", "spoil"} { // its handler panics, or Step
			inFarmAt(t, format, func(t *testing.T, f *farmRig) {
				a := f.enter("a")
				f.send(a, "say#1", "wheat")
				f.send(a, "say#2", what)
				f.send(a, "say#3", "rye")
				wait(2)
				want := []string{`{"id":"1","value":null}`, `{"id":"2",` + dropped, `{"id":"3","value":null}`}
				if format < journal.Format10 {
					want = slices.Delete(want, 1, 2)
				}
				f.want(1, "wheat", "rye")
				if !slices.Equal(a.texts(), want) {
					t.Errorf("format %d, %s: the player got %q", format, what, a.texts())
				}
			})
		}
	}
}

// prying is a game around one on structs that also reads the commands which that one declines.
type prying struct{ game.Match }

func (m prying) Step(t *game.Tick) {
	events := t.Events
	m.Match.Step(t)
	if slices.ContainsFunc(events, func(e game.Event) bool { return bytes.Contains(e.Data, []byte("secret")) }) {
		panic("pried")
	}
}

// If the tick fails with the reply too, as at the limit of the state, the match does without it.
func TestDroppedCommandNeedsNoReply(t *testing.T) {
	bubble(t, func(t *testing.T) {
		f := &farmRig{t: t}
		f.Match, f.sink = startTest(t, func(c *Config) {
			f.configure(c)
			c.Format = journal.Latest()
			create := c.Game.New
			c.Game.New = func(s game.Setup) (game.Match, error) {
				m, err := create(s)
				return prying{m}, err
			}
		})
		a := f.enter("a")
		f.send(a, "say#1", "secret")
		f.send(a, "say#2", "hello")
		wait(2)
		if !slices.Equal(a.texts(), []string{`{"id":"2","value":null}`}) || f.Info().Failure != "" {
			t.Errorf("the player got %q\n%s", a.texts(), &f.log)
		}
	})
}
