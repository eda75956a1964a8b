package enums

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

func TestResolve(t *testing.T) {
	root := t.TempDir()
	for name, text := range map[string]string{
		"go.mod": "module example.com/my.game\n\ngo 1.24\n",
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
	} {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	const plain = `export type Name = string; // main.Name
export type Gold = number; // main.Gold
export type Flags = number; // main.Flags
export type Level = number; // main.Level
export type ID = number; // main.ID
export type Month = number; // time.Month
`
	const module = plain + `export type Phase = string; // main.Phase
export type Suit2 = number; // example.com/my.game/rules.Suit
`
	const want = plain + `export type Phase = '' | 'lobby' | 'it\'s over';
export type Suit2 = 0 | 1 | 2 | 9;
`
	p := &project.Project{Go: project.Go{Dir: root}.With("GOWORK=off"), Root: root, Main: root}
	if got := string(Resolve(t.Context(), p, []byte(module))); got != want {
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
		got := string(Resolve(t.Context(), p, []byte(file)))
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
	err := json.Unmarshal(Resolve(t.Context(), p, []byte(contract)), &got)
	if a, b := got.A, got.B; err != nil || !a.Enum || a.Constants["Lobby"] != `"lobby"` ||
		b.Enum || b.Constants["Price"] != "5" || got.Enums["main.Phase"] == nil || got.Enums["main.Gold"] != nil {
		t.Errorf("the contract has %v (%v)", got, err)
	}
	p.Go.Dir = filepath.Join(root, "missing")
	if got := string(Resolve(t.Context(), p, []byte(module))); got != module {
		t.Errorf("without the source, got\n%s", got)
	}
}
