// Package enums adds a game's constants to generated code: those that the game marks with //overtime:show, and those of
// its named types, which become enums (unions in TypeScript).
//
// A game's program writes its types by reflection, which cannot see constants. It declares each named string or integer
// type as an alias that names the Go type, and this package reads the constants from the source.
package enums

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/constant"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// alias matches what package structs writes for a named type: its name in TypeScript, its Go package and its Go name.
var alias = regexp.MustCompile(`(?m)^export type (\S+) = (?:string|number); // (\S+)\.([^.\s]+)$`)

// ErrShown is wrapped by the errors that are about the constants that a game shows.
var ErrShown = errors.New("cannot add the game's constants")

// Resolve returns a file of any language with the constants that the game shows, and an enum for each alias that stands
// for one; or a contract with those constants, and those of its named types. Any other alias stays as it is, and so do
// all if the source cannot be parsed. It fails rather than leave out a constant that the game shows.
func Resolve(ctx context.Context, p *project.Project, file []byte) ([]byte, error) {
	list, err := p.ForHost().List(ctx, "-deps", p.Main) // each package comes after its imports
	if err != nil {
		return nil, err
	}
	constants, err := findShown(list)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrShown, err)
	}
	return declareShown(resolveEnums(list, file), constants, fromGo), nil
}

func resolveEnums(list []project.Package, module []byte) []byte {
	var paths []string
	for _, m := range alias.FindAllSubmatch(module, -1) {
		paths = append(paths, string(m[2]))
	}
	for _, m := range declaration.FindAllSubmatch(module, -1) {
		paths = append(paths, string(m[4]))
	}
	for _, m := range contractType.FindAllSubmatch(module, -1) {
		paths = append(paths, string(m[2]))
	}
	if len(paths) == 0 && !isContract(module) {
		return module
	}
	src, err := load(list, paths)
	if err != nil { // the game may use a later Go than the one that has compiled this command
		return module
	}
	return alias.ReplaceAllFunc(resolveEngines(src, resolveContract(src, module)), func(line []byte) []byte {
		m := alias.FindSubmatch(line)
		name := string(m[2]) + "." + string(m[3])
		if !src.isEnum(name) {
			return line
		}
		return fmt.Appendf(nil, "export type %s = %s;", m[1], strings.Join(union(src.constants[name]), " | "))
	})
}

// union returns the values of an enum in TypeScript, with the zero value that every unset field has. It returns nil for
// fewer than two constants, which are a default or a limit, and if a value is unknown or has no exact literal.
func union(constants []*types.Const) []string {
	if len(constants) < 2 {
		return nil
	}
	var literals []string
	for _, c := range constants {
		text, ok := literal(c.Val())
		if !ok {
			return nil
		}
		if !slices.Contains(literals, text) {
			literals = append(literals, text)
		}
	}
	zero := "0"
	if constants[0].Val().Kind() == constant.String {
		zero = "''"
	}
	if !slices.Contains(literals, zero) {
		literals = slices.Insert(literals, 0, zero)
	}
	return literals
}

func literal(v constant.Value) (text string, ok bool) {
	switch v.Kind() {
	case constant.String:
		quoted, _ := json.Marshal(constant.StringVal(v)) // a string always encodes
		return "'" + strings.ReplaceAll(string(quoted[1:len(quoted)-1]), "'", `\'`) + "'", true
	case constant.Int:
		n, exact := constant.Int64Val(v)
		return v.ExactString(), exact && n >= -1<<53 && n <= 1<<53
	}
	return "", false
}
