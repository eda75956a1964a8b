package archive

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/blockfile"
	"github.com/overtime-server/overtime/cluster/internal/replays/segment"
)

// A file of segments is a blockfile with two blocks for each, in any order of ticks. Of two segments that begin at the
// same tick of a run, the later one counts. The file's time of modification is that of its newest tick.
const (
	segmentsMagic = "OTREPLY\x01"

	blockInfo    blockfile.Kind = 1 // segment.Info as JSON
	blockSegment blockfile.Kind = 2
)

// Ref names a segment, or its ticks up to Last.
type Ref struct {
	Epoch uint32 `json:"epoch"`
	First uint32 `json:"first"`
	Last  uint32 `json:"last"`
}

// index is what the files of a replay hold.
type index struct {
	entries []entry // ascending by epoch and first tick
	heads   map[uint32]segment.Head
	views   map[string]segment.View
	ends    map[name]int64 // of the intact part of each file
}

type entry struct {
	Ref
	time    int64
	at      int64 // of its blockSegment
	damaged bool
}

func fileOf(first, hz uint32) name { return name{strconv.Itoa(int(first / hz / 3600)), kindSegments} }

func (x *index) search(ref Ref) (int, bool) {
	return slices.BinarySearchFunc(x.entries, ref, func(e entry, ref Ref) int {
		return cmp.Or(cmp.Compare(e.Epoch, ref.Epoch), cmp.Compare(e.First, ref.First))
	})
}

func (x *index) find(ref Ref) *entry {
	if i, ok := x.search(ref); ok && x.entries[i].Last >= ref.Last {
		return &x.entries[i]
	}
	return nil
}

func (x *index) add(info *segment.Info, at int64) {
	e := entry{Ref: Ref{info.Epoch, info.First, info.Last}, time: info.Time, at: at}
	if i, ok := x.search(e.Ref); ok {
		x.entries[i] = e
	} else {
		x.entries = slices.Insert(x.entries, i, e)
	}
	x.heads[info.Epoch] = info.Head
	segment.MergeViews(x.views, info.Views)
}

// load returns the index of a locked replay.
func (a *Archive) load(r *replay) (*index, error) {
	if r.used = a.cfg.Now(); r.index != nil {
		return r.index, nil
	}
	x := &index{heads: map[uint32]segment.Head{}, views: map[string]segment.View{}, ends: map[name]int64{}}
	older := func(a, b name) int { return cmp.Compare(r.files[a].time, r.files[b].time) }
	for _, n := range slices.SortedFunc(maps.Keys(r.files), older) {
		if n.kind != kindSegments {
			continue
		}
		end, err := x.scan(a.path(r.match, n), r.files[n].size)
		if _, unreadable := errors.AsType[*os.PathError](err); unreadable && !errors.Is(err, os.ErrNotExist) ||
			errors.Is(err, blockfile.ErrNewer) {
			return nil, err
		}
		x.ends[n] = end // the next segment replaces what is torn or damaged
	}
	r.index = x
	return x, nil
}

// scan adds the segments of a file without reading their records. It returns where the last intact one ends.
func (x *index) scan(path string, size int64) (end int64, err error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	if err := blockfile.CheckMagic(f, segmentsMagic); err != nil {
		return 0, err
	}
	for end = int64(len(segmentsMagic)); end < size; {
		at, err := blockfile.Skip(f, end, size)
		if err != nil {
			return end, err
		}
		next, err := blockfile.Skip(f, at, size)
		if err != nil {
			return end, err
		}
		var info segment.Info
		if b, err := blockfile.ReadAt(f, end, size); err == nil && json.Unmarshal(b, &info) == nil && info.Hz > 0 {
			x.add(&info, at)
		}
		end = next
	}
	return end, nil
}

// Put stores a segment, unless the archive has its ticks or the replay is deleted.
func (a *Archive) Put(match string, info *segment.Info, stored []byte) error {
	described, _ := json.Marshal(info) // strings and numbers
	if err := a.makeRoom(len(segmentsMagic) + 2*blockfile.HeadSize + len(described) + len(stored)); err != nil {
		return err
	}
	r, n := a.lock(match, true), fileOf(info.First, info.Hz)
	defer a.unlock(r)
	x, err := a.load(r)
	if err != nil {
		return err
	}
	if e := x.find(Ref{info.Epoch, info.First, info.Last}); e != nil && !e.damaged || r.marks.Deleted != 0 {
		return nil
	}
	var b []byte
	start := x.ends[n]
	if start == 0 {
		b = []byte(segmentsMagic)
	}
	b = blockfile.Append(b, blockInfo, described)
	at := start + int64(len(b))
	b = blockfile.Append(b, blockSegment, stored)
	if err := a.writeAt(r, n, start, b, max(info.Time, r.files[n].time)); err != nil {
		return err
	}
	x.add(info, at)
	x.ends[n] = start + int64(len(b))
	return nil
}

