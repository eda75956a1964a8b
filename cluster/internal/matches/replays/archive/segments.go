package archive

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/blockfile"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
)

const (
	infoSize = 256 // bytes that describe a segment, or one of its views, at most

	// These bound a Holding, which has to fit into a call. A long replay reaches back as far as they do.
	maxViews, maxRounds = 4096, 4096
)

// Put stores a segment, unless the archive has its ticks or the replay is deleted.
func (a *Archive) Put(match string, info *segment.Info, stored []byte) error {
	if err := a.makeRoom(len(stored) + infoSize*(1+len(info.Views))); err != nil {
		return err
	}
	r, n := a.lock(match, true), fileOf(info.First, info.Hz)
	defer a.unlock(r)
	if at := r.marks.Deleted; at != 0 { // the mark must not expire while the match runs
		return a.writeMark(r, kindDeleted, at, a.cfg.Now().UnixMilli())
	}
	x, err := a.load(r)
	if err != nil {
		return err
	}
	if e := x.find(Ref{info.Epoch, info.First, info.Last}); e != nil && !e.damaged {
		return nil
	}
	var b []byte
	start := x.ends[n]
	if start == 0 {
		b = []byte(segmentsMagic)
	}
	description, _ := json.Marshal(describe(info, x.lasts[n])) // strings and numbers
	b = blockfile.Append(b, blockInfo, description)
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
		a.cfg.Damaged(fmt.Errorf("%s: at byte %d: %w", f.Name(), e.at, err))
		return nil, segment.ErrDamaged
	}
	return stored, nil
}

// Holding is what an archive has of a replay, up to some time.
type Holding struct {
	Marks
	Spans  []segment.Span `json:"spans,omitempty"` // ascending by epoch and tick
	Views  []segment.View `json:"views,omitempty"` // of all times
	Maps   []string       `json:"maps,omitempty"`
	Later  bool           `json:"later,omitempty"`  // there are segments after that time
	Newest int64          `json:"newest,omitempty"` // the time of the last segment
	Floor  int64          `json:"floor,omitempty"`  // the archive would not keep segments up to this time

	RoundEnds []segment.Moment `json:"round_ends,omitempty"` // of all times, ascending; see segment.Info.RoundEnd
}

// Covers reports whether all ticks of a segment are in the spans.
func (h *Holding) Covers(ref Ref) bool {
	return slices.ContainsFunc(h.Spans, func(s segment.Span) bool {
		return s.Epoch == ref.Epoch && s.First <= ref.First && ref.Last <= s.Last
	})
}

// Holding describes the segments of a replay that have ended by a time, in Unix milliseconds. Without views, it is for
// a repair, and leaves out damaged segments.
func (a *Archive) Holding(match string, until int64, views bool) (h Holding, err error) {
	err = a.visit(match, func(r *replay, x *index) {
		h = Holding{Marks: r.marks, Maps: a.MapsOf(match), Floor: a.floor(r)}
		var hidden segment.Moment
		if views {
			h.Views, h.RoundEnds = slices.Collect(maps.Values(x.views)), x.roundEnds()
		}
		if len(h.Views) > maxViews {
			slices.SortFunc(h.Views, func(a, b segment.View) int { return cmp.Compare(b.Last, a.Last) })
			h.Views, hidden = h.Views[:maxViews], h.Views[maxViews].Last
		}
		if extra := len(h.RoundEnds) - maxRounds; extra > 0 {
			h.RoundEnds, hidden = h.RoundEnds[extra:], max(hidden, h.RoundEnds[extra-1])
		}
		for _, e := range x.entries {
			h.Newest = max(h.Newest, e.time)
			switch n := len(h.Spans) - 1; {
			case e.start() <= hidden, e.damaged && !views:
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
