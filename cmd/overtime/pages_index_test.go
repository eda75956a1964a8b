package main

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const manualIndex = "docs/README.md"

// pagesByName returns every page by its name.
func pagesByName(t *testing.T) map[string]page {
	all := map[string]page{}
	for _, p := range pages(t) {
		all[p.name] = p
	}
	return all
}

// targets returns the names of the files to which the page links.
func (p *page) targets() (names []string) {
	for _, m := range link.FindAllStringSubmatch(p.text, -1) {
		file, _, _ := strings.Cut(m[1], "#")
		names = append(names, path.Join(path.Dir(p.name), file))
	}
	return names
}

var (
	// The manual is in docs, but for the protocol's pages.
	inManual = regexp.MustCompile(`^docs/[a-z/-]+\.md$|^(schema|netcode/delta|netcode/conformance)/\w+\.md$`)

	// GitHub shows these pages, or they are published with their package.
	besideManual = regexp.MustCompile(`^\.github/|^(netcode/(web|godot|unity)/|cluster/helm/)?README\.md$`)
)

func TestPagesAreInTheIndex(t *testing.T) {
	all := pagesByName(t)
	index := all[manualIndex]
	listed := index.targets()
	for name, p := range all {
		switch {
		case name == manualIndex || besideManual.MatchString(name):
		case !inManual.MatchString(name):
			t.Errorf("%s belongs in docs, with a name in lower case", name)
		case !slices.Contains(listed, name):
			t.Errorf("%s does not link to %s", manualIndex, name)
		case !slices.Contains(p.targets(), manualIndex):
			t.Errorf("%s does not link back to %s", name, manualIndex)
		}
	}
}

func TestPagesLeaveReleasesToTheUpgradeGuide(t *testing.T) {
	release := regexp.MustCompile(`\bv0\.\d+\.\d+`)
	mayName := regexp.MustCompile(`^docs/(operations/upgrading\.md|changelog\.md|contributing/)|^\.github/`)
	for _, p := range pages(t) {
		if found := release.FindString(p.text); found != "" && !mayName.MatchString(p.name) {
			t.Errorf("%s names %s", p.name, found)
		}
	}
}
