package develop

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"time"

	"github.com/fsnotify/fsnotify"
)

const (
	// settle is the quiet time after a change: editors save a file in several steps. A stream of changes delays a
	// build by at most maxSettle.
	settle    = 30 * time.Millisecond
	maxSettle = 2 * time.Second

	// pollEvery is the interval of scans that cover for missing notifications, as on network drives and in containers
	// with mounted folders. Large trees are scanned less often.
	pollEvery = time.Second
)

// change describes a batch of changes to the sources.
type change struct {
	embedded bool      // an embedded file is among them
	seen     time.Time // when the watcher saw the last one
}

// watcher reports changes to the files that a program is built from. It belongs to one goroutine at a time.
type watcher struct {
	sources sources
	notify  *fsnotify.Watcher // nil if the system has no more of them
	files   map[string]stamp  // as of the last scan
	dirs    map[string]bool   // as of the last scan
	poll    time.Duration
}

func newWatcher(s sources) *watcher {
	w := &watcher{sources: s}
	w.notify, _ = fsnotify.NewBufferedWatcher(1024) // polling works without it
	w.files = w.scan()
	return w
}

func (w *watcher) close() {
	if w.notify != nil {
		_ = w.notify.Close()
	}
}

// scan reads the stamps of the files, and subscribes to exactly their folders.
func (w *watcher) scan() map[string]stamp {
	began := time.Now()
	files, dirs := w.sources.scan()
	w.poll = max(pollEvery, 50*time.Since(began))
	if w.notify != nil {
		for dir := range w.dirs {
			if !dirs[dir] {
				_ = w.notify.Remove(dir) // fails if the folder is gone
			}
		}
		for dir := range dirs {
			if !w.dirs[dir] {
				_ = w.notify.Add(dir) // polling covers a folder that cannot be watched
			}
		}
	}
	w.dirs = dirs
	return files
}

// update switches to a new description of the sources. Files that it adds or drops do not count as changed,
// unless a build may have come too early for them. Changes to all others are kept.
func (w *watcher) update(s sources) {
	old := w.sources
	w.sources = s
	maps.DeleteFunc(w.files, func(path string, f stamp) bool { return s.role(path) != f.role })
	for path, f := range w.scan() {
		late := !s.read.IsZero() && f.modified >= s.read.UnixNano() && f.modified <= time.Now().UnixNano()
		if old.role(path) != f.role && !late {
			w.files[path] = f
		}
	}
}

// wait returns the next change once it has settled. It returns false when ctx is done.
func (w *watcher) wait(ctx context.Context) (change, bool) {
	var events <-chan fsnotify.Event
	var errs <-chan error
	if w.notify != nil {
		events, errs = w.notify.Events, w.notify.Errors
	}
	var c change
	var first time.Time
	notified := map[string]bool{} // since the last scan
	note := func(r role) {
		c.embedded, c.seen = c.embedded || r == embedded, time.Now()
		if first.IsZero() {
			first = c.seen
		}
	}
	timer := time.NewTimer(w.poll)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return c, false
		case <-errs: // events were lost
			timer.Reset(settle)
		case e := <-events:
			if r, relevant := w.classify(e); relevant && (first.IsZero() || time.Since(first) < maxSettle) {
				if r != unused {
					note(r)
					notified[filepath.Clean(e.Name)] = true
				}
				timer.Reset(settle)
			}
		case <-timer.C:
			before, seen := w.files, c.seen
			w.files = w.scan()
			for path := range notified { // these have been quiet since, so they need no second wait
				if f, exists := w.files[path]; exists {
					before[path] = f
				}
			}
			clear(notified)
			differs := eachDifference(before, w.files, note)
			if !seen.IsZero() && (!differs || time.Since(first) >= maxSettle) {
				return c, true
			}
			if differs {
				timer.Reset(settle)
			} else {
				timer.Reset(w.poll)
			}
		}
	}
}

// classify returns the role of the file that an event has changed, if any, and whether the event calls for a scan.
func (w *watcher) classify(e fsnotify.Event) (_ role, relevant bool) {
	path := filepath.Clean(e.Name)
	if e.Has(fsnotify.Remove) || e.Has(fsnotify.Rename) {
		defer delete(w.dirs, path) // its subscription is gone, even if the folder comes back before the next scan
	}
	if f, known := w.files[path]; known && e.Op != fsnotify.Chmod {
		return f.role, true // also if size and time are as before
	}
	return unused, w.dirs[path] && e.Op != fsnotify.Write || w.sources.role(path) != unused ||
		e.Has(fsnotify.Create) && isDir(path)
}

// eachDifference calls f for every file that was added, removed or modified, and reports whether there was one.
func eachDifference(before, after map[string]stamp, f func(role)) (differs bool) {
	for _, pair := range [][2]map[string]stamp{{before, after}, {after, before}} {
		for path, s := range pair[0] {
			if pair[1][path] != s {
				differs = true
				f(s.role)
			}
		}
	}
	return differs
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
