//go:build linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

const (
	benchmarksPage = "bots/BENCHMARKS.md"
	readmePage     = "README.md"
)

// generated matches a part of a page that this program owns. Everything else on the pages is written by hand.
var generated = regexp.MustCompile(`(?s)<!-- make benchmarks: (\w+) -->.*?<!-- end -->`)

// fillPages replaces the generated parts of both pages. It writes nothing unless pages and sections fit together.
// If only some tables are named, each gets the description of the run, since the one at the top is about the others.
func fillPages(root string, sections map[string]string, only ...string) error {
	filled, used := map[string]string{}, map[string]bool{}
	for _, name := range []string{benchmarksPage, readmePage} {
		text, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			return err
		}
		filled[name] = generated.ReplaceAllStringFunc(string(text), func(part string) string {
			section := generated.FindStringSubmatch(part)[1]
			if used[section] = true; sections[section] == "" {
				err = fmt.Errorf("%s has a marker for %q, which is no section", name, section)
			}
			content := sections[section]
			if len(only) > 0 && !slices.Contains(only, section) {
				return part
			} else if len(only) > 0 && name == benchmarksPage {
				content += "\n" + sections["run"]
			}
			return fmt.Sprintf("<!-- make benchmarks: %s -->\n\n%s\n<!-- end -->", section, content)
		})
		if err != nil {
			return err
		}
	}
	for section := range sections {
		if !used[section] {
			return fmt.Errorf("%s has no marker for the section %q", benchmarksPage, section)
		}
	}
	for name, text := range filled {
		if err := os.WriteFile(filepath.Join(root, name), []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}
