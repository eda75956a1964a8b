package archive

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"

	"github.com/overtime-server/overtime/cluster/internal/base/blockfile"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
)

// A file of segments is a blockfile with two blocks for each, in any order of ticks. Of two segments that begin at the
// same tick of a run, the later one counts. The file's time of modification is that of its newest tick.
const (
	segmentsMagic = "OTREPLY\x01"

	blockInfo    blockfile.Kind = 1 // described as JSON
	blockSegment blockfile.Kind = 2
)

// described is a segment.Info that lists only the views which do not simply go on from the file's previous segment.
type described struct {
	segment.Info
	Continues bool `json:"continues,omitempty"` // otherwise all views are listed
}

// listEvery is after how many segments all views are listed again, which bounds what a damaged list costs.
const listEvery = 30

// describe is the reverse of expand. previous may be nil.
func describe(info, previous *segment.Info) described {
	d := described{Info: *info}
	if previous == nil || previous.At(previous.Last+1) != info.At(info.First) || info.Last/info.Length%listEvery == 0 {
		return d
	}
	d.Continues, d.Views = true, nil
	implied := map[string]segment.View{}
	segment.MergeViews(implied, d.expand(previous).Views)
	for _, v := range info.Views {
		if implied[v.ID] != v {
			d.Views = append(d.Views, v)
		}
		delete(implied, v.ID)
	}
	if len(implied) > 0 { // they have ended just between the two
		return described{Info: *info}
	}
	return d
}

func (d described) expand(previous *segment.Info) *segment.Info {
	if listed := d.Views; previous != nil && d.Continues && previous.Epoch == d.Epoch {
		for _, v := range previous.Views { // after damage, that is an earlier segment
			if v.Last == previous.At(previous.Last) &&
				!slices.ContainsFunc(listed, func(x segment.View) bool { return x.ID == v.ID }) {
				v.First, v.Last = d.At(d.First), d.At(d.Last)
				d.Views = append(d.Views, v)
			}
		}
	}
	return &d.Info
}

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
	ends    map[name]int64         // of the intact part of each file
	lasts   map[name]*segment.Info // the segment before that
}

type entry struct {
	Ref
	time    int64
	at      int64 // of its blockSegment
	damaged bool

	roundEnd bool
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
	e := entry{Ref: Ref{info.Epoch, info.First, info.Last}, time: info.Time, at: at, roundEnd: info.RoundEnd}
	if i, ok := x.search(e.Ref); ok {
		x.entries[i] = e
	} else {
		x.entries = slices.Insert(x.entries, i, e)
	}
	x.heads[info.Epoch], x.lasts[fileOf(info.First, info.Hz)] = info.Head, info
	segment.MergeViews(x.views, info.Views)
}

// forget removes the segments of a file.
func (x *index) forget(n name) {
	x.entries = slices.DeleteFunc(x.entries, func(e entry) bool { return fileOf(e.First, x.heads[e.Epoch].Hz) == n })
	maps.DeleteFunc(x.views, func(_ string, v segment.View) bool {
		return len(x.entries) == 0 || v.Last < x.entries[0].start()
	})
	delete(x.ends, n)
	delete(x.lasts, n)
}

func (e *entry) start() segment.Moment { return (&segment.Head{Epoch: e.Epoch}).At(e.First) }

// roundEnds returns the last moments of the rounds, ascending.
func (x *index) roundEnds() (list []segment.Moment) {
	for _, e := range x.entries {
		if e.roundEnd {
			list = append(list, (&segment.Head{Epoch: e.Epoch}).At(e.Last))
		}
	}
	return list
}

// load returns the index of a locked replay.
func (a *Archive) load(r *replay) (*index, error) {
	if r.used = a.cfg.Now(); r.index != nil {
		return r.index, nil
	}
	x := &index{
		heads: map[uint32]segment.Head{}, views: map[string]segment.View{},
		ends: map[name]int64{}, lasts: map[name]*segment.Info{},
	}
	older := func(a, b name) int { return cmp.Compare(r.files[a].time, r.files[b].time) }
	for _, n := range slices.SortedFunc(maps.Keys(r.files), older) {
		if n.kind != kindSegments {
			continue
		}
		if err := a.scan(r, x, n); err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, err
		}
	}
	r.index = x
	return x, nil
}

// scan adds the segments of a file without reading their records. It passes over damage, and stops at a torn end, which
// the next segment replaces.
func (a *Archive) scan(r *replay, x *index, n name) error {
	f, err := os.Open(a.path(r.match, n))
	if err != nil {
		return err
	}
	defer f.Close()
	at, next, size := int64(0), int64(len(segmentsMagic)), r.files[n].size
	for err = blockfile.CheckMagic(f, segmentsMagic); ; next, err = x.read(f, n, at, size) {
		switch _, unreadable := errors.AsType[*os.PathError](err); {
		case err == nil:
			at, x.ends[n] = next, next
		case errors.Is(err, io.EOF), errors.Is(err, blockfile.ErrTorn):
			if at < size {
				a.cfg.Damaged(fmt.Errorf("%s: at byte %d: %w", f.Name(), at, blockfile.ErrTorn))
			}
			return nil
		case unreadable, errors.Is(err, blockfile.ErrNewer):
			return err
		default:
			a.cfg.Damaged(fmt.Errorf("%s: at byte %d: %w", f.Name(), at, err))
			at = blockfile.Find(f, at+1, size, blockInfo)
		}
	}
}

// read adds the segment at an offset, and returns where it ends.
func (x *index) read(f io.ReaderAt, n name, at, size int64) (end int64, err error) {
	if at >= size {
		return 0, io.EOF
	}
	b, err := blockfile.ReadAt(f, at, size)
	if err != nil {
		return 0, err
	}
	var d described
	if json.Unmarshal(b, &d) != nil || d.Hz == 0 || d.Length == 0 {
		return 0, blockfile.ErrBlock
	}
	at += blockfile.HeadSize + int64(len(b))
	if end, err = blockfile.Skip(f, at, size); err == nil {
		x.add(d.expand(x.lasts[n]), at)
	}
	return end, err
}
