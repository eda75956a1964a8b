package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// layer returns the pages that README.md lists in the rows whose title begins with a text.
func layer(t *testing.T, title string) (list []page) {
	all := pages(t)
	readme := all[slices.IndexFunc(all, func(p page) bool { return p.name == "README.md" })]
	rows := strings.Join(regexp.MustCompile(`(?m)^\| `+title+`.*$`).FindAllString(readme.text, -1), "")
	list = slices.DeleteFunc(all, func(p page) bool { return !strings.Contains(rows, "]("+p.name+")") })
	if len(list) == 0 {
		t.Fatalf("README.md lists no page under %s", title)
	}
	return list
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
	for _, p := range layer(t, "(First game|Guides|Reference)") {
		mayName := []string{"cluster/UPGRADING.md", ".github/CHANGELOG.md"}
		if found := release.FindString(p.text); found != "" && !slices.Contains(mayName, p.name) {
			t.Errorf("%s names %s", p.name, found)
		}
	}
}
