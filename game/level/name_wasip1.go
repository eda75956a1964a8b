package level

import "slices"

// indexOfName finds a name only as it is spelt. Every player would have to download the tables of normalization.
func indexOfName(names []string, name string) int { return slices.Index(names, name) }
