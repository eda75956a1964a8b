package main

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const manualIndex = ".github/MANUAL.md"

// pagesByName returns every page by its name.
func pagesByName(t *testing.T) map[string]page {
	all := map[string]page{}
	for _, p := range pages(t) {
		all[p.name] = p
	}
	return all
}

// targets returns the names of the files to which a part of the page links.
func (p *page) targets(part string) (names []string) {
	for _, m := range link.FindAllStringSubmatch(part, -1) {
		file, _, _ := strings.Cut(m[1], "#")
		names = append(names, path.Join(path.Dir(p.name), file))
	}
	return names
}

// layer returns the pages that the index lists under a heading.
func layer(t *testing.T, title string) (list []page) {
	all := pagesByName(t)
	index := all[manualIndex]
	_, part, _ := strings.Cut(index.text, "\n## "+title+"\n")
	part, _, _ = strings.Cut(part, "\n## ")
	for _, name := range index.targets(part) {
		list = append(list, all[name])
	}
	if len(list) == 0 {
		t.Fatalf("%s lists no page under %s", manualIndex, title)
	}
	return list
}

func TestPagesAreInTheIndex(t *testing.T) {
	all := pagesByName(t)
	index := all[manualIndex]
	listed := append(index.targets(index.text), "README.md", manualIndex)
	for name := range all {
		if !strings.Contains(strings.ToLower(name), "template") && !slices.Contains(listed, name) {
			t.Errorf("%s does not link to %s", manualIndex, name)
		}
	}
}

// Each row of the index has a guide that no other row has, and at most one reference.
func TestPagesLinkGuideAndReference(t *testing.T) {
	all := pagesByName(t)
	index := all[manualIndex]
	var guides, references []string
	for _, row := range regexp.MustCompile(`(?m)^\| [^|]+ \| \[.*$`).FindAllString(index.text, -1) {
		names := index.targets(row)
		if len(names) > 2 || slices.Contains(guides, names[0]) {
			t.Errorf("%s: give each topic a guide of its own, and one reference: %s", manualIndex, row)
		}
		guides = append(guides, names[0])
		if len(names) == 1 {
			continue
		}
		references = append(references, names[1])
		for i, name := range names[:2] {
			if p, other := all[name], names[1-i]; !slices.Contains(p.targets(p.text), other) {
				t.Errorf("%s does not link to %s", name, other)
			}
		}
	}
	for name := range all {
		if strings.HasSuffix(name, "REFERENCE.md") && !slices.Contains(references, name) {
			t.Errorf("%s has no guide beside %s", manualIndex, name)
		}
	}
}

func TestPagesOfTheFirstGameNeedNothingThatLasts(t *testing.T) {
	lasting := regexp.MustCompile(`(?i)\b(worlds?|the store|grants?|database)\b`)
	for _, p := range layer(t, "First game") {
		text := strings.TrimSpace(p.text)
		text = text[:strings.LastIndex(text, "\n\n")] // the last paragraph may point onward
		if found := lasting.FindString(text); found != "" {
			t.Errorf("%s speaks of %q", p.name, found)
		}
	}
}

func TestPagesLeaveReleasesToTheUpgradeGuide(t *testing.T) {
	release := regexp.MustCompile(`\bv0\.\d+\.\d+`)
	mayName := []string{"cluster/UPGRADING.md", ".github/CHANGELOG.md"}
	for _, p := range layer(t, "Contribute") {
		mayName = append(mayName, p.name)
	}
	for _, p := range pages(t) {
		if found := release.FindString(p.text); found != "" && !slices.Contains(mayName, p.name) {
			t.Errorf("%s names %s", p.name, found)
		}
	}
}
