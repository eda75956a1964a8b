package structs_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type shop struct {
	Log   []string `show:"all"`
	Stock int32    `show:"all"`
	Code  string
}

type order struct {
	Count  int8
	ItemID string `json:",omitempty"`
}

type receipt struct {
	Left   int32
	Tokens []token // only their shown fields are sent
	Notes  map[int]string
}

type SoldOut struct{ By uint32 }

type shopSettings struct {
	Stock int32 `show:"all"`
	Code  string
}

func shopRules() structs.Rules[shop] {
	note := func(m *shop, what ...any) { m.Log = append(m.Log[max(0, len(m.Log)-9):], fmt.Sprint(what...)) }
	return structs.Rules[shop]{
		Settings: structs.Settings(shopSettings{Stock: 3}, func(m *shop, s shopSettings) error {
			if m.Stock, m.Code = s.Stock, s.Code; s.Stock < 0 {
				return errors.New("stock must not be negative")
			}
			return nil
		}),
		Join:  func(m *shop, _ *structs.Tick, p game.Player) { note(m, "join ", p.Number) },
		Leave: func(m *shop, _ *structs.Tick, player uint32) { note(m, "leave ", player) },
		Commands: []structs.Handler[shop]{
			structs.Request("buy", func(m *shop, t *structs.Tick, player uint32, o order) (receipt, error) {
				if o.Count < 1 || int32(o.Count) > m.Stock {
					return receipt{}, errors.New(`not "in stock"`)
				}
				if m.Stock -= int32(o.Count); m.Stock == 0 {
					t.Send(game.All, SoldOut{player})
					t.Finish(receipt{})
				}
				return receipt{m.Stock, []token{{1, "ace", 99}}, map[int]string{2: "b", 1: "a"}}, nil
			}),
			structs.Command("wave", func(m *shop, _ *structs.Tick, player uint32, _ struct{}) error {
				note(m, "wave ", player)
				return nil
			}).AllowSpectators(),
			structs.Request("dump", func(*shop, *structs.Tick, uint32, struct{}) (string, error) {
				return strings.Repeat("x", game.MaxSend), nil
			}),
		},
		Messages: []any{SoldOut{}},
		Result:   receipt{},
		Bot: func(view *shop, b *structs.Bot) {
			if view.Stock > 0 && view.Code == "" {
				b.Send("buy", order{Count: 1})
			}
		},
	}
}

func sent(s *gametest.Sim) (all string) {
	for _, m := range s.Sent {
		all += fmt.Sprint(m.To, " ", string(m.Data), ";")
	}
	return all
}

func TestCommands(t *testing.T) {
	s := play(t, define(t, shopRules()), 0)
	spectator := s.Join(game.Player{Spectator: true})
	for _, c := range []struct {
		from          uint32
		command, want string
	}{
		{1, `buy#a {"count":1}`,
			`Own(1) {"id":"a","value":{"left":2,"tokens":[{"id":1,"face":"ace"}],"notes":{"1":"a","2":"b"}}};`},
		{1, `buy#b {"count":9}`, `Own(1) {"id":"b","error":"not \"in stock\""};`},
		{1, `wave#c`, `Own(1) {"id":"c","value":null};`},
		{1, `wave {}`, ``},
		{1, `buy {"count":300}`, `Own(1) {"id":"","error":"malformed command: count must be of type int8"};`},
		{1, `buy#d {"cuont":1}`, `Own(1) {"id":"d","error":"malformed command: unknown field \"cuont\""};`},
		{1, `buy#e {"count":1`, `Own(1) {"id":"e","error":"malformed command: not valid JSON"};`},
		{1, `buy#f {"count":1}}`, `Own(1) {"id":"f","error":"malformed command: not valid JSON"};`},
		{1, "s\x00ll#g {}", `Own(1) {"id":"g","error":"unknown command: s\u0000ll"};`},
		{1, `dump#h`, `Own(1) {"id":"h","error":"the command is undone, because its reply has more than 16384 bytes"};`},
		{spectator, `buy#i {"count":1}`, `Own(2) {"id":"i","error":"spectators cannot send buy"};`},
		{spectator, `wave#j`, `Own(2) {"id":"j","value":null};`},
		{1, `buy {"count":2,"itemID":"x"}`, `All {"type":"soldOut","value":{"by":1}};`},
	} {
		s.Command(c.from, []byte(c.command))
		if s.Step(); sent(s) != c.want {
			t.Errorf("%q:\n got %s\nwant %s", c.command, sent(s), c.want)
		}
	}
	if string(s.Result) != `{"left":0,"tokens":[],"notes":{}}` || !s.Finished {
		t.Errorf("result %s", s.Result)
	}
}

