package page

import (
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
)

// words are read from the front.
type words struct {
	b  []int32
	at int
}

func (w *words) next() int32 { w.at++; return w.b[w.at-1] }

// take returns the next n words.
func (w *words) take(n int) []int32 { w.at += n; return w.b[w.at-n : w.at] }

// bytes returns a number of bytes and as many bytes.
func (w *words) bytes() []byte {
	n := int(w.next())
	if n == 0 {
		return nil
	}
	b := unsafe.Slice((*byte)(unsafe.Pointer(&w.b[w.at])), n)
	w.at += (n + 3) / 4
	return append([]byte(nil), b...)
}

// linear counts the linear fields of a kind.
func linear(k *game.Kind) (n int) {
	for i := range k.Fields {
		if k.Fields[i].Linear {
			n++
		}
	}
	return n
}

// received is the state that the client has sent, whole or as changes.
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
		s.Rows = append(s.Rows, w.row(kinds))
	}
	for kind := range s.Revisions.Kinds {
		s.Revisions.Kinds[kind] = s.revision
	}
	clear(s.texts)
	s.Revisions.Texts = s.revision
	if w.at < len(w.b) { // older clients send no texts
		s.readTexts(&w)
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
			s.fresh = append(s.fresh, w.row(kinds))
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
	s.readTexts(&w)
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
	for high := len(rows); from < high; {
		if middle := (from + high) / 2; rows[middle].ID < id {
			from = middle + 1
		} else {
			high = middle
		}
	}
	for to = from; to < len(rows) && rows[to].ID == id; {
		to++
	}
	return from, to
}

func (s *received) readHead(w *words) {
	s.revision++
	s.Unchanged = false
	s.Tick, s.Me = uint32(w.next()), uint32(w.next())
	s.Players = s.Players[:0]
	for n := w.next(); n > 0; n-- {
		p := game.Player{Number: uint32(w.next()), Team: uint32(w.next())}
		flags := w.next()
		p.Online, p.Bot, p.Spectator = flags&1 != 0, flags&2 != 0, flags&4 != 0
		s.Players = append(s.Players, p)
	}
}

func (s *received) readTexts(w *words) {
	for n := w.next(); n > 0; n-- {
		number := w.next()
		s.texts[number] = string(w.bytes())
	}
}

// row returns the next row, which points into the words.
func (w *words) row(kinds []game.Kind) game.SightRow {
	r := game.SightRow{Channel: game.Channel(w.next()), ID: uint32(w.next()), Kind: uint8(w.next())}
	r.Values, r.Moved = w.take(len(kinds[r.Kind].Fields)), w.take(linear(&kinds[r.Kind]))
	return r
}
