package durable

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/disk"
)

const (
	syncEvery  = time.Second
	retryEvery = 2 * time.Second        // between attempts to start a new file on a disk that fails
	maxDelay   = 250 * time.Millisecond // for which play and requests wait for the disk
	maxBacklog = 4 << 20                // bytes that wait for the disk, besides a snapshot; more are dropped
	newSuffix  = ".new"
)

var (
	errSlow    = errors.New("the disk is too slow")
	errBacklog = errors.New("the disk is stalled")
)

// File is a file that is being written.
type File interface {
	io.WriteCloser
	Sync() error
}

// createFile creates or truncates a file. It goes through os.Root, whose files Windows can rename while they are open.
func createFile(path string) (File, error) {
	if err := disk.MakeFolder(filepath.Dir(path)); err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	defer root.Close()
	return root.OpenFile(filepath.Base(path), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
}

// progress says how far the disk has followed a stream, in the numbers that start and append return.
type progress struct {
	written, synced uint64
	err             error // why nothing is written until the next start
}

// stream writes one file for callers that must not wait for the disk. One goroutine writes and another one syncs, so
// that a sync does not delay writes. Its methods may be called from any goroutine.
type stream struct {
	path    string
	create  func(path string) (File, error)
	changed func() // called without locks when the progress has changed

	toWrite, toSync chan struct{} // room for one
	quit            chan struct{}
	running         sync.WaitGroup

	mu       sync.Mutex // guards the following
	backlog  []byte
	restarts bool   // backlog begins a new file
	queued   uint64 // number of the last start or append
	urgent   uint64 // the last one that is to be synced at once
	base     int    // bytes of the last start
	grown    int    // bytes appended since
	failedAt time.Time
	progress progress

	fileMu  sync.Mutex // held while the file is synced or replaced; the writing goroutine reads file without it
	file    File
	unnamed bool // file still has newSuffix
}

func newStream(path string, create func(string) (File, error), changed func()) *stream {
	return &stream{
		path: path, create: create, changed: changed,
		toWrite: make(chan struct{}, 1), toSync: make(chan struct{}, 1), quit: make(chan struct{}),
	}
}

// open lets the stream touch the disk. It must be followed by close.
func (s *stream) open() {
	s.running.Go(s.writeLoop)
	s.running.Go(s.syncLoop)
}

// start begins a new file, which replaces the current one when it is synced. That is done at once.
func (s *stream) start(data []byte) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.backlog, s.restarts, s.base, s.grown = append(s.backlog[:0], data...), true, len(data), 0
	s.queued++
	s.urgent, s.failedAt = s.queued, time.Now()
	notify(s.toWrite)
	return s.queued
}

// append adds blocks to the file. They are synced at once if urgent, and otherwise within syncEvery.
func (s *stream) append(data []byte, urgent bool) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.queued++; urgent {
		s.urgent = s.queued
	}
	if len(s.backlog) > maxBacklog+s.base {
		s.failLocked(errBacklog)
		s.backlog, s.restarts = nil, false
	}
	if s.base > 0 { // else the file has a gap
		s.backlog, s.grown = append(s.backlog, data...), s.grown+len(data)
		notify(s.toWrite)
	}
	return s.queued
}

// needsStart reports whether the caller should start a new file: the current one has failed, or is mostly history.
func (s *stream) needsStart() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.base == 0 {
		return time.Since(s.failedAt) >= retryEvery
	}
	return s.grown > max(1<<20, 16*s.base)
}

func (s *stream) status() progress {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.progress
}

// failLocked gives the current file up. A file whose sync has failed cannot be trusted again either.
func (s *stream) failLocked(err error) {
	s.progress.err, s.failedAt = err, time.Now()
	if !s.restarts || err == errBacklog {
		s.backlog, s.base = s.backlog[:0], 0
	}
}

func (s *stream) writeLoop() {
	var spare []byte
	for {
		select {
		case <-s.toWrite:
			spare = s.write(spare)
		case <-s.quit:
			return
		}
	}
}

