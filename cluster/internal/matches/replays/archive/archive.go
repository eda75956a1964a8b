// Package archive keeps the segments of replays in a folder, within limits of age and size.
//
// All files are named MATCH.PART.KIND:
//
//	MATCH.N.replay    the segments that begin in hour N of the match's ticks; see index.go
//	MATCH.HASH.map    the match's static data, compressed like a segment
//	MATCH.EPOCH.tail  the ticks that are in no segment yet; see tail.go
//	MATCH.TIME.ended  empty; it and MATCH.TIME.held and MATCH.TIME.deleted are the Marks
package archive

import (
	"cmp"
	"errors"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
)

// Kinds of files.
const (
	kindSegments = "replay"
	kindMap      = "map"
	kindTail     = "tail"
	kindEnded    = "ended"
	kindHeld     = "held"
	kindDeleted  = "deleted"
)

// ErrMissing means that the archive does not have a segment or a map.
var ErrMissing = errors.New("not in this node's replays")

// Config is what an Archive is made from.
type Config struct {
	Dir      string // made when the first file is written
	MaxBytes int64
	MaxAge   time.Duration
	Now      func() time.Time
	Free     func(dir string) (free, size uint64, err error) // see disk.Free
	Damaged  func(error)                                     // is told of damage; must not call the archive
}

// Archive is one node's replays. Its methods may be called from any goroutine. Has, HasMap, MapsOf, Matches and Bytes
// never wait for the disk.
type Archive struct {
	cfg      Config
	sweeping sync.Mutex // taken before the other locks

	mu      sync.Mutex // guards the following; taken last
	replays map[string]*replay
	maps    map[string]map[*replay]bool // by hash
	bytes   int64
}

type replay struct {
	match string
	files map[name]file // changed under both locks
	marks Marks         // likewise

	mu      sync.Mutex // guards the following, and the files on the disk
	index   *index     // nil: not loaded
	used    time.Time
	evicted int64 // time of the newest file that has had to go
	gone    bool  // from Archive.replays
}

type name struct{ part, kind string }

type file struct {
	size int64
	time int64 // Unix ms; for segments, that of the newest
}

// Marks are the times, in Unix milliseconds, at which something has happened to a replay; 0: it has not.
type Marks struct {
	Ended   int64 `json:"ended,omitempty"`   // the match has got its result
	Held    int64 `json:"held,omitempty"`    // a player has been reported
	Deleted int64 `json:"deleted,omitempty"` // by an operator
}

func (m *Marks) byKind() map[string]*int64 {
	return map[string]*int64{kindEnded: &m.Ended, kindHeld: &m.Held, kindDeleted: &m.Deleted}
}

// With returns m with the marks that only other has, and with the later end.
func (m Marks) With(other Marks) Marks {
	return Marks{max(m.Ended, other.Ended), cmp.Or(m.Held, other.Held), cmp.Or(m.Deleted, other.Deleted)}
}

// Open lists a folder. After an error, the archive has what could be listed.
func Open(cfg Config) (*Archive, error) {
	a := &Archive{cfg: cfg, replays: map[string]*replay{}, maps: map[string]map[*replay]bool{}}
	entries, err := os.ReadDir(cfg.Dir)
	if errors.Is(err, os.ErrNotExist) {
		return a, nil
	}
	for _, e := range entries {
		parts := strings.Split(e.Name(), ".")
		match, malformed := url.QueryUnescape(parts[0])
		info, gone := e.Info()
		if len(parts) != 3 || match == "" || malformed != nil || gone != nil {
			continue
		}
		r, n := a.lock(match, true), name{parts[1], parts[2]}
		f := file{info.Size(), min(info.ModTime().UnixMilli(), cfg.Now().UnixMilli())}
		if mark := r.marks.byKind()[n.kind]; mark != nil {
			at, _ := strconv.ParseInt(n.part, 10, 64) // no number is no mark
			*mark = max(*mark, at)
			a.note(r, n, file{time: max(at, f.time)})
		} else if n.kind == kindSegments || n.kind == kindMap || n.kind == kindTail {
			a.note(r, n, f)
		}
		a.unlock(r)
	}
	return a, err
}

