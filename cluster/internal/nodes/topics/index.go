package topics

import (
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// A listener is one run of a match on this node.
type listener struct {
	match *loop.Match
	since time.Duration // by Bus.now; it may already have had what was published earlier
}

// An index knows which matches hear each key. What they may hear bounds it. The zero value is ready, and locks itself.
type index struct {
	mu        sync.Mutex // guards the following
	listeners map[game.TopicKey][]listener
}

// change replaces the keys of a listener. That is quick if the lists differ in one place.
func (x *index) change(l listener, before, after []game.TopicKey) {
	for len(before) > 0 && len(after) > 0 && before[0] == after[0] {
		before, after = before[1:], after[1:]
	}
	for len(before) > 0 && len(after) > 0 && before[len(before)-1] == after[len(after)-1] {
		before, after = before[:len(before)-1], after[:len(after)-1]
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.listeners == nil {
		x.listeners = map[game.TopicKey][]listener{}
	}
	for _, k := range after {
		x.listeners[k] = append(x.listeners[k], l)
	}
	for _, k := range before {
		list := x.listeners[k]
		if len(list) == 1 {
			delete(x.listeners, k)
			continue
		}
		i := slices.Index(list, l)
		x.listeners[k] = slices.Delete(list, i, i+1)
	}
}

// appendMatches appends those that are to get an entry.
func (x *index) appendMatches(matches []*loop.Match, e *entry) []*loop.Match {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, l := range x.listeners[e.TopicKey] {
		if e.at >= l.since {
			matches = append(matches, l.match)
		}
	}
	return matches
}

func (x *index) size() int {
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.listeners)
}
