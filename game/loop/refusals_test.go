package loop

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// bazaar is a game whose handlers do what the words of their argument say.
type bazaar struct {
	Gold   int32 `show:"all"`
	Steps  int32
	Rolls  []uint64
	Notes  []string
	Stock  structs.Collection[uint32, int32]
	Buyers []buyer `show:"all"`
	Broken bool
}

type buyer struct {
	Number uint32 `show:"player"`
	X, Y   int32  `show:"all"`
	Purse  purseSave
}

type (
	purseSave struct{ Coins int32 }
	Hawk      struct{}
)

var (
	bazaarGift   = structs.Grant[string]{Name: "gift"}
	bazaarMethod = structs.Method[string, string]{Name: "do"}
)

func (b *bazaar) buyer(player uint32) *buyer {
	if i := slices.IndexFunc(b.Buyers, func(x buyer) bool { return x.Number == player }); i >= 0 {
		return &b.Buyers[i]
	}
	return nil
}

func (b *bazaar) do(t *structs.Tick, player uint32, words string) (reply string, err error) {
	for word := range strings.FieldsSeq(words) {
		switch word {
		case "refuse":
			return "", errors.New("no")
		case "need":
			if b.Gold < 10 {
				return "", errors.New("poor")
			}
		case "pay":
			b.Gold -= 10
		case "earn":
			b.Gold += 10
		case "reset":
			b.Gold = 0
		case "coin":
			b.buyer(player).Purse.Coins++
		case "stock":
			b.Stock.Set(uint32(b.Stock.Len()), 1)
		case "timer":
			t.After(100, Hawk{})
		case "send":
			t.Send(game.All, Hawk{})
		case "gift":
			bazaarGift.SendFrom(t, "", "friend", "earn")
		case "emit":
			t.Emit("sold", nil)
		case "id":
			t.NewID()
		case "kick":
			t.Kick(player, "cheat")
		case "team":
			t.SetTeam(player, 7)
		case "lock":
			t.Lock(true)
		case "end":
			t.End(nil)
		case "log":
			t.Log("attempt", "notes", b.Notes)
		case "roll":
			b.Rolls = append(b.Rolls, t.Rand.Uint64())
			t.Log("roll", "n", b.Rolls[len(b.Rolls)-1])
		case "shuffle":
			t.Shuffle(2, func(_, _ int) {})
		case "long":
			reply = strings.Repeat("x", max(game.MaxSend, game.MaxCallData))
		case "break", "mend":
			b.Broken = word == "break"
		case "solvent":
			if b.Gold < 0 {
				panic("debt")
			}
		default:
			b.Notes = append(b.Notes, word)
		}
	}
	return reply, nil
}

// stall is a match of the bazaar that a test steps, and a standby that follows its records.
type stall struct {
	*Match
	t       testing.TB
	standby *Core
	log     bytes.Buffer
	reruns  int
	step    func(*bazaar, *structs.Tick)
	numbers map[uint32]uint32 // of each player's last command
}

func (s *stall) rules() structs.Rules[bazaar] {
	type tick = structs.Tick
	return structs.Rules[bazaar]{
		Def:   game.Def{Name: "bazaar", Version: 1, Exact: true, Saves: true, Seats: 200, Services: []string{"oracle"}},
		Start: func(b *bazaar, _ game.Setup) error { b.Gold = 10; return nil },
		Loaded: func(*bazaar) {
			s.reruns++
		},
		Join:     func(b *bazaar, _ *tick, p game.Player) { b.Buyers = append(b.Buyers, buyer{Number: p.Number}) },
		Commands: []structs.Handler[bazaar]{structs.Request("do", (*bazaar).do)},
		Messages: []any{Hawk{}},
		Handlers: []structs.Handler[bazaar]{
			structs.PlayerSave(func(b *bazaar, player uint32) *purseSave { return &b.buyer(player).Purse }),
			structs.Timer(func(*bazaar, *tick, Hawk) {}),
			structs.Handle(bazaarMethod, func(b *bazaar, t *tick, words string) (string, error) {
				return b.do(t, 1, words)
			}),
			structs.Receive(bazaarGift, func(b *bazaar, t *tick, player uint32, words string) error {
				_, err := b.do(t, player, words)
				return err
			}),
		},
		Step: func(b *bazaar, t *tick) {
			b.Steps++
			for i := range b.Buyers {
				b.Buyers[i].X++
			}
			if s.step != nil {
				s.step(b, t)
			}
		},
	}
}

// openStall seats some players, whose links are their numbers. change may be nil.
func openStall(t testing.TB, players uint32, change func(*Config)) *stall {
	s := &stall{t: t, numbers: map[uint32]uint32{}}
	cfg := Config{ID: "m", Game: s.rules().Game(), Seed: 1, Key: journal.Key{1}, Progress: true, Dispatch: func() {},
		Log: slog.New(slog.NewTextHandler(&s.log, nil)), Observe: s.follow}
	if change != nil {
		change(&cfg)
	}
	m, err := newMatch(cfg, noSink{})
	s.must(err)
	s.Match = m
	for n := uint32(1); n <= players; n++ {
		s.must(m.Attach(n, Attach{Who: journal.Join{ID: fmt.Sprint("p", n), Lease: uint64(n)}}))
	}
	s.run(2)
	return s
}

