package lobby

import (
	"iter"
	"slices"
)

// entry is a row of a table. It is never modified.
type entry struct {
	ID    string
	At    int64 // Unix nanoseconds from which it ages
	Match string
	Data  []byte
}

// table is a map whose entries leave in the order in which they came. The zero value is empty.
type table struct {
	byID  map[string]*entry
	order []*entry // may hold entries that were replaced or removed
}

func (t *table) put(e *entry) {
	if t.byID == nil {
		t.byID = map[string]*entry{}
	}
	t.byID[e.ID] = e
	t.order = append(t.order, e)
}

// all yields the entries, oldest first.
func (t *table) all() iter.Seq[*entry] {
	return func(yield func(*entry) bool) {
		for _, e := range t.order {
			if t.byID[e.ID] == e && !yield(e) {
				return
			}
		}
	}
}

// compact frees the entries that were replaced or removed, once they are the majority.
func (t *table) compact() {
	if len(t.order) > 2*len(t.byID) {
		t.order = slices.Collect(t.all())
	}
}

// due reports whether dropWhile would drop something that is older than a time.
func (t *table) due(before int64) bool { return len(t.order) > 0 && t.order[0].At <= before }

// dropWhile removes the oldest entries as long as a condition holds, and returns them.
func (t *table) dropWhile(drop func(*entry) bool) (dropped []*entry) {
	for len(t.order) > 0 {
		e := t.order[0]
		if t.byID[e.ID] == e {
			if !drop(e) {
				break
			}
			delete(t.byID, e.ID)
			dropped = append(dropped, e)
		}
		t.order[0], t.order = nil, t.order[1:]
	}
	if len(t.order) == 0 {
		*t = table{} // a map does not shrink
	}
	return dropped
}

// limit removes the oldest entries beyond a number, and returns how many.
func (t *table) limit(most int) int {
	return len(t.dropWhile(func(*entry) bool { return len(t.byID) > most }))
}

// expire removes the oldest entries up to a time, and returns them.
func (t *table) expire(before int64) []*entry {
	return t.dropWhile(func(e *entry) bool { return e.At <= before })
}
