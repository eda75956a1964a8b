//go:build !wasip1

package level

import (
	"slices"

	"golang.org/x/text/unicode/norm"
)

// indexOfName finds a name as it is spelt, or else in NFC: macOS writes an accent as a character of its own.
func indexOfName(names []string, name string) int {
	if i := slices.Index(names, name); i >= 0 {
		return i
	}
	name = norm.NFC.String(name)
	return slices.IndexFunc(names, func(other string) bool { return norm.NFC.String(other) == name })
}
