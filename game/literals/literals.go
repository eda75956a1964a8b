// Package literals describes what the generated types of a game's clients have, and reflection cannot see: enums and
// constants. The overtime command reads them from a game's source, and gives them to the generators in its program.
package literals

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// Set has the literals of one game. The zero Set adds nothing to its types.
type Set struct {
	Script bool       // the game is written in TypeScript
	Shown  []Constant // that clients get, in the order of their declarations

	// Paths has the values of the enums of a game in TypeScript, by their paths in "types --lang json", such as
	// state.players[].role. That includes paths that no client sees.
	Paths map[string][]string

	// Of a game in Go.
	Parsed  bool              // its source could be read, so the following are known
	Types   map[string]Type   // those that have constants, by a name such as mygame/rules.Phase or main.Phase
	Sources map[string]string // a checksum of each of its files, by the path in its module
}

// A Constant is one that clients get.
type Constant struct {
	Name  string
	Value any // a bool, a string, an int32, an int64, a uint64, a float32 or a float64
}

// A Type is a named type of Go that has constants.
type Type struct {
	Members []Member // in the order of their declarations
	Enum    bool     // they are all its values; each is a string, or an integer that JavaScript holds exactly
	Counted bool     // some are declared with iota
}

// A Member is a constant of a Type.
type Member struct {
	Name    string
	Literal string // in Go
}

// Text returns the value of a member, if that is a string.
func (m Member) Text() (text string, ok bool) {
	text, err := strconv.Unquote(m.Literal)
	return text, err == nil
}

// Unions returns the values of each enum in TypeScript, by its Go type or its path. That of a Go type includes the
// zero value, which every unset field has.
func (s Set) Unions() map[string][]string {
	unions := map[string][]string{}
	add := func(key, literal string) {
		if !slices.Contains(unions[key], literal) {
			unions[key] = append(unions[key], literal)
		}
	}
	for path, values := range s.Paths {
		for _, value := range values {
			add(path, TypeScript(value))
		}
	}
	for name, t := range s.Types {
		if !t.Enum {
			continue
		}
		zero := "0"
		for _, m := range t.Members {
			if text, ok := m.Text(); ok {
				m.Literal, zero = TypeScript(text), "''"
			}
			add(name, m.Literal)
		}
		if !slices.Contains(unions[name], zero) {
			unions[name] = slices.Insert(unions[name], 0, zero)
		}
	}
	return unions
}

// TypeScript writes the value of a Constant. An integer that a number cannot hold becomes a bigint.
func TypeScript(value any) string {
	switch v := value.(type) {
	case string:
		quoted, _ := json.Marshal(v) // a string always encodes
		return "'" + strings.ReplaceAll(string(quoted[1:len(quoted)-1]), "'", `\'`) + "'"
	case float32:
		return TypeScript(float64(v))
	case int64:
		if v < -1<<53 || v > 1<<53 {
			return fmt.Sprint(v, "n")
		}
	case uint64:
		if v > 1<<53 {
			return fmt.Sprint(v, "n")
		}
	}
	text, _ := json.Marshal(value) // a bool or a finite number, as JavaScript prints it
	return string(text)
}

// LowerCamel names a constant as package structs names a field: Width becomes width, and HPMax becomes hpMax. A name
// with underscores stays as it is.
func LowerCamel(name string) string {
	if strings.Contains(name, "_") {
		return name
	}
	return dynamic.LowerCamel(name)
}
