package script

// Enums returns the values of the game's enums by their paths in "types --lang json", such as state.players[].role.
// Reflection sees only strings there. The result includes paths that no client sees.
func (p *Program) Enums() map[string][]string { return p.declared.Enums() }
