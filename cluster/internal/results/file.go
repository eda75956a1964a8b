package results

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/disk"
	"github.com/overtime-server/overtime/cluster/internal/text"
)

// fileName is the file in Config.Dir with the results of the last matches, a JSON object a line.
const fileName = "results.jsonl"

// file keeps results across restarts of the node. Its size is bounded: after keepRecent lines it is written anew with what is still in
// memory. What a full disk does not take is written when there is room again. A nil *file keeps nothing.
type file struct {
	path string          // static
	from func() []Result // what a new file begins with; static
	log  *slog.Logger    // static

	syncing sync.Mutex // held by one at a time who brings lines to the disk, also those of others; guards the following. Locked before mu
	synced  uint64     // lines that are there

	mu      sync.Mutex // guards the following
	f       *os.File   // nil: it could not be opened yet
	size    int64
	lines   int      // written since the file was made
	written uint64   // lines written since the start
	behind  []Result // that the disk has not taken, the last keepRecent
	failing bool     // and that was said
}

// openFile reads what an earlier process left into r and goes on from there.
func openFile(dir string, r *recent, log *slog.Logger) (*file, error) {
	if dir == "" {
		return nil, nil
	}
	x := &file{path: filepath.Join(dir, fileName), from: r.all, log: log}
	left, _ := filepath.Glob(filepath.Join(dir, ".results*")) // of a process that was killed
	for _, name := range left {
		_ = os.Remove(name)
	}
	unread, err := x.load(r)
	if err == nil && unread > 0 {
		err = x.keepAside(unread)
	}
	if err != nil {
		return nil, fmt.Errorf("results: %w", err)
	}
	err = x.renewLocked()
	if disk.Full(err) { // players can play all the same
		x.complainLocked(err)
		if err = x.reopenLocked(); disk.Full(err) {
			err = nil
		}
	}
	if err != nil {
		return nil, fmt.Errorf("results: %w", err)
	}
	return x, nil
}

// keepAside keeps a file with lines that cannot be read under another name: the next one is written from what was read.
func (x *file) keepAside(unread int) error {
	aside := filepath.Join(filepath.Dir(x.path), time.Now().UTC().Format("unread-results-20060102T150405.jsonl"))
	x.log.Warn("results file has unreadable lines: a copy was kept", "file", x.path, "lines", unread, "kept", aside)
	if os.Link(x.path, aside) == nil {
		return nil
	}
	return os.Rename(x.path, aside) // where there are no links
}

// load says how many lines it cannot read. The last one does not count if it is not whole: a process that was killed leaves one.
func (x *file) load(r *recent) (unread int, err error) {
	f, err := os.Open(x.path)
	if os.IsNotExist(err) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	defer f.Close()
	for lines := bufio.NewReader(f); ; {
		line, err := lines.ReadBytes('\n')
		line = bytes.TrimSpace(text.Plain(line)) // editors put a mark before the first one
		var m Result
		if json.Unmarshal(line, &m) != nil || m.ID == "" {
			if len(line) > 0 && err == nil {
				unread++
			}
		} else {
			if m.Ended.IsZero() { // written by an older version
				m.Ended = m.Started
			}
			r.learn(m)
		}
		if err == io.EOF {
			return unread, nil
		}
		if err != nil {
			return unread, err
		}
	}
}

// add appends a result, and returns when it is on the disk, or the disk does not take it.
func (x *file) add(m Result) {
	if x != nil {
		x.sync(x.append(m))
	}
}

// append writes a line, and returns how many there are.
func (x *file) append(m Result) uint64 {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.behind = append(x.behind, m)
	if over := len(x.behind) - keepRecent; over > 0 {
		x.behind = x.behind[over:]
	}
	x.catchUpLocked()
	return x.written
}

// retry writes what the disk did not take before.
func (x *file) retry() {
	if x == nil {
		return
	}
	x.mu.Lock()
	upto := x.written
	if len(x.behind) > 0 {
		x.catchUpLocked()
		upto = x.written
	}
	x.mu.Unlock()
	x.sync(upto)
}

// catchUpLocked writes what is not written yet.
func (x *file) catchUpLocked() {
	if x.f == nil {
		if err := x.reopenLocked(); err != nil {
			x.complainLocked(err)
			return
		}
	}
	for len(x.behind) > 0 {
		n, err := writeResult(x.f, x.behind[0])
		if err != nil {
			x.complainLocked(err)
			if x.f.Truncate(x.size) != nil { // else half a line would spoil the next one
				_ = x.f.Close()
				x.f = nil // reopenLocked mends it
			}
			return
		}
		x.behind = x.behind[1:]
		x.size += int64(n)
		x.lines++
		x.written++
	}
	if x.failing {
		x.failing = false
		x.log.Info("results are being written to disk again", "file", x.path)
	}
	if x.lines > keepRecent {
		if err := x.renewLocked(); err != nil { // on with the old file, which has everything
			x.log.Warn("cannot compact the results file: it will keep growing", "file", x.path, "err", err)
			x.lines = 0
		}
	}
}

// complainLocked logs the first of several failures.
func (x *file) complainLocked(err error) {
	if !x.failing {
		x.failing = true
		x.log.Error("cannot write results to disk: keeping them in memory", "file", x.path, "err", err)
	}
}

// renewLocked replaces the file by one with what is in memory.
func (x *file) renewLocked() error {
	if x.f != nil {
		// Windows cannot replace an open file. If the replacement fails, the next write opens the old file again.
		_ = x.f.Sync() // sync cannot reach the lines of a closed file
		_ = x.f.Close()
		x.f = nil
	}
	err := disk.Replace(x.path, func(w io.Writer) error {
		for _, m := range x.from() {
			if _, err := writeResult(w, m); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	x.behind = nil // they are in memory, or were pushed out
	return x.reopenLocked()
}

// reopenLocked opens the file that is there, or makes one, to go on behind its last line.
func (x *file) reopenLocked() error {
	if x.f != nil {
		_ = x.f.Close() // superseded
		x.f = nil
	}
	f, err := os.OpenFile(x.path, os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	size, err := f.Seek(0, io.SeekEnd)
	if last := []byte{'\n'}; err == nil && size > 0 {
		if _, err = f.ReadAt(last, size-1); err == nil && last[0] != '\n' {
			_, err = f.Write([]byte{'\n'}) // half a line is passed over when the file is read
			size++
		}
	}
	if err != nil {
		_ = f.Close()
		return err
	}
	x.f, x.size, x.lines = f, size, 0
	return nil
}

// writeResult writes a line.
func writeResult(w io.Writer, m Result) (int, error) {
	b, err := json.Marshal(m.stored())
	if err != nil {
		return 0, err
	}
	return w.Write(append(b, '\n')) // one write: a line is there whole or torn, never mixed
}

// sync returns when so many lines are on the disk. One call does it for all who wait.
func (x *file) sync(upto uint64) {
	x.syncing.Lock()
	defer x.syncing.Unlock()
	if x.synced >= upto {
		return
	}
	x.mu.Lock()
	f, written := x.f, x.written
	x.mu.Unlock()
	if f == nil {
		return
	}
	if err := f.Sync(); err != nil && !errors.Is(err, os.ErrClosed) { // renewLocked synced it before closing
		x.log.Error("cannot sync the results file", "file", x.path, "err", err)
	}
	x.synced = written
}

func (x *file) close() error {
	if x == nil {
		return nil
	}
	x.retry()
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(x.behind) > 0 {
		x.log.Error("results lost: cannot write to disk", "file", x.path, "results", len(x.behind))
	}
	if x.f == nil {
		return nil
	}
	return x.f.Close()
}
