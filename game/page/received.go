package page

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/binding"
	"github.com/overtime-server/overtime/game/predict"
)

// received is the state that a client without exchange has sent, whole or as changes.
type received struct {
	predict.State
	whole    []int32         // the last whole state; rows point into it
	spare    []game.SightRow // takes turns with Rows
	fresh    []game.SightRow // the rows of one id in a patch
	texts    map[int32]string
	revision uint64 // counts the messages
}

// replace reads the argument of see.
func (s *received) replace(kinds []game.Kind, message []int32) {
	if s.texts == nil {
		s.texts, s.Revisions.Kinds = map[int32]string{}, make([]uint64, len(kinds))
		s.Texts = func(value int32) string { return s.texts[value] }
	}
	s.whole = append(s.whole[:0], message...)
	w := words{b: s.whole}
	s.readHead(&w)
	s.Rows = s.Rows[:0]
	for n := w.next(); n > 0; n-- {
		s.Rows = append(s.Rows, w.row(kinds, 0))
	}
	for kind := range s.Revisions.Kinds {
		s.Revisions.Kinds[kind] = s.revision
	}
	clear(s.texts)
	s.Revisions.Texts = s.revision
	if w.at < len(w.b) { // older clients send no texts
		w.texts(s.texts)
	}
}

// patch reads the argument of patch. It comes after a call of replace.
func (s *received) patch(kinds []game.Kind, message []int32) {
	w := words{b: message}
	s.readHead(&w)
	merged, done := s.spare[:0], 0 // merged stands for s.Rows[:done]
	spliced := false
	for n := w.next(); n > 0; n-- {
		id := uint32(w.next())
		s.fresh = s.fresh[:0]
		for rows := w.next(); rows > 0; rows-- {
			s.fresh = append(s.fresh, w.row(kinds, 0))
		}
		from, to := rowsWithID(s.Rows, id)
		if s.overwrite(s.Rows[from:to]) {
			continue
		}
		merged, done, spliced = append(merged, s.Rows[done:from]...), to, true
		for _, r := range s.Rows[from:to] {
			s.Revisions.Kinds[r.Kind] = s.revision
		}
		for _, r := range s.fresh {
			r.Values, r.Moved = append([]int32{}, r.Values...), append([]int32{}, r.Moved...)
			merged, s.Revisions.Kinds[r.Kind] = append(merged, r), s.revision
		}
	}
	if spliced {
		s.Rows, s.spare = append(merged, s.Rows[done:]...), s.Rows
	}
	w.texts(s.texts)
}

// overwrite copies s.fresh into the rows that have its id, if they are as many and of the same kinds.
func (s *received) overwrite(rows []game.SightRow) bool {
	if len(rows) != len(s.fresh) {
		return false
	}
	for i := range rows {
		if rows[i].Kind != s.fresh[i].Kind {
			return false
		}
	}
	for i, fresh := range s.fresh {
		r := &rows[i]
		r.Channel = fresh.Channel
		copy(r.Moved, fresh.Moved)
		for k, v := range fresh.Values {
			if r.Values[k] != v {
				r.Values[k], s.Revisions.Kinds[r.Kind] = v, s.revision
			}
		}
	}
	return true
}

// rowsWithID returns the range of the rows with an id. If it is empty, it is where they belong.
func rowsWithID(rows []game.SightRow, id uint32) (from, to int) {
	from = binding.Search(rows, id)
	for to = from; to < len(rows) && rows[to].ID == id; {
		to++
	}
	return from, to
}

func (s *received) readHead(w *words) {
	s.revision++
	s.Unchanged = false
	s.Tick, s.Me = uint32(w.next()), uint32(w.next())
	s.Players = w.players(s.Players[:0])
}
