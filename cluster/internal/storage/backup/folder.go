package backup

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
)

const (
	maxListings = 5         // of a folder in which files keep appearing
	maxInMemory = 256 << 20 // bytes of files
)

// snapshot is the files of a data folder as they were when it was taken. Taking it is quick, because it only opens them
// and notes their sizes. Those that the process cannot keep open are read into memory. When that is full too, it
// writes what it has to the archive.
type snapshot struct {
	archive   *writer
	storeFile os.FileInfo // is left out; may be nil
	maxOpen   int
	maxBytes  int64

	files []pinned // that the archive lacks
	bytes int64    // of those in memory
}

// pinned is a file of a snapshot.
type pinned struct {
	name    string // in the archive
	content io.Reader
	file    *os.File // nil if the content is in memory
}

func (s *snapshot) close() {
	for _, p := range s.files {
		if p.file != nil {
			_ = p.file.Close() // it was only read
		}
	}
	s.files, s.bytes = nil, 0
}

// flush moves the files to the archive.
func (s *snapshot) flush() error {
	defer s.close()
	for _, p := range s.files {
		err := s.archive.add(p.name, func(w io.Writer) error {
			_, err := io.Copy(w, p.content)
			return err
		})
		if err != nil {
			return err
		}
		s.archive.Files++
	}
	return nil
}

// first lists what must be read before the rest of a data folder, in order. The lobby refers to matches.
var first = []string{"lobby.log", matchFolder, "results.jsonl"}

// take leaves out the histories of worlds, and replays.
func (s *snapshot) take(dir string) error {
	if err := s.addAll(dir, dataPrefix, first); err != nil {
		return err
	}
	return s.addFolder(dir, dataPrefix, append([]string{lockName, lostFound, historyFolder, "replays"}, first...))
}

// addFolder lists a folder until it has nothing new. One listing can miss a file that is being renamed, and a match
// that has been added may be sending to one that is newer than the listing.
func (s *snapshot) addFolder(dir, prefix string, except []string) error {
	known := map[string]bool{}
	for _, name := range except {
		known[name] = true
	}
	for listing := range maxListings {
		entries, err := os.ReadDir(dir)
		if listing > 0 && errors.Is(err, os.ErrNotExist) {
			break
		} else if err != nil {
			return err
		}
		var fresh []string
		for _, e := range entries {
			name := strings.TrimSuffix(e.Name(), disk.NewSuffix)
			if e.Name()[0] != '.' && !known[name] { // disk.Replace writes hidden files
				known[name], fresh = true, append(fresh, name)
			}
		}
		if len(fresh) == 0 && listing > 0 {
			break
		}
		slices.Sort(fresh)
		if err := s.addAll(dir, prefix, fresh); err != nil {
			return err
		}
	}
	return nil
}

// addAll takes each name for that of a disk.Log, whose newer file may be renamed to the older one at any time.
func (s *snapshot) addAll(dir, prefix string, names []string) error {
	for _, name := range names {
		for _, name := range []string{name + disk.NewSuffix, name} {
			if err := s.addPath(filepath.Join(dir, name), prefix+name); err != nil {
				return err
			}
		}
	}
	return nil
}

// addPath adds a file or folder, unless it is gone.
func (s *snapshot) addPath(file, name string) error {
	info, err := os.Stat(file)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return nil
	case err != nil:
		return err
	case info.IsDir():
		return s.addFolder(file, name+"/", nil)
	case !info.Mode().IsRegular() || os.SameFile(info, s.storeFile) ||
		strings.HasSuffix(name, "-wal") || strings.HasSuffix(name, "-shm"):
		return nil
	}
	if _, err := os.Stat(file + "-wal"); err == nil { // a copy of it could be corrupt
		s.archive.Skipped = append(s.archive.Skipped, path.Base(name))
		return nil
	}
	return s.pin(file, name)
}

func (s *snapshot) pin(file, name string) error {
	f, err := os.Open(file)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	info, err := f.Stat()
	if err != nil {
		return errors.Join(err, f.Close())
	}
	s.files = append(s.files, pinned{name, io.LimitReader(f, info.Size()), f}) // it may be growing
	if len(s.files) <= s.maxOpen {
		return nil
	}
	if s.bytes += info.Size(); s.bytes > s.maxBytes {
		return s.flush()
	}
	p := &s.files[len(s.files)-1]
	content, err := io.ReadAll(p.content)
	p.content, p.file = bytes.NewReader(content), nil
	return errors.Join(err, f.Close())
}
