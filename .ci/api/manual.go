package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
)

// manualIndex says, below goHeading, which Go packages and names are promised.
const (
	manualIndex = "docs/README.md"
	goHeading   = "\n## Go packages\n"
)

var quoted = regexp.MustCompile("`([^`]+)`")

// listedGoNames reads the first column of the index's table of Go packages. It returns the promised names by import
// path, and nil for a package that is promised as a whole.
func listedGoNames(index string) (map[string][]string, error) {
	text, err := os.ReadFile(index)
	if err != nil {
		return nil, err
	}
	_, section, _ := strings.Cut(string(text), goHeading)
	listed := map[string][]string{}
	for line := range strings.Lines(section) {
		row, isRow := strings.CutPrefix(line, "|")
		if !isRow {
			continue
		}
		first, _, _ := strings.Cut(row, "|")
		for _, m := range quoted.FindAllStringSubmatch(first, -1) {
			pkg, name, single := strings.Cut(m[1], ".")
			path := module + "/" + pkg
			if single {
				listed[path] = append(listed[path], name)
			} else {
				listed[path] = nil
			}
		}
	}
	if len(listed) == 0 {
		return nil, fmt.Errorf("%s lists no Go packages", index)
	}
	return listed, nil
}
