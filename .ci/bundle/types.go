package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

var (
	from    = regexp.MustCompile(`(?m)^(?:import|export) (?:type )?\{([^}]*)\} from '(?:\./)?([^']+)\.js';\n`)
	named   = regexp.MustCompile(`(?m)^(?:export |declare |abstract )*(?:class|interface|type|function|const|enum) (\w+)`)
	exports = regexp.MustCompile(`(?m)^export `)
	hidden  = regexp.MustCompile(`(?m)(?:^ +/\*\*(?:[^*]|\*[^/])*\*/\n)?^ +(?:private|protected) [^;]*;\n`)
	words   = regexp.MustCompile(`\w+`)
	inner   = regexp.MustCompile(`(?m)^export \{\};\n`)
)

// declaration is one statement of a .d.ts file with the comment before it.
type declaration struct{ file, name, text string }

// declarations joins what tsc declares in a folder into one file: what index.d.ts exports, and what that mentions.
func declarations(src string) ([]byte, error) {
	var all []declaration
	byName := map[string]int{}
	index, err := os.ReadFile(filepath.Join(src, "index.d.ts"))
	if err != nil {
		return nil, fmt.Errorf("%w: run .ci/web build first", err)
	}
	seen := map[string]bool{}
	var read func(name string) error
	read = func(name string) error {
		if seen[name] {
			return nil
		}
		seen[name] = true
		b, err := os.ReadFile(filepath.Join(src, filepath.FromSlash(name)+".d.ts"))
		if err != nil {
			return err
		}
		for _, m := range from.FindAllSubmatch(b, -1) {
			if err := read(filepath.ToSlash(filepath.Join(filepath.Dir(name), string(m[2])))); err != nil {
				return err
			}
		}
		text := hidden.ReplaceAllString(inner.ReplaceAllString(from.ReplaceAllString(string(b), ""), ""), "")
		for _, s := range statements(text) {
			m := named.FindStringSubmatch(s)
			if m == nil {
				return fmt.Errorf("%s.d.ts: a declaration without a name: %.80q", name, s)
			}
			if len(all) == 0 || all[len(all)-1].name != m[1] || all[len(all)-1].file != name { // else one more signature
				if i, ok := byName[m[1]]; ok {
					byName[m[1]] = -i - 1 // two of one name; an error if it is needed
				} else {
					byName[m[1]] = len(all)
				}
			}
			all = append(all, declaration{name, m[1], exports.ReplaceAllString(s, "")})
		}
		return nil
	}
	for _, m := range from.FindAllSubmatch(index, -1) {
		if err := read(string(m[2])); err != nil {
			return nil, err
		}
	}
	return join(all, byName, index)
}

// statements splits a file at the lines that begin one.
func statements(text string) (list []string) {
	var b strings.Builder
	comment := false // what was begun is only a comment so far
	for line := range strings.Lines(text) {
		begins := !strings.HasPrefix(line, " ") && !strings.HasPrefix(line, "}") && strings.TrimSpace(line) != ""
		if begins && !comment && b.Len() > 0 {
			list = append(list, b.String())
			b.Reset()
		}
		if begins {
			comment = strings.HasPrefix(line, "/**")
		}
		b.WriteString(line)
	}
	return append(list, b.String())
}

// join writes the declarations that the index leads to, and its exports.
func join(all []declaration, byName map[string]int, index []byte) ([]byte, error) {
	keep := map[string]bool{}
	var mention func(text string) error
	mention = func(text string) error {
		for _, w := range words.FindAllString(text, -1) {
			i, ok := byName[w]
			if !ok || keep[w] {
				continue
			}
			if i < 0 {
				return fmt.Errorf("two exported declarations are named %s: rename one", w)
			}
			keep[w] = true
			for _, d := range all {
				if d.name != w {
					continue
				}
				if err := mention(code(d.text)); err != nil {
					return err
				}
			}
		}
		return nil
	}
	var names []string
	for _, m := range from.FindAllSubmatch(index, -1) {
		whole := bytes.HasPrefix(m[0], []byte("export type"))
		for n := range strings.SplitSeq(string(m[1]), ",") {
			if n = strings.TrimSpace(n); n == "" { // after a trailing comma
				continue
			}
			if whole {
				n = "type " + n
			}
			names = append(names, n)
		}
	}
	if err := mention(strings.Join(names, " ")); err != nil {
		return nil, err
	}
	var out bytes.Buffer
	out.WriteString("// Types of the Overtime client. Made from netcode/web/src.\n")
	for _, d := range all {
		if keep[d.name] {
			out.WriteString(d.text)
		}
	}
	fmt.Fprintf(&out, "export { %s };\n", strings.Join(names, ", "))
	return out.Bytes(), nil
}

// code is a declaration without its comments.
func code(text string) string { return comments.ReplaceAllString(text, "") }

var comments = regexp.MustCompile(`(?s)/\*\*.*?\*/`)
