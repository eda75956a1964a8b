package engines

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	inputFunction = regexp.MustCompile(`(?m)^(?:static func input|    public static Overtime.Controls Input)\(.*`)
	inputAdvice   = regexp.MustCompile(`## @deprecated: (.*)\nstatic func input\(`)
	parameter     = regexp.MustCompile(`([\pL\pN_]+) :?= `)
	namedArgument = regexp.MustCompile(`^\s*@?[\pL\pN_]+\s*:[^:]`)
	notCode       = regexp.MustCompile(`(?:#|//).*|(?s:/\*.*?\*/)|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'`)
)

// ShiftedInput returns a warning for each call below root that passes a game's input by position, and that sets another
// field now that the generated file typesFile has changed from old to types. Such a call usually still compiles.
func ShiftedInput(root, typesFile string, old, types []byte) (warnings []string) {
	before, after := inputParameters(old), inputParameters(types)
	shifted := firstShifted(before, after)
	if shifted < 0 {
		return nil
	}
	fix := "Name the arguments, as in Input(" + after[0] + ": ...)."
	if m := inputAdvice.FindSubmatch(types); m != nil { // GDScript, where the input's class can have another name
		fix = string(m[1])
	}
	walkOwn(root, func(path string, d fs.DirEntry) {
		if d.IsDir() || filepath.Ext(path) != filepath.Ext(typesFile) {
			return
		}
		script, _ := os.ReadFile(path) // the engine reports a script that cannot be read
		code := notCode.ReplaceAllFunc(script, func(text []byte) []byte {
			return bytes.Repeat([]byte("\n"), bytes.Count(text, []byte("\n")))
		})
		for _, at := range inputCall(script, typesFile, types).FindAllIndex(code, -1) {
			if countPositional(code[at[1]:]) > shifted {
				line := 1 + bytes.Count(code[:at[0]], []byte("\n"))
				warnings = append(warnings, fmt.Sprintf(
					"%s:%d: the game's input has changed, so argument %d now sets %s instead of %s. %s",
					path, line, shifted+1, after[shifted], before[shifted], fix))
			}
		}
	})
	return warnings
}

func inputParameters(types []byte) (names []string) {
	for _, m := range parameter.FindAllSubmatch(inputFunction.Find(types), -1) {
		names = append(names, string(m[1]))
	}
	return names
}

// firstShifted returns the first position that a parameter has moved from or to, or -1. A renamed one has not moved.
func firstShifted(before, after []string) int {
	for i := range min(len(before), len(after)) {
		if before[i] != after[i] && (slices.Contains(after, before[i]) || slices.Contains(before, after[i])) {
			return i
		}
	}
	return -1
}

// inputCall matches a call of the input function up to its first argument: through the class of the types, or through
// the name under which a script preloads them.
func inputCall(script []byte, typesFile string, types []byte) *regexp.Regexp {
	file := regexp.QuoteMeta(filepath.Base(typesFile))
	preload := regexp.MustCompile(`(\w+) *:?= *preload\("(?:[^"]*/)?` + file + `"`)
	var owners []string
	for _, m := range append(classLine.FindAllSubmatch(types, -1), preload.FindAllSubmatch(script, -1)...) {
		owners = append(owners, string(m[1]))
	}
	return regexp.MustCompile(`\b(?:` + strings.Join(owners, "|") + `)\.[Ii]nput\(`)
}

// countPositional returns the position, from 1, of the last unnamed argument of a call. code follows its parenthesis.
func countPositional(code []byte) (count int) {
	depth, start, position := 0, 0, 0
	for i, c := range code {
		switch {
		case depth == 0 && (c == ',' || c == ')'):
			position++
			if argument := bytes.TrimSpace(code[start:i]); len(argument) > 0 && !namedArgument.Match(argument) {
				count = position
			}
			if c == ')' {
				return count
			}
			start = i + 1
		case c == '(' || c == '[' || c == '{':
			depth++
		case c == ')' || c == ']' || c == '}':
			depth--
		}
	}
	return count
}
