package predict

import "github.com/overtime-server/overtime/game/internal/binding"

// spareTexts is by how many bytes the texts may exceed twice those in use before the others are dropped.
const spareTexts = 64 << 10

// texts has the strings of the newest state.
type texts struct {
	strings     map[int32]string
	missing     []int32 // the client did not have them yet
	size, limit int     // in bytes, roughly
}

func (t *texts) text(number int32) string { return t.strings[number] }

func (t *texts) define(number int32, text string) {
	t.strings[number] = text
	t.size += len(text) + 32
}

// WantedTexts returns the numbers of the texts that a change must bring, given its rows.
func (s *Screen) WantedTexts(c *Change) (numbers []int32) {
	seen := map[int32]string{0: ""}
	want := func(number int32) {
		if _, ok := seen[number]; !ok {
			seen[number], numbers = "", append(numbers, number)
		}
	}
	for i := range c.Rows {
		r := &c.Rows[i]
		if int(r.Kind) >= len(s.kinds) || s.kinds[r.Kind].texts == nil {
			continue
		}
		old := binding.Find(s.world.Rows, r.ID, r.Kind)
		for _, f := range s.kinds[r.Kind].texts {
			if c.Whole || old == nil || old.Values[f] != r.Values[f] {
				want(r.Values[f])
			}
		}
	}
	for i := 0; i < len(s.world.missing) && !c.Whole; i++ {
		want(s.world.missing[i])
	}
	return numbers
}

// applyTexts takes the wanted texts of a change whose rows are applied.
func (w *world) applyTexts(c *Change, wanted []int32, kinds []kind) {
	if w.strings == nil {
		w.strings = map[int32]string{}
	}
	for _, number := range wanted {
		if old, ok := w.strings[number]; ok && old != c.Texts[number] {
			w.Revisions.Texts = w.revision
		}
		w.define(number, c.Texts[number])
	}
	if c.Whole || w.size > w.limit {
		w.dropUnusedTexts(kinds)
	}
	w.missing = w.missing[:0]
	for _, number := range wanted {
		if text, ok := w.strings[number]; ok && text == "" {
			w.missing = append(w.missing, number)
		}
	}
}

func (w *world) dropUnusedTexts(kinds []kind) {
	old := w.strings
	w.strings, w.size, w.Revisions.Texts = map[int32]string{}, 0, w.revision
	for i := range w.Rows {
		for _, f := range kinds[w.Rows[i].Kind].texts {
			number := w.Rows[i].Values[f]
			if _, ok := w.strings[number]; !ok {
				w.define(number, old[number])
			}
		}
	}
	w.limit = 2*w.size + spareTexts
}
