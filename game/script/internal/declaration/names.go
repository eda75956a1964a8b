package declaration

import (
	"fmt"
	"regexp"
	"strings"
)

var (
	identifier = regexp.MustCompile(`^[A-Za-z]\w*$`)
	fieldName  = regexp.MustCompile(`^_*[A-Za-z]\w*$`)
	typeName   = regexp.MustCompile(`^[A-Za-z][\w:-]*$`) // which is also that of a message
)

const identifierRule = "a name begins with a letter, and has only ASCII letters, digits and underscores"

// checkNames fails unless Go and all clients can have the name of a struct, and can tell its fields apart.
func (t *typeDocument) checkNames() error {
	if !typeName.MatchString(t.Name) {
		return fmt.Errorf("struct %q: a name begins with a letter, and has only ASCII letters, digits, underscores, "+
			"hyphens and colons", t.Name)
	}
	for i, f := range t.Fields {
		if !fieldName.MatchString(f.Name) || f.Name == "__proto__" {
			return fmt.Errorf("%s has the field %q: after any underscores, %s", t.Name, f.Name, identifierRule)
		}
		for _, other := range t.Fields[:i] {
			switch {
			case strings.EqualFold(f.Name, other.Name):
				return fmt.Errorf("%s.%s differs from another field only in case; rename one", t.Name, f.Name)
			case (f.Name[0] == '_' || other.Name[0] == '_') && letters(f.Name) == letters(other.Name):
				return fmt.Errorf("%s.%s would have the same name as %s in C# and GDScript; rename one",
					t.Name, f.Name, other.Name)
			}
		}
	}
	return nil
}

// letters is equal for names that differ only in case and underscores.
func letters(name string) string { return strings.ToUpper(strings.ReplaceAll(name, "_", "")) }

// goName returns the exported name of a field, under which it is saved: Gold for gold, and Id_ for _id.
func goName(name string) string {
	rest := strings.TrimLeft(name, "_")
	if rest == "" {
		return name
	}
	return strings.ToUpper(rest[:1]) + rest[1:] + name[:len(name)-len(rest)]
}
