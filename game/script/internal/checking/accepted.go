package checking

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
)

func handles(g Game, role dynamic.Role, name string) bool {
	is := func(h declaration.Handler) bool { return h.Role == role && h.Name == name }
	return slices.ContainsFunc(g.Declared.Handlers, is)
}

// unaccepted returns a finding for each of a game's transfers and grants that no game of its program accepts.
func unaccepted(sender *declaration.Game, games []Game) (found []finding.Finding) {
	report := func(rule, name string, role dynamic.Role) {
		if slices.ContainsFunc(games, func(g Game) bool { return handles(g, role, name) }) {
			return
		}
		found = append(found, finding.Finding{
			Rule:        rule,
			Problem:     fmt.Sprintf("no game of this program accepts the %s %s", rule, name),
			Consequence: "every such " + rule + " is refused",
			Fix:         fmt.Sprintf("add %s(...) for it to the handlers of the receiving game", role),
			Symbol:      finding.Symbol{Type: name},
		})
	}
	named := slices.ContainsFunc(games, func(g Game) bool { return g.Def.Named != nil })
	for _, x := range sender.Transfers {
		if x.HasData || !named { // see calls.Accepts
			report("transfer", x.Name, dynamic.Arrival)
		}
	}
	for _, name := range sender.Grants {
		report("grant", name, dynamic.Receive)
	}
	return found
}
