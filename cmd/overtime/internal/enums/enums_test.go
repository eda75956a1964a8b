package enums

import (
	"path/filepath"
	"reflect"
	"testing"

	"github.com/overtime-server/overtime/game/literals"
)

func TestEnums(t *testing.T) {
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
	set := read(t, p)
	want := map[string][]string{
		"main.Phase":                     {"''", "'lobby'", `'it\'s over'`},
		"example.com/my.game/rules.Suit": {"0", "1", "2", "9"},
	}
	if got := set.Unions(); !reflect.DeepEqual(got, want) {
		t.Errorf("the enums are %q, want %q", got, want)
	}
	gold := literals.Type{Members: []literals.Member{{Name: "Price", Literal: "5"}, {Name: "Start", Literal: "100"}}}
	if got := set.Types["main.Gold"]; !reflect.DeepEqual(got, gold) || !set.Types["main.Flags"].Counted {
		t.Errorf("the types are %v", set.Types)
	}
	if !set.Parsed || len(set.Sources) != 2 {
		t.Errorf("the sources are %v", set.Sources)
	}
	p.Go.Dir = filepath.Join(p.Root, "missing")
	if got, err := Read(t.Context(), p, nil); err == nil { // the file would lose its constants
		t.Errorf("without the source, got %v", got)
	}
}
