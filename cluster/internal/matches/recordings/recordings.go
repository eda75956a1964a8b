// Package recordings keeps the journals of matches in a folder, one file each. A match never waits for its recording, nor is it refused
// for want of one: where the disk has no room, its recording ends, or does not begin, and that is logged and counted. The folder can be
// bounded by size and by age; then the oldest recordings are removed first, those of running matches last.
package recordings

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
)

const (
	suffix    = ".otj"      // MATCH_ID.otj, as the manual says
	lockName  = ".lock"     // of a folder with bounds: only one process may remove files there
	tidyEvery = time.Minute // and as soon as the folder has grown out of its bounds
	lookEvery = time.Second // after the room on the disk
	keepFree  = 512 << 20   // bytes of the disk that are left to others, or
	keepShare = 50          // one part in so many, if that is less
)

// errEnded is what a match is told whose recording takes too much room.
var errEnded = errors.New("the recording exceeds the space available for recordings")

// Config is what a Folder is made from.
type Config struct {
	Dir      string        // required
	MaxBytes int64         // of all recordings; 0: no bound
	MaxAge   time.Duration // after their last byte; 0: no bound
	Last     time.Duration // of each match only so much is kept, and up to as much again; 0: all
	Log      *slog.Logger

	free func(dir string) (free, size uint64, err error) // tests put one here
}

// Folder is where recordings are. It is safe for concurrent use; a nil *Folder records nothing.
type Folder struct {
	// static after Open
	cfg    Config
	unlock func()
	wake   chan struct{} // room for one: the folder has grown too large
	stop   chan struct{} // closed by Close
	work   sync.WaitGroup

	mu     sync.Mutex            // guards the following
	open   map[string]*recording // by name of the file
	bytes  int64                 // of all files, as of the last look and what was written since
	looked time.Time             // when room was last looked for
	room   error                 // nil: there is room
}

// Open returns the folder, which is made if there is none. Errors say why nothing could be recorded there.
func Open(cfg Config) (*Folder, error) {
	if cfg.free == nil {
		cfg.free = disk.Free
	}
	if err := disk.MakeFolder(cfg.Dir); err != nil {
		return nil, err
	}
	probe, err := os.CreateTemp(cfg.Dir, ".probe-*")
	if err == nil {
		err = errors.Join(probe.Close(), os.Remove(probe.Name()))
	}
	if err != nil && !disk.Full(err) {
		return nil, fmt.Errorf("the folder is not writable: %w", err)
	}
	f := &Folder{cfg: cfg, unlock: func() {}, wake: make(chan struct{}, 1), stop: make(chan struct{}), open: map[string]*recording{}}
	if cfg.MaxBytes <= 0 && cfg.MaxAge <= 0 {
		return f, nil
	}
	if f.unlock, err = disk.Lock(cfg.Dir, lockName); err != nil {
		return nil, err
	}
	f.tidy(time.Now())
	f.work.Go(f.run)
	return f, nil
}

// Close ends what the folder does by itself. Recordings must be closed before.
func (f *Folder) Close() {
	if f == nil {
		return
	}
	close(f.stop)
	f.work.Wait()
	f.unlock()
}

// Create begins a recording; epoch is that of the match's owner, for a match that came from another node has a file for each. It returns nil
// where nothing is recorded, and an error where that was not wanted.
func (f *Folder) Create(match string, epoch uint32) (io.WriteCloser, error) {
	if f == nil {
		return nil, nil
	}
	if filepath.Base(match) != match || match == ".." || match == "." { // other nodes name matches too
		return nil, fmt.Errorf("match id %.64q is not a valid file name", match)
	}
	if err := f.hasRoom(); err != nil {
		return nil, err
	}
	if epoch > 1 {
		match += "." + strconv.FormatUint(uint64(epoch), 10)
	}
	path := filepath.Join(f.cfg.Dir, match+suffix)
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	for again := 2; errors.Is(err, os.ErrExist) && again < 100; again++ { // of an earlier match of this name
		path = filepath.Join(f.cfg.Dir, match+"~"+strconv.Itoa(again)+suffix)
		file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	}
	if err != nil {
		return nil, err
	}
	r := &recording{folder: f, file: file, name: filepath.Base(path), cut: time.Now()}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.open[r.name] = r
	return r, nil
}

// StateEvery is how often there is to be a state in a recording of which only the end is kept; 0: as usual.
func (f *Folder) StateEvery() time.Duration {
	if f == nil || f.cfg.Last == 0 {
		return 0
	}
	return time.Second
}

// Drop removes the recording of a match that did not start; it may be nil.
func Drop(w io.WriteCloser) {
	if r, ok := w.(*recording); ok {
		_ = r.Close()
		_ = os.Remove(r.path())
	}
}

