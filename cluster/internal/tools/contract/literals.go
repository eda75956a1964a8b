package contract

import (
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game/literals"
)

// addLiterals adds what reflection cannot see.
func (c *Contract) addLiterals(set literals.Set) {
	c.Constants = map[string]string{}
	for _, shown := range set.Shown {
		c.Constants[literals.LowerCamel(shown.Name)] = literals.TypeScript(shown.Value)
	}
	switch {
	case set.Script:
		c.addPaths(set.Paths)
	case set.Parsed:
		c.addTypes(set.Types)
		if c.Predicts {
			c.Sources = set.Sources
		}
	}
}

func (c *Contract) addTypes(types map[string]literals.Type) {
	constantsOf := func(t literals.Type) map[string]string {
		constants := map[string]string{}
		for _, m := range t.Members {
			constants[m.Name] = m.Literal
		}
		return constants
	}
	for path, n := range c.Named {
		c.Named[path] = Named{GoType: n.GoType, Enum: types[n.GoType].Enum, Constants: constantsOf(types[n.GoType])}
	}
	c.Enums = map[string]map[string]string{}
	for goName, t := range types {
		if len(t.Members) > 1 && (t.Counted || t.Enum) {
			c.Enums[goName] = constantsOf(t)
		}
	}
}

// addPaths adds the enums of a game in TypeScript, which have no names.
func (c *Contract) addPaths(paths map[string][]string) {
	c.Enums = map[string]map[string]string{} // a stored value is its own name, so none can be renumbered
	for path, values := range paths {
		constants := map[string]string{}
		for _, value := range values {
			constants[value] = strconv.Quote(value)
		}
		if c.Types[strings.TrimSuffix(path, "{}")] != "" {
			c.Named[path] = Named{GoType: path, Enum: true, Constants: constants}
		}
	}
}

// Packages returns the import paths of the named types that clients see.
func (c Contract) Packages() (paths []string) {
	for _, n := range c.Named {
		name, _, _ := strings.Cut(n.GoType, "[")
		paths = append(paths, name[:strings.LastIndex(name, ".")])
	}
	return paths
}
