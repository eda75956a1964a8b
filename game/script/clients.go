package script

import (
	"math"

	"github.com/overtime-server/overtime/game/literals"
)

// Literals returns the enums and constants of each game, by its name.
func (p *Program) Literals() map[string]literals.Set {
	all := map[string]literals.Set{}
	for _, g := range p.declared {
		set := literals.Set{Script: true, Paths: g.Enums()}
		for _, c := range g.Constants {
			set.Shown = append(set.Shown, literals.Constant{Name: c.Name, Value: narrowed(c.Value)})
		}
		all[g.Def.Name] = set
	}
	return all
}

// narrowed turns a whole number that JavaScript holds exactly into an integer.
func narrowed(value any) any {
	switch n, ok := value.(float64); {
	case !ok || n != math.Trunc(n) || math.Abs(n) >= 1<<53:
		return value
	case n >= math.MinInt32 && n <= math.MaxInt32:
		return int32(n)
	default:
		return int64(n)
	}
}
