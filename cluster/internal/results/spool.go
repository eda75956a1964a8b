package results

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/overtime-server/overtime/cluster/internal/disk"
)

// spool keeps results on disk until they are delivered: a file each, its name a number that grows. What the disk does not take is kept in
// memory meanwhile. Different results may be used by different goroutines at once.
type spool struct {
	dir string // static

	mu    sync.Mutex        // guards the following
	held  map[uint64][]byte // results that are not on the disk yet
	bytes int               // of them, at most maxHeld
}

const (
	spoolSuffix = ".json"
	maxHeld     = 64 << 20
)

// errHeld says that there is no room for a result in memory either.
var errHeld = errors.New("and the in-memory queue is full")

// openSpool makes the directory, and returns the numbers of what an earlier process left, ascending.
func openSpool(dir string) (s *spool, left []uint64, err error) {
	if err = os.MkdirAll(dir, 0o700); err != nil && !disk.Full(err) {
		return nil, nil, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, nil, err
	}
	for _, e := range entries {
		name, ok := strings.CutSuffix(e.Name(), spoolSuffix)
		seq, err := strconv.ParseUint(name, 16, 64)
		switch {
		case ok && err == nil && seq > 0:
			left = append(left, seq)
		case strings.HasPrefix(e.Name(), "."): // of a process that was killed
			_ = os.Remove(filepath.Join(dir, e.Name()))
		}
	}
	slices.Sort(left)
	return &spool{dir: dir, held: map[uint64][]byte{}}, left, nil
}

func (s *spool) path(seq uint64) string {
	return filepath.Join(s.dir, fmt.Sprintf("%016x%s", seq, spoolSuffix))
}

// put keeps a result. onDisk is why it is in memory only, nil if it is not; err means that it is not kept at all.
func (s *spool) put(seq uint64, body []byte) (onDisk, err error) {
	onDisk = s.write(seq, body)
	if onDisk == nil {
		return nil, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.bytes+len(body) > maxHeld {
		return onDisk, fmt.Errorf("%w, %w", onDisk, errHeld)
	}
	s.held[seq] = body
	s.bytes += len(body)
	return onDisk, nil
}

// write makes the file of a result: it is there whole or not at all.
func (s *spool) write(seq uint64, body []byte) error {
	if err := os.MkdirAll(s.dir, 0o700); err != nil { // somebody may have tidied up
		return err
	}
	return disk.Replace(s.path(seq), func(w io.Writer) error {
		_, err := w.Write(body)
		return err
	})
}

// save writes what the disk did not take before, and returns how many results it still does not take, and why. It is called by one goroutine at a
// time.
func (s *spool) save() (left int, err error) {
	s.mu.Lock()
	held := maps.Clone(s.held)
	s.mu.Unlock()
	for _, seq := range slices.Sorted(maps.Keys(held)) {
		if err := s.write(seq, held[seq]); err != nil {
			return s.holds(), err
		}
		s.mu.Lock()
		_, still := s.held[seq]
		s.releaseLocked(seq)
		s.mu.Unlock()
		if !still { // it was delivered meanwhile
			_ = os.Remove(s.path(seq))
		}
	}
	return s.holds(), nil
}

func (s *spool) holds() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.held)
}

func (s *spool) releaseLocked(seq uint64) bool {
	body, ok := s.held[seq]
	s.bytes -= len(body)
	delete(s.held, seq)
	return ok
}

func (s *spool) get(seq uint64) ([]byte, error) {
	s.mu.Lock()
	body, ok := s.held[seq]
	s.mu.Unlock()
	if ok {
		return body, nil
	}
	return os.ReadFile(s.path(seq))
}

func (s *spool) drop(seq uint64) error {
	s.mu.Lock()
	held := s.releaseLocked(seq)
	s.mu.Unlock()
	if held {
		return nil
	}
	return os.Remove(s.path(seq))
}
