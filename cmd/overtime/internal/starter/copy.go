package starter

import (
	"bytes"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"unicode/utf8"
)

// copy copies a file or folder of Overtime's source into the module, without tests and their data, some of which
// looks like leaked keys.
func (g *Game) copy(from, to string) error {
	source := filepath.Join(g.Source, filepath.FromSlash(from))
	if content, err := os.ReadFile(source); err == nil {
		return g.write(to, content)
	}
	tree := os.DirFS(source)
	skip := func(name string, d fs.DirEntry) bool {
		full, base := path.Join(from, name), d.Name()
		if _, err := fs.Stat(tree, path.Join(name, "go.mod")); err == nil {
			return true // another module, such as a game that was created inside the clone
		}
		switch {
		case filepath.Join(source, filepath.FromSlash(name)) == g.Dir:
			return true
		case strings.HasPrefix(full, "cmd/overtime/internal/starter/"): // embedded as it is
			return false
		case d.IsDir() && base == "testdata": // but for the test vectors that package delta embeds
			return full != "netcode/delta/testdata"
		case d.IsDir():
			return base == "node_modules" || base[0] == '.' ||
				full == "netcode/web/build" || full == "netcode/web/test" || full == "netcode/web/browser"
		}
		return strings.HasSuffix(base, "_test.go") || strings.HasSuffix(base, ".test") || base[0] == '.'
	}
	return walk(tree, skip, func(name string, content []byte) error { return g.write(path.Join(to, name), content) })
}

// walk calls visit for every regular file of a tree, except for the files and folders that skip, if not nil, rejects.
func walk(tree fs.FS, skip func(string, fs.DirEntry) bool, visit func(name string, content []byte) error) error {
	return fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		skipped := skip != nil && skip(name, d)
		if skipped && d.IsDir() {
			return fs.SkipDir
		}
		if skipped || !d.Type().IsRegular() {
			return nil
		}
		content, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		return visit(name, content)
	})
}

func isText(content []byte) bool { return utf8.Valid(content) && !bytes.Contains(content, []byte{0}) }
