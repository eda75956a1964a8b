// Package finding describes a likely mistake in a game. Packages structs and sourcecheck find them, and package
// gametest reports them.
package finding

import (
	"fmt"
	"reflect"
	"strings"
	"unicode"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// A Finding is a likely mistake. Its three texts are single lines without a final period.
type Finding struct {
	Rule        string // a short name such as "clock", which //overtime:ignore takes
	Problem     string // what the game does
	Consequence string // what players or operators would suffer
	Fix         string // what to do, in the imperative

	// Fails marks a wrong result, as opposed to a likely mistake. It fails a test that is not Strict too, and no comment
	// silences it.
	Fails bool

	File string // "" if it is unknown
	Line int    // 0 if it is about the whole file

	// Symbol is the declaration that a finding without a File is about, if there is one.
	Symbol Symbol
}

// AllRules stands for the rules of a comment that names none.
const AllRules = "*"

// Ignored returns the rules that a line names if it ends with this comment, and otherwise nil:
//
//	//overtime:ignore RULE[,RULE] optional reason
func Ignored(line string) []string {
	before, after, found := strings.Cut(line, "overtime:ignore")
	endsWord := after == "" || unicode.IsSpace(rune(after[0]))
	if !found || !endsWord || !strings.HasSuffix(strings.TrimSpace(before), "//") {
		return nil
	}
	words := strings.Fields(strings.ReplaceAll(after, ", ", ","))
	return strings.Split(append(words, AllRules)[0], ",")
}

// RuleRefusal is what a comment names to say that a handler relies on its changes although it refuses.
const RuleRefusal = "refusal"

// ReliesOnRefusal returns the finding for such a comment.
func ReliesOnRefusal(file string, line int) Finding {
	return Finding{
		Rule: RuleRefusal, Fails: true, File: file, Line: line,
		Problem:     "a comment says that a handler changes something on purpose, and then refuses",
		Consequence: "a refusal undoes all that its handler has done, so that change is lost",
		Fix:         "let the handler reply instead of refusing (see docs/logic/commands.md), and delete the comment",
	}
}

// ZeroSave returns the finding for a new element that takes the place of a player's, and has no save.
func ZeroSave(problem string) Finding {
	return Finding{
		Rule: "zero-save", Problem: problem, Consequence: "the player loses all their progress",
		Fix: "copy the save into the new element, or remove the old element in an earlier handler",
	}
}

// A Symbol names a declaration as package reflect does.
type Symbol struct {
	Package string // the import path
	Type    string // the name of a type in that package
	Member  string // a field or method of that type, which may be promoted; "" for the type itself
}

// SymbolOf returns the symbol of a member of a type, or with "" that of the type. It follows pointers.
func SymbolOf(t reflect.Type, member string) Symbol {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	name, _, _ := strings.Cut(dynamic.NameOf(t), "[") // without type arguments
	return Symbol{t.PkgPath(), name, member}
}

// String returns three lines, of which the first begins with the position as a compiler writes it.
func (f Finding) String() string {
	position := ""
	switch {
	case f.Line != 0:
		position = fmt.Sprintf("%s:%d: ", f.File, f.Line)
	case f.File != "":
		position = f.File + ": "
	}
	return fmt.Sprintf("%s%s (%s)\n  consequence: %s\n  fix: %s", position, f.Problem, f.Rule, f.Consequence, f.Fix)
}

// A Script is the source of a game that is not written in Go. If the test that gametest.Check gets is a Script, the
// check asks it in place of the package under test.
type Script interface {
	// Locate gives a finding the position of its Symbol.
	Locate(Finding) Finding
	// Silenced reports whether a comment accepts a finding.
	Silenced(Finding) bool
	// Enums returns the strings that each stored field with a choice of them may have.
	Enums() map[Symbol]Enum
}

// An Enum is the choice of strings that a field has.
type Enum struct {
	Values         []string
	Kinds, Classes bool // they are the kinds of a union, and those are classes
}
