package contract

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Breaks returns a line for each change that a client of old would not survive on a server of current, sorted by path.
// What lies inside a removed value, or inside one whose type has changed, gets no line of its own.
func Breaks(old, current Contract) (lines []string) {
	for _, name := range slices.Sorted(maps.Keys(old.Constants)) { // a client has its own copy, so removal does no harm
		if now, exists := current.Constants[name]; exists && now != old.Constants[name] {
			lines = append(lines, fmt.Sprintf("constants.%s: changed from %s to %s", name, old.Constants[name], now))
		}
	}
	settled := map[string]bool{} // paths whose contents do not matter
	for _, path := range slices.Sorted(maps.Keys(old.Types)) {
		if settled[parent(path)] {
			settled[path] = true
			continue
		}
		was, is := parseType(old.Types[path]), parseType(current.Types[path])
		fromClient := strings.HasPrefix(path, "commands.")
		switch {
		case is.base == "":
			lines, settled[path] = append(lines, path+": "+removal(path, old, current)), true
		case fromClient && is.base == "any", !fromClient && was.base == "any":
			settled[path] = true
		case !compatible(path, was, is):
			lines = append(lines, fmt.Sprintf("%s: changed from %s to %s", path, was.text, is.text))
			settled[path] = was.base != is.base
		}
		if !settled[path] {
			lines = slices.Concat(lines, constantBreaks(path, old, current), constantBreaks(path+"{}", old, current))
		}
	}
	return lines
}

// constantBreaks reports the constants of an enum that have another value now, and those that old clients may send
// although the game no longer has them. A constant that only has another name does no harm.
func constantBreaks(path string, old, current Contract) (lines []string) {
	was, is := old.Named[path], current.Named[path]
	if !was.Enum || is.Constants == nil {
		return nil
	}
	fromClient := strings.HasPrefix(path, "commands.") || strings.HasPrefix(path, "input.")
	for _, name := range slices.Sorted(maps.Keys(was.Constants)) {
		before := was.Constants[name]
		switch now, exists := is.Constants[name]; {
		case exists && now != before:
			lines = append(lines, fmt.Sprintf("%s: the constant %s changed from %s to %s", path, name, before, now))
		case fromClient && !slices.Contains(slices.Collect(maps.Values(is.Constants)), before):
			lines = append(lines, fmt.Sprintf("%s: the constant %s was removed", path, name))
		}
	}
	return lines
}

// Unchecked returns the Go types, sorted, whose constants Breaks cannot compare because a contract lacks them. The
// game's name stands for the constants that it shows.
func Unchecked(old, current Contract) (goTypes []string) {
	if len(old.Constants) > 0 && current.Enums == nil {
		goTypes = append(goTypes, old.Game)
	}
	for path, was := range old.Named {
		is, isNamed := current.Named[path]
		if isNamed && (was.Enum && is.Constants == nil || is.Enum && was.Constants == nil) {
			goTypes = append(goTypes, was.GoType)
		}
	}
	slices.Sort(goTypes)
	return slices.Compact(goTypes)
}

// parent returns the path of the value around a value.
func parent(path string) string {
	if list, ok := strings.CutSuffix(path, "[]"); ok {
		return list
	}
	return path[:max(0, strings.LastIndexByte(path, '.'))]
}

// removal describes a path that is gone. A single new neighbor of the same type is probably its new name.
func removal(path string, old, current Contract) string {
	var candidates []string
	for other, t := range current.Types {
		if old.Types[other] == "" && parent(other) == parent(path) && t == old.Types[path] {
			candidates = append(candidates, other[strings.LastIndexByte(other, '.')+1:])
		}
	}
	if len(candidates) == 1 {
		return "removed, or renamed to " + candidates[0]
	}
	return "removed"
}

type valueType struct {
	text     string // all of it
	base     string
	optional bool
	audience int // 0 everybody who sees the value around it, 1 a team, 2 one player
}

func parseType(text string) valueType {
	t := valueType{text: text}
	base, audience, _ := strings.Cut(text, ", shown to ")
	t.base, t.optional = strings.CutPrefix(base, "optional ")
	t.audience = slices.Index([]string{"", "team", "own"}, audience)
	return t
}

// compatible reports whether the receiver of a value accepts all that its sender may send.
func compatible(path string, was, is valueType) bool {
	switch root, _, _ := strings.Cut(path, "."); root {
	case "commands": // null is a valid argument of any type
		return fits(was.base, is.base) || bits(was.base) > 0 && is.base == "float"
	case "input":
		return fits(was.base, is.base)
	case "state": // an optional value has another layout
		return was.optional == is.optional && is.audience <= was.audience && fits(is.base, was.base)
	}
	return (was.optional || !is.optional) && fits(is.base, was.base)
}

// fits reports whether every value of one type is also a value of another.
func fits(from, to string) bool {
	if from == to || bits(from) == 0 || bits(to) == 0 {
		return from == to
	}
	return bits(from) < bits(to) && (from[0] == 'u' || to[0] != 'u')
}

// bits returns the size of an integer type, and 0 for any other.
func bits(name string) int {
	size, _ := strconv.Atoi(strings.TrimPrefix(strings.TrimPrefix(name, "u"), "int"))
	return size
}
