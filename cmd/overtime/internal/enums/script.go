package enums

import (
	"bytes"
	"encoding/json"
	"go/constant"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Declare is Resolve for a game in TypeScript, whose enums have no names. values has their strings, by the paths of a
// contract; those that clients do not see are ignored. Files in C# and GDScript stay as they are.
func Declare(file []byte, values map[string][]string) []byte {
	if isContract(file) {
		return declareInContract(file, values)
	}
	if !bytes.Contains(file, []byte("\nexport interface Game {\n")) {
		return file
	}
	unions := map[[2]int][]string{} // by the place of a type; several paths lead to the members of one interface
	for _, path := range slices.Sorted(maps.Keys(values)) {
		at, found := locate(file, path)
		if !found || string(file[at[0]:at[1]]) != "string" {
			continue
		}
		for _, value := range values[path] {
			text, _ := literal(constant.MakeString(value))
			if !slices.Contains(unions[at], text) {
				unions[at] = append(unions[at], text)
			}
		}
	}
	for _, at := range slices.SortedFunc(maps.Keys(unions), func(a, b [2]int) int { return b[0] - a[0] }) {
		union := strings.Join(unions[at], " | ")
		if file[at[1]] == '[' {
			union = "(" + union + ")"
		}
		file = slices.Concat(file[:at[0]], []byte(union), file[at[1]:])
	}
	return file
}

// innermost matches the start of a type, and captures what its lists, maps and optional values contain.
const innermost = `(?:readonly |\(|\{ readonly \[key: string\]: )*(\w+)`

// locate returns the start and the end of the innermost type of a path, in a module of package structs.
func locate(module []byte, path string) (at [2]int, found bool) {
	names := strings.Split(strings.ReplaceAll(path, "[]", ""), ".")
	owner, before := "Game", ""
	switch names[0] {
	case "commands":
		owner, before = "Commands", `\{ argument: `
	case "replies":
		owner, before = "Commands", `.*; reply: `
	}
	if owner != "Game" {
		names = names[1:]
	}
	for _, name := range names {
		m := regexp.MustCompile(`\nexport interface ` + regexp.QuoteMeta(owner) + ` \{(?:\n  .*)*?\n  (?:readonly )?` +
			regexp.QuoteMeta(name) + `\??: ` + before + innermost).FindSubmatchIndex(module)
		if m == nil {
			return at, false
		}
		at = [2]int{m[2], m[3]}
		owner, before = string(module[at[0]:at[1]]), ""
	}
	return at, true
}

func declareInContract(file []byte, values map[string][]string) []byte {
	var contract struct{ Types map[string]string }
	if json.Unmarshal(file, &contract) != nil {
		return file
	}
	named := map[string]any{}
	for path, list := range values {
		constants := map[string]string{}
		for _, value := range list {
			constants[value] = strconv.Quote(value)
		}
		if contract.Types[strings.TrimSuffix(path, "{}")] != "" {
			named[path] = map[string]any{"go_type": path, "enum": true, "constants": constants}
		}
	}
	// A stored value is its own name, so none can be renumbered.
	return addMember(addMember(file, "named", named), "enums", struct{}{})
}
