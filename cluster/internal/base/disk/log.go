package disk

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// NewSuffix is appended to the name of a Log's next file until that file has been synced.
const NewSuffix = ".new"

const (
	syncEvery  = time.Second
	retryEvery = 2 * time.Second // between attempts to start a new file on a disk that fails
	maxSpare   = 1 << 20         // bytes of a buffer that is reused
)

var errBacklog = errors.New("the disk is stalled")

// File is a file that is being written.
type File interface {
	io.WriteCloser
	Sync() error
}

// LogConfig configures a Log.
type LogConfig struct {
	Path       string
	MaxBacklog int                             // bytes that wait for the disk, besides a snapshot; default 4 MiB
	Create     func(path string) (File, error) // for tests of failing disks; default: the file system
	Changed    func()                          // optional; called without locks when the Progress has changed
	Batcher    *Batcher                        // optional; shared by Logs that get entries at the same time
}

// Progress says how far the disk has followed a Log, in the numbers that Start, Resume and Append return.
type Progress struct {
	Written, Synced uint64
	Failed          uint64 // the last one that was dropped
	Err             error  // why nothing is written until the next Start or Resume

	unsynced time.Time // no entry that waits for a sync was written before; zero if none waits
}

// Overdue reports whether a written entry has waited MaxUnsynced for its sync.
func (p Progress) Overdue(now time.Time) bool {
	return !p.unsynced.IsZero() && now.Sub(p.unsynced) >= MaxUnsynced
}

// Log is an append-only file for callers that must not wait for the disk. One goroutine at a time writes, and another
// one syncs, so that a sync does not delay writes. After an error, or if the backlog overflows, entries are dropped
// until the caller begins again with Start or Resume. Its methods may be called from any goroutine.
type Log struct {
	cfg LogConfig

	toSync  chan struct{} // room for one
	quit    chan struct{}
	running sync.WaitGroup // syncLoop, and writeBacklog from when it is scheduled

	mu       sync.Mutex // guards the following
	open     bool       // between Open and Close
	writing  bool       // writeBacklog is scheduled or runs
	slow     bool       // its last run took slowWrite
	backlog  []byte
	spare    []byte  // memory for the next backlog
	opening  opening // of the file that backlog goes to
	intact   bool    // no entry has been dropped since the last beginning
	queued   uint64  // number of the last entry
	begun    uint64  // of the last beginning
	urgent   uint64  // of the last one that is to be synced at once
	base     int     // bytes of the last beginning
	grown    int     // bytes appended since
	failedAt time.Time
	progress Progress
	waiters  chan struct{} // closed when an entry is synced or dropped; nil if nobody waits

	fileMu  sync.Mutex // held while the file is synced or replaced; the writing goroutine reads file without it
	file    File
	unnamed bool // file still has NewSuffix
}

type opening uint8

const (
	alreadyOpen opening = iota
	openNew
	openExisting
)

// NewLog returns a Log that queues entries, but does not touch the disk until Open.
func NewLog(cfg LogConfig) *Log {
	if cfg.Create == nil {
		cfg.Create = createFile
	}
	if cfg.Changed == nil {
		cfg.Changed = func() {}
	}
	if cfg.MaxBacklog == 0 {
		cfg.MaxBacklog = 4 << 20
	}
	return &Log{cfg: cfg, toSync: make(chan struct{}, 1), quit: make(chan struct{})}
}

// Open begins to write and sync in the background, until Close. Without it, only Close writes.
func (l *Log) Open() {
	l.running.Go(l.syncLoop)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open = true
	l.scheduleLocked()
}

// Start begins a new file, which replaces the current one when it is synced. That is done at once. The snapshot must
// cover all earlier entries.
func (l *Log) Start(snapshot []byte) uint64 { return l.begin(openNew, snapshot) }

// Resume is Start for a log of lines, and needs no room for a second file: it appends to the existing one. The lines
// must cover all entries that have not been synced.
func (l *Log) Resume(lines []byte) uint64 { return l.begin(openExisting, lines) }

func (l *Log) begin(how opening, data []byte) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.backlog, l.opening, l.intact, l.base, l.grown = append(l.backlog[:0], data...), how, true, len(data), 0
	l.queued++
	l.begun, l.urgent, l.failedAt = l.queued, l.queued, time.Now()
	l.scheduleLocked()
	return l.queued
}

// Append adds an entry to the file. It is synced at once if urgent, and otherwise within a second.
func (l *Log) Append(data []byte, urgent bool) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.queued++; urgent {
		l.urgent = l.queued
	}
	if len(l.backlog) > l.cfg.MaxBacklog+l.base {
		l.backlog, l.opening = nil, alreadyOpen
		l.failLocked(errBacklog)
	}
	if l.intact {
		l.backlog, l.grown = append(l.backlog, data...), l.grown+len(data)
		l.scheduleLocked()
	} else {
		l.progress.Failed = l.queued
	}
	return l.queued
}

// NeedsStart reports whether the caller should start a new file: the current one has failed, or is mostly history.
func (l *Log) NeedsStart() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.intact {
		return time.Since(l.failedAt) >= retryEvery
	}
	return l.grown > max(1<<20, 16*l.base)
}

// Progress returns how far the disk has followed.
func (l *Log) Progress() Progress {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.progress
}

