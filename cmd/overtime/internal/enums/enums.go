// Package enums reads a game's constants from its source: those that the game marks with //overtime:show, and those of
// its named types, which become enums (unions in TypeScript). The game's program writes its types by reflection, which
// cannot see them.
package enums

import (
	"context"
	"errors"
	"fmt"
	"go/constant"
	"go/types"
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/game/literals"
)

// ErrShown is wrapped by the errors that are about the constants that a game shows.
var ErrShown = errors.New("cannot add the game's constants")

// Read returns the constants that a game shows, and those of the named types in its module and in the packages with
// the given import paths. If the source cannot be parsed, the types are left out. It fails rather than leave out a
// constant that the game shows.
func Read(ctx context.Context, p *project.Project, paths []string) (set literals.Set, err error) {
	list, err := p.ForHost().List(ctx, "-deps", p.Main) // each package comes after its imports
	if err != nil {
		return set, err
	}
	if set.Shown, err = findShown(list); err != nil {
		return set, fmt.Errorf("%w: %w", ErrShown, err)
	}
	src, err := load(list, paths)
	if err != nil { // the game may use a later Go than the one that has compiled this command
		return set, nil
	}
	set.Parsed, set.Sources = true, src.checksums
	set.Types = map[string]literals.Type{}
	for name, constants := range src.constants {
		t := literals.Type{Enum: src.isEnum(name), Counted: src.counted[name]}
		for _, c := range constants {
			t.Members = append(t.Members, literals.Member{Name: c.Name(), Literal: c.Val().ExactString()})
		}
		set.Types[name] = t
	}
	delete(set.Types, "") // the constants without a named type
	return set, nil
}

// isEnum reports whether a type becomes an enum. Fewer than two constants are a default or a limit.
func (s *source) isEnum(name string) bool {
	constants := s.constants[name]
	return len(constants) > 1 && !slices.ContainsFunc(constants, lacksLiteral) && !s.isOpen(name)
}

// lacksLiteral reports whether a constant's value is unknown, or TypeScript cannot write it exactly.
func lacksLiteral(c *types.Const) bool {
	if c.Val().Kind() != constant.Int {
		return c.Val().Kind() != constant.String
	}
	n, exact := constant.Int64Val(c.Val())
	return !exact || n < -1<<53 || n > 1<<53
}