func (s *stall) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *stall) follow(c *Core, rec *journal.Record) {
	if rec != nil {
		var stored journal.Record
		s.must(journal.DecodeRecord(journal.AppendRecord(nil, rec), &stored))
		s.must(s.standby.Replay([]journal.Record{stored}))
		return
	}
	var err error
	rules := s.rules()
	rules.Loaded = nil
	s.standby, err = NewCore(rules.Game(), c.Header())
	s.must(err)
}

func (s *stall) run(ticks int) {
	s.t.Helper()
	for range ticks {
		if why := (Manual{s.Match}).Step(); why != "" {
			s.t.Fatal(why)
		}
	}
}

func (s *stall) send(player uint32, words string) {
	s.numbers[player]++
	s.must(s.Command(player, s.numbers[player], fmt.Appendf(nil, "do#%d %q", s.numbers[player], words)))
}

func (s *stall) state() *bazaar { return structs.State[bazaar](s.core.world) }

// messages returns all that a player has been sent.
func (s *stall) messages(player uint32) (texts []string) {
	s.core.find(player).out.after(0, func(_ uint32, _ uint8, data []byte) { texts = append(texts, string(data)) })
	return texts
}

func TestRefusalLeavesNothingButItsText(t *testing.T) {
	asks := map[string]func(*stall, string) <-chan Reply{
		"command": func(s *stall, words string) <-chan Reply {
			s.send(1, words)
			return nil
		},
		"method": func(s *stall, words string) <-chan Reply {
			reply, err := s.Invoke("do", fmt.Appendf(nil, "%q", words))
			s.must(err)
			return reply
		},
		"grant": func(s *stall, words string) <-chan Reply {
			reply, err := s.Grant(1, 5, game.Grant{Kind: "gift", To: "p1", Data: fmt.Appendf(nil, "%q", words)})
			s.must(err)
			return reply
		},
	}
	for kind, ask := range asks {
		for effect := range strings.FieldsSeq("pay coin stock timer send gift emit id kick team lock end") {
			for _, neighbors := range []bool{false, true} {
				play := func(words string) *stall {
					s := openStall(t, 2, nil)
					if neighbors {
						s.send(2, "before")
						s.send(2, "refuse")
					}
					reply := ask(s, words)
					if neighbors {
						s.send(2, "after")
					}
					s.run(2)
					if reply != nil && fmt.Sprint((<-reply).Err) != "no" {
						t.Errorf("%s %q is not refused", kind, words)
					}
					return s
				}
				s, idle := play("log "+effect+" refuse"), play("refuse")
				if !bytes.Equal(s.core.Save(), idle.core.Save()) {
					t.Errorf("a refused %s has done %q, and leaves %+v", kind, effect, s.state())
				}
				if log := s.log.String(); strings.Count(log, "\n") != 1 || !strings.Contains(log, "msg=attempt") {
					t.Errorf("%s %q: the log has %s", kind, effect, log)
				}
			}
		}
	}
}

func TestRefusalOfFormat11KeepsItsChanges(t *testing.T) {
	s := openStall(t, 1, func(c *Config) { c.Format = journal.Format11 })
	s.send(1, "pay refuse")
	s.send(1, "pay long")
	s.run(1)
	if got := s.messages(1); s.state().Gold != -10 || !strings.Contains(got[1], "the command was applied") {
		t.Errorf("%d gold, and the replies %q", s.state().Gold, got)
	}
}

func TestReplyThatDoesNotFitIsUndone(t *testing.T) {
	s := openStall(t, 1, nil)
	s.send(1, "pay long")
	reply, err := s.Invoke("do", []byte(`"pay long"`))
	s.must(err)
	s.run(2)
	told, answer := s.messages(1), <-reply
	if s.state().Gold != 10 || !strings.Contains(told[0], "undone") ||
		!strings.Contains(fmt.Sprint(answer.Err), "undone") {
		t.Errorf("%d gold, after %q and %v", s.state().Gold, told, answer.Err)
	}
}

func TestNoPanicIsJudgedOnARefusedChange(t *testing.T) {
	s := openStall(t, 2, nil)
	s.send(1, "pay pay refuse")
	s.send(2, "solvent bought")
	s.send(1, "pay pay solvent")
	s.run(1)
	if b := s.state(); b.Gold != 10 || !slices.Equal(b.Notes, []string{"bought"}) || s.cfg.Stats.Panics.Load() != 1 {
		t.Errorf("%+v after %d panics", b, s.cfg.Stats.Panics.Load())
	}
}

