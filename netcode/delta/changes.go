package delta

import (
	"slices"
	"sync/atomic"

	"github.com/overtime-server/overtime/game"
)

// Change is a row that may differ from what it was; see State.Changes.
type Change struct {
	Kind   uint8
	Gone   bool // no channel has a row of this kind and id any more
	ID     uint32
	Values []int32 // valid until the next Apply
}

// changeLog notes which rows the frames have touched. It is off until somebody asks for it, and turns itself off at
// more than MaxRows notes.
type changeLog struct {
	on      bool
	touched []uint64 // kind above id
	changes []Change

	revisions game.Revisions // empty until somebody asks for them; 0 for what has changed since
}

// lastRevision is shared by all states, so that a reader that is given another state does not mistake it for the first.
var lastRevision atomic.Uint64

// Revisions returns the revisions of all kinds and of the texts. Unlike Changes, it serves any number of readers. The
// result must not be modified, and is valid until the state changes.
func (s *State) Revisions() game.Revisions {
	r, fresh := &s.log.revisions, lastRevision.Add(1)
	if r.Kinds == nil {
		r.Kinds = make([]uint64, len(s.tables.kinds))
	}
	for kind, revision := range r.Kinds {
		if revision == 0 {
			r.Kinds[kind] = fresh
		}
	}
	if r.Texts == 0 {
		r.Texts = fresh
	}
	return *r
}

// loseRows notes that any row may have changed.
func (l *changeLog) loseRows() {
	l.on = false
	clear(l.revisions.Kinds)
}

// loseTexts notes that any text may have changed.
func (l *changeLog) loseTexts() { l.on, l.revisions.Texts = false, 0 }

func (l *changeLog) touch(r *row) {
	if l.on {
		l.touched = append(l.touched, uint64(r.kind)<<32|uint64(r.id))
	}
	if l.revisions.Kinds != nil {
		l.revisions.Kinds[r.kind] = 0
	}
}

// Changes returns the rows that frames have added, changed, moved or removed since the last call, ascending by kind and
// id. An id has one entry for each channel that has it, in the order of Each. The slice is valid until the next call.
//
// If ok is false the changes are not known, and the caller must read all rows. That is so at the first call, after a
// keyframe, a dropped channel, a replaced text or ForgetTexts, and after more than MaxRows changes.
func (s *State) Changes() (changes []Change, ok bool) {
	l := &s.log
	touched, ok := l.touched, l.on
	l.on, l.touched, changes = true, l.touched[:0], l.changes[:0]
	if !ok {
		return nil, false
	}
	slices.Sort(touched)
	for _, key := range slices.Compact(touched) {
		kind, id, before := uint8(key>>32), uint32(key), len(changes)
		for _, ch := range s.live {
			if r := ch.cur.find(id); r != nil && r.kind == kind {
				changes = append(changes, Change{Kind: kind, ID: id, Values: ch.cur.values(r)})
			}
		}
		if len(changes) == before {
			changes = append(changes, Change{Kind: kind, ID: id, Gone: true})
		}
	}
	l.changes = changes
	return changes, true
}

// note takes the delta that a channel is about to commit.
func (l *changeLog) note(c *channel) {
	old, fresh := c.cur.rows, c.next.rows
	take := func(rows *[]row, ok bool) (r *row) {
		if ok {
			r, *rows = &(*rows)[0], (*rows)[1:]
		}
		return r
	}
	for i := 0; c.partial && i < len(c.edits); i++ {
		e := c.edits[i]
		old = c.cur.rows[e.at:]
		l.compare(c, take(&old, e.had), take(&fresh, e.has))
	}
	for !c.partial && len(old)+len(fresh) > 0 {
		had := len(fresh) == 0 || len(old) > 0 && old[0].id <= fresh[0].id
		has := len(old) == 0 || len(fresh) > 0 && fresh[0].id <= old[0].id
		l.compare(c, take(&old, had), take(&fresh, has))
	}
	l.on = l.on && len(l.touched) <= MaxRows
}

// compare notes a row of cur and the row of next with its id, unless they are equal. One of them may be nil.
func (l *changeLog) compare(c *channel, was, is *row) {
	sameKind := was != nil && is != nil && was.kind == is.kind
	if was != nil && !sameKind {
		l.touch(was)
	}
	if is != nil && (!sameKind || !slices.Equal(c.cur.values(was), c.next.values(is))) {
		l.touch(is)
	}
}
