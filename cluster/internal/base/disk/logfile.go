package disk

import (
	"errors"
	"io"
	"os"
	"path/filepath"
)

// logFile takes a partial write back, so that a later Resume does not leave half an entry in the file.
type logFile struct{ *os.File }

func (f logFile) Write(data []byte) (int, error) {
	n, err := f.File.Write(data)
	if err != nil && n > 0 {
		if size, e := f.Seek(-int64(n), io.SeekCurrent); e == nil && f.Truncate(size) == nil {
			n = 0
		}
	}
	return n, err
}

// createFile creates or truncates a file. It goes through os.Root, whose files Windows can rename while they are open.
func createFile(path string) (File, error) {
	if err := MakeFolder(filepath.Dir(path)); err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	defer root.Close()
	f, err := root.OpenFile(filepath.Base(path), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	return logFile{f}, err
}

// openLines opens or creates a file for appending, and ends a last line that a crash has cut off.
func openLines(path string) (File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	size, err := f.Seek(0, io.SeekEnd)
	if last := []byte{0}; err == nil && size == 0 {
		err = SyncFolder(filepath.Dir(path))
	} else if err == nil {
		if _, err = f.ReadAt(last, size-1); err == nil && last[0] != '\n' {
			_, err = f.Write([]byte{'\n'})
		}
	}
	if err != nil {
		_ = f.Close() // the first error counts
		return nil, err
	}
	return logFile{f}, nil
}

// ReadLog reads a Log's file after a restart. A new file that a crash has left replaces it if usable accepts it.
func ReadLog(path string, usable func([]byte) bool) ([]byte, error) {
	data, err := os.ReadFile(path + NewSuffix)
	if err != nil {
		return os.ReadFile(path)
	}
	if !usable(data) {
		_ = os.Remove(path + NewSuffix) // else it is overwritten later
		return os.ReadFile(path)
	}
	if f, err := os.OpenFile(path+NewSuffix, os.O_WRONLY, 0); err == nil {
		_, _ = f.Sync(), f.Close() // a disk that fails must not keep the data from being used
	}
	_ = os.Rename(path+NewSuffix, path)
	return data, nil
}

// RemoveLog removes a Log's file for good.
func RemoveLog(path string) error {
	for _, p := range []string{path, path + NewSuffix} { // the older one must never be all that is left
		if err := os.Remove(p); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	if err := SyncFolder(filepath.Dir(path)); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}
