// Package wording words messages about a game in the language of its author. Whoever makes a message says what each of
// its parts is: a name of the library, a field of the game, or advice that each language needs in its own form. A
// finished text is never changed, so values and the author's own words stay as they are.
package wording

import (
	"errors"
	"strings"
)

// A Language is that of one game. nil is Go. It does not change, and any goroutine may use it.
type Language struct {
	fields map[string]string
}

// TypeScript returns the language of a game in TypeScript. fields has the declared names by their names in Go.
func TypeScript(fields map[string]string) *Language { return &Language{fields} }

// Choose returns one of two forms of a text, or of a format. It is for what differs in more than names.
func (l *Language) Choose(inGo, inTypeScript string) string {
	if l == nil {
		return inGo
	}
	return inTypeScript
}

// owners has what TypeScript writes before the members of the library's types.
var owners = [...]struct{ inGo, inTypeScript string }{
	{"Def.", "def."}, {"Tick.", "t."}, {"Rules.", ""}, {"Options.", "--"},
}

// Name returns a name of the library, such as Def.Hz, Tick.N, Rules.Loaded, Options.Dropped or Step.
func (l *Language) Name(inGo string) string {
	if l == nil {
		return inGo
	}
	for _, owner := range owners {
		if member, ok := strings.CutPrefix(inGo, owner.inGo); ok {
			return owner.inTypeScript + lowerFirst(member)
		}
	}
	return lowerFirst(inGo)
}

// Field returns the name of a field of the game, or of one that it has had.
func (l *Language) Field(inGo string) string {
	if l == nil {
		return inGo
	}
	if name, declared := l.fields[inGo]; declared {
		return name
	}
	return lowerFirst(inGo)
}

// Path returns a path such as Match.Players[].X. All but the game's fields stay as they are, such as the keys of maps.
func (l *Language) Path(inGo string) string {
	if l == nil {
		return inGo
	}
	steps := strings.Split(inGo, ".")
	for i, step := range steps[1:] {
		field, _, _ := strings.Cut(step, "[")
		if name, declared := l.fields[field]; declared {
			steps[i+1] = name + step[len(field):]
		}
	}
	return strings.Join(steps, ".")
}

func lowerFirst(name string) string {
	if name == "" || name[0] < 'A' || name[0] > 'Z' {
		return name
	}
	return string(name[0]-'A'+'a') + name[1:]
}

// A Mistake is an error of code that has a game's types, but does not know its language. Its text is that for Go.
type Mistake struct {
	Path           string // where it is
	Go, TypeScript string // what is wrong, and how to fix it
}

func (m *Mistake) Error() string { return m.Path + ": " + m.Go }

// Explain words a Mistake, and those that errors.Join has joined. It returns any other error as it is.
func (l *Language) Explain(err error) error {
	if l == nil {
		return err
	}
	switch err := err.(type) {
	case *Mistake:
		return errors.New(l.Path(err.Path) + ": " + err.TypeScript)
	case interface{ Unwrap() []error }:
		var all []error
		for _, each := range err.Unwrap() {
			all = append(all, l.Explain(each))
		}
		return errors.Join(all...)
	}
	return err
}
