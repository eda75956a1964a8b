package delta

import (
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// Ring holds the latest snapshots of one channel, by state frame. The server's owner of the channel fills it.
type Ring struct {
	tables  *Tables
	channel game.Channel
	slots   []*Snapshot // frame f is at f modulo their number; nil if never used
	last    *Snapshot   // the latest, nil before the first Add
	spare   *Snapshot   // that Trim has taken out, for reuse
	store   chunkStore
}

// NewRing returns an empty ring for size snapshots, 2 or more.
func NewRing(t *Tables, c game.Channel, size int) *Ring {
	return &Ring{tables: t, channel: c, slots: make([]*Snapshot, max(size, 2))}
}

// Add builds the snapshot of a state frame (see Snapshot.Build) in place of the oldest. Frames must ascend; after a gap
// the rows count as born anew. The snapshot is valid until as many others as the ring holds were added.
func (r *Ring) Add(tick, frame uint32, rows []game.Row, all *game.Rows) *Snapshot {
	s := r.slot(frame)
	s.Build(tick, frame, r.last, rows, all)
	r.last = s
	return s
}

// AddAll is Add for all rows of the ring's channel. The rows of a game.Block cost nothing while it stays the same.
// Blocks are told apart by their serials, so all must be the same game.Rows in every call, or a copy of it.
func (r *Ring) AddAll(tick, frame uint32, all *game.Rows) *Snapshot {
	s := r.slot(frame)
	s.BuildAll(tick, frame, r.last, all)
	r.last = s
	return s
}

// slot returns the snapshot in which a state frame is built.
func (r *Ring) slot(frame uint32) *Snapshot {
	i := frame % uint32(len(r.slots))
	if r.slots[i] == nil {
		r.slots[i], r.spare = r.spare, nil
	}
	if r.slots[i] == nil {
		r.slots[i] = NewSnapshot(r.tables, r.channel)
		r.slots[i].store = &r.store
	}
	return r.slots[i]
}

// At returns the snapshot of a state frame, or nil if the ring does not hold it (any more).
func (r *Ring) At(frame uint32) *Snapshot {
	if r.last == nil || frame > r.last.frame || r.last.frame-frame >= uint32(len(r.slots)) {
		return nil
	}
	if s := r.slots[frame%uint32(len(r.slots))]; s != nil && s.frame == frame {
		return s
	}
	return nil
}

// Last returns the latest snapshot, or nil if there is none.
func (r *Ring) Last() *Snapshot { return r.last }

// Renumber says that the latest snapshot is that of a later state frame; see Snapshot.Renumber. The ring then holds
// none of the frames in between, nor the one that the snapshot was built for.
func (r *Ring) Renumber(tick, frame uint32) {
	if r.last == nil {
		return
	}
	i, j := r.last.frame%uint32(len(r.slots)), frame%uint32(len(r.slots))
	r.slots[i], r.slots[j] = r.slots[j], r.slots[i]
	r.last.Renumber(tick, frame)
}

// Trim drops the older snapshots if a full ring of the latest one's size would take more than so many bytes. It keeps
// the latest two, and those of the frames that needed reports.
func (r *Ring) Trim(bytes int, needed func(frame uint32) bool) {
	if r.last == nil {
		return
	}
	keep := max(2, bytes/(1+r.last.size()))
	if keep >= len(r.slots) {
		return
	}
	for i, s := range r.slots {
		if s != nil && r.last.frame-s.frame >= uint32(keep) && !needed(s.frame) {
			s.releaseChunks()
			r.slots[i], r.spare = nil, s
		}
	}
}

// size returns the bytes that a snapshot takes besides what it shares with the one before.
func (s *Snapshot) size() int { return len(s.rows)*int(unsafe.Sizeof(row{})) + 4*len(s.vals) + s.fresh }
