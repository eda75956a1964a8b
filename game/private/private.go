// Package private has the rule that says which of a game's files players must not get. It is exported for the server
// and the overtime command; a game has no use for it.
//
// A file is private if, in any letter case,
//
//   - it or one of its folders is hidden, like .env and .git, but not .well-known (RFC 8615);
//   - it is a source map, which has the text of all that a bundler has read;
//   - it or one of its folders is named like words.server.ts or words.server;
//   - it or one of its folders is named like server.ts or server.
//
// A compressed copy counts as its file, and so does a symbolic link, in both directions. In a web client, server is an
// ordinary word: server.js may connect to one. So in a page, the last item applies only to TypeScript sources.
//
// The Vite plugin in netcode/web/src/vite.ts has the same patterns. Both are tested with testdata/names.json.
package private

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	// neutral matches the parts of a path that do not count. Kubernetes links a volume's files to a folder such as
	// ..2026_01_31_12_00_00.1.
	neutral    = regexp.MustCompile(`(?i)(^|/)(?:(?:\.well-known|\.\.[\d_.]*)(?:/|$))+|\.(?:gz|br)$`)
	everywhere = regexp.MustCompile(`(?i)(^|/)\.[^/]|\.server(/|(\.\w+)?$)|\.([cm]?[jt]sx?|css)\.map$`)
	server     = regexp.MustCompile(`(?i)(^|/)server(/|(\.\w+)?$)`)
	typeScript = regexp.MustCompile(`(?i)\.[cm]?tsx?$`)
)

// InSource reports whether a path from the game's folder, with slashes, is private. The files of packages are not.
func InSource(file string) bool {
	file = neutral.ReplaceAllString(file, "$1")
	return !strings.Contains(file, "node_modules/") && (everywhere.MatchString(file) || server.MatchString(file))
}

// Cause returns the part of such a path whose name makes it private, such as "the folder src/server"; "" if none does.
func Cause(file string) string {
	if !InSource(file) {
		return ""
	}
	for i, c := range file {
		if c == '/' && InSource(file[:i+1]) {
			return "the folder " + file[:i]
		}
	}
	return "the file " + file
}

// inPage is InSource for a path from the root of a page.
func inPage(file string) bool {
	file = neutral.ReplaceAllString(file, "$1")
	return everywhere.MatchString(file) || server.MatchString(file) && typeScript.MatchString(file)
}

// Names reads the symbolic links in a game's folder. Its result takes a path as InSource does, without links. It
// returns all paths that lead to that file if one of them is private, and otherwise nil. Any goroutine may call it.
func Names(dir string) (func(file string) []string, error) {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return nil, err
	}
	var links [][2]string // the link and its target
	_ = fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil: // a bundler cannot read this folder either
		case d.IsDir() && name != "." && (d.Name() == "node_modules" || d.Name()[0] == '.'):
			return fs.SkipDir
		case d.Type()&fs.ModeSymlink != 0:
			if target, err := realPath(dir, filepath.Join(dir, name)); err == nil {
				links = append(links, [2]string{name, target})
			}
		}
		return nil
	})
	return func(file string) []string {
		names := []string{file}
		for _, link := range links {
			if rest, ok := strings.CutPrefix(file, link[1]); ok && (rest == "" || rest[0] == '/') {
				names = append(names, link[0]+rest)
			}
		}
		if !slices.ContainsFunc(names, InSource) {
			return nil
		}
		return names
	}, nil
}

// realPath returns a file's path from a folder, with slashes and without symbolic links.
func realPath(dir, file string) (string, error) {
	paths := []string{dir, file}
	for i, path := range paths {
		path, err := filepath.Abs(path)
		if err == nil {
			paths[i], err = filepath.EvalSymlinks(path)
		}
		if err != nil {
			return "", err
		}
	}
	rel, err := filepath.Rel(paths[0], paths[1])
	if err != nil { // on another drive
		rel = paths[1]
	}
	return filepath.ToSlash(rel), nil
}