// lock returns a replay with its lock held. It is nil if there is none, unless create is set.
func (a *Archive) lock(match string, create bool) *replay {
	for {
		a.mu.Lock()
		r := a.replays[match]
		if r == nil && create {
			r = &replay{match: match, files: map[name]file{}}
			a.replays[match] = r
		}
		a.mu.Unlock()
		if r == nil {
			return nil
		}
		if r.mu.Lock(); !r.gone {
			return r
		}
		r.mu.Unlock()
	}
}

// unlock also forgets a replay that has no files.
func (a *Archive) unlock(r *replay) {
	if r.gone = len(r.files) == 0; r.gone {
		a.mu.Lock()
		delete(a.replays, r.match)
		a.mu.Unlock()
	}
	r.mu.Unlock()
}

func (a *Archive) path(match string, n name) string {
	escape := func(s string) string { return strings.ReplaceAll(url.QueryEscape(s), ".", "%2E") }
	return filepath.Join(a.cfg.Dir, escape(match)+"."+escape(n.part)+"."+n.kind)
}

func (a *Archive) create(match string, n name, flags int) (*os.File, error) {
	f, err := os.OpenFile(a.path(match, n), flags|os.O_WRONLY|os.O_CREATE, 0o600)
	if errors.Is(err, os.ErrNotExist) && disk.MakeFolder(a.cfg.Dir) == nil {
		return os.OpenFile(a.path(match, n), flags|os.O_WRONLY|os.O_CREATE, 0o600)
	}
	return f, err
}

// note records a file of a locked replay.
func (a *Archive) note(r *replay, n name, f file) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.bytes += f.size - r.files[n].size
	if r.files[n] = f; n.kind == kindMap {
		if a.maps[n.part] == nil {
			a.maps[n.part] = map[*replay]bool{}
		}
		a.maps[n.part][r] = true
	}
}

// remove deletes a file of a locked replay.
func (a *Archive) remove(r *replay, n name) error {
	if err := os.Remove(a.path(r.match, n)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if n.kind == kindSegments && r.index != nil {
		r.index.forget(n)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.bytes -= r.files[n].size
	if delete(r.files, n); n.kind == kindMap {
		if delete(a.maps[n.part], r); len(a.maps[n.part]) == 0 {
			delete(a.maps, n.part)
		}
	}
	return nil
}

// Mark gives a replay the marks that it lacks. Deleted removes its segments and maps, and keeps new ones out. After an
// error, the marks hold until the node stops.
func (a *Archive) Mark(match string, marks Marks) (err error) {
	r := a.lock(match, true)
	defer a.unlock(r)
	a.mu.Lock()
	r.marks = r.marks.With(marks)
	a.mu.Unlock()
	for n := range r.files {
		if r.marks.Deleted != 0 && (n.kind == kindSegments || n.kind == kindMap) {
			err = errors.Join(err, a.remove(r, n))
		}
	}
	for kind, at := range r.marks.byKind() {
		if *at != 0 {
			err = errors.Join(err, a.writeMark(r, kind, *at, *at))
		}
	}
	return err
}

// writeMark stores a mark of a locked replay. Its age counts from since, or from a later time that it has had.
func (a *Archive) writeMark(r *replay, kind string, at, since int64) error {
	n := name{strconv.FormatInt(at, 10), kind}
	since = max(since, r.files[n].time)
	a.note(r, n, file{time: since})
	f, err := a.create(r.match, n, 0)
	if err != nil {
		return err
	}
	err = f.Close()
	_ = os.Chtimes(f.Name(), time.Time{}, time.UnixMilli(since)) // without it, a restart counts from its creation
	return err
}

// Has reports whether there is any file of a match.
func (a *Archive) Has(match string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.replays[match] != nil
}

// Bytes returns the size of all files.
func (a *Archive) Bytes() int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.bytes
}

// Matches lists the replays: the held ones first, and then the newest.
func (a *Archive) Matches() []string {
	a.mu.Lock()
	expires := make(map[string]int64, len(a.replays))
	for match, r := range a.replays {
		for _, f := range r.files {
			expires[match] = max(expires[match], f.time+a.life(r))
		}
	}
	a.mu.Unlock()
	return slices.SortedFunc(maps.Keys(expires), func(x, y string) int { return cmp.Compare(expires[y], expires[x]) })
}
