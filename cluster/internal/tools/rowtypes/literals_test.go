package rowtypes

import (
	"bytes"
	"math"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/tools/contract"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/literals"
	"github.com/overtime-server/overtime/game/structs"
)

type (
	suit  uint8
	gold  int32
	phase string
)

const ownPackage = "github.com/overtime-server/overtime/cluster/internal/tools/rowtypes."

func table(name string) game.Def {
	type card struct {
		Suit  suit   `show:"all"`
		Color string `show:"all"`
	}
	type state struct {
		Phase  phase         `show:"all"`
		Prices map[suit]gold `show:"all"`
		Cards  []card        `show:"all"`
		Moods  []string      `show:"all"`
	}
	return structs.Rules[state]{
		Def: game.Def{Name: name, Version: 1}, Step: func(*state, *structs.Tick) {}, Messages: []any{hail{}},
	}.Game()
}

func members(pairs ...string) (list []literals.Member) {
	for pair := range slices.Chunk(pairs, 2) {
		list = append(list, literals.Member{Name: pair[0], Literal: pair[1]})
	}
	return list
}

func TestEnumsOfGo(t *testing.T) {
	def := table("cards")
	set := literals.Set{Parsed: true, Types: map[string]literals.Type{
		ownPackage + "suit":  {Enum: true, Members: members("suitClubs", "1", "Joker", "9")},
		ownPackage + "phase": {Enum: true, Members: members("Lobby", `"lobby"`, "Over", `"it's over"`)},
		ownPackage + "gold":  {Members: members("Price", "5", "Start", "100")},
	}}
	wantIn(t, TypeScript(def, set), "export type Suit = 0 | 1 | 9;\n", `export type Phase = '' | 'lobby' | 'it\'s over';`,
		"export type Gold = number; // "+ownPackage+"gold\n")
	wantIn(t, CSharp(def, set), "using __Suit_ = Cards.Suit;", "using __Gold_ = System.Int32;",
		"public enum Suit : int", "Clubs = 1,", "Joker = 9,", "public static class Phase",
		`public const string Over = "it's over";`)
	wantIn(t, GDScript(def, set), "const Suit := _Suit_\nenum _Suit_ {\n\tCLUBS = 1,\n\tJOKER = 9,\n}\n",
		"class _Phase_:\n\tconst LOBBY := \"lobby\"\n", "\tvar prices: Dictionary[_Suit_, int] = {}\n",
		"\tvar phase: String\n")

	c, err := contract.Parse(contract.JSON(def, set))
	enum, open := c.Named["state.phase"], c.Named["state.prices[]"]
	if err != nil || !enum.Enum || enum.Constants["Lobby"] != `"lobby"` || open.Enum || open.Constants["Price"] != "5" {
		t.Errorf("the contract has %v (%v)", c.Named, err)
	}
	if len(c.Enums) != 2 || c.Enums[ownPackage+"gold"] != nil {
		t.Errorf("the contract has the enums %v", c.Enums)
	}
	if c, _ = contract.Parse(contract.JSON(def, plain)); c.Enums != nil || c.Named["state.phase"].Constants != nil {
		t.Errorf("without the source, the contract has %v and %v", c.Enums, c.Named)
	}
}

func TestEnumsOfTypeScript(t *testing.T) {
	def := table("cards")
	set := literals.Set{Script: true, Shown: []literals.Constant{{Name: "bagSize", Value: int32(8)}}}
	set.Paths = map[string][]string{
		"state.cards[].color": {"red", "black"}, "state.moods[]": {"calm", "wild"}, "messages.hail.text": {"hi"},
		"state.secret": {"hidden"},
	}
	wantIn(t, TypeScript(def, set), "readonly color: 'red' | 'black';", "readonly moods: readonly ('calm' | 'wild')[];",
		"readonly text: 'hi';", "// The constants of the game's rules.\nexport const bagSize = 8;\n")
	wantIn(t, CSharp(def, set), "bagSize in TypeScript.", "int BagSize = 8;")
	text := contract.JSON(def, set)
	c, err := contract.Parse(text)
	if err != nil || c.Named["state.moods[]"].Constants["calm"] != `"calm"` || bytes.Contains(text, []byte("hidden")) {
		t.Errorf("the contract is %s (%v)", text, err)
	}
}

func TestShownConstants(t *testing.T) {
	var set literals.Set
	for name, value := range map[string]any{
		"Width": 24.0, "HPMax": int32(200), "drag": float32(0.1), "tiny": 1e-7, "million": 1e6, "teamIDs": int32(2),
		"IDs": int64(1 << 31), "least": int64(math.MinInt64), "most": uint64(math.MaxUint64), "class": true,
		"version": "it's \"1\"\n", "OS": int32(97), "equals": int32(-1), "constants": int32(0),
	} {
		set.Shown = append(set.Shown, literals.Constant{Name: name, Value: value})
	}
	wantIn(t, TypeScript(table("cards"), set),
		"version = 1;\n\n// The constants that the game marks with //overtime:show.\nexport const ", " width = 24;",
		" hpMax = 200;", " drag = 0.10000000149011612;", " tiny = 1e-7;", " million = 1000000;", " teamIDs = 2;",
		" ids = 2147483648;", " least = -9223372036854775808n;", " most = 18446744073709551615n;", " class_ = true;",
		` version_ = 'it\'s \"1\"\n';`, " os = 97;")
	wantIn(t, CSharp(table("cards"), set), "public static class Constants\n", "double Width = 24.0;", "int HPMax = 200;",
		"float Drag = 0.1f;", "double Million = 1e+06;", "long IDs = 2147483648;", "ulong Most = 18446744073709551615;",
		"bool Class = true;", `string Version = "it's \u00221\u0022\u000a";`, "int Equals_ = -1;", "int Constants_ = 0;",
		";\n    }\n}\n")
	wantIn(t, GDScript(table("constants"), set), "const Constants_ := _Constants__\nclass _Constants__:\n\tconst ",
		"WIDTH := 24.0\n", "TEAM_IDS := 2\n", "DRAG := 0.10000000149011612\n", "LEAST := -9223372036854775807 - 1\n",
		"MOST := -1\n", "OS_ := 97\n")
	c, err := contract.Parse(contract.JSON(table("cards"), set))
	if err != nil || c.Constants["width"] != "24" || len(c.Constants) != len(set.Shown) {
		t.Errorf("the contract has %v (%v)", c.Constants, err)
	}
}
