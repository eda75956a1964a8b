package disk

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
)

const spoolSuffix = ".json"

// ErrSpoolFull means that an entry was dropped, because neither the disk nor the memory of a Spool has room for it.
var ErrSpoolFull = errors.New("the in-memory queue is full")

// SpoolConfig configures a Spool.
type SpoolConfig struct {
	Dir     string
	MaxHeld int // bytes that are kept in memory while the disk fails; 0: the caller has a bound of its own
	// Report is called without locks: with the error when the disk begins to fail, with nil when it has caught up.
	Report func(error)
}

// Spool keeps entries until they are delivered, one file each. Put and Remove only change its memory, so a caller can
// order them with its own lock, and Commit then waits for the disk. What the disk does not take stays in memory until
// Retry succeeds. Its methods may be called from any goroutine.
type Spool struct {
	cfg SpoolConfig

	mu      sync.Mutex               // guards the following
	held    map[string]*change       // that the disk does not have yet
	bytes   int                      // in held
	busy    map[string]chan struct{} // entries whose file is being changed; closed afterwards
	failing bool
}

// change is the next content of a file; nil removes the file.
type change struct{ body []byte }

// OpenSpool returns a Spool, and the sorted names of the entries that an earlier process has left.
func OpenSpool(cfg SpoolConfig) (s *Spool, names []string, err error) {
	files, err := os.ReadDir(cfg.Dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, nil, err
	}
	for _, f := range files {
		if strings.HasPrefix(f.Name(), ".") { // of a process that was killed during Replace
			_ = os.Remove(filepath.Join(cfg.Dir, f.Name()))
		} else if name, ok := strings.CutSuffix(f.Name(), spoolSuffix); ok {
			names = append(names, name)
		}
	}
	return &Spool{cfg: cfg, held: map[string]*change{}, busy: map[string]chan struct{}{}}, names, nil
}

// Path returns the file of an entry.
func (s *Spool) Path(name string) string { return filepath.Join(s.cfg.Dir, name+spoolSuffix) }

// Put adds or replaces an entry. The body must not be nil, or change afterwards.
func (s *Spool) Put(name string, body []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.releaseLocked(name)
	s.held[name] = &change{body}
	s.bytes += len(body)
}

// Remove removes an entry.
func (s *Spool) Remove(name string) { s.Put(name, nil) }

func (s *Spool) releaseLocked(name string) {
	if c := s.held[name]; c != nil {
		s.bytes -= len(c.body)
		delete(s.held, name)
	}
}

// Get returns the body of an entry.
func (s *Spool) Get(name string) ([]byte, error) {
	s.mu.Lock()
	c := s.held[name]
	s.mu.Unlock()
	switch {
	case c == nil:
		return os.ReadFile(s.Path(name))
	case c.body == nil:
		return nil, os.ErrNotExist
	}
	return c.body, nil
}

// Commit returns when the last Put or Remove of an entry has reached the disk. After an error a Put is kept for Retry,
// unless the error is ErrSpoolFull. A Remove is not retried.
func (s *Spool) Commit(name string) error { return s.commit(name, s.cfg.MaxHeld) }

func (s *Spool) commit(name string, maxHeld int) error {
	c := s.claim(name)
	if c == nil {
		return nil
	}
	err := s.write(name, c.body)
	s.mu.Lock()
	close(s.busy[name])
	delete(s.busy, name)
	failed := err != nil && c.body != nil
	if failed && maxHeld > 0 && s.bytes > maxHeld && s.held[name] == c {
		err = fmt.Errorf("%w, and %w", err, ErrSpoolFull)
		s.releaseLocked(name)
	} else if !failed && s.held[name] == c {
		s.releaseLocked(name)
	}
	was := s.failing
	s.failing = failed || was && (s.bytes > 0 || c.body == nil) // a removal says nothing about the disk
	is := s.failing
	s.mu.Unlock()
	if is && !was {
		s.cfg.Report(err)
	} else if was && !is {
		s.cfg.Report(nil)
	}
	return err
}

// claim waits until nobody else changes the file of an entry. If a change is due, it marks the entry as busy.
func (s *Spool) claim(name string) *change {
	s.mu.Lock()
	defer s.mu.Unlock()
	for done := s.busy[name]; done != nil; done = s.busy[name] {
		s.mu.Unlock()
		<-done
		s.mu.Lock()
	}
	if s.held[name] != nil {
		s.busy[name] = make(chan struct{})
	}
	return s.held[name]
}

func (s *Spool) write(name string, body []byte) error {
	if body == nil {
		if err := os.Remove(s.Path(name)); !errors.Is(err, os.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) {
			return err
		}
		return nil
	}
	if err := MakeFolder(s.cfg.Dir); err != nil {
		return err
	}
	return Replace(s.Path(name), func(w io.Writer) error {
		_, err := w.Write(body)
		return err
	})
}

// Retry commits all entries, and stops at the first error. left is the number of entries that are then in memory only.
func (s *Spool) Retry() (left int, err error) {
	s.mu.Lock()
	names := slices.Collect(maps.Keys(s.held)) // in random order, so that no entry blocks the others for good
	s.mu.Unlock()
	for i, name := range names {
		if err := s.commit(name, 0); err != nil {
			return len(names) - i, err
		}
	}
	return 0, nil
}