// Whatever commands share a tick, each gets the answer that it would get if refusals had done nothing.
func TestCommandsAreJudgedAsIfRefusalsDidNothing(t *testing.T) {
	orders := []string{"need pay", "need pay", "earn", "reset", "refuse", "refuse", "need", "pay refuse", "earn refuse",
		"pay need", "send refuse"}
	for seed := range uint64(150) {
		s, rand := openStall(t, 1, nil), game.NewRand(seed)
		model := &bazaar{Gold: 10}
		var sent, want []string
		for id := range 1 + rand.IntN(30) {
			words := orders[rand.IntN(len(orders))]
			s.send(1, words)
			sent = append(sent, words)
			trial := *model
			if _, err := trial.do(nil, 1, strings.TrimPrefix(words, "send")); err != nil {
				want = append(want, fmt.Sprintf(`{"id":"%d","error":%q}`, id+1, err))
			} else {
				model, want = &trial, append(want, fmt.Sprintf(`{"id":"%d","value":""}`, id+1))
			}
		}
		s.run(5)
		if got := s.messages(1); !slices.Equal(got, want) || s.state().Gold != model.Gold {
			t.Fatalf("seed %d: %q\n got %q\nwant %q", seed, sent, got, want)
		}
	}
}

func TestHarmlessRefusalsCostAtMostOneRun(t *testing.T) {
	for _, c := range []struct {
		orders []string // by turns
		reruns int
	}{{[]string{"refuse"}, 0}, {[]string{"earn"}, 0}, {[]string{"refuse", "earn"}, 1}, {[]string{"earn", "refuse"}, 1}} {
		s := openStall(t, 40, nil)
		for n := range uint32(40) {
			s.send(n+1, c.orders[int(n)%len(c.orders)])
		}
		s.run(1)
		if s.reruns != c.reruns || len(s.messages(40)) != 1 {
			t.Errorf("%q: %d further runs, and the last player has %q", c.orders, s.reruns, s.messages(40))
		}
	}
}

func TestRefusedNumbersAreNotDrawnAgain(t *testing.T) {
	for _, key := range []journal.Key{{}, {1}} {
		for _, draw := range []string{"roll", "shuffle roll"} {
			play := func(ending string) []uint64 {
				s := openStall(t, 1, func(c *Config) { c.Key = key })
				s.send(1, draw+ending)
				s.send(1, draw)
				s.run(1)
				return s.state().Rolls
			}
			if both, second := play(""), play(" refuse"); !slices.Equal(second, both[1:]) || both[0] == both[1] {
				t.Errorf("%q gives %v, and after a refusal %v", draw, both, second)
			}
		}
	}
}

func TestCommandsWaitAfterEightUndoneOnes(t *testing.T) {
	s := openStall(t, 3, nil)
	for range 30 {
		s.send(1, "pay refuse")
	}
	s.send(1, "flooder")
	s.send(2, "first")
	s.send(2, "second")
	s.send(3, "leaver")
	s.must(s.Remove("p3", "gone"))
	s.run(1)
	acked := func(player uint32) int32 {
		own, _ := s.rows.Split(game.Own(player))
		return s.rows.Values(own[0])[ackCommand]
	}
	if len(s.messages(1)) != 8 || acked(1) != 8 || acked(2) != 0 || !slices.Equal(s.state().Notes, []string{"leaver"}) {
		t.Fatalf("%q; %d and %d are acknowledged", s.state().Notes, acked(1), acked(2))
	}
	s.send(2, "third")
	s.run(1)
	if want := []string{"leaver", "first", "second"}; !slices.Equal(s.state().Notes, want) {
		t.Errorf("after the next tick: %q", s.state().Notes)
	}
	s.run(3)
	want := []string{"leaver", "first", "second", "third", "flooder"}
	if b := s.state(); !slices.Equal(b.Notes, want) || b.Gold != 10 || len(s.messages(1)) != 31 || acked(1) != 31 {
		t.Errorf("in the end: %+v, and %d replies", b, len(s.messages(1)))
	}
	if s.log.Len() > 0 {
		t.Error(s.log.String())
	}
}

func TestLeaverCannotFloodATickWithRefusals(t *testing.T) {
	s := openStall(t, 2, nil)
	for range 100 {
		s.send(1, "send refuse")
	}
	s.must(s.Remove("p1", "gone"))
	s.run(2)
	if s.reruns != 8 || len(s.core.kept) > 0 || len(s.messages(2)) > 0 {
		t.Errorf("%d further runs, and %d events wait", s.reruns, len(s.core.kept))
	}
}

// BenchmarkRefusals is a tick in which each of 100 players sends nothing, a command that succeeds, or one that is
// refused and has changed nothing. Format 11 undoes nothing.
func BenchmarkRefusals(b *testing.B) {
	for name, orders := range map[string][]string{
		"none": nil, "accepted": {"need"}, "refused": {"refuse"}, "mixed": {"need", "refuse"},
	} {
		for _, format := range []journal.Format{journal.Format11, journal.Latest()} {
			b.Run(fmt.Sprintf("%s/format=%d", name, format), func(b *testing.B) {
				s := openStall(b, 100, func(c *Config) { c.Format, c.Observe = format, nil })
				for b.Loop() {
					for n := uint32(1); n <= 100 && orders != nil; n++ {
						s.must(s.Ack(n, s.numbers[n]))
						s.send(n, orders[int(n)%len(orders)])
					}
					s.run(1)
				}
			})
		}
	}
}
