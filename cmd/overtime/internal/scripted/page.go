package scripted

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// private matches the files that no player may download, also in a compressed copy: the server's modules, and source
// maps, which have the text of all that a bundler has read.
var private = regexp.MustCompile(`(?i)((^|[./])server\.[cm]?tsx?|\.([cm]?[jt]sx?|css)\.map)(\.gz|\.br)?$`)

// isPrivate also leaves out hidden files such as .env and .git, but not the folder of RFC 8615.
func isPrivate(name string) bool {
	hidden := func(part string) bool { return strings.HasPrefix(part, ".") && part != "." && part != ".well-known" }
	return private.MatchString(name) || slices.ContainsFunc(strings.Split(name, "/"), hidden)
}

// publicFiles is a web client without its private files.
type publicFiles struct{ all fs.FS }

func (p publicFiles) Open(name string) (fs.File, error) {
	if isPrivate(name) {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	return p.all.Open(name)
}

func (p publicFiles) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(p.all, name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return isPrivate(e.Name()) }), err
}

// copyPage copies the public files of a web client. Like go:embed it refuses a link, which may lead to anything.
func copyPage(from, to string) error {
	files := publicFiles{os.DirFS(from)}
	err := fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !d.Type().IsRegular() {
			return fmt.Errorf("%s is not a regular file: replace it with a copy", filepath.Join(from, name))
		}
		return err
	})
	if err != nil {
		return err
	}
	return os.CopyFS(to, files)
}
