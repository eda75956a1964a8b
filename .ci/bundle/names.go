package main

import (
	"cmp"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// shortened returns a pattern of the property names that esbuild may replace by shorter ones: those that the client's sources declare, but for what
// others know too. These are the pages that use the client (its types), the modules that it loads later, and browsers (TypeScript's libraries).
// Names in JSON, which no declaration knows, are safe in types that are not exported, and where they hold an underscore. Private ones are always replaced.
func shortened(web string, types, module []byte, private map[string]any) (string, error) {
	own, err := members(filepath.Join(web, "build", "netcode", "web", "src", "client", "*.d.ts"))
	if err != nil {
		return "", err
	}
	kept, err := members(filepath.Join(web, "node_modules", "typescript", "lib", "lib.*.d.ts"), filepath.Join(web, "node_modules", "@typescript", "*", "lib", "lib.*.d.ts"))
	if err != nil {
		return "", err
	}
	for _, text := range []string{code(string(types)), string(module)} {
		for _, w := range words.FindAllString(text, -1) {
			kept[w] = true
		}
	}
	var names []string
	for w := range own {
		if private[w] != nil || !kept[w] && !strings.Contains(w, "_") {
			names = append(names, w)
		}
	}
	slices.Sort(names)
	return "^(" + strings.Join(names, "|") + ")$", nil
}

// stored are properties that browsers keep, with the short names that a released bundle has written. They must stay.
var stored = map[string]any{"guest": "w", "named": "vn", "owner": "ye"}

// member is a property or a method in a declaration.
var member = regexp.MustCompile(`(?m)^ +(?:readonly |private |protected |static |get |set )*(\w+)\??[:;(<]`)

// members returns the names of all properties and methods in declaration files.
func members(patterns ...string) (map[string]bool, error) {
	found := map[string]bool{}
	for _, p := range patterns {
		files, err := filepath.Glob(p)
		if err != nil {
			return nil, err
		}
		for _, f := range files {
			b, err := os.ReadFile(f)
			if err != nil {
				return nil, err
			}
			for _, m := range member.FindAllStringSubmatch(code(string(b)), -1) {
				found[m[1]] = true
			}
		}
	}
	if len(found) == 0 {
		return nil, errors.New("no declarations in " + strings.Join(patterns, " or ") + ": run .ci/web build first")
	}
	return found, nil
}

// private returns short names for the members that the client's classes keep to themselves: in its sources such a name stands behind "this." and where
// it is declared private, nowhere else. So it may be that of anything else, too, and two files may share a short one.
func private(web string, module []byte) (map[string]any, error) {
	var files []string
	for _, folder := range []string{"client", "structs"} { // a name that both have is replaced in both
		found, err := filepath.Glob(filepath.Join(web, "src", folder, "*.ts"))
		if err != nil {
			return nil, err
		}
		files = append(files, found...)
	}
	kept := map[string]bool{}
	for _, w := range words.FindAllString(string(module), -1) {
		kept[w] = true
	}
	uses := map[string]int{}
	in := map[string][]string{}   // files by name
	home := map[string]string{}   // files by class
	base := map[string][]string{} // classes that are extended in a file
	for _, f := range files {
		b, err := os.ReadFile(f)
		if err != nil {
			return nil, err
		}
		text := remarks.ReplaceAllString(code(string(b)), "")
		for _, m := range secret.FindAllStringSubmatch(text, -1) {
			uses[m[1]]++
			if !slices.Contains(in[m[1]], f) {
				in[m[1]] = append(in[m[1]], f)
			}
		}
		for _, m := range class.FindAllStringSubmatch(text, -1) {
			home[m[1]] = f
			base[f] = append(base[f], m[2])
		}
		for _, m := range open.FindAllStringSubmatch(quoted.ReplaceAllString(secret.ReplaceAllString(text, ""), ""), -1) {
			kept[m[1]+m[2]+m[3]] = true
		}
	}
	names := slices.DeleteFunc(slices.Collect(maps.Keys(uses)), func(w string) bool { return kept[w] })
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(uses[b]-uses[a], strings.Compare(a, b)) })
	// A class has the members of the one that it extends: where that is from another file, both count as one.
	joined := map[string]bool{}
	for f, classes := range base {
		for _, c := range classes {
			if from := home[c]; from != "" && from != f {
				joined[f], joined[from] = true, true
			}
		}
	}
	one := func(f string) string {
		if joined[f] {
			return ""
		}
		return f
	}
	short := maps.Clone(stored)
	taken := map[string]bool{} // short names by file
	for _, w := range names {
		for _, c := range letters {
			if slices.Contains(slices.Collect(maps.Values(stored)), any(string(c))) {
				continue
			}
			if uses[string(c)] > 0 || slices.ContainsFunc(in[w], func(f string) bool { return taken[string(c)+one(f)] }) {
				continue
			}
			for _, f := range in[w] {
				taken[string(c)+one(f)] = true
			}
			short[w] = string(c)
			break
		}
	}
	return short, nil
}

// letters are the commonest first, which gzip writes with the fewest bits.
const letters = "tesihnrocaldumpgfvybkwxzjq"

var (
	secret  = regexp.MustCompile(`\b(?:this\.|private (?:readonly |async |get )?)(\w+)`)
	class   = regexp.MustCompile(`(?m)^(?:export )?(?:abstract )?class (\w+)(?:<.*?>)?(?: extends (\w+))?`)
	quoted  = regexp.MustCompile(`'[^'\n]*'`)
	open    = regexp.MustCompile(`(?m)[.{,]\s*(\w+)|(\w+)[?!]?:|^ +(?:(?:readonly|protected|static|override|async|get|set) )*\*?(\w+) ?[(<;=]`) // what may be any other property, and more
	remarks = regexp.MustCompile(`(?m)(?:^| )//.*$`)
)