func TestHandlersRunInTheOrderOfEvents(t *testing.T) {
	s := play(t, define(t, shopRules()), 0)
	s.Command(1, []byte("wave"))
	s.Leave(1)
	s.Command(s.Join(game.Player{}), []byte("wave"))
	s.Leave(s.Join(game.Player{})) // within one tick
	spectator := s.Join(game.Player{Spectator: true})
	s.Step()
	s.Leave(spectator)
	s.Step()
	want := []string{"join 1", "wave 1", "leave 1", "join 2", "wave 2"}
	if got := structs.State[shop](s.Match).Log; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestSettings(t *testing.T) {
	def := define(t, shopRules())
	settings := []byte(`{"code": "giraffe", "stock": 2}`)
	if got := def.SettingsForPlayers(settings); string(got) != `{"stock":2}` {
		t.Errorf("players get %s", got)
	}
	if got := define(t, shooterRules()).SettingsForPlayers(settings); string(got) != `{}` {
		t.Errorf("without typed settings, players get %s", got)
	}
	for settings, want := range map[string]string{
		`{"stock": -1}`:  "bad settings: stock must not be negative",
		`{"stock": "2"}`: "bad settings: stock must be of type int32",
		`{"stok": 2}`:    `bad settings: unknown field "stok"`,
	} {
		if _, err := def.New(game.Setup{Settings: []byte(settings)}); !errors.Is(err, game.ErrSettings) ||
			err.Error() != want {
			t.Errorf("%s: %v", settings, err)
		}
	}
	s, err := gametest.New(def, game.Setup{Settings: settings})
	if err != nil {
		t.Fatal(err)
	}
	s.Bots(1, 50)
	if s.Run(10); !s.Finished || s.Tick != 3 || structs.State[shop](s.Match).Code != "giraffe" {
		t.Errorf("a bot that cannot see the code buys 2 in ticks 2 and 3; finished %v in tick %d", s.Finished, s.Tick)
	}
}

func TestGametestSendsTypedCommands(t *testing.T) {
	gametest.Check(t, define(t, shopRules()), gametest.Options{Runs: 1})
	unchecked := define(t, structs.Rules[shop]{Commands: []structs.Handler[shop]{
		structs.Command("pick", func(m *shop, _ *structs.Tick, _ uint32, o order) error {
			m.Stock = []int32{1, 2, 3}[o.Count]
			return nil
		}),
	}})
	wantPanic(t, "index out of range", func() { _ = gametest.Verify(unchecked, gametest.Options{}) })
}

func TestUndeclaredMessage(t *testing.T) {
	def := define(t, structs.Rules[shop]{Step: func(_ *shop, t *structs.Tick) { t.Send(game.All, SoldOut{}) }})
	wantPanic(t, "structs_test.SoldOut is not a message of this game", func() { play(t, def) })
}

func TestInput(t *testing.T) {
	type pad struct {
		Jump  bool
		X     float64
		Aim   float64 `input:"angle"`
		Slot  uint8
		Shoot bool
	}
	var got pad
	s := play(t, define(t, structs.Rules[cell]{
		Input: structs.Input(func(_ *cell, _ *structs.Tick, _ uint32, in pad) { got = in }),
		Bot:   func(_ *cell, b *structs.Bot) { b.Input(pad{false, -7, 4, 200, true}) },
	}))
	s.Bots(1, 50)
	if s.Run(1); fmt.Sprintf("%v %v %.3f %v %v", got.Jump, got.X, got.Aim, got.Slot,
		got.Shoot) != "false -1 -2.283 200 true" {
		t.Errorf("%+v", got)
	}
}
