package server

import (
	"errors"
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
	"github.com/overtime-server/overtime/cluster/internal/tools/rowtypes"
	"github.com/overtime-server/overtime/game"
)

// types prints the types of a game's state for a client.
func types(c *Call) error {
	lang := c.Flags.String("lang", "typescript",
		"`LANGUAGE` of the client: typescript, csharp or gdscript; or json, for check-clients")
	args, err := c.Parse(0, 1)
	if err != nil {
		return err
	}
	generate := rowtypes.Generators[strings.ToLower(*lang)]
	if generate == nil {
		return fmt.Errorf("unknown language %q for --lang: use typescript, csharp, gdscript or json", *lang)
	}
	name := strings.Join(args, "")
	if done, err := c.delegate(name); done || err != nil {
		return err
	}
	if name == "" && c.program.Tool != nil {
		return errors.New("missing argument: name a built-in game, or run this in a game's folder")
	}
	g, err := c.game(name)
	if err != nil {
		return err
	}
	if err := g.WithDefaults().Validate(); err != nil {
		return err
	}
	set, err := inside.LiteralsOf(c.Context, g)
	if err != nil {
		return err
	}
	_, err = c.Stdout.Write(generate(g, set))
	return err
}

// game returns one of the program's games, the first if name is empty.
func (c *Call) game(name string) (game.Def, error) {
	var names []string
	for _, g := range c.program.Config.Games {
		if g.Name == name || name == "" {
			return g, nil
		}
		names = append(names, g.Name)
	}
	if len(names) == 0 {
		return game.Def{}, errors.New("the program has no games: set Config.Games")
	}
	return game.Def{}, fmt.Errorf("unknown game %q: this program has %s", name, strings.Join(names, ", "))
}
