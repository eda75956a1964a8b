package client

import (
	"cmp"
	"slices"
	"sync/atomic"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/netcode/delta"
)

// stateChange is a state as prediction takes it.
type stateChange struct {
	predict.Change
	settings []byte
	offered  bool // the server offers prediction; otherwise the rest is empty
}

// stateFeed copies what changes from state to state. It belongs to the client's goroutine, except for current.
type stateFeed struct {
	current atomic.Bool // prediction gets every state since a whole one
	sight   game.Sight
	moving  []uint32 // the ids of rows with a displacement, whose end is no delta.Change
}

// next returns the newest state, given the results of delta.State.Changes.
func (f *stateFeed) next(c *Client, changes []delta.Change, known bool) *stateChange {
	current := f.current.Swap(c.knows)
	if !c.knows {
		return &stateChange{}
	}
	c.state.Sight(&f.sight, len(c.welcome.Kinds))
	out := predict.Change{Tick: f.sight.Tick, Players: c.appendPlayers(nil), Whole: !current || !known,
		Texts: map[int32]string{}, AfterQuiet: c.link.quiet.resumes}
	if out.Whole {
		out.Rows = slices.Clone(f.sight.Rows)
	} else {
		out.Dropped, out.Rows = f.changed(changes)
	}
	f.moving = f.moving[:0]
	var numbers []int32
	for i := range out.Rows {
		r, start := &out.Rows[i], len(numbers)
		numbers = append(append(numbers, r.Values...), r.Moved...)
		r.Values, r.Moved = numbers[start:][:len(r.Values)], numbers[start+len(r.Values):]
		if slices.ContainsFunc(r.Moved, func(d int32) bool { return d != 0 }) {
			f.moving = append(f.moving, r.ID)
		}
		for field, v := range r.Values {
			if c.welcome.Kinds[r.Kind].Fields[field].Text {
				out.Texts[v] = c.state.Text(v)
			}
		}
	}
	return &stateChange{out, c.settings, true}
}

// changed returns the ids that may have changed, and the rows that have them now.
func (f *stateFeed) changed(changes []delta.Change) (ids []uint32, rows []game.SightRow) {
	ids = slices.Clone(f.moving)
	for i := range changes {
		ids = append(ids, changes[i].ID)
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	all := f.sight.Rows
	for _, id := range ids {
		i, _ := slices.BinarySearchFunc(all, id, func(r game.SightRow, id uint32) int { return cmp.Compare(r.ID, id) })
		for all = all[i:]; len(all) > 0 && all[0].ID == id; all = all[1:] {
			rows = append(rows, all[0])
		}
	}
	return ids, rows
}
