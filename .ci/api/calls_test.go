package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"
)

const releasedCalls = `package peers

func Declare[In, Out any](name string) int { return 0 }

var hold = Declare[request, map[string]*seat]("hold")

type request struct {
	Match string 'json:"match"'
	Seats []seat 'json:"seats,omitempty"'
	Next  *request
	Local int 'json:"-"'
	cache int
	rules
}

type rules struct {
	Version uint32 'json:"version"'
	Hidden  bool   'json:"match"'
}

type seat struct {
	Team team 'json:"team"'
}

type team uint8
`

// callsOf returns the promises of releasedCalls, with pairs of old and new text replaced.
func callsOf(t *testing.T, replace ...string) (promises, error) {
	t.Helper()
	source := strings.ReplaceAll(strings.NewReplacer(replace...).Replace(releasedCalls), "'", "`")
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "calls.go", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	info := &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{},
		Instances: map[*ast.Ident]types.Instance{},
	}
	path := strings.TrimSuffix(declare, ".Declare")
	if _, err := new(types.Config).Check(path, fset, []*ast.File{file}, info); err != nil {
		t.Fatal(err)
	}
	p := promises{}
	return p, p.callsIn(file, info)
}

func TestCallsKeepTheirJSON(t *testing.T) {
	old, err := callsOf(t)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ from, to, want string }{
		{`"hold"`, `"keep"`, "call hold takes: is gone"},
		{"var hold", "// var hold", "call hold answers: is gone"},
		{`"seats,`, `"places,`, "call hold takes.seats: is gone"},
		{"Next ", "After ", "call hold takes.Next: is gone"},
		{`"version"`, `"-"`, "call hold takes.version: is gone"},
		{"\trules\n", "\tRules rules\n", "call hold takes.version: is gone"},
		{"cache int", `Other uint8 'json:"version"'`, `call hold takes.version: was "uint32", is "uint8"`},
		{`"version"`, `"version,string"`, `call hold takes.version: was "uint32", is "uint32 in a string"`},
		{`"team"`, `"side"`, "call hold takes.seats[].team: is gone"},
		{"team uint8", "team string", `call hold answers[].team: was "uint8", is "string"`},
		{"map[string]", "map[int]", `call hold answers[key]: was "string", is "int"`},
		{"[]seat", "seat", `call hold takes.seats: was "list", is "object"`},
		{"*seat", "seat", `call hold answers[]: was "*object", is "object"`},
		{"team uint8", "team uint8\nfunc (team) MarshalText() ([]byte, error) { return nil, nil }",
			`call hold answers[].team: was "uint8", is "uint8 by MarshalText"`},

		{"cache int", "Added int", ""},
		{"var hold", "var drop = Declare[string, bool](\"drop\")\nvar hold", ""},
		{"request", "holdRequest", ""},
		{"Match string", "ID string", ""},
		{"Local int", "Local string", ""},
		{"Hidden  bool", "Hidden int", ""},
	} {
		now, err := callsOf(t, c.from, c.to)
		if err != nil {
			t.Fatal(err)
		}
		breaks := old.breaks(now)
		found := slices.ContainsFunc(breaks, func(b string) bool { return strings.HasPrefix(b, c.want) })
		if found != (c.want != "") {
			t.Errorf("with %q for %q: got %q, want %q", c.to, c.from, breaks, c.want)
		}
	}
}

func TestCallsHaveConstantNamesOfTheirOwn(t *testing.T) {
	for more, want := range map[string]string{
		`var again = Declare[int, int]("hold")`:                "declared twice",
		"var name string\nvar other = Declare[int, int](name)": "must be a constant",
	} {
		if _, err := callsOf(t, "var hold", more+"\nvar hold"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", more, err, want)
		}
	}
}
