package disk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// Edit replaces a file that a person keeps with what change makes of it. The file keeps its mode, the links to it and,
// if this process may give it away, its owner. A missing one is made, with the given mode. change reads the file
// itself, and runs while no other Edit of that file does.
func Edit(path string, mode os.FileMode, change func() ([]byte, error)) (err error) {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	f, err := createAlone(path + ".lock")
	if err != nil {
		return err
	}
	content, err := change()
	if info, statErr := os.Stat(path); statErr == nil {
		mode = info.Mode().Perm()
		keepOwner(f, info)
	}
	if err == nil {
		_, err = f.Write(content)
		_ = f.Chmod(mode) // some file systems have no modes
		err = errors.Join(err, f.Sync())
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		_ = os.Remove(f.Name()) // the first error counts
		return err
	}
	return SyncFolder(filepath.Dir(path))
}

// createAlone creates a file, and waits some seconds for one of that name to go.
func createAlone(path string) (*os.File, error) {
	for end := time.Now().Add(5 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if !errors.Is(err, os.ErrExist) {
			return f, err
		}
		if time.Now().After(end) {
			return nil, fmt.Errorf("%s exists: remove it, unless another command is changing the file", path)
		}
	}
}
