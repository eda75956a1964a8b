package contract

import (
	"fmt"
	"maps"
	"slices"
)

// Renumbered returns a line for each constant of an enum that has another value in current than in old, so that states
// and saves which have the old value would be misread. known is false if either contract lacks the constants.
func Renumbered(old, current Contract) (lines []string, known bool) {
	was := old.enums()
	for _, goType := range slices.Sorted(maps.Keys(was)) {
		is := current.enums()[goType]
		for _, name := range slices.Sorted(maps.Keys(was[goType])) {
			before := was[goType][name]
			if now, exists := is[name]; exists && now != before {
				lines = append(lines, fmt.Sprintf("the constant %s of %s changed from %s to %s: stored values %s",
					name, goType, before, now, readAs(is, before)))
			}
		}
	}
	return lines, current.Enums != nil && (old.Enums != nil || len(was) > 0)
}

// enums returns Enums. An earlier file has only those that clients see.
func (c *Contract) enums() map[string]map[string]string {
	if c.Enums != nil {
		return c.Enums
	}
	seen := map[string]map[string]string{}
	for _, n := range c.Named {
		if n.Enum {
			seen[n.GoType] = n.Constants
		}
	}
	return seen
}

func readAs(constants map[string]string, value string) string {
	for _, name := range slices.Sorted(maps.Keys(constants)) {
		if constants[name] == value {
			return "are read as " + name
		}
	}
	return "match no constant"
}
