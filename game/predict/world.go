package predict

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/binding"
	"github.com/overtime-server/overtime/game/internal/heapsort"
)

// A Change leads from the last complete state to the next.
type Change struct {
	Time
	Tick    uint32
	Players []game.Player // ascending by number

	Whole   bool     // all rows are dropped
	Dropped []uint32 // or else those with these ids, in all channels
	// Rows are then added, or replace those of their channel and id. They fit their kinds, include the server's own
	// kinds, and may be in any order. Receive sorts them and Dropped.
	Rows  []game.SightRow
	Texts map[int32]string // those that Screen.WantedTexts has named

	AfterQuiet bool // the frames before it were left out, because they changed nothing
}

// world is the newest state. Its rows are those of the game, ascending by id and channel.
type world struct {
	game.Sight
	clock    game.Clock
	answered uint32 // the number of the last sample
	paused   bool   // the game's logic does not run
	revision uint64
	history
	texts

	spare, group []game.SightRow
}

// running is the value of the field "state" of overtime.match while the game's logic runs.
const running = 1

// readServerRow takes what prediction needs from a row of the server's own kinds.
func (w *world) readServerRow(k *game.Kind, values []int32) {
	isMatch := k.Name == "overtime.match"
	for i, v := range values {
		switch name := k.Fields[i].Name; {
		case name == "sample" && k.Name == "overtime.ack":
			w.answered = uint32(v)
		case !isMatch:
		case name == "state":
			w.paused = v != running
		case name == "clockTick":
			w.clock.Tick = uint32(v)
		case name == "clockHigh":
			w.clock.Time = game.Time(v)<<32 | game.Time(uint32(w.clock.Time))
		case name == "clockLow":
			w.clock.Time = w.clock.Time>>32<<32 | game.Time(uint32(v))
		}
	}
}

// apply changes the rows, and notes the old ones in the newest scene. Unless rows come or go, it costs only as much as
// the change is large.
func (w *world) apply(c *Change, kinds []game.Kind) {
	w.revision++
	rows, dropped := c.Rows, c.Dropped
	if c.Whole {
		dropped = make([]uint32, len(w.Rows))
		for i := range w.Rows {
			dropped[i] = w.Rows[i].ID
		}
	}
	heapsort.Sort(len(dropped), func(i, j int) bool { return dropped[i] < dropped[j] },
		func(i, j int) { dropped[i], dropped[j] = dropped[j], dropped[i] })
	heapsort.Sort(len(rows), func(i, j int) bool {
		return rows[i].ID < rows[j].ID || rows[i].ID == rows[j].ID && rows[i].Channel < rows[j].Channel
	}, func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })

	merged, done, spliced := w.spare[:0], 0, false // merged stands for w.Rows[:done]
	for len(rows) > 0 || len(dropped) > 0 {
		var id uint32
		if len(dropped) == 0 || len(rows) > 0 && rows[0].ID < dropped[0] {
			id = rows[0].ID
		} else {
			id = dropped[0]
		}
		from := binding.Search(w.Rows, id)
		old, fresh := leading(w.Rows[from:], id), leading(rows, id)
		kept := old
		for len(dropped) > 0 && dropped[0] == id {
			kept, dropped = nil, dropped[1:]
		}
		rows = rows[len(fresh):]
		w.regroup(kept, fresh, kinds)
		if !w.overwrite(old) {
			merged = w.replace(append(merged, w.Rows[done:from]...), old)
			done, spliced = from+len(old), true
		}
	}
	if spliced {
		w.Rows, w.spare = append(merged, w.Rows[done:]...), w.Rows
	}
}

// leading returns the rows at the start of a list that have an id.
func leading(rows []game.SightRow, id uint32) []game.SightRow {
	n := 0
	for n < len(rows) && rows[n].ID == id {
		n++
	}
	return rows[:n]
}

// regroup sets w.group to the rows that one id has from now on.
func (w *world) regroup(kept, fresh []game.SightRow, kinds []game.Kind) {
	group := w.group[:0]
	for i := range fresh {
		r := &fresh[i]
		for len(kept) > 0 && kept[0].Channel <= r.Channel {
			group, kept = append(group, kept[0]), kept[1:]
		}
		if n := len(group) - 1; n >= 0 && group[n].Channel == r.Channel {
			group = group[:n]
		}
		if int(r.Kind) < len(w.Revisions.Kinds) {
			group = append(group, *r)
		} else {
			w.readServerRow(&kinds[r.Kind], r.Values)
		}
	}
	w.group = append(group, kept...)
}

// overwrite copies w.group into the old rows of its id, if they have the same channels and kinds.
func (w *world) overwrite(old []game.SightRow) bool {
	same := len(old) == len(w.group)
	for i := 0; same && i < len(old); i++ {
		same = old[i].Kind == w.group[i].Kind && old[i].Channel == w.group[i].Channel
	}
	for i := 0; same && i < len(old); i++ {
		r, fresh := &old[i], &w.group[i]
		if !equal(r.Values, fresh.Values) {
			w.note(r, r.Values)
			copy(r.Values, fresh.Values)
		}
		copy(r.Moved, fresh.Moved)
	}
	return same
}

// replace appends copies of w.group, which take the place of the old rows.
func (w *world) replace(to, old []game.SightRow) []game.SightRow {
	for i := range old {
		w.note(&old[i], old[i].Values)
	}
	for _, r := range w.group {
		w.note(&r, nil)
		n := len(r.Values)
		all := make([]int32, n+len(r.Moved))
		copy(all, r.Values)
		copy(all[n:], r.Moved)
		r.Values, r.Moved = all[:n:n], all[n:]
		to = append(to, r)
	}
	return to
}

// startRevisions gives all kinds a known revision, also those that will never have a row.
func (w *world) startRevisions(kinds int) {
	w.revision++
	w.Revisions.Kinds, w.Revisions.Changes = make([]uint64, kinds), make([]game.RowChanges, kinds)
	for i := range kinds {
		w.Revisions.Kinds[i] = w.revision
	}
}

// note records that a row changes, and its values until now.
func (w *world) note(r *game.SightRow, was []int32) {
	revision, changes := &w.Revisions.Kinds[r.Kind], &w.Revisions.Changes[r.Kind]
	if *revision != w.revision {
		*revision, *changes = w.revision, game.RowChanges{Since: *revision, IDs: changes.IDs[:0]}
	}
	changes.IDs = append(changes.IDs, r.ID)
	w.remember(r, was)
}

// find returns the newest version of a track's row, or nil.
func (w *world) find(t *track) *game.SightRow { return binding.Find(w.Rows, t.id, t.kind.number) }

func equal(a, b []int32) bool {
	for i := range a {
		if a[i] != b[i] {
			return false
		}
	}
	return true
}
