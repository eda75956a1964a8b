package segment

import (
	"bytes"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/klauspost/compress/zstd"
)

// Head is what all segments of one run have in common.
type Head struct {
	Game      string `json:"game"`
	Epoch     uint32 `json:"epoch"`
	Hz        uint32 `json:"hz"`
	Length    uint32 `json:"length"` // ticks; a whole segment ends at a multiple of it
	MinClient uint32 `json:"min_client"`
}

// A Span is consecutive ticks of one run.
type Span struct {
	Head
	First uint32 `json:"first"`
	Last  uint32 `json:"last"`
}

// Info describes a segment.
type Info struct {
	Span
	Time  int64  `json:"time"` // of its last tick, in Unix milliseconds
	Views []View `json:"views,omitempty"`

	RoundEnd bool `json:"round_end,omitempty"` // it ends with a round, and the next segment begins after it
}

// View says at which ticks a viewpoint exists.
type View struct {
	ID    string `json:"id"`
	Name  string `json:"name,omitempty"`
	Key   string `json:"key,omitempty"` // see PlayerKey
	First Moment `json:"first"`
	Last  Moment `json:"last"`
}

// A Moment is a tick of a run: the epoch in its upper half, and the tick in the lower.
type Moment uint64

// At returns the moment of a tick.
func (h *Head) At(tick uint32) Moment { return Moment(h.Epoch)<<32 | Moment(tick) }

// MergeViews adds views to a map by their ids. A restored world can give a number to a second player; its viewpoint
// then has no Key, so that neither sees the other's.
func MergeViews(all map[string]View, more []View) {
	for _, v := range more {
		if old, ok := all[v.ID]; ok {
			if v.First, v.Last = min(v.First, old.First), max(v.Last, old.Last); v.Key != old.Key {
				v.Key = ""
			}
		}
		all[v.ID] = v
	}
}

// Describe reads the records of a segment. The error is an ErrDamaged.
func Describe(b []byte) (info Info, err error) {
	index, size := map[uint64]int{}, 0
	for _, r := range records(b) {
		if size == 0 {
			info.First = r.tick()
		} else if r.tick() != info.Last+1 {
			break
		}
		info.Last, size = r.tick(), size+len(r)
		info.RoundEnd = r.has(flagRoundEnd)
		view := new(View)
		err := r.each(func(kind byte, n uint64, data []byte) error {
			switch kind {
			case entryHead:
				return json.Unmarshal(data, &info.Head)
			case entryTime:
				info.Time += int64(n)
			case entryView:
				i, ok := index[n]
				if !ok {
					i, index[n] = len(info.Views), len(info.Views)
					info.Views = append(info.Views, View{ID: nameOf(n), First: info.At(r.tick())})
				}
				view = &info.Views[i]
				view.Last = info.At(r.tick())
			case entrySeat:
				return json.Unmarshal(data, view)
			}
			return nil
		})
		if err != nil {
			return info, fmt.Errorf("%w: tick %d: %w", ErrDamaged, r.tick(), err)
		}
	}
	if size != len(b) || info.Hz == 0 || info.Length == 0 {
		return info, fmt.Errorf("%w: a record is missing", ErrDamaged)
	}
	return info, nil
}

var compressors = sync.Pool{New: func() any {
	e, _ := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<20)) // valid options
	return e
}}

// Compress returns the stored form of a segment's records, or of a map.
func Compress(plain []byte) []byte {
	e := compressors.Get().(*zstd.Encoder)
	defer compressors.Put(e)
	var out bytes.Buffer
	e.ResetContentSize(&out, int64(len(plain)))
	_, _ = e.Write(plain) // to a writer that cannot fail
	_ = e.Close()
	return out.Bytes()
}

// Decompress is the reverse of Compress. The error is an ErrDamaged.
func Decompress(stored []byte) ([]byte, error) {
	d, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(MaxSize)) // valid options
	defer d.Close()
	plain, err := d.DecodeAll(stored, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return plain, nil
}
