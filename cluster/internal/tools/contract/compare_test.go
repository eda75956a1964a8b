package contract

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/literals"
	"github.com/overtime-server/overtime/game/structs"
)

// of returns the contract, as read from its file, of a game with a state, an input and a command.
func of[S, I, C any](t *testing.T) Contract {
	t.Helper()
	def := structs.Rules[S]{
		Def:      game.Def{Name: "tavern", Version: 1},
		Step:     func(*S, *structs.Tick) {},
		Input:    structs.Input(func(*S, *structs.Tick, uint32, I) {}),
		Commands: []structs.Handler[S]{structs.Command("buy", func(*S, *structs.Tick, uint32, C) error { return nil })},
	}.Game()
	if err := def.WithDefaults().Validate(); err != nil {
		t.Fatal(err)
	}
	c, err := Parse(JSON(def, literals.Set{}))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

type (
	state[P, B any] struct {
		Players []P `show:"all"`
		Board   B   `show:"all"`
	}
	player struct {
		Number uint32  `show:"player"`
		X      float32 `show:"all,scale=10"`
		Gold   int32   `show:"all"`
		Secret string  `show:"own"`
	}
	stick struct{ X, Y float32 }
	order struct{ Count int32 }
	first = state[player, [9]int32]
)

func TestBreaks(t *testing.T) {
	type grown struct {
		Number uint32  `show:"player"`
		Team   uint32  `show:"teamid"`
		Plan   string  `show:"team"`
		Secret string  `show:"own"`
		Gold   int16   `show:"all"`
		X      float64 `show:"all,scale=100"`
	}
	type changed struct {
		Number uint32  `show:"player"`
		X      float32 `show:"own,scale=10"`
		Gold   float32 `show:"all"`
		Secret string
	}
	type renamed struct {
		People []player `show:"all"`
		Board  []int64  `show:"all"`
	}
	for name, c := range map[string]struct {
		current Contract
		want    []string
	}{
		"nothing": {of[first, stick, order](t), nil},
		"additions, order, scales and lengths": {of[state[grown, [16]int32], struct{ Aim, Y, X float32 }, struct {
			Gift  bool
			Count *int64
		}](t), nil},
		"a long array": {of[state[player, [400]int32], stick, order](t), nil},
		"fields": {of[state[changed, *int32], stick, order](t), []string{
			"state.board: changed from list to optional int32",
			"state.players[].gold: changed from int32 to float",
			"state.players[].secret: removed",
			"state.players[].x: changed from float to float, shown to own",
		}},
		"lists": {of[renamed, stick, order](t), []string{
			"state.board[]: changed from int32 to int64", "state.players: removed, or renamed to people",
		}},
		"what clients send": {of[first, struct{ X int8 }, struct{ Amount int32 }](t), []string{
			"commands.buy.count: removed, or renamed to amount", "input.x: changed from float to int8",
			"input.y: removed",
		}},
		"a narrower argument": {of[first, stick, struct{ Count uint32 }](t), []string{
			"commands.buy.count: changed from int32 to uint32",
		}},
	} {
		if got := Breaks(of[first, stick, order](t), c.current); !slices.Equal(got, c.want) {
			t.Errorf("%s: got\n%s\nwant\n%s", name, strings.Join(got, "\n"), strings.Join(c.want, "\n"))
		}
	}
}

func TestBreaksInMessages(t *testing.T) {
	old := Contract{Types: map[string]string{
		"messages.hit": "struct", "messages.hit.by": "optional uint32", "messages.hit.damage": "int32",
		"messages.hit.extra": "any", "result": "struct", "result.winner": "uint32",
	}}
	current := Contract{Types: map[string]string{
		"messages.hit": "struct", "messages.hit.by": "uint16", "messages.hit.damage": "optional int32",
		"messages.hit.extra": "string",
	}}
	want := []string{"messages.hit.damage: changed from int32 to optional int32", "result: removed"}
	if got := Breaks(old, current); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestBreaksInEnums(t *testing.T) {
	type phase int32
	withConstants := func(names string) Contract {
		c := of[state[player, map[phase][]phase], stick, struct{ Next *phase }](t)
		for path, named := range c.Named {
			named.Enum, named.Constants = true, map[string]string{}
			for i, name := range strings.Fields(names) {
				named.Constants[name] = strconv.Itoa(i)
			}
			c.Named[path] = named
		}
		return c
	}
	old := withConstants("Lobby Over")
	for names, want := range map[string][]string{
		"Lobby Over Paused": nil,
		"Lobby Ended":       nil,
		"Lobby":             {"commands.buy.next: the constant Over was removed"},
		"Lobby Paused Over": {
			"commands.buy.next: the constant Over changed from 1 to 2",
			"state.board{}: the constant Over changed from 1 to 2",
			"state.board[][]: the constant Over changed from 1 to 2",
		},
	} {
		current := withConstants(names)
		if got := Breaks(old, current); !slices.Equal(got, want) || Unchecked(old, current) != nil {
			t.Errorf("%s: got %q, want %q", names, got, want)
		}
	}
	unread := of[state[player, map[phase][]phase], stick, struct{ Next *phase }](t)
	if Breaks(old, unread) != nil || len(Unchecked(old, unread)) != 1 || len(Unchecked(unread, old)) != 1 {
		t.Errorf("without constants: breaks %q, unchecked %q", Breaks(old, unread), Unchecked(old, unread))
	}
}

func TestParse(t *testing.T) {
	def := game.Def{Name: "würfel", Kinds: []game.Kind{{Name: "die", Fields: []game.Field{{Name: "face"}}}}}
	wide := []byte{0xff, 0xfe}
	for _, r := range string(JSON(def, literals.Set{})) {
		wide = append(wide, byte(r), byte(r>>8))
	}
	if c, err := Parse(wide); err != nil || c.Game != def.Name || c.Types["rows.die.face"] != "number" {
		t.Errorf("UTF-16: %+v, %v", c, err)
	}
	for _, bad := range []string{"", "{}", "export interface Game {}", `{"format":2,"game":"a","types":{"a":"b"}}`} {
		if _, err := Parse([]byte(bad)); err == nil {
			t.Errorf("%q was accepted", bad)
		}
	}
}

func TestShownConstants(t *testing.T) {
	old := Contract{Game: "soccer", Constants: map[string]string{"width": "24", "height": "36", "gone": "1"}}
	current := Contract{
		Enums: map[string]map[string]string{}, Constants: map[string]string{"width": "30", "height": "36", "new": "1"},
	}
	if got := Breaks(old, current); !slices.Equal(got, []string{"constants.width: changed from 24 to 30"}) {
		t.Errorf("breaks: %q", got)
	}
	if got := slices.Concat(Unchecked(old, current), Breaks(Contract{}, current)); len(got) > 0 {
		t.Errorf("got %q", got)
	}
	if got := Unchecked(old, Contract{}); !slices.Equal(got, []string{"soccer"}) {
		t.Errorf("without the source, unchecked are %q", got)
	}
}
