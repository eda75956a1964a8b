package structs_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

func stateError[S any]() error { return rulesError(structs.Rules[S]{}) }

func rulesError[S any](r structs.Rules[S]) error {
	r.Def.Name = "test"
	return r.Game().WithDefaults().Validate()
}

func inputError[I any]() error {
	return rulesError(structs.Rules[cell]{Input: structs.Input(func(*cell, *structs.Tick, uint32, I) {})})
}

func commandError[A any](names ...string) error {
	var r structs.Rules[cell]
	for _, name := range names {
		r.Commands = append(r.Commands,
			structs.Command(name, func(*cell, *structs.Tick, uint32, A) error { return nil }))
	}
	return rulesError(r)
}

type tree struct{ Children []tree }

type four[T any] struct {
	A, B, C, D T `show:"all"`
}

func TestMistakesNameTheFieldAndTheFix(t *testing.T) {
	type typo struct {
		Hand []int32 `show:"onw"`
	}
	type untagged struct{ Suit, Rank int8 }
	for want, err := range map[string]error{
		`typo.Hand: unknown word "onw" in the show tag; remove the tag`: stateError[typo](),
		`.A: unknown word ""`: stateError[struct {
			A int `show:""`
		}](),
		".A: all, own and team exclude each other": stateError[struct {
			A int `show:"all, own"`
		}](),
		".A: own needs an owner; add a field": stateError[struct {
			A int `show:"own"`
		}](),
		".A: scale needs a positive whole number": stateError[struct {
			A float64 `show:"scale=0.1"`
		}](),
		".A: scale does not apply to this int32": stateError[struct {
			A int32 `show:"scale=10"`
		}](),
		".A: jump applies only together with linear": stateError[struct {
			A int32 `show:"jump=10"`
		}](),
		".A: predict applies to lists and structs": stateError[struct {
			A int32 `show:"predict"`
		}](),
		".A: linear applies to numbers; move it": stateError[struct {
			A cell `show:"linear"`
		}](),
		".A: player needs an integer": stateError[struct {
			A string `show:"player"`
		}](),
		".B: owner conflicts with the tag of another field": stateError[struct {
			A, B uint32 `show:"owner"`
		}](),
		".A[]: no field of structs_test.untagged is shown": stateError[struct {
			A []untagged `show:"all"`
		}](),
		".A[]: predict needs elements with a key": stateError[struct {
			A []cell `show:"predict"`
		}](),
		".A: predict takes all or a positive distance": stateError[struct {
			A []token `show:"predict=near"`
		}](),
		".A[]: predict with a distance needs a position": stateError[struct {
			A []token `show:"predict=2.5"`
		}](),
		".A: fade applies only together with predict": stateError[struct {
			A []token `show:"fade=100"`
		}](),
		".A: snap needs a positive distance": stateError[struct {
			A []token `show:"predict,snap=1.2.3"`
		}](),
		".A: input needs an owner": stateError[struct {
			A skates `show:"input"`
		}](),
		".Input: input applies to a field of the type that Rules.Input declares": stateError[openRink](),
		"Rules.InputDelay is 300 ms": rulesError(structs.Rules[cell]{InputDelay: 300}),
		".A: near needs a position": stateError[struct {
			A []token `show:"near"`
		}](),
		"Def.Near is unset": stateError[shooter](),
		".A[]: own is ambiguous": stateError[struct {
			Host uint32   `show:"owner"`
			A    []letter `show:"own"`
		}](),
		".A[]: the keys of a shown map must be integers or strings": stateError[struct {
			A map[cell]int `show:"all"`
		}](),
		".Id: another field is also called id": stateError[struct {
			ID, Id int `show:"all"`
		}](),
		".A: a shown field must be saved": stateError[struct {
			A int `show:"all" save:"-"`
		}](),
		".B: another field is also saved as A": stateError[struct {
			A int `show:"all"`
			B int `save:"A"`
		}](),
		"needs more than 248 kinds of rows":               stateError[four[four[four[four[[]int]]]]](),
		`.f: type func() cannot be saved; add the tag`:    stateError[struct{ f func() }](),
		".A: an interface cannot be saved":                stateError[struct{ A any }](),
		".A: the clock differs between nodes":             stateError[struct{ A time.Time }](),
		"tree.Children[]: type structs_test.tree contain": stateError[tree](),
		"the state must be a struct":                      stateError[*cell](),
		".A: an input field is a bool, a float":           inputError[struct{ A int }](),
		".M: an input has at most 16 bools and 12": inputError[struct {
			A, B, C, D, E, F, G, H, I, J, K, L, M int8
		}](),
		`command "go": it is declared twice`:           commandError[cell]("go", "go"),
		`command "go on": a command's name has only`:   commandError[cell]("go on"),
		`"goOn": it would have the same name as go-on`: commandError[cell]("go-on", "goOn"),
		".C: type chan int cannot be sent":             commandError[struct{ C chan int }]("go"),
		"start their names with a capital letter":      commandError[struct{ text string }]("go"),
		"Messages[0]: a message is a value of a named": rulesError(structs.Rules[cell]{Messages: []any{"hello"}}),
		"players have no viewpoint; show a struct": rulesError(structs.Rules[struct {
			A []bullet `show:"near"`
		}]{Def: game.Def{Near: game.Interest{Cell: 1}}}),
		"Def.Kinds and Def.New follow from the state": rulesError(structs.Rules[cell]{
			Def: game.Def{Kinds: []game.Kind{}},
		}),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestNamesInClients(t *testing.T) {
	def := define(t, structs.Rules[struct {
		VX, HPMax, PlayerID, IDs, X2 int32 `show:"all"`
		ID                           uint8 `show:"all"`
		Other                        bool  `show:"all" json:"renamed,omitempty"`
	}]{})
	var names []string
	for _, f := range def.Kinds[0].Fields[1:] {
		names = append(names, f.Name)
	}
	if want := []string{"vx", "hpMax", "playerID", "ids", "x2", "id:", "renamed:b"}; !reflect.DeepEqual(names, want) {
		t.Errorf("names %q, want %q", names, want)
	}
}
