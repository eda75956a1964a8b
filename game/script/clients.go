package script

// Enums returns the values of each game's enums by its name, and then by their paths in "types --lang json", such as
// state.players[].role. Reflection sees only strings there. The result includes paths that no client sees.
func (p *Program) Enums() map[string]map[string][]string {
	all := map[string]map[string][]string{}
	for _, g := range p.declared {
		all[g.Def.Name] = g.Enums()
	}
	return all
}
