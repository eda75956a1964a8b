//go:build !wasip1

package structs

import "strings"

// This file has the rules for the names of commands, messages, timers and methods.

// callNameRule is for errors. A space or a # would end a command's name, and a dot would split a path of clientTypes.
const callNameRule = "letters, digits and _ - :"

var separators = strings.NewReplacer("-", "_", ":", "_")

func isCallName(name string) bool {
	return name != "" && name != "__proto__" && isIdentifier("a"+separators.Replace(name))
}

// callNames has the names of a game's commands, or of its messages.
type callNames []string

// add fails if the generated types of clients would make one identifier of two names. Those that are both identifiers
// already are told apart by a suffix there, on which released games rely.
func (all *callNames) add(name, path string) error {
	for _, other := range *all {
		plain := isIdentifier(name) && isIdentifier(other)
		if !plain && sameWords(separators.Replace(name), separators.Replace(other)) {
			return mistake(path, "it would have the same name as "+other+" in C# and GDScript; rename one")
		}
	}
	*all = append(*all, name)
	return nil
}
