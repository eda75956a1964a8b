package results

import (
	"bytes"
	"slices"
	"sync"
	"time"
)

// keepRecent is how many matches that are over can still be asked for, and besides how many that nobody entered.
const keepRecent = 1000

// recent has the last results in memory. It locks itself; the zero value is ready.
type recent struct {
	held      held      // locks itself
	diagnosed diagnosed // locks itself

	mu    sync.Mutex // guards the following
	byID  map[string]Result
	order []string // ids, the oldest first
	count [2]int   // of them, those that somebody entered, and the others; each at most keepRecent
}

// change is what a result has done to those that were known.
type change uint8

const (
	unchanged change = iota // one is known that is no worse
	added                   // it is the first of its match
	replaced                // it has beaten one of its own kind
	found                   // it is a real one, and has beaten lost
)

// mergeLocked removes the known result of a match if m beats it. It returns the result that counts.
func (r *recent) mergeLocked(m Result) (Result, change) {
	was, known := r.byID[m.ID]
	if !known {
		was, known = r.held.get(m.ID)
	}
	switch {
	case !known:
		return m, added
	case !m.Rank().Beats(was.Rank()):
		return was, unchanged
	}
	r.removeLocked(m.ID)
	if m.Key == nil && was.Key != nil {
		m.Key, m.Spec = was.Key, was.Spec
	}
	if was.Rank().Lost() && !m.Rank().Lost() {
		m.Unused = false // lost was listed and delivered
		return m, found
	}
	return m, replaced
}

// put adds the result of a match that has just ended here, and returns the one that counts. Beyond keepRecent the
// oldest is forgotten.
func (r *recent) put(m Result) (Result, change) {
	r.mu.Lock()
	defer r.mu.Unlock()
	kept, c := r.mergeLocked(m)
	if c == unchanged {
		r.removeLocked(m.ID)
		if kept.Key == nil && m.Key != nil {
			kept.Key, kept.Spec = m.Key, m.Spec
		}
		if m.Ending != nil && m.Rank().Lost() == kept.Rank().Lost() { // this node has seen the players last
			kept.Ending = m.Ending
		}
	}
	r.insertLocked(len(r.order), kept)
	return kept, c
}

func (r *recent) removeLocked(match string) {
	if _, known := r.byID[match]; known {
		r.forgetLocked(slices.Index(r.order, match))
	}
}

func (r *recent) insertLocked(i int, m Result) {
	if r.byID == nil {
		r.byID = map[string]Result{}
	}
	r.held.put(m)
	kind := kindOf(m)
	r.order = slices.Insert(r.order, i, m.ID)
	r.byID[m.ID] = m
	if r.count[kind]++; r.count[kind] > keepRecent {
		r.forgetLocked(slices.IndexFunc(r.order, func(id string) bool { return kindOf(r.byID[id]) == kind }))
	}
}

// kindOf is the index into recent.count.
func kindOf(m Result) int {
	if m.Unused {
		return 1
	}
	return 0
}

func (r *recent) forgetLocked(i int) {
	id := r.order[i]
	r.count[kindOf(r.byID[id])]--
	delete(r.byID, id)
	r.order = slices.Delete(r.order, i, i+1)
}

// learn adds a result of another node or an earlier process, and returns the one that counts.
func (r *recent) learn(m Result) (Result, change) {
	r.diagnosed.take(&m, foreignWait)
	r.mu.Lock()
	defer r.mu.Unlock()
	m, c := r.mergeLocked(m)
	if c == unchanged {
		return m, c
	}
	// It may be older than others, as in a handover, and must not push a newer one out.
	i := len(r.order)
	for i > 0 && r.byID[r.order[i-1]].Ended.After(m.Ended) {
		i--
	}
	r.insertLocked(i, m)
	return m, c
}

// span returns the age of the oldest result that is listed, or 0.
func (r *recent) span() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range r.order {
		if m := r.byID[id]; !m.Unused {
			return time.Since(m.Ended)
		}
	}
	return 0
}

// lost returns the matches whose result is lost, and when the last of them was reported.
func (r *recent) lost() (matches []string, newest time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range r.order {
		m := r.byID[id]
		if !m.Rank().Lost() {
			continue
		}
		matches = append(matches, id)
		if m.Ended.After(newest) {
			newest = m.Ended
		}
	}
	return matches, newest
}

func (r *recent) get(match string) (Result, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	m, ok := r.byID[match]
	return m, ok
}

func (r *recent) keyed(hash []byte) (Result, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range slices.Backward(r.order) {
		if m := r.byID[id]; len(hash) > 0 && bytes.Equal(m.Key, hash) {
			return m, true
		}
	}
	return Result{}, false
}

// kept returns all results, including older ones that are still held for players.
func (r *recent) kept() []Result {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := r.held.except(r.byID)
	for _, id := range r.order {
		list = append(list, r.byID[id])
	}
	return list
}

func (r *recent) all() []Result {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := make([]Result, 0, len(r.order))
	for _, id := range r.order {
		list = append(list, r.byID[id])
	}
	return list
}
