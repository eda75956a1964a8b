package main

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/scripted"
	"github.com/overtime-server/overtime/game/textfile"
)

// warnOfPages warns of each web client in the given folders that a bundler has not built, or not since its last change.
func warnOfPages(c *server.Call, p *project.Project, pages ...string) {
	for _, page := range pages {
		if problem := pageProblem(p.OwnRoot(), page); problem != "" {
			fmt.Fprintln(c.Stderr, "warning:", problem)
		}
	}
}

// embeddedPages returns the folders that a game embeds and that may be a web client: those with an index.html, and
// those that await one with nothing but a file such as .gitkeep.
func embeddedPages(p *project.Project, packages []project.Package) (pages []string) {
	for _, pkg := range packages {
		if pkg.Module == nil || !pkg.Module.Main || p.InOvertime && !project.Within(p.Main, pkg.Dir) {
			continue
		}
		for _, dir := range embeddedFolders(pkg) {
			entries, err := os.ReadDir(dir)
			isIndex := func(e fs.DirEntry) bool { return e.Name() == "index.html" }
			isShown := func(e fs.DirEntry) bool { return e.Name()[0] != '.' }
			if err == nil && (slices.ContainsFunc(entries, isIndex) || !slices.ContainsFunc(entries, isShown)) {
				pages = append(pages, dir)
			}
		}
	}
	return pages
}

// embeddedFolders returns a package's go:embed patterns as paths. Some may be no folders.
func embeddedFolders(pkg project.Package) (dirs []string) {
	for _, pattern := range pkg.EmbedPatterns {
		dirs = append(dirs, filepath.Join(pkg.Dir, strings.TrimSuffix(strings.TrimPrefix(pattern, "all:"), "/*")))
	}
	return dirs
}

var scriptElement = regexp.MustCompile(`(?i)<script\b`)

// pageProblem says why the folder page is not what an npm project below root would build now, or returns "". A page
// that no such project writes is its own source.
func pageProblem(root, page string) string {
	if real, err := filepath.EvalSymlinks(page); err == nil {
		page = real
	}
	var source string
	walkSources(root, page, func(path string, _ fs.FileInfo) {
		if source == "" && filepath.Base(path) == "package.json" && buildsInto(filepath.Dir(path), page) {
			source = filepath.Dir(path)
		}
	})
	if source == "" {
		return ""
	}
	name := func(path string) string {
		if rel, err := filepath.Rel(root, path); err == nil {
			return rel
		}
		return path
	}
	fix := `run "npm run build" in ` + name(source) + " first"
	if source == root {
		fix = `run "npm run build" first`
	}
	if index, _ := os.ReadFile(filepath.Join(page, "index.html")); !scriptElement.Match(index) { // a placeholder
		return fmt.Sprintf("the web client in %s is not built, so players will not get the game: %s", name(page), fix)
	}
	var newest time.Time
	var changed string
	walkSources(page, "", func(_ string, info fs.FileInfo) {
		if info.ModTime().After(newest) {
			newest = info.ModTime()
		}
	})
	walkSources(source, page, func(path string, info fs.FileInfo) {
		rel, _ := filepath.Rel(source, path) // it is below
		if rel = filepath.ToSlash(rel); bundled.MatchString(rel) && !unbundled.MatchString(rel) &&
			info.ModTime().After(newest) {
			newest, changed = info.ModTime(), path
		}
	})
	if changed == "" {
		return ""
	}
	return fmt.Sprintf("the web client in %s is older than %s: %s", name(page), name(changed), fix)
}

// These match the paths in an npm project that a page is usually built from, and the exceptions.
var (
	bundled = regexp.MustCompile(
		`\.([cm]?[jt]sx?|vue|svelte|html|s?css|sass|less)$|(^|/)(package\.json$|(src|public|static|assets)/)`)
	unbundled = regexp.MustCompile(`\.(test|spec)\.|(^|[./])server\.[cm]?tsx?$|(^|/)testdata/`)
)

// buildsInto reports whether the npm project in dir has a build script, and writes the folder page: that is where
// bundlers write by default, or the project's scripts or configuration name it.
func buildsInto(dir, page string) bool {
	var manifest struct{ Scripts map[string]string }
	text, _ := os.ReadFile(filepath.Join(dir, "package.json"))
	text, _ = textfile.Decode(text) // npm reports mistakes
	_ = json.Unmarshal(text, &manifest)
	if manifest.Scripts["build"] == "" {
		return false
	}
	if filepath.Dir(page) == dir && slices.Contains([]string{"dist", "build", "out"}, filepath.Base(page)) {
		return true
	}
	folder := regexp.QuoteMeta(filepath.Base(page))
	argument := regexp.MustCompile(`[\s=/'"]` + folder + `([\s/'"]|$)`)
	for name, command := range manifest.Scripts {
		if strings.Contains(name, "build") && argument.MatchString(command) {
			return true
		}
	}
	literal := regexp.MustCompile("['\"`](\\S*/)?" + folder + "/?['\"`]")
	entries, _ := os.ReadDir(dir)
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		if !strings.Contains(e.Name(), ".config.") {
			return false
		}
		config, _ := os.ReadFile(filepath.Join(dir, e.Name()))
		return literal.Match(config)
	})
}

// walkSources visits the files below root, without the folder except, hidden files, dependencies and built games.
func walkSources(root, except string, visit func(path string, info fs.FileInfo)) {
	_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || path == root: // what cannot be read is not built from
		case d.IsDir():
			if path == except || d.Name()[0] == '.' || d.Name() == "node_modules" || scripted.IsBuilt(path) {
				return fs.SkipDir
			}
		case d.Name()[0] != '.':
			if info, err := os.Stat(path); err == nil {
				visit(path, info)
			}
		}
		return nil
	})
}
