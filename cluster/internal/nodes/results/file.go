package results

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/game/textfile"
)

// fileName is the file in Config.Dir with the results of the last matches, a JSON object a line.
const fileName = "results.jsonl"

// maxBacklog bounds the bytes that wait for the disk. It is generous, because those who add results wait too.
const maxBacklog = 64 << 20

// expiryPause is how long expired diagnostics may stay in the file, so that not each of them has it rewritten.
const expiryPause = time.Hour

// file keeps results across restarts of the node. After keepRecent lines it is compacted to the results that are still
// in memory. What a full disk does not take is written when there is room again. A nil *file keeps nothing.
type file struct {
	// static
	path string
	from func() []Result // what a new file begins with
	log  *slog.Logger
	out  *disk.Log

	diagnosed *diagnosed // what goes into the line of a result

	mu      sync.Mutex // guards the following; held while lines are given to out
	behind  []Result   // that have not been synced, the last keepRecent
	added   int        // results since the start
	lines   int        // results since the last compaction
	last    uint64     // number in out
	failing bool       // and that was logged

	compacted time.Time
	oldest    time.Time // the earliest end of the diagnostics in the file; zero: it has none
}

// openFile reads what an earlier process left into r and goes on from there.
func openFile(cfg Config, r *recent) (*file, error) {
	dir, log := cfg.Dir, cfg.Log
	if dir == "" {
		return nil, nil
	}
	x := &file{path: filepath.Join(dir, fileName), from: r.kept, log: log, diagnosed: &r.diagnosed}
	left, _ := filepath.Glob(filepath.Join(dir, ".results*")) // of an earlier release that was killed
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
	x.out = disk.NewLog(disk.LogConfig{Path: x.path, MaxBacklog: maxBacklog, Create: cfg.Create})
	x.out.Open()
	x.compactLocked()
	if err := x.out.Wait(context.Background(), x.last); disk.Full(err) { // players can play all the same
		x.settle(0, err)
	} else if err != nil {
		_ = x.out.Close(false) // the same error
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
		line, _ = textfile.Decode(line) // editors put a mark before the first one; a result may have any bytes
		line = bytes.TrimSpace(line)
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

// add writes a result that has changed something, and returns when it is on the disk, or the disk does not take it. One
// that replaces another has the file rewritten, so that it has one line for each match.
func (x *file) add(m Result, c change) {
	if x == nil || c == unchanged {
		return
	}
	number, added := x.append(m, c == replaced || c == found)
	if x.out.Wait(context.Background(), number) == nil {
		x.settle(added, nil)
	} else {
		_, _ = x.retry() // at once, because a compaction may have failed where a line still fits
	}
}

// append queues a result. It returns its number in out, and how many results have been added.
func (x *file) append(m Result, compact bool) (number uint64, added int) {
	line := x.encode([]Result{m})
	x.mu.Lock()
	defer x.mu.Unlock()
	x.behind = append(x.behind[max(0, len(x.behind)+1-keepRecent):], m)
	x.added++
	x.lines++
	if compact || x.lines > keepRecent {
		x.compactLocked()
	} else if len(line) > 0 {
		x.oldest = x.diagnosed.earliest(x.oldest, []Result{m})
		x.last = x.out.Append(line, true)
	}
	return x.last, x.added
}

func (x *file) compactLocked() {
	list := x.from()
	x.compacted, x.oldest = time.Now(), x.diagnosed.earliest(time.Time{}, list)
	x.lines, x.last = 0, x.out.Start(x.encode(list))
}

// expire compacts the file if it has expired diagnostics, but not within expiryPause of the last compaction.
func (x *file) expire() {
	if x == nil {
		return
	}
	x.mu.Lock()
	due := !x.oldest.IsZero() && expired(x.oldest) && time.Since(x.compacted) >= expiryPause
	x.mu.Unlock()
	if due {
		x.compact()
	}
}

// compact rewrites the file, without what has been removed from memory. If that fails, the next result does it.
func (x *file) compact() {
	if x == nil {
		return
	}
	x.mu.Lock()
	x.compactLocked()
	number := x.last
	x.mu.Unlock()
	if x.out.Wait(context.Background(), number) != nil {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.lines = keepRecent
	}
}

// retry writes what the disk did not take before. It returns how many results are still in memory only, and why.
func (x *file) retry() (left int, err error) {
	if x == nil {
		return 0, nil
	}
	x.mu.Lock()
	if left = len(x.behind); left > 0 && x.out.Progress().Failed >= x.last {
		x.last = x.out.Resume(x.encode(x.behind))
	}
	number, added := x.last, x.added
	x.mu.Unlock()
	if left == 0 {
		return 0, nil
	}
	err = x.out.Wait(context.Background(), number)
	if x.settle(added, err); err != nil {
		return left, err
	}
	return 0, nil
}

// settle notes whether the results up to a count have been synced, and logs when the disk fails or recovers.
func (x *file) settle(added int, err error) {
	x.mu.Lock()
	if err == nil {
		x.behind = slices.Delete(x.behind, 0, max(0, len(x.behind)-(x.added-added)))
	}
	was := x.failing
	x.failing = err != nil || was && len(x.behind) > 0 // a later result may have failed meanwhile
	now := x.failing
	x.mu.Unlock()
	if err != nil && !was {
		x.log.Error("cannot write results to disk: keeping them in memory", "file", x.path, "err", err)
	} else if !now && was {
		x.log.Info("results are being written to disk again", "file", x.path)
	}
}

// encode returns a line for each result.
func (x *file) encode(list []Result) []byte {
	var lines bytes.Buffer
	for _, m := range list {
		m.Diagnostics = x.diagnosed.get(m.ID)
		if err := json.NewEncoder(&lines).Encode(m.stored()); err != nil {
			x.log.Error("result is not valid JSON: it will not survive a restart", "match", m.ID, "err", err)
		}
	}
	return lines.Bytes()
}

// close writes what is queued and closes the file. Errors are those that retry returns.
func (x *file) close() error {
	if x == nil {
		return nil
	}
	_, err := x.retry()
	_ = x.out.Close(false) // retry has synced what it could
	return err
}
