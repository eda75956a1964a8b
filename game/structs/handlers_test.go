package structs_test

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type (
	purchase struct {
		Item  string
		Price float64
	}
	ticket struct {
		Item   string `show:"all"`
		Margin int
	}
	alarm struct{ Name string }

	market struct {
		Round  uint32           `show:"all"`
		Stock  map[string]int32 `round:"keep"`
		Floor  int32            `show:"all" round:"keep"`
		Events []string
	}
)

var (
	store = structs.Service[purchase, ticket]{Name: "shop"}
	hints = structs.Service[int, string]{Name: "hints", Timeout: 0.1, ReadOnly: true}
	stock = structs.Method[string, int32]{Name: "stock"}
)

func (m *market) note(format string, args ...any) {
	m.Events = append(m.Events[max(0, len(m.Events)-20):], fmt.Sprintf(format, args...))
}

func marketRules() structs.Rules[market] {
	type tick = structs.Tick
	return structs.Rules[market]{
		Def: game.Def{Name: "market", Version: 1, Exact: true},
		Start: func(m *market, s game.Setup) error {
			if m.Round, m.Floor = s.Round, m.Floor+1; m.Stock == nil {
				m.Stock = map[string]int32{}
			}
			return nil
		},
		Commands: []structs.Handler[market]{
			structs.Await("buy", store, func(_ *market, _ *tick, _ uint32, item string) (purchase, error) {
				if item == "" {
					return purchase{}, errors.New("buy what?")
				}
				return purchase{Item: item, Price: map[string]float64{"nan": math.NaN()}[item]}, nil
			}).DuringPause(),
			structs.Command("hint", func(_ *market, t *tick, _ uint32, n int) error { hints.Call(t, n); return nil }),
			structs.Request("set", func(_ *market, t *tick, _ uint32, seconds float64) (uint32, error) {
				return t.After(seconds, alarm{fmt.Sprint(seconds)}), nil
			}),
			structs.Request("cancel", func(_ *market, t *tick, _ uint32, id uint32) (bool, error) {
				return t.Cancel(id), nil
			}),
			structs.Command("end", func(_ *market, t *tick, _ uint32, _ struct{}) error { t.End(nil); return nil }),
		},
		Handlers: []structs.Handler[market]{
			structs.Answer(store, func(m *market, _ *tick, o purchase, r ticket, err error) error {
				if err == nil {
					m.Stock[r.Item]++
				} else if o.Item == "rude" {
					return err
				}
				return nil
			}),
			structs.Answer(hints, func(m *market, t *tick, n int, hint string, err error) error {
				m.note("hint %d: %q, unknown %t", n, hint, errors.Is(err, game.ErrCallUnknown))
				if errors.Is(err, game.ErrCallRefused) && n == -1 {
					hints.Call(t, n)
				}
				return nil
			}),
			structs.Timer(func(m *market, t *tick, a alarm) { m.note("%s at %d", a.Name, t.N) }),
			structs.Handle(stock, func(m *market, _ *tick, item string) (int32, error) {
				if m.Stock[item] == 0 {
					return 0, errors.New("none")
				}
				return m.Stock[item], nil
			}),
		},
	}
}

