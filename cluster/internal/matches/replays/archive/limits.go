package archive

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"
)

const (
	// HoldFor is how much longer than others a held replay is kept.
	HoldFor = 30 * 24 * time.Hour

	// Replays leave this much of the disk to matches, results and the store, or this share if that is less.
	reserveBytes = 1 << 30
	reserveShare = 10

	indexLife = 5 * time.Minute // in memory, after its last use
)

// life returns for how many milliseconds the files of a replay are kept. The mark of a deletion outlasts every copy.
func (a *Archive) life(r *replay) int64 {
	if r.marks.Held != 0 || r.marks.Deleted != 0 {
		return (a.cfg.MaxAge + HoldFor).Milliseconds()
	}
	return a.cfg.MaxAge.Milliseconds()
}

// floor returns Holding.Floor of a locked replay.
func (a *Archive) floor(r *replay) int64 {
	return max(a.cfg.Now().UnixMilli()-a.life(r), r.evicted)
}

// makeRoom lets the oldest replays give way to some bytes. When something else fills the disk, it fails instead:
// deleting them all might not help.
func (a *Archive) makeRoom(size int) error {
	used := a.Bytes()
	limit := a.cfg.MaxBytes
	if free, total, err := a.cfg.Free(filepath.Dir(a.cfg.Dir)); err == nil {
		reserve := min(reserveBytes, total/reserveShare)
		if free < reserve-reserve/8 {
			return fmt.Errorf("only %d MB are free on the disk", free>>20)
		}
		limit = min(limit, used+int64(free)-int64(reserve))
	}
	switch limit -= int64(size); {
	case limit < 0:
		return errors.New("the space for replays is too small")
	case used > limit:
		a.sweeping.Lock()
		defer a.sweeping.Unlock()
		if a.Bytes() > limit { // or another writer has made room
			return a.evict(limit - limit/50) // so that it is not needed for every segment
		}
	}
	return nil
}

// Sweep deletes what has expired or exceeds the limit of size. Call it about once a minute.
func (a *Archive) Sweep() error {
	a.sweeping.Lock()
	err := a.evict(a.cfg.MaxBytes)
	a.sweeping.Unlock()
	a.mu.Lock()
	all := slices.Collect(maps.Keys(a.replays))
	a.mu.Unlock()
	for _, match := range all {
		if r := a.lock(match, false); r != nil {
			err = cmp.Or(err, a.tidy(r, false))
			a.unlock(r)
		}
	}
	return err
}

type candidate struct {
	match string
	name
	file
	expired, held bool
}

// evict is called with sweeping held.
func (a *Archive) evict(limit int64) (err error) {
	for _, c := range a.candidates(limit) {
		if !c.expired && a.Bytes() <= limit {
			continue
		}
		if r := a.lock(c.match, false); r != nil {
			r.evicted = max(r.evicted, c.time)
			err = cmp.Or(err, a.remove(r, c.name), a.tidy(r, true))
			a.unlock(r)
		}
	}
	return err
}

// candidates lists the files of segments in the order in which they go: the oldest first, and held ones last as far as
// they fit into half of the limit.
func (a *Archive) candidates(limit int64) []candidate {
	var list, expired, ordinary, held []candidate
	now := a.cfg.Now().UnixMilli()
	a.mu.Lock()
	for _, r := range a.replays {
		for n, f := range r.files {
			if n.kind == kindSegments {
				list = append(list, candidate{r.match, n, f, f.time+a.life(r) <= now, r.marks.Held != 0})
			}
		}
	}
	a.mu.Unlock()
	slices.SortFunc(list, func(x, y candidate) int { return cmp.Compare(y.time, x.time) })
	room := limit / 2
	for _, c := range list {
		switch {
		case c.expired:
			expired = append(expired, c)
		case c.held && c.size <= room:
			held, room = append(held, c), room-c.size
		default:
			ordinary = append(ordinary, c)
		}
	}
	list = slices.Concat(held, ordinary, expired)
	slices.Reverse(list)
	return list
}

// tidy frees the index of a locked replay that is not in use. If the replay has no segments, it deletes the maps and
// marks: at once if it was emptied, and otherwise when they have expired.
func (a *Archive) tidy(r *replay, emptied bool) (err error) {
	now := a.cfg.Now()
	if now.Sub(r.used) > indexLife {
		r.index = nil
	}
	for n, f := range r.files {
		if n.kind == kindSegments || (!emptied || n.kind == kindDeleted) && f.time+a.life(r) > now.UnixMilli() {
			return nil
		}
	}
	for n := range r.files {
		if n.kind != kindTail {
			err = cmp.Or(err, a.remove(r, n))
		}
	}
	return err
}
