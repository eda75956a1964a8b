package private

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
)

var errLink = errors.New("it is a link to a file that players must not get")

// Without returns a web client without its private files. They are not listed and do not exist; a link to one is
// listed, but cannot be opened. It is as safe for concurrent use as page is.
func Without(page fs.FS) fs.FS { return publicFiles{page} }

type publicFiles struct{ all fs.FS }

func (p publicFiles) Open(name string) (fs.File, error) {
	if inPage(name) {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	f, err := p.all.Open(name)
	if onDisk, ok := f.(*os.File); ok && err == nil {
		if err := p.checkTarget(name, onDisk.Name()); err != nil {
			f.Close()
			return nil, &fs.PathError{Op: "open", Path: name, Err: err}
		}
	}
	return f, err
}

// checkTarget returns an error if a name, which has this path on disk, leads to a private file.
func (p publicFiles) checkTarget(name, path string) error {
	f, err := p.all.Open(".")
	if err != nil {
		return nil // a file system that only has files has no links
	}
	defer f.Close()
	root, onDisk := f.(*os.File)
	if !onDisk {
		return nil
	}
	target, err := realPath(root.Name(), path)
	if err == nil && !strings.EqualFold(target, name) && InSource(target) {
		return errLink
	}
	return err
}

func (p publicFiles) ReadDir(name string) ([]fs.DirEntry, error) {
	if inPage(name) {
		return nil, &fs.PathError{Op: "readdir", Path: name, Err: fs.ErrNotExist}
	}
	entries, err := fs.ReadDir(p.all, name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return inPage(name + "/" + e.Name()) }), err
}
