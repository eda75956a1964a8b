package declaration

import (
	"fmt"
	"strings"
)

// A Constant is one that the generated types of clients get.
type Constant struct {
	Name  string
	Value any // a bool, a string or a float64
}

// checkConstants fails unless the clients of all languages can have the constants.
func checkConstants(all []Constant) error {
	names := map[string]string{}
	for _, c := range all {
		key := letters(c.Name)
		text, _ := c.Value.(string)
		switch {
		case !identifier.MatchString(c.Name):
			return fmt.Errorf("the constant %q: %s", c.Name, identifierRule)
		case names[key] != "":
			return fmt.Errorf("the constant %s has the same name in clients as %s: rename one", c.Name, names[key])
		case strings.Contains(text, "\x00"):
			return fmt.Errorf("the constant %s must not have a NUL", c.Name)
		}
		names[key] = c.Name
	}
	return nil
}