// writeAt replaces the end of a file, and sets its time.
func (a *Archive) writeAt(r *replay, n name, start int64, b []byte, modified int64) error {
	f, err := a.create(r.match, n, 0)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	switch {
	case err != nil:
	case info.Size() < start:
		r.index, err = nil, fmt.Errorf("%s has been removed or shortened", f.Name())
	case info.Size() > start:
		err = f.Truncate(start)
	}
	written := 0
	if err == nil {
		written, err = f.WriteAt(b, start)
	}
	err = errors.Join(err, f.Close())
	_ = os.Chtimes(f.Name(), time.Time{}, time.UnixMilli(modified)) // without it, a copy expires later
	a.note(r, n, file{start + int64(written), modified})
	return err
}

// Read returns a stored segment, which may go on after ref.Last. The errors are ErrMissing, segment.ErrDamaged, and
// those of the disk.
func (a *Archive) Read(match string, ref Ref) ([]byte, error) {
	r := a.lock(match, false)
	if r == nil {
		return nil, ErrMissing
	}
	defer a.unlock(r)
	x, err := a.load(r)
	if err != nil {
		return nil, err
	}
	e := x.find(ref)
	if e == nil {
		return nil, ErrMissing
	}
	n := fileOf(e.First, x.heads[e.Epoch].Hz)
	f, err := os.Open(a.path(match, n))
	if errors.Is(err, os.ErrNotExist) {
		return nil, cmp.Or(a.remove(r, n), ErrMissing)
	} else if err != nil {
		return nil, err
	}
	defer f.Close()
	stored, err := blockfile.ReadAt(f, e.at, x.ends[n])
	if e.damaged = err != nil; e.damaged {
		return nil, fmt.Errorf("%w: %s: at byte %d: %w", segment.ErrDamaged, f.Name(), e.at, err)
	}
	return stored, nil
}

// Holding is what an archive has of a replay, up to some time.
type Holding struct {
	Marks
	Spans []segment.Span `json:"spans,omitempty"` // ascending by epoch and tick
	Views []segment.View `json:"views,omitempty"` // of all times
	Maps  []string       `json:"maps,omitempty"`
	Later bool           `json:"later,omitempty"` // there are segments after that time
	Floor int64          `json:"floor,omitempty"` // the archive would not keep segments up to this time
}

// Covers reports whether all ticks of a segment are in the spans.
func (h *Holding) Covers(ref Ref) bool {
	return slices.ContainsFunc(h.Spans, func(s segment.Span) bool {
		return s.Epoch == ref.Epoch && s.First <= ref.First && ref.Last <= s.Last
	})
}

// Holding describes the segments of a replay that have ended by a time, in Unix milliseconds.
func (a *Archive) Holding(match string, until int64) (h Holding, err error) {
	err = a.visit(match, func(r *replay, x *index) {
		h = Holding{Marks: r.marks, Views: slices.Collect(maps.Values(x.views)), Maps: a.MapsOf(match), Floor: a.floor(r)}
		for _, e := range x.entries {
			switch n := len(h.Spans) - 1; {
			case e.time > until:
				h.Later = true
			case n >= 0 && h.Spans[n].Epoch == e.Epoch && h.Spans[n].Last+1 == e.First:
				h.Spans[n].Last = e.Last
			default:
				h.Spans = append(h.Spans, segment.Span{Head: x.heads[e.Epoch], First: e.First, Last: e.Last})
			}
		}
	})
	return h, err
}

// Segments lists the intact segments of a replay that have ended after a time, in Unix milliseconds.
func (a *Archive) Segments(match string, after int64) (list []Ref, err error) {
	err = a.visit(match, func(_ *replay, x *index) {
		for _, e := range x.entries {
			if e.time > after && !e.damaged {
				list = append(list, e.Ref)
			}
		}
	})
	return list, err
}

// visit calls f with a locked replay, if there is one.
func (a *Archive) visit(match string, f func(*replay, *index)) error {
	r := a.lock(match, false)
	if r == nil {
		return nil
	}
	defer a.unlock(r)
	x, err := a.load(r)
	if err == nil {
		f(r, x)
	}
	return err
}
