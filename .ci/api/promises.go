package main

import (
	"bufio"
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
)

// promises are what users may rely on beside the Go and TypeScript APIs: names, each with what is said of it. In a file each is a line:
//
//	POST /v1/matches takes seats | at most 200
//
// Names may be added and none may go. What may become of the rest depends on its first word, see stricter.
type promises map[string]map[string]string

// add notes a name with pairs of words and values.
func (p promises) add(name string, said ...string) {
	if p[name] == nil {
		p[name] = map[string]string{}
	}
	for i := 0; i < len(said); i += 2 {
		if old, ok := p[name][said[i]]; ok && old != said[i+1] { // met before, with another value
			said[i+1] = strings.Join(union(old, said[i+1]), " ")
		}
		p[name][said[i]] = said[i+1]
	}
}

func union(a, b string) []string {
	return slices.Compact(slices.Sorted(slices.Values(append(strings.Fields(a), strings.Fields(b)...))))
}

// words are what may be said of a name, and whether a change from old to now, either of which may be missing, makes life harder for those
// who rely on it.
var words = map[string]func(old, now string, was, is bool) bool{
	"is":      func(old, now string, _, _ bool) bool { return old != now },                           // its type
	"default": func(old, now string, _, _ bool) bool { return old != now },                           // what holds where nothing is said
	"always":  func(_, _ string, was, is bool) bool { return was && !is },                            // is in every answer
	"needs":   func(old, now string, _, _ bool) bool { return !within(now, old) },                    // fields that must be there
	"one of":  func(old, now string, was, is bool) bool { return is && (!was || !within(old, now)) }, // the only values taken
	"like":    func(old, now string, _, is bool) bool { return is && old != now },                    // a pattern of what is taken
	"at most": func(old, now string, was, is bool) bool { return is && (!was || number(now) < number(old)) },
	"at least": func(old, now string, was, is bool) bool {
		return is && (!was && number(now) > 0 || was && number(now) > number(old))
	},
}

// within reports whether every field of a is one of b.
func within(a, b string) bool {
	list := strings.Fields(b)
	return !slices.ContainsFunc(strings.Fields(a), func(x string) bool { return !slices.Contains(list, x) })
}

func number(s string) float64 {
	n, err := strconv.ParseFloat(s, 64)
	if err != nil {
		panic(err) // the files are ours
	}
	return n
}

// breaks returns what of old does not hold now.
func (old promises) breaks(now promises) (list []string) {
	for _, name := range slices.Sorted(maps.Keys(old)) {
		said, still := now[name]
		if !still {
			list = append(list, name+": is gone")
			continue
		}
		for _, word := range slices.Sorted(maps.Keys(words)) {
			o, was := old[name][word]
			n, is := said[word]
			if (was || is) && words[word](o, n, was, is) {
				list = append(list, fmt.Sprintf("%s: was %q, is %q (%s)", name, cmp.Or(o, "-"), cmp.Or(n, "-"), word))
			}
		}
	}
	return list
}

// write writes a line for each name and each word said of it.
func (p promises) write(file string) error {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(p)) {
		b.WriteString(name)
		for _, word := range slices.Sorted(maps.Keys(p[name])) {
			b.WriteString(strings.TrimRight(" | "+word+" "+p[name][word], " "))
		}
		b.WriteByte('\n')
	}
	return os.WriteFile(file, []byte(b.String()), 0o644)
}

// readPromises reads what write wrote.
func readPromises(file string) (promises, error) {
	lines, err := readLines(file)
	if err != nil {
		return nil, err
	}
	p := promises{}
	for _, line := range lines {
		parts := strings.Split(line, " | ")
		p.add(parts[0])
		for _, part := range parts[1:] {
			word := ""
			for w := range words {
				if part == w || strings.HasPrefix(part, w+" ") {
					word = w
				}
			}
			if word == "" {
				return nil, fmt.Errorf("%s: unknown property %q", file, part)
			}
			p.add(parts[0], word, strings.TrimSpace(part[len(word):]))
		}
	}
	return p, nil
}

// readLines returns the lines of a file that are neither empty nor a comment.
func readLines(file string) (list []string, err error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	for s := bufio.NewScanner(f); s.Scan(); {
		if line := strings.TrimSpace(s.Text()); line != "" && !strings.HasPrefix(line, "#") {
			list = append(list, line)
		}
	}
	return list, nil
}

// allowed are reviewed exceptions: breaks from which users gain. A line of the file is a finding
// as it is printed, " -- " and the reason.
type allowed map[string]bool // whether it has been met

func readAllowed(file string) (allowed, error) {
	lines, err := readLines(file)
	if err != nil {
		return nil, err
	}
	a := allowed{}
	for _, line := range lines {
		text, reason, _ := strings.Cut(line, " -- ")
		if len(strings.Fields(reason)) < 3 {
			return nil, fmt.Errorf("%s: %q has no reason after \" -- \"", file, line)
		}
		a[strings.TrimSpace(text)] = false
	}
	return a, nil
}

// filter returns those breaks that are not allowed.
func (a allowed) filter(breaks []string) []string {
	return slices.DeleteFunc(slices.Clone(breaks), func(b string) bool {
		_, ok := a[b]
		if ok {
			a[b] = true
		}
		return ok
	})
}

// unused are lines that allow what is not there.
func (a allowed) unused() (list []string) {
	for _, b := range slices.Sorted(maps.Keys(a)) {
		if !a[b] {
			list = append(list, b)
		}
	}
	return list
}
