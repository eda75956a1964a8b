package locator

import (
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

const (
	// sweepEvery is how often keys are checked, at most. One is withdrawn when it has been missing twice, so a key may be
	// absent for a moment, as between the end of a match and its result.
	sweepEvery = 10 * time.Second
	// A node may have 100,000 sleeping matches, so only sweepAtOnce keys are checked in a second. If a sweep would then
	// take longer than sweepWithin, it goes faster: keys must go as fast as they come.
	sweepAtOnce = 2000
	sweepWithin = time.Minute
)

// sweeper is a check of all keys that is under way.
type sweeper struct {
	keys          []string // that are left
	rate          float64  // keys a second
	began, worked time.Time
}

// feed has the keys of this node that belong to one home.
type feed struct {
	home    string            // static
	keys    map[string]uint64 // the number of the sweep at which each was last known to be here
	changed map[string]bool   // keys that have come or gone since the last update; unused while last is 0
	last    uint64            // number of the last update; 0: the home needs all keys
	busy    bool              // a goroutine sends updates
	closed  bool              // it sends none: the cluster is small or has changed
}

func (f *feed) change(key string) {
	if f.last != 0 {
		f.changed[key] = true
	}
}

// arrangeLocked divides the keys among the homes of a new layout.
func (x *Index) arrangeLocked(l layout) {
	feeds := make([]*feed, len(l.nodes))
	for i, node := range l.nodes {
		feeds[i] = &feed{home: node, keys: map[string]uint64{}, changed: map[string]bool{}, closed: l.small()}
	}
	for _, old := range x.feeds {
		old.closed = true
		for key, seen := range old.keys {
			feeds[l.homeOf(key)].keys[key] = seen
		}
	}
	x.layout, x.feeds = l, feeds
	x.home.arrange(l)
}

// Keep adds a function that reports whether this node still has something about a key. It is called without a lock of
// the Index. Call Keep before the node serves. On a nil Index it does nothing.
func (x *Index) Keep(has func(key string) bool) {
	if x != nil {
		x.keepers = append(x.keepers, has)
	}
}

// Note announces that this node has something about some keys, until no function of Keep confirms that any more. It
// does not block. On a nil Index it does nothing.
func (x *Index) Note(keys ...string) {
	if x == nil || x.alone {
		return
	}
	for _, key := range keys {
		x.mu.Lock()
		f := x.feeds[x.layout.homeOf(key)]
		_, known := f.keys[key]
		if f.keys[key] = x.sweeps; !known {
			f.change(key)
		}
		news := !known && f.last != 0 // Maintain repeats what has failed
		x.mu.Unlock()
		if news {
			x.wake(f)
		}
	}
}

// sweep withdraws some of the keys that this node has no more.
func (x *Index) sweep() {
	s := &x.sweeper
	if len(s.keys) == 0 && time.Since(s.began) >= sweepEvery {
		s.began, s.keys = time.Now(), nil
		x.mu.Lock()
		x.sweeps++
		for _, f := range x.feeds {
			s.keys = slices.AppendSeq(s.keys, maps.Keys(f.keys))
		}
		x.mu.Unlock()
		s.rate = max(sweepAtOnce, float64(len(s.keys))/sweepWithin.Seconds())
	}
	n := min(len(s.keys), int(s.rate*min(1, time.Since(s.worked).Seconds())))
	keys := s.keys[:n]
	s.keys, s.worked = s.keys[n:], time.Now()
	for _, key := range keys {
		kept := slices.ContainsFunc(x.keepers, func(has func(string) bool) bool { return has(key) })
		x.mu.Lock()
		if f := x.feeds[x.layout.homeOf(key)]; kept {
			f.keys[key] = x.sweeps
		} else if f.keys[key]+2 <= x.sweeps {
			delete(f.keys, key)
			f.change(key)
		}
		x.mu.Unlock()
	}
}

// wake starts a goroutine that sends a feed's updates, if there are any.
func (x *Index) wake(f *feed) {
	x.mu.Lock()
	start := !f.busy && f.pending()
	f.busy = f.busy || start
	x.mu.Unlock()
	if start {
		x.peers.Go(func() {
			for x.send(f) {
			}
		})
	}
}

func (f *feed) pending() bool { return !f.closed && (f.last == 0 || len(f.changed) > 0) }

// send sends one update, and reports whether to go on. What changes meanwhile shares the next one.
func (x *Index) send(f *feed) bool {
	in, ok := x.nextUpdate(f)
	if !ok {
		return false
	}
	ctx, cancel := x.peers.Within(peers.CallTime)
	defer cancel()
	taken, err := peers.Call(ctx, x.peers, f.home, updateMethod, in)
	if taken {
		return true
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	f.last = 0
	f.busy = err == nil && in.After != 0 // the home has forgotten this node, and gets all keys at once
	return f.busy
}

func (x *Index) nextUpdate(f *feed) (in update, ok bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if f.busy = f.pending(); !f.busy {
		return in, false
	}
	x.updates++
	in = update{Layout: x.layout.id, Number: x.updates, After: f.last}
	if f.last == 0 {
		in.Add, f.changed = slices.Collect(maps.Keys(f.keys)), map[string]bool{}
	}
	for key := range f.changed {
		if _, here := f.keys[key]; here {
			in.Add = append(in.Add, key)
		} else {
			in.Remove = append(in.Remove, key)
		}
	}
	clear(f.changed)
	f.last = in.Number
	return in, true
}