func newMarket(t *testing.T) *gametest.Sim {
	t.Helper()
	s, err := gametest.New(marketRules().Game(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	s.Join(game.Player{})
	return s
}

// wantSent runs a tick with some commands of player 1, and compares the messages that it sends.
func wantSent(t *testing.T, s *gametest.Sim, commands string, want ...string) {
	t.Helper()
	for _, c := range strings.FieldsFunc(commands, func(r rune) bool { return r == ';' }) {
		s.Command(1, []byte(c))
	}
	s.Step()
	var got []string
	for _, m := range s.Sent {
		got = append(got, string(m.Data))
	}
	if !slices.Equal(got, want) {
		t.Fatalf("%s: sent %q, want %q", commands, got, want)
	}
}

func wantEvents(t *testing.T, s *gametest.Sim, want ...string) {
	t.Helper()
	if got := structs.State[market](s.Match).Events; !slices.Equal(got, want) {
		t.Fatalf("events %q, want %q", got, want)
	}
}

func TestAwaitRepliesWithTheAnswer(t *testing.T) {
	s := newMarket(t)
	wantSent(t, s, `buy#a "";buy#b "hat";buy#c "cap";buy#d "rude";buy "fez";buy "rude"`,
		`{"id":"a","error":"buy what?"}`, `{"pending":"b"}`, `{"pending":"c"}`, `{"pending":"d"}`)
	s.Answer(0, []byte(`{"Item":"hat","Margin":7}`), nil)
	s.Answer(0, nil, errors.New("password for database rejected"))
	s.Answer(0, nil, errors.New("go away"))
	s.Answer(0, []byte(`{"Item":"fez"}`), nil)
	s.Answer(0, nil, errors.New("go away"))
	wantSent(t, s, "", `{"id":"b","value":{"item":"hat"}}`, `{"id":"c","error":"service shop failed"}`,
		`{"id":"d","error":"go away"}`, `{"id":"","error":"go away"}`)
	wantSent(t, s, `buy#e "nan"`, `{"pending":"e"}`, `{"id":"e","error":"service shop failed"}`)
	if reply, err := s.Invoke("stock", []byte(`"fez"`)); string(reply) != "1" || err != nil {
		t.Errorf("stock: %s, %v", reply, err)
	}
	for argument, want := range map[string]string{`"cap"`: "none", `1`: "malformed argument"} {
		if _, err := s.Invoke("stock", []byte(argument)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("stock of %s: %v", argument, err)
		}
	}
}

func TestFakesTimeoutsAndBadReplies(t *testing.T) {
	s := newMarket(t)
	wantSent(t, s, "hint 1;hint 2")
	s.Answer(1, []byte(`{}`), nil)
	s.Run(2)
	wantEvents(t, s, `hint 2: "", unknown true`)
	s.Run(1)
	wantEvents(t, s, `hint 2: "", unknown true`, `hint 1: "", unknown true`)
	s.Services = map[string]gametest.Service{
		"hints": gametest.Fake(func(n int) (string, error) { return fmt.Sprint("look ", n), nil }),
	}
	wantSent(t, s, "hint 3")
	s.Run(1)
	wantEvents(t, s, `hint 2: "", unknown true`, `hint 1: "", unknown true`, `hint 3: "look 3", unknown false`)
}

// A handler that repeats a refused call gets one refusal per tick, until there is room.
func TestRetryOfARefusedCall(t *testing.T) {
	s := newMarket(t)
	wantSent(t, s, strings.Repeat("hint 0;", game.MaxPendingCalls)+"hint -1")
	refused := `hint -1: "", unknown false`
	wantEvents(t, s, refused)
	s.Run(1)
	wantEvents(t, s, refused, refused)
	s.Run(2)
	if len(s.Calls) != 1 || string(s.Calls[0].Request) != "-1" {
		t.Errorf("calls: %+v", s.Calls)
	}
}

func TestTimers(t *testing.T) {
	s := newMarket(t)
	sleeper, sleeps := game.AsSleeper(s.Match)
	if !sleeps || sleeper.NextDeadline() != 0 {
		t.Fatal("a game with nothing but timers does not hibernate")
	}
	wantSent(t, s, "set 1;set 0.1;set 0.09;set -5;set 0.5;set 1e30")
	wantSent(t, s, "cancel#a 5;cancel#b 5", `{"id":"a","value":true}`, `{"id":"b","value":false}`)
	if at := sleeper.NextDeadline(); at != 4 {
		t.Errorf("the next deadline is tick %d", at)
	}
	loaded, _ := s.Def.New(s.Setup)
	if err := loaded.Load(s.Match.Save(nil)); err != nil {
		t.Fatal(err)
	}
	s.Match = loaded
	s.Run(100)
	wantEvents(t, s, "-5 at 2", "0.1 at 4", "0.09 at 4", "1 at 31")
}

func TestKeptFieldsAndThePause(t *testing.T) {
	s := newMarket(t)
	s.Services = map[string]gametest.Service{
		"shop": gametest.Fake(func(o purchase) (ticket, error) { return ticket{Item: o.Item}, nil }),
	}
	wantSent(t, s, `set 0;set 0.2`)
	wantSent(t, s, `end`)
	wantSent(t, s, `hint#a 1;buy "hat"`, `{"id":"a","error":"the round is over"}`)
	for range 10 {
		s.Step()
	}
	wantEvents(t, s, "0 at 2")
	if err := s.NextRound(); err != nil {
		t.Fatal(err)
	}
	wantSent(t, s, `set#a 9`, `{"id":"a","value":3}`)
	if m := structs.State[market](s.Match); m.Round != 2 || m.Floor != 2 || m.Stock["hat"] != 1 || m.Events != nil {
		t.Errorf("%+v", m)
	}
}

func TestCheckAnswersCallsAndPlaysRounds(t *testing.T) {
	gametest.Check(t, marketRules().Game(), gametest.Options{Runs: 1})
	for name, unsaved := range map[string]func(*structs.Rules[market]){
		"answers": func(r *structs.Rules[market]) {
			count := 0
			r.Handlers[0] = structs.Answer(store, func(m *market, _ *structs.Tick, _ purchase, _ ticket,
				err error) error {
				if count++; err != nil {
					m.note("%d", count)
				}
				return nil
			})
		},
		"rounds": func(r *structs.Rules[market]) {
			start, count := r.Start, int32(0)
			r.Start = func(m *market, s game.Setup) error {
				if count++; s.Round > 1 {
					m.Floor = count
				}
				return start(m, s)
			}
		},
	} {
		r := marketRules()
		unsaved(&r)
		if err := gametest.Verify(r.Game(), gametest.Options{Runs: 1}); err == nil {
			t.Errorf("state outside the match goes unnoticed in %s", name)
		}
	}
}

func TestMistakesInHandlers(t *testing.T) {
	type secretive struct{ id int }
	type nested struct {
		Tick    int `show:"all"`
		Players []struct {
			Gold int `round:"keep"`
		}
	}
	with := func(change func(*structs.Rules[market])) error {
		r := marketRules()
		change(&r)
		return rulesError(r)
	}
	add := func(h structs.Handler[market]) error {
		return with(func(r *structs.Rules[market]) { r.Handlers = append(r.Handlers, h) })
	}
	base := marketRules()
	for want, err := range map[string]error{
		`service "shop": it has two handlers`:   add(base.Handlers[0]),
		"from Rules.Handlers to Rules.Commands": add(base.Commands[0]),
		"secretive.id: it travels as JSON": add(structs.Timer(func(_ *market, _ *structs.Tick, s secretive) {
			_ = s.id
		})),
		"must have a named type": add(structs.Timer(func(*market, *structs.Tick, int) {})),
		`service "My Shop" must have 1 to 32`: add(structs.Answer(structs.Service[int, int]{Name: "My Shop"},
			func(*market, *structs.Tick, int, int, error) error { return nil })),
		"from Rules.Commands to Rules.Handlers": with(func(r *structs.Rules[market]) {
			r.Commands = append(r.Commands, r.Handlers[2])
		}),
		`Players[].Gold: round:"keep" is for`: stateError[nested](),
		".B: the only round tag": stateError[struct {
			B int `show:"all" rounds:"keep"`
		}](),
		"the only round tag": stateError[struct {
			A int `show:"all" round:"reset"`
		}](),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
