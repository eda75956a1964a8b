package results

import (
	"bytes"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game/loop"
)

// The diagnostics of a match travel with its result: to the backup node, into the file, and in a handover. In memory
// they are kept apart, so that they have their own bound, and so that a deletion has only one copy to change.

// Beyond these bounds, the oldest diagnostics are dropped.
const (
	maxDiagnosed      = 10_000
	maxDiagnosedBytes = 16 << 20
)

// foreignWait is how long the node on which a match has ended has for storing its diagnostics, before others see to it.
const foreignWait = time.Minute

// diagnosis is an encoded loop.Diagnostics, which is never changed in place.
type diagnosis struct {
	match string
	data  []byte
	until time.Time // Log.To
	due   time.Time // from when on it is to be written to the database; zero: it is not
}

// diagnosed has the diagnostics of recent matches. It locks itself; the zero value is ready.
type diagnosed struct {
	mu       sync.Mutex // guards the following, and the entries
	byID     map[string]*diagnosis
	order    []*diagnosis // the oldest first
	bytes    int
	unstored int // dropped while they were due
}

// put keeps diagnostics, unless it has later ones of the match. Those of an ended match are due after a wait.
func (d *diagnosed) put(match string, data []byte, wait time.Duration) {
	log, err := loop.DecodeDiagnostics(data)
	if err != nil || expired(time.UnixMilli(log.To)) {
		return
	}
	x := &diagnosis{match: match, data: data, until: time.UnixMilli(log.To)}
	if log.Ended {
		x.due = time.Now().Add(wait)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if old := d.byID[match]; old != nil {
		if !x.until.After(old.until) {
			return
		}
		d.removeLocked(slices.Index(d.order, old))
	}
	if d.byID == nil {
		d.byID = map[string]*diagnosis{}
	}
	at := len(d.order)
	for at > 0 && d.order[at-1].until.After(x.until) {
		at--
	}
	d.order, d.byID[match], d.bytes = slices.Insert(d.order, at, x), x, d.bytes+len(data)
	for len(d.order) > maxDiagnosed || d.bytes > maxDiagnosedBytes {
		d.dropOldestLocked()
	}
}

func (d *diagnosed) dropOldestLocked() {
	if !d.order[0].due.IsZero() {
		d.unstored++
	}
	d.removeLocked(0)
}

func expired(until time.Time) bool {
	return time.Since(until) > loop.DiagnosticsRetention*time.Millisecond
}

func (d *diagnosed) removeLocked(i int) {
	d.bytes -= len(d.order[i].data)
	delete(d.byID, d.order[i].match)
	d.order = slices.Delete(d.order, i, i+1)
}

func (d *diagnosed) expire() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for len(d.order) > 0 && expired(d.order[0].until) {
		d.dropOldestLocked()
	}
}

// earliest returns the earliest of a time and the ends of the diagnostics of some results. The zero time is none.
func (d *diagnosed) earliest(first time.Time, list []Result) time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	for i := range list {
		if x := d.byID[list[i].ID]; x != nil && (first.IsZero() || x.until.Before(first)) {
			first = x.until
		}
	}
	return first
}

// take moves the diagnostics of a result here.
func (d *diagnosed) take(m *Result, wait time.Duration) {
	d.put(m.ID, m.Diagnostics, wait)
	m.Diagnostics = nil
}

func (d *diagnosed) get(match string) []byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	if x := d.byID[match]; x != nil {
		return x.data
	}
	return nil
}

// Diagnostics returns the encoded loop.Diagnostics of a recent match, or nil. It must not be changed.
func (s *Store) Diagnostics(match string) []byte { return s.recent.diagnosed.get(match) }

// KeepDiagnostics keeps those of a match that has left without a result, in memory only.
func (s *Store) KeepDiagnostics(match string, data []byte) { s.recent.diagnosed.put(match, data, 0) }

// Diagnosed returns the recent diagnostics that have one of some players, or all if ids is nil, by match.
func (s *Store) Diagnosed(ids []string) map[string]*loop.Diagnostics {
	d := &s.recent.diagnosed
	d.mu.Lock()
	list := make([]diagnosis, len(d.order))
	for i, x := range d.order {
		list[i] = *x
	}
	d.mu.Unlock()
	found := map[string]*loop.Diagnostics{}
	for _, x := range list {
		if ids != nil && !slices.ContainsFunc(ids, func(id string) bool { return bytes.Contains(x.data, []byte(id)) }) {
			continue
		}
		if log, err := loop.DecodeDiagnostics(x.data); err == nil && (ids == nil || log.Find(ids...) != nil) {
			found[x.match] = log
		}
	}
	return found
}

// Forget is loop.Diagnostics.Forget for some matches, also on the disk.
func (s *Store) Forget(matches []string, deleted map[string]int64) {
	d, changed := &s.recent.diagnosed, false
	for _, match := range matches {
		d.mu.Lock()
		if x := d.byID[match]; x != nil {
			if log, err := loop.DecodeDiagnostics(x.data); err == nil && log.Forget(deleted) {
				data := log.Encode()
				x.data, d.bytes, changed = data, d.bytes+len(data)-len(x.data), true
			}
		}
		d.mu.Unlock()
	}
	if changed {
		s.file.compact()
	}
}

// StoreDiagnostics gives write some of the diagnostics that are due for the database, by match, and reports whether
// more may follow at once. If write fails, they stay due. dropped counts those that have expired or had to make room
// while they were due, since the last call.
func (s *Store) StoreDiagnostics(write func(map[string][]byte) error) (more bool, dropped int) {
	const mostMatches, mostBytes = 200, 256 << 10
	d, now := &s.recent.diagnosed, time.Now()
	var taken []*diagnosis
	batch, size := map[string][]byte{}, 0
	d.mu.Lock()
	for _, x := range d.order {
		if x.due.IsZero() || x.due.After(now) {
			continue
		}
		if more = len(batch) == mostMatches || size >= mostBytes; more {
			break
		}
		taken, batch[x.match], size = append(taken, x), x.data, size+len(x.data)
	}
	dropped, d.unstored = d.unstored, 0
	d.mu.Unlock()
	if len(batch) == 0 || write(batch) != nil {
		return false, dropped
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, x := range taken {
		x.due = time.Time{}
	}
	return more, dropped
}
