package enums

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
)

func TestResolve(t *testing.T) {
	p := module(t, map[string]string{
		"rules/rules.go": `package rules
			type Suit uint8
			const (Clubs Suit = iota + 1; Hearts)
			func (s Suit) Next() Suit { return (s + 1) % 3 }`,
		"main.go": `package main
			import ("math"; "example.com/my.game/rules")
			type (Phase string; Name string; Gold int32; Flags uint8; Level int32; ID uint32)
			const (Lobby Phase = "lobby"; Over = Phase("it's over"); Default = Lobby)
			const Joker rules.Suit = 9
			const Nobody Name = "nobody"
			const (Price Gold = 5; Start Gold = 100)
			const (Wet Flags = 1 << iota; Burning)
			const (Low Level = 1; Top Level = math.MaxInt32)
			const (NoID ID = 0; Boss ID = 1)
			func deal(n int) (ID, rules.Suit) { return ID(n), rules.Suit(n) }
			func main() { gold := Start; gold -= Price }`,
	})
	const plain = `export type Name = string; // main.Name
export type Gold = number; // main.Gold
export type Flags = number; // main.Flags
export type Level = number; // main.Level
export type ID = number; // main.ID
export type Month = number; // time.Month
`
	const file = plain + `export type Phase = string; // main.Phase
export type Suit2 = number; // example.com/my.game/rules.Suit
`
	const want = plain + `export type Phase = '' | 'lobby' | 'it\'s over';
export type Suit2 = 0 | 1 | 2 | 9;
`
	if got := resolve(t, p, file); got != want {
		t.Errorf("got\n%swant\n%s", got, strings.TrimPrefix(want, plain))
	}
	for file, wanted := range map[string][]string{
		"using __Suit_ = System.UInt32; // example.com/my.game/rules.Suit as Game.Suit\n" +
			"using __Gold_ = System.Int32; // main.Gold as Game.Gold\n" +
			"    // type Suit uint is example.com/my.game/rules.Suit\n    // type Gold int is main.Gold\n" +
			"    // type Phase string is main.Phase\n": {
			"using __Suit_ = Game.Suit;", "using __Gold_ = System.Int32;", "public enum Suit : uint", "Joker = 9,",
			"public static class Phase", `public const string Over = "it's over";`,
		},
		"# type Suit int is example.com/my.game/rules.Suit\n# type Gold int is main.Gold\n" +
			"\tvar prices: Dictionary[int, int] = {} # as Suit Gold\n": {
			"const Suit := _Suit_\nenum _Suit_ {", "HEARTS = 2,", "\tvar prices: Dictionary[_Suit_, int] = {}\n",
		},
	} {
		got := resolve(t, p, file)
		for _, text := range wanted {
			if !strings.Contains(got, text) {
				t.Errorf("%s lacks %s", got, text)
			}
		}
	}
	const contract = "{\n  \"format\": 1, \"a\": {\n \"go_type\": \"main.Phase\"\n}, " +
		"\"b\": {\n \"go_type\": \"main.Gold\"\n}\n}\n"
	var got struct {
		A, B struct {
			Enum      bool
			Constants map[string]string
		}
		Enums map[string]map[string]string
	}
	err := json.Unmarshal([]byte(resolve(t, p, contract)), &got)
	if a, b := got.A, got.B; err != nil || !a.Enum || a.Constants["Lobby"] != `"lobby"` ||
		b.Enum || b.Constants["Price"] != "5" || got.Enums["main.Phase"] == nil || got.Enums["main.Gold"] != nil {
		t.Errorf("the contract has %v (%v)", got, err)
	}
	p.Go.Dir = filepath.Join(p.Root, "missing")
	if got, err := Resolve(t.Context(), p, []byte(file)); err == nil { // the file would lose its constants
		t.Errorf("without the source, got\n%s", got)
	}
}
