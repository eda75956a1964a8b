package gametest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/wording"
	"github.com/overtime-server/overtime/game/structs"
)

// usualCause is what usually makes two runs of the same events differ.
func usualCause(def *game.Def, loaded bool) string {
	const outside = "probably a closure, a memoized function, a #private field, a typed array or a package keeps " +
		"something from tick to tick; move it into the state"
	if loaded && def.TypeInfo != "" { // a game on structs
		return def.Language.Choose(`probably a field tagged save:"-" changes after Start, or two pointers or slices `+
			"refer to one value, or Rules.Loaded changes a state that is already up to date",
			outside+". Or loaded changes a state that is up to date")
	}
	if loaded {
		return "probably Save leaves out a field that Step or Rows uses, or Load does not restore it, " +
			"or two saved pointers refer to one value"
	}
	return def.Language.Choose("probably the game is not deterministic: it ranges over a map, reads the clock or a "+
		"global variable, uses random numbers other than Tick.Rand, or starts a goroutine", outside)
}

// statesDiffer says that two saved states differ, and where.
func statesDiffer(l *wording.Language, want, got []byte) string {
	return l.Choose("saved bytes differ", "the states differ") + difference(l, want, got)
}

func rowsDiffer(l *wording.Language) string {
	return l.Choose("rows differ although the saved bytes are equal",
		"players are sent other values although the states are equal")
}

// difference says where two saved states differ first: the field where it has a name, else the byte.
func difference(l *wording.Language, want, got []byte) string {
	var a, b any
	if decode(want, &a) && decode(got, &b) {
		if at := fieldOf(l, l.Choose("", "state"), a, b); at != "" {
			return " in " + at
		}
	}
	i := 0
	for i < min(len(want), len(got)) && want[i] == got[i] {
		i++
	}
	return fmt.Sprintf(" from byte %d on, of %d and %d", i, len(want), len(got))
}

// decode reads a state that is JSON, or that package structs has saved.
func decode(b []byte, v *any) bool {
	if doc, err := structs.JSON(b); err == nil {
		b = doc
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	return d.Decode(v) == nil
}

// fieldOf is the path to the first value in which two documents differ, with both values; "" if there is none.
func fieldOf(l *wording.Language, path string, a, b any) string {
	switch x := a.(type) {
	case map[string]any:
		y, ok := b.(map[string]any)
		if !ok {
			break
		}
		var names []string
		for n := range x {
			names = append(names, n)
		}
		for n := range y {
			if _, ok := x[n]; !ok {
				names = append(names, n)
			}
		}
		slices.Sort(names)
		for _, n := range names {
			if at := fieldOf(l, path+"."+n, x[n], y[n]); at != "" {
				return at
			}
		}
		return ""
	case []any:
		y, ok := b.([]any)
		if !ok {
			break
		}
		for i := range min(len(x), len(y)) {
			if at := fieldOf(l, fmt.Sprintf("%s[%d]", path, i), x[i], y[i]); at != "" {
				return at
			}
		}
		if len(x) != len(y) {
			return fmt.Sprintf("%s, which has %d and %d entries", l.Path(path), len(x), len(y))
		}
		return ""
	}
	if a == b {
		return ""
	}
	return fmt.Sprintf("%s, which is %.100v and %.100v", l.Path(path), a, b)
}

// visitChanges reports each value that differs between two states or saves, with its path and its new value. A value
// that is only created, and stays empty, does not count.
func visitChanges(root string, before, after []byte, visit func(path string, now any)) {
	var walk func(path string, a, b any)
	walk = func(path string, a, b any) {
		x, _ := a.([]any)
		y, _ := b.([]any)
		all := keys(a)
		for _, key := range keys(b) {
			if child(a, key) == nil {
				all = append(all, key)
			}
		}
		if len(x) != len(y) || all == nil && scalarOf(a) != scalarOf(b) {
			visit(path, b)
			return
		}
		for _, key := range all {
			walk(memberPath(path, key), child(a, key), child(b, key))
		}
	}
	var a, b any
	if !bytes.Equal(before, after) && (len(before) == 0 || decode(before, &a)) && decode(after, &b) {
		walk(root, a, b)
	}
}

// scalarOf returns a bool, number or string that is not zero, and otherwise nil.
func scalarOf(v any) any {
	switch v.(type) {
	case bool, json.Number, string:
		if v != false && v != "" && v != json.Number("0") {
			return v
		}
	}
	return nil
}

// memberPath adds a key to a path, unless it is an index or a number.
func memberPath(path string, key any) string {
	if name, _ := key.(string); strings.Trim(name, "-0123456789") != "" {
		return path + "." + name
	}
	return path
}