// write writes the backlog, and returns its buffer in exchange for spare.
func (s *stream) write(spare []byte) []byte {
	s.mu.Lock()
	data, restarts, number := s.backlog, s.restarts, s.queued
	s.backlog, s.restarts = spare[:0], false
	s.mu.Unlock()
	if len(data) == 0 {
		return data
	}
	var err error
	if restarts {
		err = s.replace(data)
	} else {
		_, err = s.file.Write(data)
	}
	s.mu.Lock()
	if err != nil {
		s.failLocked(err)
	} else if s.progress.written = number; restarts && s.base > 0 {
		s.progress.err = nil
	}
	if s.urgent > s.progress.synced {
		notify(s.toSync)
	}
	s.mu.Unlock()
	s.changed()
	return data
}

// replace switches to a new file.
func (s *stream) replace(data []byte) error {
	s.fileMu.Lock()
	defer s.fileMu.Unlock()
	if s.unnamed {
		_ = s.commitLocked() // it is about to be overwritten; if this fails, an older file stays
	}
	s.closeFileLocked()
	f, err := s.create(s.path + newSuffix)
	if err != nil {
		return err
	}
	if _, err := f.Write(data); err != nil {
		_, _ = f.Close(), os.Remove(s.path+newSuffix) // the first error counts
		return err
	}
	s.file, s.unnamed = f, true
	return nil
}

func (s *stream) closeFileLocked() {
	if s.file != nil {
		_ = s.file.Close() // only a sync says what is on the disk
	}
	s.file, s.unnamed = nil, false
}

func (s *stream) syncLoop() {
	ticker := time.NewTicker(syncEvery)
	defer ticker.Stop()
	for {
		select {
		case <-s.toSync:
		case <-ticker.C:
		case <-s.quit:
			return
		}
		if s.sync() {
			s.changed()
		}
	}
}

// sync reports whether there was anything to do.
func (s *stream) sync() bool {
	s.fileMu.Lock()
	defer s.fileMu.Unlock()
	p := s.status()
	if p.synced == p.written || p.err != nil || s.file == nil {
		return false
	}
	err := s.commitLocked()
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		s.failLocked(err)
	} else {
		s.progress.synced = p.written
	}
	return true
}

func (s *stream) commitLocked() error {
	if err := s.file.Sync(); err != nil || !s.unnamed {
		return err
	}
	if err := os.Rename(s.path+newSuffix, s.path); err != nil {
		return err
	}
	s.unnamed = false
	return disk.SyncFolder(filepath.Dir(s.path))
}

// close ends the stream. With flush it first writes and syncs the backlog, and returns why that failed.
func (s *stream) close(flush bool) error {
	close(s.quit)
	s.running.Wait()
	if flush {
		s.write(nil)
		s.sync()
	}
	s.fileMu.Lock()
	defer s.fileMu.Unlock()
	s.closeFileLocked()
	return s.status().err
}

// readNewest reads a stream's file after a restart. A new file that a crash has left replaces it if usable accepts it.
func readNewest(path string, usable func([]byte) bool) ([]byte, error) {
	data, err := os.ReadFile(path + newSuffix)
	if err != nil {
		return os.ReadFile(path)
	}
	if !usable(data) {
		_ = os.Remove(path + newSuffix) // else it is overwritten later
		return os.ReadFile(path)
	}
	if f, err := os.OpenFile(path+newSuffix, os.O_WRONLY, 0); err == nil {
		_, _ = f.Sync(), f.Close() // a disk that fails must not keep the data from being used
	}
	_ = os.Rename(path+newSuffix, path)
	return data, nil
}

// removeFile removes a stream's file for good.
func removeFile(path string) error {
	for _, p := range []string{path, path + newSuffix} { // the older one must never be all that is left
		if err := os.Remove(p); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	if err := disk.SyncFolder(filepath.Dir(path)); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
