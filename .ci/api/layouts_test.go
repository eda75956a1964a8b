package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

func TestLayoutsAreFrozen(t *testing.T) {
	const released = `package game
		type Input struct { Seq, Seen uint32; Axes [4]axis; Data []byte; Next *Input }
		type axis int16
		type Def struct { New func() }
		type Rows struct { count int }`
	layoutsOf := func(source string) promises {
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, "", source, 0)
		if err != nil {
			t.Fatal(err)
		}
		pkg, err := new(types.Config).Check("game", files, []*ast.File{file}, nil)
		if err != nil {
			t.Fatal(err)
		}
		p := promises{}
		p.layoutsOf(pkg)
		return p
	}
	for _, c := range []struct {
		from, to string
		breaks   int
	}{
		{"*Input", "*Input; Extra int16", 1},
		{"*Input", "*Input; hidden bool", 1},
		{"*Input", "*Input; Hook func()", 1},
		{"*Input", "*Input `json:\"-\"`", 1},
		{"Seq, Seen", "Seen, Seq", 1},
		{"[4]", "[12]", 1},
		{"int16", "int32", 1},
		{"byte", "uint8", 0},
		{"func()", "func(); Hz int", 0},
		{"count int", "count, more int", 0},
	} {
		got := layoutsOf(released).breaks(layoutsOf(strings.Replace(released, c.from, c.to, 1)))
		if len(got) != c.breaks {
			t.Errorf("%s to %s: %q", c.from, c.to, got)
		}
	}
}