// hasRoom returns an error while the disk is nearly full: results and other programs need it more.
func (f *Folder) hasRoom() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := time.Now()
	if now.Sub(f.looked) < lookEvery {
		return f.room
	}
	f.looked = now
	free, size, err := f.cfg.free(f.cfg.Dir)
	had := f.room == nil
	f.room = nil
	if err == nil && free < min(keepFree, size/keepShare) {
		f.room = fmt.Errorf("only %d MB are free on the disk", free>>20)
	}
	switch {
	case had && f.room != nil:
		f.cfg.Log.Error("recording suspended: not enough disk space", "record", f.cfg.Dir, "err", f.room)
	case !had && f.room == nil:
		f.cfg.Log.Info("recording resumed", "record", f.cfg.Dir)
	}
	return f.room
}

// recording is one file. It is written by one goroutine.
type recording struct {
	folder *Folder
	file   *os.File
	name   string

	// owned by who writes
	cut time.Time // when its beginning was last cut off

	// guarded by folder.mu
	size  int64
	ended bool // to make room
}

// path is where the file is.
func (r *recording) path() string { return filepath.Join(r.folder.cfg.Dir, r.name) }

func (r *recording) Write(b []byte) (int, error) {
	f := r.folder
	if err := f.hasRoom(); err != nil {
		return 0, err
	}
	f.mu.Lock()
	ended := r.ended
	f.mu.Unlock()
	if ended {
		_ = r.Close() // from now on it may be removed, too
		return 0, errEnded
	}
	n, err := r.file.Write(b)
	if now := time.Now(); err == nil && f.cfg.Last > 0 && now.Sub(r.cut) >= f.cfg.Last {
		r.cut = now
		if err := r.shorten(); err != nil {
			f.cfg.Log.Error("cannot trim recording", "record", r.path(), "err", err)
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	r.size += int64(n)
	f.bytes += int64(n)
	if f.cfg.MaxBytes > 0 && f.bytes > f.cfg.MaxBytes {
		select {
		case f.wake <- struct{}{}:
		default:
		}
	}
	return n, err
}

func (r *recording) Close() error {
	r.folder.mu.Lock()
	delete(r.folder.open, r.name)
	r.folder.mu.Unlock()
	if err := r.file.Close(); !errors.Is(err, os.ErrClosed) {
		return err
	}
	return nil
}

// run keeps the folder within its bounds.
func (f *Folder) run() {
	t := time.NewTicker(tidyEvery)
	defer t.Stop()
	for {
		select {
		case <-f.stop:
			return
		case <-f.wake:
		case <-t.C:
		}
		f.tidy(time.Now())
	}
}

// entry is a recording in the folder.
type entry struct {
	name string
	size int64
	at   time.Time // of its last byte
}

// tidy removes what is too old, and then the oldest until the rest is small enough. If that does not do, the largest recording that is being
// written ends.
func (f *Folder) tidy(now time.Time) {
	var list []entry
	files, err := os.ReadDir(f.cfg.Dir)
	if err != nil {
		f.cfg.Log.Error("cannot list recordings", "err", err)
		return
	}
	for _, d := range files {
		if info, err := d.Info(); err == nil && strings.HasSuffix(d.Name(), suffix) && info.Mode().IsRegular() {
			list = append(list, entry{d.Name(), info.Size(), info.ModTime()})
		}
	}
	slices.SortFunc(list, func(a, b entry) int { return a.at.Compare(b.at) })
	f.mu.Lock()
	defer f.mu.Unlock()
	f.bytes = 0
	for _, e := range list {
		f.bytes += e.size
	}
	removed := 0
	for _, e := range list {
		old := f.cfg.MaxAge > 0 && now.Sub(e.at) > f.cfg.MaxAge
		if f.open[e.name] != nil || !old && !f.crowdedLocked() {
			continue
		}
		if err := os.Remove(filepath.Join(f.cfg.Dir, e.name)); err != nil && !errors.Is(err, fs.ErrNotExist) { // an operator may have been faster
			f.cfg.Log.Error("cannot remove recording", "err", err)
			continue
		}
		f.bytes -= e.size
		removed++
	}
	if removed > 0 {
		f.cfg.Log.Info("old recordings removed", "record", f.cfg.Dir, "removed", removed, "left", len(list)-removed, "bytes", f.bytes)
	}
	if f.crowdedLocked() {
		f.endLocked()
	}
}

func (f *Folder) crowdedLocked() bool { return f.cfg.MaxBytes > 0 && f.bytes > f.cfg.MaxBytes }

// endLocked ends the largest recording that is being written.
func (f *Folder) endLocked() {
	var largest *recording
	for _, r := range f.open {
		if !r.ended && (largest == nil || cmp.Or(cmp.Compare(r.size, largest.size), strings.Compare(r.name, largest.name)) > 0) {
			largest = r
		}
	}
	if largest != nil {
		largest.ended = true
	}
}