// Wait returns nil when an entry has been synced. Otherwise it returns why the entry was dropped, or the error of ctx.
func (l *Log) Wait(ctx context.Context, number uint64) error {
	for {
		l.mu.Lock()
		if l.waiters == nil {
			l.waiters = make(chan struct{})
		}
		p, changed := l.progress, l.waiters
		l.mu.Unlock()
		if p.Synced >= number {
			return nil
		}
		if p.Failed >= number && p.Err != nil { // without an error, a later beginning is about to be synced
			return p.Err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (l *Log) wakeLocked() {
	if l.waiters != nil {
		close(l.waiters)
		l.waiters = nil
	}
}

// failLocked gives the current file up. A file whose sync has failed cannot be trusted again either.
func (l *Log) failLocked(err error) {
	l.progress.Err, l.failedAt = err, time.Now()
	if l.opening == alreadyOpen {
		l.backlog, l.intact, l.base, l.progress.Failed = l.backlog[:0], false, 0, l.queued
	} else {
		l.progress.Failed = l.begun - 1
	}
	l.wakeLocked()
}

// scheduleLocked sees to it that the backlog is written.
func (l *Log) scheduleLocked() {
	if !l.open || l.writing || len(l.backlog) == 0 && l.opening == alreadyOpen {
		return
	}
	l.writing = true
	l.running.Add(1)
	if l.cfg.Batcher == nil || l.slow {
		go l.writeBacklog(false)
	} else {
		l.cfg.Batcher.add(l)
	}
}

// writeBacklog does the write that has been scheduled. batched says that other Logs wait for it.
func (l *Log) writeBacklog(batched bool) {
	began := time.Now()
	l.mu.Lock()
	if batched && l.opening != alreadyOpen { // a change of the file waits for syncs
		l.mu.Unlock()
		go l.writeBacklog(false)
		return
	}
	data, how, number := l.takeLocked()
	l.mu.Unlock()
	l.write(data, how, number)

	defer l.running.Done()
	l.mu.Lock()
	defer l.mu.Unlock()
	if cap(data) <= maxSpare {
		l.spare = data[:0]
	}
	l.writing, l.slow = false, time.Since(began) >= slowWrite
	l.scheduleLocked()
}

// takeLocked empties the backlog, and returns the arguments of write.
func (l *Log) takeLocked() (data []byte, how opening, number uint64) {
	data, how = l.backlog, l.opening
	l.backlog, l.spare = l.spare, nil
	l.opening = alreadyOpen
	return data, how, l.queued
}

// write writes the entries up to a number.
func (l *Log) write(data []byte, how opening, number uint64) {
	var err error
	switch {
	case how != alreadyOpen:
		err = l.replace(how, data)
	case len(data) > 0:
		_, err = l.file.Write(data)
	default:
		return
	}
	l.mu.Lock()
	if err != nil {
		l.failLocked(err)
	} else if l.progress.Written = number; how != alreadyOpen && l.intact {
		l.progress.Err = nil
	}
	if l.progress.unsynced.IsZero() && l.progress.Written > l.progress.Synced {
		l.progress.unsynced = time.Now()
	}
	if l.urgent > l.progress.Synced {
		notify(l.toSync)
	}
	l.mu.Unlock()
	l.cfg.Changed()
}

// replace switches to another file.
func (l *Log) replace(how opening, data []byte) (err error) {
	l.fileMu.Lock()
	defer l.fileMu.Unlock()
	if l.unnamed {
		_ = l.commitLocked() // it is about to be overwritten; if this fails, an older file stays
	}
	l.closeFileLocked()
	var f File
	if how == openNew {
		f, err = l.cfg.Create(l.cfg.Path + NewSuffix)
	} else {
		f, err = openLines(l.cfg.Path)
	}
	if err != nil {
		return err
	}
	if _, err := f.Write(data); err != nil {
		_, _ = f.Close(), os.Remove(l.cfg.Path+NewSuffix) // the first error counts
		return err
	}
	l.file, l.unnamed = f, how == openNew
	return nil
}

func (l *Log) closeFileLocked() {
	if l.file != nil {
		_ = l.file.Close() // only a sync says what is on the disk
	}
	l.file, l.unnamed = nil, false
}

func (l *Log) syncLoop() {
	ticker := time.NewTicker(syncEvery)
	defer ticker.Stop()
	for {
		select {
		case <-l.toSync:
		case <-ticker.C:
		case <-l.quit:
			return
		}
		if l.sync() {
			l.cfg.Changed()
		}
	}
}

// sync reports whether there was anything to do.
func (l *Log) sync() bool {
	l.fileMu.Lock()
	defer l.fileMu.Unlock()
	began := time.Now()
	p := l.Progress()
	if p.Synced == p.Written || p.Err != nil || l.file == nil {
		return false
	}
	err := l.commitLocked()
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil {
		l.failLocked(err)
	} else {
		l.progress.Synced, l.progress.unsynced = p.Written, time.Time{}
		if l.progress.Written > p.Written {
			l.progress.unsynced = began
		}
		l.wakeLocked()
	}
	return true
}

func (l *Log) commitLocked() error {
	if err := l.file.Sync(); err != nil || !l.unnamed {
		return err
	}
	if err := os.Rename(l.cfg.Path+NewSuffix, l.cfg.Path); err != nil {
		return err
	}
	l.unnamed = false
	return SyncFolder(filepath.Dir(l.cfg.Path))
}

// Close ends the Log, and is called once. With flush it first writes and syncs the backlog, and returns why that
// failed.
func (l *Log) Close(flush bool) error {
	l.mu.Lock()
	l.open = false
	l.mu.Unlock()
	close(l.quit)
	l.running.Wait()
	if flush {
		l.mu.Lock()
		data, how, number := l.takeLocked()
		l.mu.Unlock()
		l.write(data, how, number)
		l.sync()
	}
	l.fileMu.Lock()
	defer l.fileMu.Unlock()
	l.closeFileLocked()
	return l.Progress().Err
}

func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
