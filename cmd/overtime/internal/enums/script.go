package enums

import (
	"bytes"
	"encoding/json"
	"go/constant"
	"maps"
	"math"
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
		for _, at := range locate(file, path) {
			if string(file[at[0]:at[1]]) != "string" {
				continue
			}
			for _, value := range values[path] {
				text, _ := literal(constant.MakeString(value))
				if !slices.Contains(unions[at], text) {
					unions[at] = append(unions[at], text)
				}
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

// A Constant is one of a game in TypeScript.
type Constant struct {
	Name  string
	Value any // a bool, a string or a float64
}

// DeclareConstants adds constants to a generated file of any language, or to a contract. A whole number that
// JavaScript holds exactly becomes an integer.
func DeclareConstants(file []byte, constants []Constant) []byte {
	var all []shown
	for _, c := range constants {
		if n, ok := c.Value.(float64); ok && n == math.Trunc(n) && math.Abs(n) < 1<<53 {
			c.Value = int64(n)
			if n >= math.MinInt32 && n <= math.MaxInt32 {
				c.Value = int32(n)
			}
		}
		all = append(all, shown{c.Name, c.Value})
	}
	return declareShown(file, all, fromScript)
}

// innermost matches the start of a type, and captures what its lists, maps and optional values contain.
const innermost = `(?:readonly |\(|\{ readonly \[key: string\]: )*(\w+)`

// locate returns the start and the end of the innermost type of a path, in a module of package structs. A common field
// of a union has a place in each variant.
func locate(module []byte, path string) [][2]int {
	names := strings.Split(strings.ReplaceAll(path, "[]", ""), ".")
	switch names[0] {
	case "commands":
		return locateIn(module, "Commands", `\{ argument: `, names[1:])
	case "replies":
		return locateIn(module, "Commands", `.*; reply: `, names[1:])
	}
	return locateIn(module, "Game", "", names)
}

// locateIn follows names from a type. before is what precedes the type of the first.
func locateIn(module []byte, owner, before string, names []string) (places [][2]int) {
	if m := regexp.MustCompile(`\nexport type ` + owner + ` = ([\w |]+);\n`).FindSubmatch(module); m != nil {
		for variant := range strings.SplitSeq(string(m[1]), " | ") {
			if len(names) > 1 && isVariant(module, variant, names[0]) {
				return locateIn(module, variant, "", names[1:])
			}
			places = append(places, locateIn(module, variant, "", names)...)
		}
		return places
	}
	m := regexp.MustCompile(`\nexport interface ` + owner + ` \{(?:\n  .*)*?\n  (?:readonly )?` +
		regexp.QuoteMeta(names[0]) + `\??: ` + before + innermost).FindSubmatchIndex(module)
	switch {
	case m == nil:
		return nil
	case len(names) == 1:
		return [][2]int{{m[2], m[3]}}
	}
	return locateIn(module, string(module[m[2]:m[3]]), "", names[1:])
}

var punctuation = regexp.MustCompile(`[\W_]`)

// isVariant reports whether a step of a path, such as asFireBall, names the kind of an interface, such as fire-ball.
func isVariant(module []byte, name, step string) bool {
	m := regexp.MustCompile(`\nexport interface ` + name + ` \{\n  readonly kind: '(.*)';`).FindSubmatch(module)
	return m != nil && strings.EqualFold("as"+punctuation.ReplaceAllString(string(m[1]), ""), step)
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
