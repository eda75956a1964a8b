package codec

import (
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/journal"
)

// Layout says how a match stores its state.
type Layout struct {
	Format journal.Format
	Table  *SaveTable // nil: saves stand in their places
}

// A SaveCache remembers how one place of the state has stored a player's save, since the state is saved in every tick.
// The zero value is empty.
type SaveCache struct {
	of, plain string
	marks     journal.Marks
}

// split brings a cache up to date.
func (l Layout) split(c *SaveCache, save string) {
	if !behavior.MarksInFields.In(l.Format) {
		*c = SaveCache{plain: save}
		return
	}
	if c.of != save || save == "" { // strings that share their memory compare in constant time
		c.plain, c.marks = journal.SplitMarks(save)
	}
	c.of = save
}

// ListSave adds a marked save to the Table; see SaveTable.Begin.
func (l Layout) ListSave(c *SaveCache, save string) {
	l.split(c, save)
	l.Table.add(c.plain)
}

// AppendSave writes a marked save. With a Table, it must be the next one that is listed there.
func (l Layout) AppendSave(b []byte, c *SaveCache, save string) []byte {
	l.split(c, save)
	if l.Table == nil {
		b = AppendText(b, c.plain)
	} else {
		b = l.Table.appendNext(b)
	}
	if behavior.MarksInFields.In(l.Format) {
		b = c.marks.Append(b)
	}
	return b
}

// LoadSave reads what AppendSave has written, and returns the marked save.
func (l Layout) LoadSave(r *Reader) (save string) {
	if l.Table == nil {
		save = r.Text()
	} else {
		save = l.Table.lookUp(r)
	}
	if !behavior.MarksInFields.In(l.Format) {
		return save
	}
	if marks := r.Marks(); marks != (journal.Marks{}) {
		return string(marks.Attach([]byte(save)))
	}
	return save
}
