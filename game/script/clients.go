package script

import "github.com/overtime-server/overtime/game/script/internal/declaration"

// Literals is what the types of a game's clients have, and reflection cannot see.
type Literals struct {
	// Enums has the values of the enums by their paths in "types --lang json", such as state.players[].role. That
	// includes paths that no client sees.
	Enums     map[string][]string
	Constants []declaration.Constant // in the order of the rules
}

// Literals returns those of each game, by its name.
func (p *Program) Literals() map[string]Literals {
	all := map[string]Literals{}
	for _, g := range p.declared {
		all[g.Def.Name] = Literals{g.Enums(), g.Constants}
	}
	return all
}
